/**
 * The transitions of the state machine that gives PVCs other volumes (docs/architecture.md). A set is the PVCs that must change
 * together. Each transition takes many sets, and finds from the cluster and EC2 what it has done already.
 */

import { z } from 'zod';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import type { ReplacedVolume } from '../../contracts/recovery/report.ts';
import { maxSetsPerCall } from '../../contracts/volume-sets.ts';
import type { Code } from '../../errors/codes.ts';
import { createVolumeSchema } from '../aws/ec2/contract.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../kubernetes/api/objects.ts';
import { heldWorkloadSchema } from '../kubernetes/volumes/contract.ts';
import type { Input } from '../runtime/checked-inputs.ts';
import {
  awsId,
  count,
  definition,
  identity,
  labels,
  name,
  objectName,
  ofCluster,
  region,
  text,
} from '../runtime/input-fields.ts';

const flag = z.boolean().optional();
const pv = definition<PersistentVolume>();
const pvc = definition<PersistentVolumeClaim>();

const source = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('ebs-snapshot'),
    request: createVolumeSchema.omit({ region: true, recoveryId: true, workflowId: true, attempt: true }),
  }),
  z.strictObject({ kind: z.literal('ebs-volume'), volumeId: awsId }),
  /** The new PVC names a VolumeSnapshot. With WaitForFirstConsumer it binds only when a pod uses it. */
  z.strictObject({ kind: z.literal('csi-snapshot'), waitsForPod: z.boolean() }),
  /** The new PVC names a PV that a backup tool has filled in the scratch namespace. `lostPv` is then excluded from backups. */
  z.strictObject({ kind: z.literal('staged-pv'), lostPv: objectName.nullable() }),
  /** The new PVC names a PV that exists. */
  z.strictObject({ kind: z.literal('pv') }),
  /** An EBS snapshot that has not been taken or chosen yet. */
  z.strictObject({ kind: z.literal('pending') }),
]);

const setPvc = z.strictObject({
  namespace: name,
  name: objectName,
  source,
  /**
   * - `swap-pv`: the PV is recreated under its name, so a PVC that exists is kept
   * - `replace-pvc`: the PVC is recreated on another PV, and the old PV is kept
   * - `reserve`: the new PV waits for a PVC that the restore creates
   * - `restore`: the restore creates both the PV and the PVC
   */
  bind: z.enum(['swap-pv', 'replace-pvc', 'reserve', 'restore']),
  /** `definition` gets the ID of the volume and the uid of the PVC. */
  newPv: z.strictObject({ definition: pv, formerPolicy: text.nullable() }).optional(),
  /** With its definition if it is swapped, so that a crash after its deletion loses nothing. */
  oldPv: z.strictObject({ name: objectName, uid: text, definition: pv.optional() }).optional(),
  /** Other PVs of the new volume, which the commit deletes. */
  releasedPvs: z.array(z.strictObject({ name: objectName, uid: text })).optional(),
  /** Of the PVC that is kept. */
  claimUid: text.optional(),
  /** `original` is what a revert creates. */
  newPvc: z.strictObject({ desired: pvc, replaceUid: text.nullable(), original: pvc.nullable() }).optional(),
  /** Created if it is missing. */
  newNamespace: z.object({ name, labels, annotations: labels }).optional(),
  /** The result of `createVolumeSets`. */
  volumeId: awsId.optional(),
  hasFailedAttempts: z.boolean().optional(),
});

const volumeSet = z.strictObject({
  id: text,
  /** In a batch: the recovery that the set belongs to, instead of the caller. */
  owner: z.strictObject(identity).optional(),
  pvcs: z.array(setPvc).min(1),
  /** The pods or workloads to stop. `isClient`: it reaches the data over the network. */
  holds: z.array(heldWorkloadSchema.extend({ deletesJob: flag, isClient: flag })),
  /** In this fenced zone, the set is stopped by holding its PVs, and its old volumes need not be detached. */
  zone: text.optional(),
  /** The number of the first attempt to create each volume. Default: 1. */
  firstAttempt: count.optional(),
  /** A pod may have started since the set was stopped. */
  isStopUnsure: flag,
});

const sets = z.strictObject({
  ...ofCluster,
  ...identity,
  region,
  sets: z.array(volumeSet).min(1).max(maxSetsPerCall),
  /** Sets of other calls wait for this one. */
  hasWaitingSets: flag,
});

export const volumeSetInputs = {
  readVolumeSets: sets,
  createVolumeSets: sets,
  stopVolumeSets: sets.extend({ onlyClients: flag }),
  bindVolumeSets: sets,
  commitVolumeSets: sets,
  startVolumeSets: sets,
  revertVolumeSets: sets,
  recordReplacedVolumes: z.strictObject({
    ...ofCluster,
    ...identity,
    region,
    pvcs: z.array(
      z.strictObject({
        namespace: name,
        pvc: objectName,
        oldVolumeId: text.optional(),
        oldPvName: objectName.optional(),
      }),
    ),
    /** EC2 may omit the volumes of an impaired zone. */
    isZoneFenced: z.boolean(),
  }),
};

export type SetPvc = Input<typeof setPvc>;
export type VolumeSet = Input<typeof volumeSet>;
export type SetHold = VolumeSet['holds'][number];
export type SetsInput = Input<typeof volumeSetInputs.stopVolumeSets>;

export type SetPhase = 'planned' | 'created' | 'stopped' | 'bound' | 'committed' | 'started';

export interface PvcFacts {
  /** The EBS ID or CSI handle of its new volume; for a local volume, the name of its PV. */
  readonly volumeId?: string;
  /** That volume is not the first that was requested. */
  readonly hasFailedAttempts?: boolean;
  /** Its PV keeps every new pod off it. */
  readonly isHeld?: boolean;
  /** From the commit. An old PV that is kept is named instead of its volume. */
  readonly committed?: { readonly set: string; readonly oldVolumeId?: string; readonly oldPvName?: string };
  /** The VolumeSnapshot that it was created from. */
  readonly snapshotName?: string;
}

export interface SetResult {
  /** One line for the timeline. */
  readonly detail: string;
  /** By `namespace/name`. */
  readonly pvcs?: Readonly<Record<string, PvcFacts>>;
  /** From `readVolumeSets`: the last phase that the set has certainly reached. */
  readonly phase?: SetPhase;
  /** Other recoveries that hold its workloads. */
  readonly otherHolders?: readonly RecoveryIdentity[];
  readonly isStopUnsure?: boolean;
  /** The stops and pauses that another client has reverted. */
  readonly revertedHolds?: readonly string[];
  /** From `revertVolumeSets`: nothing was changed, because a pod may have written to a new volume. */
  readonly isKept?: boolean;
}

export interface SetFailure {
  readonly code: Code;
  readonly message: string;
  readonly next: string;
  /** The set was only slower than the others. */
  readonly isUnfinished?: boolean;
  /** See `RekindleError.isStuck`. */
  readonly isStuck?: true;
}

/** In the order of the input. */
export type SetOutcomes = readonly (SetResult | SetFailure)[];

export type RecordInput = Input<typeof volumeSetInputs.recordReplacedVolumes>;

type TransitionName = Exclude<keyof typeof volumeSetInputs, 'recordReplacedVolumes'>;

export interface VolumeSetActivities extends Record<TransitionName, (input: SetsInput) => Promise<SetOutcomes>> {
  recordReplacedVolumes(input: RecordInput): Promise<readonly ReplacedVolume[]>;
}
