import type { PersistentVolume, PersistentVolumeClaim } from '../../../../activities/kubernetes/api/objects.ts';
import type { RecordedPv } from '../../../../activities/restore/core/contract.ts';
import type { SetHold } from '../../../../activities/volume-sets/contract.ts';
import type { Advice } from '../../../../contracts/recovery/advice.ts';
import type { VolumeReplacement } from '../../../shared/volumes/replacement.ts';

/** The PVs that this recovery reserves for PVCs before either engine starts. */
export interface ClaimVolumesPlanData {
  /** The stored plan names each PV; the digest puts them into the plan hash. */
  readonly reserved: { readonly count: number; readonly sha256: string };
  readonly retainedCount: number;
  readonly newVolumes: readonly VolumeReplacement[];
  /** Volumes from the Recycle Bin, which `retainedCount` includes; absent: none. */
  readonly undeleted?: readonly UndeletedVolume[];
  readonly recordedPvs?: readonly RecordedPv[];
  readonly replacements: readonly Replacement[];
  /** The workloads that use the replaced PVCs or run a later release, each once. */
  readonly workloads: readonly SetHold[];
  /** The PVCs of one pod or one replicated database, as `namespace/name`, and the uids of their workloads. Absent: all are one set. */
  readonly links?: readonly (readonly string[])[];
  /** Identifies the risks of stopping the workloads, for the plan hash. */
  readonly risks?: readonly string[];
  /** They stay stopped until the objects are restored. */
  readonly startsLast?: true;
  /** The number of leading entries of `workloads` that run a later release and mount no replaced PVC. */
  readonly clientCount?: number;
}

export interface UndeletedVolume {
  readonly volumeId: string;
  /** Reserved for the PVC by name. */
  readonly desired: PersistentVolume;
  readonly formerPolicy: string;
  /** The cluster has that PV already. */
  readonly hasPv: boolean;
}

export interface Replacement {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The PVC as it is recreated, naming its new PV. */
  readonly desired: PersistentVolumeClaim;
  /** The PVC that a revert creates. Plans of earlier releases lack it. */
  readonly original?: PersistentVolumeClaim;
  readonly currentVolume: { readonly name: string; readonly uid: string } | null;
}

/** A PVC that exists without the saved data, as the plan and the result report it. */
export interface MismatchProblem extends Advice {
  readonly target: string;
  readonly detail: string;
}
