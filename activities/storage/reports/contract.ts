/**
 * Stores recovery reports, and the object definitions that a recovery saves before it changes them, in the artefact
 * bucket. Both carry an HMAC if codec keys are configured.
 */

import { z } from 'zod';
import type { TimedRun } from '../../../contracts/recovery/step-times.ts';
import type { SavedRecord } from '../../../contracts/restore-points/lineage-record.ts';
import { maxSetsPerCall } from '../../../contracts/volume-sets.ts';
import type { KubernetesDefinition } from '../../kubernetes/api/objects.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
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

export interface FoundDefinitions extends SavedDefinitions {
  readonly definitions: readonly KubernetesDefinition[];
  /** A plan that uses `unsigned` definitions requires approval. */
  readonly authenticity: 'authentic' | 'unsigned';
}

/** `found` is null if no usable save exists. */
export interface ReadDefinitionsResult {
  /** Saved definitions that are damaged or were changed, each with its reason. */
  readonly skipped?: readonly string[];
  readonly found: FoundDefinitions | null;
  /** Only with `withRecord`. */
  readonly record?: SavedRecord;
}

export interface SavedReport {
  readonly jsonUri: string;
  readonly markdownUri: string;
  /** Why it was stored without the lock that the inventory asks for. */
  readonly lockProblem?: string;
}

/** The method names are Temporal activity types. */
export interface S3Activities {
  readBucketProtection(
    input: Input<typeof s3Inputs.readBucketProtection>,
  ): Promise<{ readonly objectLock: boolean; readonly retentionDays?: number }>;
  saveDefinitions(input: SaveDefinitionsInput): Promise<SavedDefinitions>;
  /** The same for each member of a batch; null where it has failed. */
  saveBatchDefinitions(
    input: Input<typeof s3Inputs.saveBatchDefinitions>,
  ): Promise<readonly (SavedDefinitions | null)[]>;
  readDefinitions(input: ReadDefinitionsInput): Promise<ReadDefinitionsResult>;
  readStepTimes(input: Input<typeof s3Inputs.readStepTimes>): Promise<readonly TimedRun[]>;
  /** Also records the run's step times. */
  saveReport(input: SaveReportInput): Promise<SavedReport>;
}

const ofClaim = { ...store, ...ofCluster, claim: claimName } as const;

const save = z.strictObject({
  ...ofClaim,
  ...identity,
  /** In apply order, one YAML document each. Indexed by PVC, so that they can be found after it is deleted. */
  objects: z.array(definition<KubernetesDefinition>()),
});

export const s3Inputs = {
  readBucketProtection: z.strictObject(store),
  saveDefinitions: save,
  saveBatchDefinitions: z.strictObject({ saves: z.array(save).max(maxSetsPerCall) }),
  readDefinitions: z.strictObject({
    ...ofClaim,
    /** Default: the newest definitions of the PVC, from any recovery. */
    recoveryId: z.exactOptional(recoveryId.nullable()),
    /** Prefer the newest save with all these kinds. A shorter save, made after the PVC was deleted, must not hide it. */
    preferKinds: z.exactOptional(texts),
    withRecord: z.exactOptional(z.boolean()),
  }),
  readStepTimes: z.strictObject({ ...store, ...ofCluster }),
  saveReport: z.strictObject({
    ...store,
    /** Key prefix without a leading slash. One report per prefix. */
    prefix: text,
    json: z.string(),
    markdown: z.string(),
  }),
};

export type SaveDefinitionsInput = Input<typeof s3Inputs.saveDefinitions>;
export type ReadDefinitionsInput = Input<typeof s3Inputs.readDefinitions>;
export type SaveReportInput = Input<typeof s3Inputs.saveReport>;
