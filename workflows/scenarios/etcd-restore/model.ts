import type { Machine } from '../../../activities/aws/autoscaling/contract.ts';
import type { EtcdClusterFacts, Rewind, SurvivingData } from '../../../activities/etcd/agent/host/contract.ts';
import type { ControlPlane, ListedSnapshots, SnapshotRecord } from '../../../activities/etcd/cluster/contract.ts';
import type { FoundBackup } from '../../../activities/restore/core/contract.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import type { HostReading } from '../../shared/etcd/host-state.ts';
import type { DiskReading } from '../../shared/etcd/slow-disks.ts';

/** The chosen snapshot after its test restore, or the reason why it is unusable. */
export type CheckedSnapshot = RequestedSnapshot &
  (
    | {
        readonly kind: 'good';
        readonly record: SnapshotRecord /** Absent unless an agent is a pod. */;
        readonly hasAgentDaemonSet?: boolean;
      }
    | { readonly kind: 'bad'; readonly code: RefusalCode; readonly message: string }
  );

/** The requested location, which may differ from the one in the record. */
export interface RequestedSnapshot {
  readonly bucket: string;
  readonly key: string;
}

/** What the restore reverts, and the effect on AWS resources. */
export interface RewindImpact {
  readonly objects: Rewind;
  /** One sentence each. Null if AWS could not be queried. */
  readonly cloud: readonly string[] | null;
}

/** A host whose data etcd could open. */
export interface SurvivingHost extends SurvivingData {
  readonly host: string;
}

/** The critical namespaces of one priority, and the Velero backup to restore them from. */
export interface PriorityBackup {
  readonly priority: number;
  readonly namespaces: readonly string[];
  readonly found: FoundBackup;
}

/** The input of `decide`. */
export interface RestoreFacts {
  /** The EC2 state of the unreachable hosts that have an instance id in the inventory. */
  readonly machines: readonly Machine[];
  readonly controlPlane: ControlPlane;
  readonly hosts: readonly HostReading[];
  /** Null if no agent responded. */
  readonly etcd: EtcdClusterFacts | null;
  /** Disk latency of the running members. */
  readonly disks: readonly DiskReading[];
  readonly snapshots: ListedSnapshots | null;
  /** Null if no snapshot was checked. */
  readonly snapshot: CheckedSnapshot | null;
  /**
   * Hosts with readable data. Covers all hosts if a snapshot is needed, and otherwise those with an unresponsive
   * member.
   */
  readonly survivors: readonly SurvivingHost[];
  /** Null if the current objects cannot be read. */
  readonly rewind: RewindImpact | null;
  /** By priority. Empty unless the Velero fallback applies. */
  readonly backups: readonly PriorityBackup[];
}

/** One control-plane host and its member. */
export interface RestoreHost {
  readonly host: string;
  readonly member: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  /** Whether the host had etcd data at planning time. Absent in runs of earlier releases. */
  readonly hadData?: boolean;
  /** The member still runs, on a data directory that was deleted or moved. */
  readonly lostDataDirectory?: true;
  /** The agent is a pod of the cluster that is being restored. */
  readonly agentInCluster?: true;
}

interface CommonPlanData {
  readonly cluster: string;
  readonly region: string;
  readonly artefactBucket: string;
  /** Every control-plane host that takes part. */
  readonly hosts: readonly RestoreHost[];
}

/** Restores all members from one snapshot. */
export interface SnapshotPlanData extends CommonPlanData {
  readonly remedy: 'restore-all';
  /** Null: a snapshot is first taken from the survivor. */
  readonly snapshot: SnapshotSource | null;
  readonly survivor: Survivor | null;
  /** Unreachable hosts. They are verified as stopped in EC2 and left out of the restored cluster. */
  readonly fenced: readonly FencedHost[];
  /** Set by `force`, or if etcd restarted without data. Skips the recheck of the quorum before the stop. */
  readonly forced: boolean;
  /** The fixed bump of runs that an earlier release began. Other runs use `RestoreStepState.revisions`. */
  readonly bumpRevision: number;
}

export interface SnapshotSource {
  readonly bucket: string;
  readonly key: string;
  readonly sha256: string;
  readonly revision: number;
  readonly serviceAccountKey: string | null;
  /** Digest of the whole record, which binds the approval to it. Absent for a survivor's snapshot. */
  readonly recordDigest?: string;
}

/** The host with the highest commit index, used if no snapshot is usable. */
export interface Survivor {
  readonly host: string;
  readonly commitIndex: number;
  /** The bucket for its snapshot. */
  readonly bucket: string;
}

export interface FencedHost {
  readonly host: string;
  readonly instanceId: string;
  /** The instance was already stopped, so no approval is needed. */
  readonly off: boolean;
}

/** Replaces broken members one at a time, while the others keep the quorum. */
export interface ReplacePlanData extends CommonPlanData {
  readonly remedy: 'replace-members';
  readonly clusterId: string;
  readonly broken: readonly BrokenHost[];
  /**
   * Other member ids in CORRUPT alarms, although their data is intact (`0`: no member). Absent in runs of earlier
   * releases.
   */
  readonly alarmed?: readonly string[];
}

export interface BrokenHost extends RestoreHost {
  /** Null if it is not in the member list. */
  readonly memberId: string | null;
}

/** Leaves etcd unchanged and restores the critical namespaces from Velero. */
export interface VeleroPlanData {
  readonly remedy: 'velero';
  readonly cluster: string;
  readonly waves: readonly VeleroWave[];
  /** Critical namespaces that are in no backup. */
  readonly missing: readonly string[];
  /** No backup was named, so the wave with the PVCs chooses their data as any restore of `latest` does. */
  readonly isLatest?: boolean;
}

export interface VeleroWave {
  readonly id: string;
  readonly namespaces: readonly string[];
  /** A fixed name, so that a backup taken of the half-restored cluster is not picked as the latest. */
  readonly backup: string;
  /** Null: all kinds. */
  readonly resources: readonly string[] | null;
}

/** The JSON input of the steps. It does not change while the plan awaits approval. */
export type RestorePlanData = SnapshotPlanData | ReplacePlanData | VeleroPlanData;

/** A remedy that works on the hosts. */
export type HostsPlanData = Exclude<RestorePlanData, VeleroPlanData>;

export interface WaveResult {
  readonly status: RecoveryResult['status'];
  readonly detail: string;
  /** The backup contains no object that the wave selects. */
  readonly nothing: boolean;
}

export interface RestoreRevisions {
  /** The highest revision found in members, db files and snapshots. */
  readonly highestKnown: number;
  /** The revision at which the restored cluster starts. */
  readonly target: number;
}

/** Results that the steps record. */
export interface RestoreStepState {
  /** Set before any data is prepared, so that every host gets the same bump. Absent in runs that an earlier release began. */
  revisions?: RestoreRevisions;
  /** The S3 key and digest of this attempt's cluster token. The token itself never enters the history. */
  tokenKey: string | null;
  tokenDigest: string | null;
  /** The snapshot taken from the survivor. */
  snapshot: SnapshotSource | null;
  /** Where each host keeps its old data. */
  before: Record<string, string | null>;
  /** Ids of the members that joined, by host. */
  joined: Record<string, string>;
  /** How the restore of each wave of namespaces ended. */
  waves: Record<string, WaveResult>;
}

/** The snapshot to restore. Throws if the survivor's snapshot has not been taken yet. */
export function sourceOf(work: SnapshotPlanData, memory: RestoreStepState): SnapshotSource {
  const source = work.snapshot ?? memory.snapshot;
  if (source === null) throw new Error('the snapshot of the surviving member has not been taken yet');
  return source;
}

/** The revision at which the restored cluster starts. */
export function targetRevision(work: SnapshotPlanData, memory: RestoreStepState): number {
  return memory.revisions?.target ?? sourceOf(work, memory).revision + work.bumpRevision;
}
