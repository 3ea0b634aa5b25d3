/**
 * Restores the backup of one PVC into a scratch namespace where no application runs. The filled volume is then moved
 * to the real PVC or deleted.
 */
import { z } from 'zod';
import type { ChosenPoint } from '../kasten/contract.ts';
import type { ClaimName } from '../kubernetes/volumes/contract.ts';
import type { Input } from '../runtime/checked-inputs.ts';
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
} from '../runtime/input-fields.ts';
import type { KopiaCopy } from '../velero/api/contract.ts';

export interface KastenCopy extends Pick<ChosenPoint, 'content' | 'digest' | 'profile'> {
  readonly kind: 'kasten';
}

export interface DriverCopy {
  readonly kind: 'snapshot';
  readonly driver: string;
  readonly snapshotHandle: string;
}

export interface ClaimCopy {
  /** The name of the Velero backup or K10 restore point. */
  readonly name: string;
  readonly takenAt: string;
  /** The uid of the saved PVC, if the tool records it. */
  readonly claimUid: string | null;
  readonly from: KopiaCopy | KastenCopy;
}

export interface UnusableCopy {
  readonly name: string;
  readonly takenAt: string | null;
  readonly why: string;
}

export interface ClaimCopies {
  /** The newest few of each tool. */
  readonly copies: readonly ClaimCopy[];
  readonly unusable: readonly UnusableCopy[];
  /** Tools that could not be queried, each with the reason. */
  readonly unread: readonly string[];
}

export interface StagingState {
  readonly outcome: 'running' | 'filled' | 'failed';
  readonly detail: string;
  /** Null while the PVC is unbound, and for an emptyDir. */
  readonly volumeName: string | null;
}

export interface StagingActivities {
  findClaimCopies(input: FindCopiesInput): Promise<ClaimCopies>;
  /**
   * The spec of a scratch PVC that resembles this one. Null unless a CSI driver would provision a new file-system
   * volume for it.
   */
  readClaimShape(input: ClaimName): Promise<{ readonly driver: string; readonly volume: Staging['volume'] } | null>;
  findMissingStagingRights(
    input: Input<typeof stagingInputs.findMissingStagingRights>,
  ): Promise<readonly string[] | null>;
  startStaging(input: StagingInput): Promise<void>;
  watchStaging(input: Input<typeof stagingInputs.watchStaging>): Promise<StagingState>;
  /** Returns the PVs that still hold restored data, because they were not provisioned for the scratch PVC. */
  removeStaging(input: StagingTarget): Promise<readonly string[]>;
}

/** A recovery has one scratch namespace at a time. */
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
  /** Null restores files into an emptyDir, only to read them. K10 creates the PVC as it saved it. */
  volume: z
    .strictObject({
      storage: text,
      accessModes: texts,
      storageClassName: z.exactOptional(text),
      volumeAttributesClassName: z.exactOptional(text),
    })
    .nullable(),
  /** The volume is placed where this workload's pods can run. Null means anywhere. */
  like: claimName.extend({ kind: objectName, uid: text }).nullable(),
  /** Empty means any zone. */
  zones: texts,
});

export const stagingInputs = {
  findClaimCopies: z.strictObject({
    ...ofCluster,
    ...ofClaim,
    /** Restricts the search to this backup or restore point. */
    backup: objectName.nullable(),
    /** Finds the copies on either side of this time instead of the newest. */
    asOf: z.exactOptional(z.iso.datetime()),
  }),
  findMissingStagingRights: z.strictObject({ ...ofCluster, kind: z.enum(['files', 'moved', 'kasten', 'snapshot']) }),
  readClaimShape: z.strictObject({ ...ofCluster, ...ofClaim }),
  startStaging: staging,
  watchStaging: staging.extend({ limitSeconds: seconds }),
  removeStaging: place,
};

export type FindCopiesInput = Input<typeof stagingInputs.findClaimCopies>;
export type StagingTarget = Input<typeof stagingInputs.removeStaging>;
export type StagingInput = Input<typeof stagingInputs.startStaging>;
export type Staging = Omit<StagingInput, keyof StagingTarget>;
