import { z } from 'zod';
import { inputsOf } from '../checked-inputs.ts';
import {
  claimName,
  count,
  identity,
  name,
  objectName,
  ofCluster,
  seconds,
  sha256,
  text,
  texts,
} from '../input-fields.ts';
import type { StagingActivities } from './contract.ts';

const place = z.strictObject({ ...ofCluster, ...identity });
const ofClaim = { namespace: name, claim: objectName } as const;
const staging = place.extend({
  claim: objectName,
  from: z.discriminatedUnion('kind', [
    z.strictObject({
      kind: z.enum(['files', 'moved']),
      namespace: name,
      location: objectName,
      snapshotId: text,
      sizeBytes: count,
    }),
    z.strictObject({ kind: z.literal('kasten'), content: objectName, digest: sha256, profile: claimName.nullable() }),
    z.strictObject({ kind: z.literal('snapshot'), driver: text, snapshotHandle: text }),
  ]),
  volume: z
    .strictObject({
      storage: text,
      accessModes: texts,
      storageClassName: z.exactOptional(text),
      volumeAttributesClassName: z.exactOptional(text),
    })
    .nullable(),
  like: claimName.extend({ kind: objectName, uid: text }).nullable(),
  zones: texts,
});

export const stagingInputs = inputsOf<StagingActivities>()({
  findClaimCopies: z.strictObject({ ...ofCluster, ...ofClaim, backup: objectName.nullable() }),
  findMissingStagingRights: z.strictObject({ ...ofCluster, kind: z.enum(['files', 'moved', 'kasten', 'snapshot']) }),
  readClaimShape: z.strictObject({ ...ofCluster, ...ofClaim }),
  startStaging: staging,
  watchStaging: staging.extend({ limitSeconds: seconds }),
  moveStagedVolume: place.extend({
    ...ofClaim,
    volumeName: objectName,
    lostVolume: objectName.nullable(),
    to: z.enum(['claim', 'staging']),
  }),
  removeStaging: place,
});
