/**
 * Restores the backup of one PVC into a scratch namespace where no application runs. The filled volume is then moved
 * to the real PVC or deleted.
 */


import { z } from 'zod';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { ChosenPoint } from '../kasten/contract.ts';
import type { ClaimName } from '../kubernetes/volumes/contract.ts';
import type { WorkloadRef } from '../kubernetes/workloads/contract.ts';
import { inputsOf } from '../runtime/checked-inputs.ts';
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

export interface FindCopiesInput extends ClaimName {
  /** Only the backup or restore point of this name; null: any. */
  readonly backup: string | null;
}

/** A recovery has one scratch namespace at a time. */
export interface StagingPlace extends RecoveryIdentity {
  readonly cluster: string;
}

export interface Staging {
  readonly claim: string;
  readonly from: KopiaCopy | KastenCopy | DriverCopy;
  /** Null: files go into an emptyDir, only to be read. K10 creates the claim as it saved it. */
  readonly volume: {
    readonly storage: string;
    readonly accessModes: readonly string[];
    readonly storageClassName?: string;
    readonly volumeAttributesClassName?: string;
  } | null;
  /** The volume is placed where the pods of this workload can run; null: anywhere. */
  readonly like: WorkloadRef | null;
  /** Empty: any. */
  readonly zones: readonly string[];
}

export type StagingInput = StagingPlace & Staging;

export interface StagingState {
  readonly outcome: 'running' | 'filled' | 'failed';
  readonly detail: string;
  /** Null while the PVC is unbound, and for an emptyDir. */
  readonly volumeName: string | null;
}

export interface MoveVolumeInput extends StagingPlace, ClaimName {
  readonly volumeName: string;
  readonly to: 'claim' | 'staging';
  /** The old PersistentVolume, where its volume is proved lost: it is left out of Velero's backups, which would fail on it. */
  readonly lostVolume: string | null;
}

export interface StagingActivities {
  findClaimCopies(input: FindCopiesInput): Promise<ClaimCopies>;
  /**
   * The spec of a scratch PVC that resembles this one. Null unless a CSI driver would provision a new file-system
   * volume for it.
   */
  readClaimShape(input: ClaimName): Promise<{ readonly driver: string; readonly volume: Staging['volume'] } | null>;
  findMissingStagingRights(input: {
    readonly cluster: string;
    readonly kind: Staging['from']['kind'];
  }): Promise<readonly string[]>;
  startStaging(input: StagingInput): Promise<void>;
  watchStaging(input: StagingInput & { readonly limitSeconds: number }): Promise<StagingState>;
  moveStagedVolume(input: MoveVolumeInput): Promise<string>;
  /** Returns the PVs that still hold restored data, because they were not provisioned for the scratch PVC. */
  removeStaging(input: StagingPlace): Promise<readonly string[]>;
}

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
