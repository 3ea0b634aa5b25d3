import type { VeleroSettings } from '../../../activities/admission/contract.ts';
import type { SnapshotSearchResult } from '../../../activities/aws/ec2/contract.ts';
import type { ActionState, ChosenPoint, KastenSurvey } from '../../../activities/kasten/contract.ts';
import type { ClaimFacts } from '../../../activities/kubernetes/volumes/contract.ts';
import type { Reconciler } from '../../../activities/kubernetes/workloads/contract.ts';
import type {
  DeadWebhook,
  FoundBackup,
  HeldBack,
  ModifierRule,
  RestoreSurvey,
  StoredList,
} from '../../../activities/restore/core/contract.ts';
import type { BackupStore } from '../../../activities/velero/api/contract.ts';
import type { KastenTransform } from '../../../contracts/restore-selection.ts';
import type { HealthVerdict } from '../../shared/velero/judge-health.ts';
import type { RevertMemory } from '../../shared/volumes/paused-workloads.ts';
import type { VolumeToMake } from '../../shared/volumes/snapshot-volume.ts';
import type { ClaimDataWork, MismatchProblem } from './claim-data/work.ts';

/** Each list is in the order of the survey's `claimData`, and absent if it would be empty. */
export interface ClaimDataFacts {
  /** The snapshots of `newVolumes`. */
  readonly newVolumeSnapshots?: readonly SnapshotSearchResult[];
  /** The PVCs of `replacements`, with the workloads that use them. */
  readonly replacedClaims?: readonly ClaimFacts[];
}

/** Everything that `decide` looks at. */
export interface RestoreFacts extends ClaimDataFacts {
  readonly velero: VeleroSettings;
  readonly health: HealthVerdict;
  readonly found: FoundBackup;
  /** Newer backups that `latest` passed over because they cannot be read; absent: none. */
  readonly unreadable?: readonly string[];
  /** Null when there is nothing to survey: no server, no backup, no usable location. */
  readonly survey: RestoreSurvey | null;
  /** What the worker lacks for `verifyFiles`. */
  readonly missingRights?: readonly string[];
  /** Of the volumes that are made without Velero, what EC2 says of their snapshots, in the order of the survey; absent: none are. */
  readonly snapshots?: readonly SnapshotSearchResult[];
}

/** What each backup tool offers; absent where it was not asked. */
export interface ToolFacts {
  readonly velero?: RestoreFacts;
  /** Why Velero could not be assessed, where K10 has something to offer instead. */
  readonly veleroFailure?: string;
  readonly kasten?: KastenSurvey;
}

/** Namespaces that come back together, by one Velero Restore. */
export interface RestoreWave {
  /** Of the inventory; null: of no named priority. */
  readonly priority: number | null;
  /** As the backup has them; null: everything of the backup, cluster-scoped objects included. */
  readonly namespaces: readonly string[] | null;
  /** Objects that the plan creates or changes in them. */
  readonly changes: number;
  /**
   * `definitions`: those of custom kinds, before their objects; `volumes`: claims and PersistentVolumes alone, which are created where they
   * are missing and never changed; `cluster-scoped`: likewise, the objects that a namespace copy shares with the original; `rest`: everything else.
   * Absent: volumes and the rest together.
   */
  readonly part?: 'definitions' | 'volumes' | 'cluster-scoped' | 'rest';
  /** Only these kinds: the others are restored directly. */
  readonly resources?: readonly string[];
}

/** What this recovery restores by itself. */
export interface DirectWork {
  readonly objects: number;
  /** Namespaces of named priorities as the backup has them, the most urgent first. */
  readonly priorities: readonly (readonly string[])[];
  /** Objects that have owners to be given back to. */
  readonly owned: number;
  readonly onCancel: 'take-back' | 'leave';
  /** What Velero restores after it. */
  readonly later: readonly RestoreWave[];
  /** Volumes that are made from their snapshots first; absent: none, or Velero makes them. */
  readonly volumes?: readonly VolumeToMake[];
}

/** All that the steps need; JSON, and stable while the plan waits for its approval. */
export interface RestoreWork {
  readonly cluster: string;
  readonly region: string;
  readonly artefactBucket: string;
  readonly veleroNamespace: string;
  readonly backup: string;
  /** The bucket of another cluster, whose backup it is and which Velero need not know; absent: the cluster's own. */
  readonly store?: BackupStore;
  /** SHA-256 of the backup's tarball: what is approved is this content, whatever lies under the name later. */
  readonly content?: string;
  /** What Velero restores. */
  readonly waves: readonly RestoreWave[];
  /** Absent: Velero restores everything. */
  readonly direct?: DirectWork;
  readonly includedResources: readonly string[] | null;
  readonly excludedResources: readonly string[];
  /** Cluster-scoped kinds that are created where missing and never updated; absent: none. */
  readonly createOnlyResources?: readonly string[];
  /** Absent if nothing is held back. */
  readonly heldBack?: HeldBack;
  readonly labelSelector: object | null;
  readonly namespaceMapping: Readonly<Record<string, string>>;
  readonly existing: 'keep' | 'update' | 'recreate';
  readonly modifiers: readonly ModifierRule[];
  /** Further modifiers, for Velero only, that keep single objects out of its Restores; absent: none. */
  readonly veleroExclusions?: readonly ModifierRule[];
  /** Kinds that get their status back, `*` for all; absent: none. */
  readonly restoreStatus?: readonly string[];
  /** Whether Services get the node ports of the backup: all of them are free. */
  readonly keepNodePorts?: boolean;
  /** Whether a Service with other node ports than in the backup is a problem. */
  readonly compareNodePorts?: boolean;
  /** What is done with every object, on S3. */
  readonly list: StoredList;
  /** The pods of custom controllers and the addresses of Services that the backup shows, on S3; absent: none. */
  readonly expectations?: StoredList;
  /** File-system backups that are read in full first; absent: none. */
  readonly files?: RestoreSurvey['files'];
  readonly recreated: number;
  readonly webhooks: readonly DeadWebhook[];
  /** The GitOps controllers that are paused while the restore writes, in that order; absent: none. */
  readonly reconcilers?: readonly Reconciler[];
  /** Namespaces as they are called in the cluster; null: the whole cluster. */
  readonly targets: readonly string[] | null;
  readonly claimsWithData: number;
  /** Absent if no PV is reserved for a PVC. */
  readonly claimData?: ClaimDataWork;
  /** PVCs that exist without the saved data; absent: none. */
  readonly mismatchedClaims?: readonly MismatchProblem[];
  /** When the backup was begun. */
  readonly dataFrom: string;
  /** Where the data was counted while it was whole; absent: in this very cluster. */
  readonly countedIn?: { readonly cluster: string; readonly region: string; readonly bucket: string };
  /** Claims and workloads that are to be there afterwards, and can be asked how they are. */
  readonly expected: { readonly claims: number; readonly workloads: number };
  /** Claims that come back empty, and errors of the backup itself: known before, and a problem afterwards all the same. */
  readonly emptyClaims: readonly string[];
  readonly backupErrors: readonly string[];
}

/** What the work of every tool has: enough for scopes and for the checks of what runs. */
export type RestoredWork = Pick<
  RestoreWork,
  | 'cluster'
  | 'region'
  | 'artefactBucket'
  | 'list'
  | 'targets'
  | 'namespaceMapping'
  | 'expected'
  | 'expectations'
  | 'emptyClaims'
  | 'claimsWithData'
  | 'mismatchedClaims'
  | 'dataFrom'
  | 'countedIn'
>;

export interface KastenWork extends RestoredWork {
  /** One RestoreAction each. */
  readonly points: readonly ChosenPoint[];
  readonly transforms: readonly KastenTransform[];
  /** Objects that are missing and whose kinds the cluster does not serve. */
  readonly unserved: number;
  /** Present where `resources` or `selector` choose among what the points hold. */
  readonly narrowed?: true;
}

/** What the steps learn. */
export interface RestoreMemory extends RevertMemory {
  /** Attempts made by wave, from 1. */
  attempts: number[];
  /** Restores in the order in which they were made. */
  restores: string[];
  saved: StoredList | null;
  judgement: import('../../../activities/restore/core/contract.ts').Judgement | null;
  /** Volumes that were made, by PersistentVolume, and the attempts that each took. */
  made?: Record<string, string>;
  volumeTries?: Record<string, number>;
  /** Of the direct engine: up to where the plan is applied, what each part has done, and in all. */
  applied?: AppliedUntilNow;
  /** Claims that came back with the backup's data, as `namespace/name` in the cluster; known once they are checked. */
  filledClaims?: readonly string[];
  /** A PVC may be bound to a new PV, so an undo must keep the new PVs. */
  hasReserved?: true;
  /** Another client restarted a stopped workload, so a retry stops the workloads again. */
  isStopReverted?: true;
  /** Of K10: how the last action of each point ended, by the name of the action. */
  actions?: Record<string, ActionState>;
}

export interface AppliedUntilNow {
  position: number;
  lists: StoredList[];
  created: number;
  changed: number;
  failed: number;
  /** What an undo has left: how many objects, and which PersistentVolumes. */
  left?: number;
  keptVolumes?: readonly string[];
}

/** Where an operator finds a list. Pure. */
export function locateList({ bucket, key, inline }: StoredList): string {
  return inline === undefined ? `s3://${bucket}/${key}` : 'the workflow history (the artefact bucket was unreachable)';
}
