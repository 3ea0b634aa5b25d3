import type { BackupPolicyFacts, BackupStoreFacts, VeleroSettings } from '../../../activities/admission/contract.ts';
import type { SnapshotSearchResult } from '../../../activities/aws/ec2/contract.ts';
import type { SharingPlan } from '../../../activities/aws/snapshot-sharing/contract.ts';
import type { PersistentVolumeClaim } from '../../../activities/kubernetes/api/objects.ts';
import type { FailingObject } from '../../../activities/kubernetes/health/contract.ts';
import type { Placement } from '../../../activities/kubernetes/scheduler/contract.ts';
import type { Reconciler, WorkloadRef, Writers } from '../../../activities/kubernetes/workloads/contract.ts';
import type { OffsiteCopySummary, OffsiteLocation, OffsiteTarget } from '../../../activities/offsite/contract.ts';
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
import type { Finding } from '../../../contracts/recovery/result.ts';
import type { BaselinesOfData } from '../../shared/database-checks/baselines.ts';
import type { HealthVerdict } from '../../shared/velero/health.ts';
import type { VolumeReplacement } from '../../shared/volumes/replacement.ts';
import type { ClaimDataFacts, RestorePlanData, RestoreStepState } from '../namespace-restore/model.ts';

/** The input of `decide`. */
export interface CrossFacts extends ClaimDataFacts {
  readonly velero: VeleroSettings;
  readonly health: HealthVerdict;
  readonly source: BackupStoreFacts;
  /** Present if the restore uses off-site copies. */
  readonly offsite?: OffsiteFacts;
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
  readonly move?: MoveFacts;
}

export interface MoveFacts {
  readonly policy: BackupPolicyFacts;
  /** Why the final backup would not reach the target, or null. */
  readonly copyProblem: string | null;
  /** Absent if the target reads the source's own snapshots. */
  readonly destination?: OffsiteTarget;
  readonly source: Writers;
  readonly target: Writers;
  readonly placement: Placement;
  readonly failingBefore: readonly FailingObject[];
}

export interface MovePlanData extends Pick<MoveFacts, 'failingBefore'> {
  readonly kind: 'move';
  readonly cluster: string;
  readonly fromCluster: string;
  readonly namespaces: readonly string[];
  readonly policy: string;
  /** The source's own Velero store. */
  readonly store: BackupStore;
  readonly source: { readonly workloads: readonly WorkloadRef[]; readonly reconcilers: readonly Reconciler[] };
  readonly target: MovePlanData['source'];
  /** The source's workloads that had a Ready pod, as `Deployment shop/web`. */
  readonly running: readonly string[];
  /** The source's PVCs, and those of them that the target has too. */
  readonly claims: readonly string[];
  readonly replaced: readonly string[];
  readonly baselines: BaselinesOfData;
  /** Absent if there is no data, and in plans of earlier releases. */
  readonly transfer?: MoveTransfer;
  /** The operator's options for the restore. */
  readonly restoreInput: Readonly<Record<string, unknown>>;
}

/** The estimates for the backups before and after the stop, with their copies. */
export interface MoveTransfer {
  readonly earlySeconds: number;
  readonly finalSeconds: number;
  /** The final copy is not incremental. */
  readonly isFull: boolean;
}

export interface MoveStepState {
  /** How often the data was checked. */
  dataChecks?: number;
  /** The final backup, and a time after its end. */
  backup?: { readonly name: string; readonly asOf: string };
  hasRestoreBegun?: true;
  isTargetStarted?: true;
  /** Of the restore. */
  notes?: readonly string[];
  data?: Finding;
}

export interface OffsiteFacts {
  /** The inventory's destinations in the target's region and account. */
  readonly destinations: readonly string[];
  /** Null if none has a finished copy. */
  readonly location: OffsiteLocation | null;
  /** The finished copies in that location, newest data first. */
  readonly copies: readonly Pick<OffsiteCopySummary, 'backup' | 'takenAt' | 'copiedAt' | 'isTampered'>[];
  /** By backup: what its copy lacks of the selection. */
  readonly damaged: Readonly<Record<string, string>>;
  /** Destinations and manifests that could not be read. */
  readonly unread: readonly string[];
}

/** One EC2 result for each moved volume, in the same order. */
export type SnapshotResults = readonly SnapshotSearchResult[];

/** The JSON input of the steps. */
export type CrossPlanData =
  | MovePlanData
  | {
      readonly kind: 'restore';
      readonly restore: RestorePlanData;
      readonly location: {
        readonly name: string;
        readonly store: BackupStore;
        readonly credential: { readonly secret: string; readonly key: string } | null;
      };
      /** Present if `location` holds off-site copies. Counts the newer copies that are incomplete or unreadable. */
      readonly offsite?: {
        readonly destination: string;
        readonly skippedCopies: number;
        /** Set if the copy's files are hidden or overwritten: its source cluster. */
        readonly tamperedCopyOf?: string;
      };
      /** Only in plans of earlier releases: volumes in mapped zones, which now have reserved PVs. */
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
      /** Absent in plans of release 0.2.0. */
      readonly fromCluster?: string;
      readonly cluster: string;
      readonly objects: readonly NeutralisedObject[];
      /** Held-back custom resources that the target lacks; absent: none. */
      readonly pending?: readonly PendingRestore[];
    };

/** A PVC with its PV and EBS volume, without the ids that are assigned on creation. */
export interface VolumeMove extends VolumeReplacement {
  readonly namespace: NamespaceOfClaims;
  readonly claim: PersistentVolumeClaim;
}

export interface CrossStepState extends RestoreStepState {
  /** Objects that were deleted before they could be promoted. */
  gone?: readonly string[];
  move?: MoveStepState;
}

/** The name of the BackupStorageLocation for the source's bucket, or for that of its off-site copies. */
export function locationName(fromCluster: string, isOffsite = false): string {
  return `rekindle-from-${fromCluster}${isOffsite ? '-offsite' : ''}`;
}

/** The Velero store that the restore reads. Null if there is none. */
export function getStore({ source, offsite }: Pick<CrossFacts, 'source' | 'offsite'>): BackupStore | null {
  const place = offsite === undefined ? source : offsite.location;
  if (place === null || place.bucket === null) return null;
  return { region: place.region, bucket: place.bucket, ...(place.prefix !== undefined && { prefix: place.prefix }) };
}
