import type {
  Ec2DryRunResult,
  SnapshotCandidate,
  SnapshotFetch,
  SnapshotSearchResult,
  VolumeFacts,
  VolumeSearchResult,
} from '../../../activities/aws/ec2/contract.ts';
import type { BinnedSnapshot, BinnedVolume } from '../../../activities/aws/recycle-bin/contract.ts';
import type { MirroredPool } from '../../../activities/backup-tools/contract.ts';
import type { ReplicaState } from '../../../activities/databases/contract.ts';
import type {
  KubernetesDefinition,
  KubernetesObject,
  PersistentVolume,
  PersistentVolumeClaim,
} from '../../../activities/kubernetes/api/objects.ts';
import type {
  ClusterSnapshot,
  ClusterSnapshots,
  ImportSnapshotInput,
} from '../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { ClaimFacts, DryRunOutcome, VolumeUsers } from '../../../activities/kubernetes/volumes/contract.ts';
import type { BoundPeer, Consumer, PeerVolume } from '../../../activities/kubernetes/workloads/contract.ts';
import type { ManagedDatabase } from '../../../activities/operators/core/contract.ts';
import type { SecretPlan } from '../../../activities/restore/core/contract.ts';
import type { ClaimCopies, ClaimCopy, Staging, StagingState } from '../../../activities/volume-staging/contract.ts';
import type { VolumeAttributes } from '../../../contracts/ebs-volume-types.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import type {
  AbandonedData,
  Lineage,
  RestorePoint,
  SavedRecord,
} from '../../../contracts/restore-points/lineage-record.ts';
import type { Candidate } from '../../../contracts/restore-points/select.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import type { SecretStepState } from '../../shared/secrets/steps.ts';
import type { VolumeStepState } from '../../shared/volumes/machine.ts';
import type { MarkStepState } from '../../shared/volumes/mark-copies.ts';
import type { PeerSnapshotState } from '../../shared/volumes/peer-snapshots.ts';
import type { HeldWorkloadPlan } from '../../shared/volumes/quiesce.ts';
import type { VolumeReplacement } from '../../shared/volumes/replacement.ts';
import type { VolumeObjectPlan } from '../../shared/volumes/volume-object.ts';
import type { VolumeRebindInput } from './contract.ts';
import type { OnlyMember } from './operator/model.ts';

/** A peer whose volume is not known to be lost. */
export interface SurvivingPeer extends BoundPeer {
  /** The first of its EBS volumes; null if it has none, or EC2 did not answer. */
  readonly ec2Volume: VolumeFacts | null;
  /** Null unless it answers as a replica. */
  readonly state: ReplicaState | null;
}

/** The input of `decide`. */
export interface RebindFacts {
  /** The PVCs that are restored together with this one. */
  readonly batch?: readonly string[];
  /** Their assessments, in the facts of the requested PVC. */
  readonly companions?: readonly { readonly claim: string; readonly facts: RebindFacts }[];
  readonly cluster: ClaimFacts;
  /** Definitions that an earlier recovery saved; read only if the PVC or its PV was deleted. */
  readonly saved: readonly KubernetesDefinition[];
  /** Anything created after this time may have replaced the objects that they name. */
  readonly savedAt?: string | null;
  /** Read with them. Absent in reads of earlier releases. */
  readonly savedRecord?: SavedRecord;
  /** A Released PV that still names the deleted PVC, although a recovery has replaced it. `cluster` omits it. */
  readonly replacedPv?: NonNullable<ClaimFacts['volume']>;
  /** Their URI, if they are unsigned. */
  readonly savedByAnybody?: string;
  /** The PVC's EBS volume; null if it is not EBS or its id is unknown. */
  readonly ec2Volume: VolumeFacts | null;
  /** The source of the volume's id. */
  readonly volumeIdBasis: 'PersistentVolume' | 'saved definition' | 'snapshot' | null;
  /** Every volume that any record links to the PVC; absent if the driver is not EBS. */
  readonly volumes?: VolumeSearchResult;
  /** The users of the existing volumes; absent if none exists. */
  readonly volumeUsers?: VolumeUsers;
  /** Null when the driver is not EBS. */
  readonly ec2Snapshots: SnapshotSearchResult | null;
  /** Snapshot copies, one result per region; absent if the inventory names no other region. */
  readonly copies?: readonly SnapshotSearchResult[];
  readonly clusterSnapshots: ClusterSnapshots;
  /** The PVC's deleted volumes and snapshots that can be restored; absent if the Recycle Bin was not checked. */
  readonly recycleBin?: { readonly volumes: readonly BinnedVolume[]; readonly snapshots: readonly BinnedSnapshot[] };
  /** The facts of the pod's other PVCs, as far as they could be read; only if data is restored. */
  readonly siblings?: readonly { readonly claim: string; readonly facts: RebindFacts }[];
  /** The most advanced first; absent if the PVC has no peers. */
  readonly peers?: readonly SurvivingPeer[];
  /** Copies of the PVC in backup tools; absent for a sibling. */
  readonly tools?: ClaimCopies;
  /** The PVC in a Velero backup; read only if it was deleted. */
  readonly backedUp?: { readonly backup: string; readonly claim: KubernetesObject };
  /** The IDs of the restore points after `asOf` whose backup or round has that printed time. */
  readonly namedByTime?: readonly string[];
  /** Zones with Fast Snapshot Restore for the chosen snapshot; absent where that is not known. */
  readonly fastZones?: readonly string[];
  /** Permissions that the worker lacks to restore the chosen backup copy. */
  readonly missingRights?: readonly string[] | null;
  /** Absent if no Secret of the pod has changed since the time of the data. */
  readonly secrets?: SecretPlan;
  /** Why that is not known. */
  readonly secretsUnread?: string;
  /** Absent unless the PVC is on Ceph RBD. */
  readonly mirrors?: readonly MirroredPool[];
  /** Sources that could not be read, one line each. */
  readonly unread?: readonly string[];
  /** The EC2 dry run of the planned creation; absent if none is planned. */
  readonly rehearsal?: Ec2DryRunResult;
  /** The server-side dry run of the planned changes; absent if there is no plan. */
  readonly dryRun?: DryRunOutcome;
}

export type RebindRequest = Admitted<VolumeRebindInput> & {
  /** For an instance of CloudNativePG: its Cluster, which is stopped instead of its pod, and all its PVCs. */
  readonly member?: { readonly cluster: Consumer; readonly pvcs: readonly string[] } | undefined;
  /** For an undo: all PVCs of the namespace that get their former volumes back together, including this one. */
  readonly returnsWith?: readonly string[] | undefined;
  /** For an undo: the names of the Secrets that it returns itself. Without them, no Secret is compared. */
  readonly returnedSecrets?: readonly string[] | undefined;
};

/** A restore point of the PVC, with what its source knows of it. */
export type RebindPoint = Candidate & {
  /** Default: `id`. */
  readonly label?: string;
  /** An option names it. */
  readonly isNamed: boolean;
  /** It holds no data. */
  readonly isFailed?: boolean;
  /** Its tags name only other clusters. */
  readonly isForeign?: boolean;
  /** The refusal that `obstacle` causes if there is no other restore point. */
  readonly code?: RefusalCode | undefined;
} & (
    | {
        readonly kind: 'ebs-snapshot';
        readonly snapshot: SnapshotCandidate;
        /** What must happen before a volume can be created from it. */
        readonly fetch?: SnapshotFetch['kind'] | 'undelete' | undefined;
      }
    | { readonly kind: 'csi-snapshot'; readonly snapshot: ClusterSnapshot }
    | { readonly kind: 'tool-copy'; readonly copy: ClaimCopy }
    | { readonly kind: 'unusable-copy' }
  );

export type PointOf<Kind extends RebindPoint['kind']> = Extract<RebindPoint, { readonly kind: Kind }>;
export type Proceeding = Extract<Verdict<RebindPlanData>, { readonly kind: 'proceed' }>;
export type Refusal = Extract<Verdict<never>, { readonly kind: 'refuse' }>;

/** Deleted snapshots to restore from the Recycle Bin, and the rule by which one of them becomes the source. */
export interface SnapshotUndelete {
  readonly snapshotIds: readonly string[];
  readonly isNamed: boolean;
  readonly asOf: string | null;
  readonly abandoned: readonly AbandonedData[];
  /** The time of the existing snapshot that is used if none is newer; null if there is no such snapshot. */
  readonly fallbackAt: string | null;
}

/** A snapshot that the recovery takes of the PVC's intact volume, or of a replica's. */
export interface FreshSnapshot {
  readonly volumeId: string;
  /** The cluster's name in tags. */
  readonly clusterName: string;
  readonly replica?: PeerVolume;
}

export type DataSource =
  | {
      readonly kind: 'ebs-snapshot';
      readonly volume: VolumeReplacement['volume'];
      /** Absent where the snapshot can be used as it is. */
      readonly fetch?: SnapshotFetch;
      readonly undelete?: SnapshotUndelete;
      readonly fresh?: FreshSnapshot;
    }
  /** The volume exists, and only its PVC or PV was deleted. With `undelete`, it is in the Recycle Bin. */
  | { readonly kind: 'ebs-volume'; readonly volumeId: string; readonly undelete?: true }
  | {
      readonly kind: 'csi-snapshot';
      readonly snapshot: Pick<ImportSnapshotInput, 'driver' | 'snapshotHandle' | 'sourceVolumeMode' | 'snapshotClass'>;
      /** False with `WaitForFirstConsumer`, where the PVC binds only once a pod uses it. */
      readonly boundBeforeStart: boolean;
    }
  | { readonly kind: 'tool-copy'; readonly label: string; readonly staging: Staging; readonly seconds: number };

export interface DatabasePlan {
  readonly kind: string;
  readonly container: string;
}

interface CommonPlanData {
  /** The other PVCs of the pod that are replaced while it is stopped. */
  readonly companions?: readonly EbsPlanData[];
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  readonly namespace: string;
  readonly claim: string;
  /** Uid of the PVC that is kept; null if it is recreated. */
  readonly claimUid: string | null;
  /** The PVC that a rollback creates; null if it was missing or terminating. */
  readonly undoClaim: PersistentVolumeClaim | null;
  readonly oldVolume: {
    readonly name: string;
    readonly uid: string;
    readonly reclaimPolicy: string;
    readonly definition: PersistentVolume;
  } | null;
  readonly workloads: readonly HeldWorkloadPlan[];
  readonly save: readonly KubernetesDefinition[];
  readonly database: DatabasePlan | null;
  /** When the snapshot started, or the former volume left service; `now` if no write is lost. */
  readonly dataFrom: string | 'now' | 'unknown';
  /** The type and performance that the PVC requests for a new EBS volume; absent if it requests none. */
  readonly attributes?: VolumeAttributes;
  /** Written on the new PV or PVC. Plans of release 0.2.0 may lack it. */
  readonly lineage?: Lineage;
  /** Other PVCs of the pod that still need a recovery, each with its lost volume and the snapshot that matches this one. */
  readonly lostSiblings?: readonly {
    readonly claim: string;
    readonly volume: string | null;
    readonly snapshot: string | null;
  }[];
  /** It gives up data of which off-site copies may exist. */
  readonly marksCopies?: true;
  readonly secrets?: SecretPlan;
  /** Set if the PVC becomes the only member of its database. */
  readonly onlyMember?: OnlyMember;
  /** The volumes of a peer with newer data, which are snapshotted before the PVC's pod starts. */
  readonly peerVolumes?: readonly PeerVolume[];
  /** The PVCs of the replicas, which must follow the recovered primary again. */
  readonly replicaClaims?: readonly string[];
  /** The time of the restore point before the chosen one, for the advice if the data is damaged. Not hashed. */
  readonly earlierPointAt?: string;
  /** The data is that of a PostgreSQL standby, so the server is promoted. */
  readonly promotes?: true;
  /** Identifies the reasons why the data may be inconsistent or unwanted, for the plan hash. */
  readonly dataRisks?: readonly string[];
}

interface NewClaim {
  readonly desired: PersistentVolumeClaim;
  /** Uid of the PVC that it replaces, or null. */
  readonly replaceUid: string | null;
}

/** The recovery binds the PVC to an EBS volume through a new PV. */
export interface EbsPlanData extends CommonPlanData {
  /** Null if the PVC is kept. */
  readonly newClaim: NewClaim | null;
  readonly volumeObject: VolumeObjectPlan;
  /** Earlier PVs of this PVC that refer to the bound volume, and that the new PV supersedes. */
  readonly releasedPvs?: readonly { readonly name: string; readonly uid: string }[];
  /** The nodes that a volume which replaces the PVC's current one is still attached to. */
  readonly attachedTo?: readonly string[];
  /** Changes the plan hash if the target zone loses its room for the pods before the approval. */
  readonly mayStayPending?: true;
  readonly source: Extract<DataSource, { kind: 'ebs-snapshot' | 'ebs-volume' }>;
}

/** A new PVC names a VolumeSnapshot, and the driver provisions the volume and PV. */
export interface CsiPlanData extends CommonPlanData {
  readonly newClaim: NewClaim;
  readonly volumeObject: null;
  readonly source: Extract<DataSource, { kind: 'csi-snapshot' }>;
}

/** A backup tool fills a volume in a scratch namespace, and a new PVC takes it over. */
export interface CopyPlanData extends Omit<CsiPlanData, 'source'> {
  readonly source: Extract<DataSource, { kind: 'tool-copy' }>;
  /** The old PV, if EC2 confirms that its volume is lost. */
  readonly lostVolume: string | null;
}

export function isCsiPlan(work: RebindPlanData): work is CsiPlanData {
  return work.source.kind === 'csi-snapshot';
}

export function isCopyPlan(work: RebindPlanData): work is CopyPlanData {
  return work.source.kind === 'tool-copy';
}

/** The JSON input of the steps. It must not change while the plan waits for approval. */
export type RebindPlanData = EbsPlanData | CsiPlanData | CopyPlanData;

/** State that the steps record. */
export interface RebindStepState extends SecretStepState, VolumeStepState, PeerSnapshotState, MarkStepState {
  /** The CSI handle of a volume that is provisioned only when its pod starts. Other volumes are in `newVolumes`. */
  volumeId: string | null;
  snapshotName: string | null;
  /** The unarchived snapshot, or its copy. */
  fetchedId?: string;
  /** The snapshot that replaces the planned one: a fresh one, or one from the Recycle Bin. Checkpoints store this name. */
  undeleted?: { readonly point: RestorePoint; readonly sizeGiB: number };
  /** The wait for the pods has not given up on another replica. */
  wereReplicasReady?: boolean;
  /** The final state of a backup tool's restore. */
  staged?: StagingState;
  /** The uid of the Cluster that was created from a WAL archive. */
  databaseUid?: string;
  /** In the order of the plan's `companions`. */
  readonly companions?: readonly RebindStepState[];
}

/** Identifies the recovery in every change to the cluster. */
export function identityOf({ cluster }: RebindPlanData, { recoveryId, workflowId }: RecoveryIdentity) {
  return { cluster, recoveryId, workflowId };
}

export function claimTarget({ namespace, claim }: RebindPlanData): string {
  return `PVC ${namespace}/${claim}`;
}

export interface OperatorFacts extends RebindFacts {
  /** Absent unless an operator that rebuilds members reconciles the PVC. */
  readonly database?: ManagedDatabase;
  /** For each member that could become the only one: the assessment of its PVC. */
  readonly restores?: readonly { readonly claim: string; readonly facts: RebindFacts }[];
}
