import type { BackupStoreFacts, VeleroSettings } from '../../../activities/admission/contract.ts';
import type { CreateVolumeInput, SnapshotSearchResult } from '../../../activities/aws/ec2/contract.ts';
import type { SharingPlan } from '../../../activities/aws/snapshot-sharing/contract.ts';
import type { PersistentVolumeClaim } from '../../../activities/kubernetes/api/objects.ts';
import type { NamespaceOfClaims } from '../../../activities/restore/core/contract.ts';
import type {
  FoundStoredBackup,
  NeutralisedObject,
  PendingRestore,
  StoredSurvey,
  TargetFacts,
} from '../../../activities/restore/cross-cluster/contract.ts';
import type { BackupStore } from '../../../activities/velero/api/contract.ts';
import type { EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { HealthVerdict } from '../../shared/velero/health.ts';
import type { VolumeObjectPlan } from '../../shared/volumes/volume-object.ts';
import type { ClaimDataFacts, RestorePlanData, RestoreStepState } from '../namespace-restore/part.ts';

/** The input of `decide`. */
export interface CrossFacts extends ClaimDataFacts {
  readonly velero: VeleroSettings;
  readonly health: HealthVerdict;
  readonly source: BackupStoreFacts;
  readonly found: FoundStoredBackup | null;
  readonly target: TargetFacts | null;
  /** Null when there is nothing to survey. */
  readonly survey: StoredSurvey | null;
  /** In the order of the survey's `movedVolumes`. */
  readonly snapshots: SnapshotResults;
  /** Present if the restore needs EBS snapshots of another AWS account. */
  readonly sharing?: SharingPlan;
  /** The objects to promote; null in a restore. */
  readonly neutralised: readonly NeutralisedObject[] | null;
  /** In a promotion: custom resources that earlier restores held back. */
  readonly pending?: readonly PendingRestore[];
  /** Earlier drills between the same two clusters; absent if they were not read. */
  readonly drills?: readonly EarlierDrill[];
}

/** One EC2 result for each moved volume, in the same order. */
export type SnapshotResults = readonly SnapshotSearchResult[];

/** The JSON input of the steps. */
export type CrossPlanData =
  | {
      readonly kind: 'restore';
      readonly restore: RestorePlanData;
      readonly location: {
        readonly name: string;
        readonly store: BackupStore;
        readonly credential: { readonly secret: string; readonly key: string } | null;
      };
      /** Volumes that the recovery creates itself, in other zones than Velero would use. */
      readonly moves: readonly VolumeMove[];
      /** EBS snapshots that the source's account shares with the target's during the recovery. */
      readonly sharing?: {
        readonly fromCluster: string;
        readonly accountId: string;
        readonly snapshotIds: readonly string[];
      };
      /** Present if neutralised Ingresses name the placeholder IngressClass. */
      readonly needsIngressClass?: true;
      /** Recorded for the promotion if custom resources are held back. */
      readonly followUp?: { readonly fromCluster: string; readonly restoreInput: PendingRestore['input'] };
      /** Median duration of each step in earlier drills, in seconds. */
      readonly rehearsed?: Readonly<Record<string, number>>;
    }
  | {
      readonly kind: 'promote';
      readonly cluster: string;
      readonly objects: readonly NeutralisedObject[];
      /** Held-back custom resources that the target lacks; absent: none. */
      readonly pending?: readonly PendingRestore[];
    };

/** A PVC with its PV and EBS volume, without the ids that are assigned on creation. */
export interface VolumeMove {
  readonly namespace: NamespaceOfClaims;
  readonly claim: PersistentVolumeClaim;
  readonly object: VolumeObjectPlan;
  /** Reclaim policy of the former PersistentVolume; the new one is `Retain`. */
  readonly formerPolicy: string;
  readonly volume: Omit<CreateVolumeInput, 'recoveryId' | 'workflowId' | 'attempt' | 'region'>;
}

export interface CrossStepState extends RestoreStepState {
  /** The current creation attempt of each move, from 1. */
  volumeAttempts: number[];
  /** Namespaces that were created for the PVCs. */
  namespaces: string[];
  /** Objects that were deleted before they could be promoted. */
  gone?: readonly string[];
}

/** The name of the BackupStorageLocation for the source's bucket. */
export function locationName(fromCluster: string): string {
  return `rekindle-from-${fromCluster}`;
}
