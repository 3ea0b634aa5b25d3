import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import { claimName, definition, identity, ofCluster, recoveryId, store, text, texts } from '../input-fields.ts';
import type { KubernetesDefinition, S3Activities } from './contract.ts';

const ofClaim = { ...store, ...ofCluster, claim: claimName } as const;

export const s3Inputs = inputsOf<S3Activities>()({
  readBucketProtection: z.strictObject(store),
  saveDefinitions: z.strictObject({ ...ofClaim, ...identity, objects: z.array(definition<KubernetesDefinition>()) }),
  readDefinitions: z.strictObject({
    ...ofClaim,
    recoveryId: z.exactOptional(recoveryId.nullable()),
    preferKinds: z.exactOptional(texts),
  }),
  saveReport: z.strictObject({ ...store, prefix: text, json: z.string(), markdown: z.string() }),
});
