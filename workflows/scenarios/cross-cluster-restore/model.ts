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
import type { HealthVerdict } from '../../shared/velero/judge-health.ts';
import type { VolumeObjectPlan } from '../../shared/volumes/volume-object.ts';
import type { ClaimDataFacts, RestoreMemory, RestoreWork } from '../namespace-restore/part.ts';

/** Everything that `decide` looks at. */
export interface CrossFacts extends ClaimDataFacts {
  readonly velero: VeleroSettings;
  readonly health: HealthVerdict;
  readonly source: BackupStoreFacts;
  readonly found: FoundStoredBackup | null;
  readonly target: TargetFacts | null;
  /** Null when there is nothing to survey. */
  readonly survey: StoredSurvey | null;
  /** Of the volumes that the survey says are moved, in their order. */
  readonly snapshots: AskedSnapshots;
  /** Present if the restore needs EBS snapshots of another AWS account. */
  readonly sharing?: SharingPlan;
  /** What may be promoted; null in a restore. */
  readonly neutralised: readonly NeutralisedObject[] | null;
  /** In a promotion: custom resources that earlier restores held back. */
  readonly pending?: readonly PendingRestore[];
  /** Drills that have rehearsed it between the same two clusters. Absent where nobody asked. */
  readonly drills?: readonly EarlierDrill[];
}

/** The snapshots that EC2 was asked for, one for each volume that is moved, in their order. */
export type AskedSnapshots = readonly SnapshotSearchResult[];

/** All that the steps need; JSON. */
export type CrossWork =
  | {
      readonly kind: 'restore';
      readonly restore: RestoreWork;
      readonly location: {
        readonly name: string;
        readonly store: BackupStore;
        readonly credential: { readonly secret: string; readonly key: string } | null;
      };
      /** Volumes that the recovery makes by itself, in other zones than Velero would. */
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
      /** Medians of earlier drills by step, seconds. */
      readonly rehearsed?: Readonly<Record<string, number>>;
    }
  | {
      readonly kind: 'promote';
      readonly cluster: string;
      readonly objects: readonly NeutralisedObject[];
      /** Held-back custom resources that the target lacks; absent: none. */
      readonly pending?: readonly PendingRestore[];
    };

/** One claim with its volume, complete but for the ids that only their creation gives. */
export interface VolumeMove {
  readonly namespace: NamespaceOfClaims;
  readonly claim: PersistentVolumeClaim;
  readonly object: VolumeObjectPlan;
  /** Reclaim policy of the former PersistentVolume; the new one is `Retain`. */
  readonly formerPolicy: string;
  readonly volume: Omit<CreateVolumeInput, 'recoveryId' | 'workflowId' | 'attempt' | 'region'>;
}

export interface CrossMemory extends RestoreMemory {
  /** By the index of the move: attempts at its volume, from 1. */
  volumeAttempts: number[];
  /** Namespaces that were made for the claims. */
  namespaces: string[];
  /** What was to be promoted and was gone by then. */
  gone?: readonly string[];
}

/** The source's location in the target. */
export function locationName(fromCluster: string): string {
  return `rekindle-from-${fromCluster}`;
}
