import { z } from 'zod';
import type { KubernetesDefinition } from '../../kubernetes/api/objects.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  claimName,
  definition,
  identity,
  ofCluster,
  recoveryId,
  store,
  text,
  texts,
} from '../../runtime/input-fields.ts';

export interface SaveDefinitionsInput {
  readonly region: string;
  readonly bucket: string;
  readonly cluster: string;
  readonly recoveryId: string;
  readonly workflowId: string;
  /** Claim that the definitions belong to; the index is kept by it, so that a claim that is deleted later can be found again. */
  readonly claim: { readonly namespace: string; readonly name: string };
  /** In the order in which they should be re-applied; each written as one YAML document. */
  readonly objects: readonly KubernetesDefinition[];
}

export interface SavedDefinitions {
  readonly uri: string;
  /** Hex SHA-256 of the stored bytes. */
  readonly sha256: string;
  readonly bytes: number;
  readonly objects: number;
  readonly savedAt: string;
  /** Recovery that saved them. */
  readonly recoveryId: string;
}

export interface ReadDefinitionsInput {
  readonly region: string;
  readonly bucket: string;
  readonly cluster: string;
  readonly claim: { readonly namespace: string; readonly name: string };
  /** Those of one recovery; default: the newest for the claim, whichever recovery saved them. */
  readonly recoveryId?: string | null;
  /**
   * Kinds that are looked for, e.g. `PersistentVolumeClaim`: the newest save that has them all is taken; where none has, the newest
   * of all. A recovery that found the claim already gone saved a shorter list, which must not hide the whole one.
   */
  readonly preferKinds?: readonly string[];
}

export interface FoundDefinitions extends SavedDefinitions {
  readonly definitions: readonly KubernetesDefinition[];
  /** `unsigned`: nothing proves that a recovery saved them; then a person must approve what is made of them. */
  readonly authenticity: 'authentic' | 'unsigned';
}

/** `found: null`: none was ever saved, or none can be used. */
export interface ReadDefinitionsResult {
  /** Saved definitions that are damaged or were changed, each with its reason. */
  readonly skipped?: readonly string[];
  readonly found: FoundDefinitions | null;
}

export interface SaveReportInput {
  readonly region: string;
  readonly bucket: string;
  /** Key prefix without a leading slash; one report a prefix. */
  readonly prefix: string;
  readonly json: string;
  readonly markdown: string;
}

export interface SavedReport {
  readonly jsonUri: string;
  readonly markdownUri: string;
}

/** Names here are Temporal activity types. */
export interface S3Activities {
  readBucketProtection(input: {
    readonly region: string;
    readonly bucket: string;
  }): Promise<{ readonly objectLock: boolean; readonly retentionDays?: number }>;
  saveDefinitions(input: SaveDefinitionsInput): Promise<SavedDefinitions>;
  readDefinitions(input: ReadDefinitionsInput): Promise<ReadDefinitionsResult>;
  saveReport(input: SaveReportInput): Promise<SavedReport>;
}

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
