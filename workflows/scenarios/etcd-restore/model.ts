import type { Machine } from '../../../activities/aws/autoscaling/contract.ts';
import type { EtcdClusterFacts, Rewind, SurvivingData } from '../../../activities/etcd/agent/host/contract.ts';
import type { ControlPlane, ListedSnapshots, SnapshotRecord } from '../../../activities/etcd/cluster/contract.ts';
import type { FoundBackup } from '../../../activities/restore/core/contract.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import type { SeenHost } from '../../shared/etcd/seen-host.ts';
import type { SeenDisk } from '../../shared/etcd/slow-disks.ts';

/** The chosen snapshot after a trial restore on a host, or the reason against it. */
export type CheckedSnapshot = AskedSnapshot &
  (
    | {
        readonly kind: 'good';
        readonly record: SnapshotRecord /** Absent unless an agent is a pod. */;
        readonly hasAgentDaemonSet?: boolean;
      }
    | { readonly kind: 'bad'; readonly code: RefusalCode; readonly message: string }
  );

/** Where it was looked for, whatever its record says. */
export interface AskedSnapshot {
  readonly bucket: string;
  readonly key: string;
}

/** The objects of now against those of the snapshot, and what that leaves in the cloud. */
export interface SeenRewind {
  readonly objects: Rewind;
  /** One sentence each; null: the cloud was not asked. */
  readonly cloud: readonly string[] | null;
}

/** A host whose data etcd could open. */
export interface SurvivingHost extends SurvivingData {
  readonly host: string;
}

/** The critical namespaces of one priority, and the Velero backup from which they would come back. */
export interface SeenBackup {
  readonly priority: number;
  readonly namespaces: readonly string[];
  readonly found: FoundBackup;
}

/** Everything that `decide` looks at. */
export interface RestoreFacts {
  /** What EC2 says of the hosts that do not answer and whose instance the inventory names. */
  readonly machines: readonly Machine[];
  readonly controlPlane: ControlPlane;
  readonly hosts: readonly SeenHost[];
  /** Null when no host could be asked. */
  readonly etcd: EtcdClusterFacts | null;
  /** How fast the disks are of the members that run. */
  readonly disks: readonly SeenDisk[];
  readonly snapshots: ListedSnapshots | null;
  /** Null when it never came to that. */
  readonly snapshot: CheckedSnapshot | null;
  /** How far the data goes that etcd could open: of each host where a snapshot is called for, else of those whose member does not answer. */
  readonly survivors: readonly SurvivingHost[];
  /** What the snapshot takes back; null where nobody knows what there is now. */
  readonly rewind: SeenRewind | null;
  /** By priority; empty unless etcd is out of reach and the fallback was asked for. */
  readonly backups: readonly SeenBackup[];
}

/** One control-plane host and its member. */
export interface RestoreHost {
  readonly host: string;
  readonly member: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  /** Whether data of a member was there when the plan was made. Absent in runs of earlier versions. */
  readonly hadData?: boolean;
  /** The member still runs, on a data directory that was deleted or moved. */
  readonly lostDataDirectory?: true;
  /** The agent is a pod of the cluster that is being restored. */
  readonly agentInCluster?: true;
}

interface CommonWork {
  readonly cluster: string;
  readonly region: string;
  readonly artefactBucket: string;
  /** Every control-plane host that takes part. */
  readonly hosts: readonly RestoreHost[];
}

/** All members go back to one snapshot. */
export interface SnapshotWork extends CommonWork {
  readonly remedy: 'restore-all';
  /** Null: it is taken from the survivor first. */
  readonly snapshot: SnapshotSource | null;
  readonly survivor: Survivor | null;
  /** Hosts that do not answer: proved stopped by EC2, and no members of the restored cluster. */
  readonly fenced: readonly FencedHost[];
  /** Asked for whatever the state of etcd, or etcd serves without its data: then it is not looked at again before everything is stopped. */
  readonly forced: boolean;
  /** The fixed bump of runs that an earlier release began. Other runs use `RestoreMemory.revisions`. */
  readonly bumpRevision: number;
}

export interface SnapshotSource {
  readonly bucket: string;
  readonly key: string;
  readonly sha256: string;
  readonly revision: number;
  readonly serviceAccountKey: string | null;
  /** Of the whole record beside it, so that a plan is approved for this record and no other. Absent for the snapshot of a survivor. */
  readonly recordDigest?: string;
}

/** The host whose data goes furthest, where no snapshot serves. */
export interface Survivor {
  readonly host: string;
  readonly commitIndex: number;
  /** Bucket that takes the snapshot of it. */
  readonly bucket: string;
}

export interface FencedHost {
  readonly host: string;
  readonly instanceId: string;
  /** EC2 said that it does not run, so that nobody has to be asked. */
  readonly off: boolean;
}

/** A minority rejoins, one after another; the others hold the quorum all the time. */
export interface ReplaceWork extends CommonWork {
  readonly remedy: 'replace-members';
  readonly clusterId: string;
  readonly broken: readonly BrokenHost[];
  /** Whom else the alarm CORRUPT names although the data of another one differs: `0` for nobody. Absent in runs of earlier versions. */
  readonly alarmed?: readonly string[];
}

export interface BrokenHost extends RestoreHost {
  /** Id under which the member is in the list; null: it is not in it. */
  readonly memberId: string | null;
}

/** etcd is left alone: the critical namespaces come back from a Velero backup. */
export interface VeleroWork {
  readonly remedy: 'velero';
  readonly cluster: string;
  readonly waves: readonly VeleroWave[];
  /** Critical namespaces that no backup holds. */
  readonly missing: readonly string[];
}

export interface VeleroWave {
  readonly id: string;
  readonly namespaces: readonly string[];
  /** By name: a backup that is taken while the first kinds are back already must not be taken for the newest whole one. */
  readonly backup: string;
  /** Null: all kinds. */
  readonly resources: readonly string[] | null;
}

/** All that the steps need; JSON, and stable while the plan waits for its approval. */
export type RestoreWork = SnapshotWork | ReplaceWork | VeleroWork;

/** A remedy that works on the hosts. */
export type HostsWork = Exclude<RestoreWork, VeleroWork>;

export interface EndedWave {
  readonly status: RecoveryResult['status'];
  readonly detail: string;
  /** The backup holds nothing of what the wave asks for. */
  readonly nothing: boolean;
}

export interface RestoreRevisions {
  /** The highest revision found in members, db files and snapshots. */
  readonly highestKnown: number;
  /** The revision at which the restored cluster starts. */
  readonly target: number;
}

/** What the steps learn. */
export interface RestoreMemory {
  /** Set before any data is prepared, so that every host gets the same bump. Absent in runs that an earlier release began. */
  revisions?: RestoreRevisions;
  /** Where the token of this attempt lies, and its digest; the token itself is nowhere in a history. */
  tokenKey: string | null;
  tokenDigest: string | null;
  /** What was taken from the survivor. */
  snapshot: SnapshotSource | null;
  /** Where each host keeps its old data. */
  before: Record<string, string | null>;
  /** Ids of the members that joined, by host. */
  joined: Record<string, string>;
  /** How the restore of each wave of namespaces ended. */
  waves: Record<string, EndedWave>;
}

/** What the members are made from. Throws while the snapshot of the survivor is still to be taken. */
export function sourceOf(work: SnapshotWork, memory: RestoreMemory): SnapshotSource {
  const source = work.snapshot ?? memory.snapshot;
  if (source === null) throw new Error('the survivor has given no snapshot yet');
  return source;
}

/** The revision at which the restored cluster starts. */
export function targetRevision(work: SnapshotWork, memory: RestoreMemory): number {
  return memory.revisions?.target ?? sourceOf(work, memory).revision + work.bumpRevision;
}
