import type { Machine } from '../../activities/autoscaling/contract.ts';
import type { ControlPlane, ListedSnapshots, SnapshotRecord } from '../../activities/etcd/contract.ts';
import type { EtcdClusterFacts, Rewind, SurvivingData } from '../../activities/hosts/contract.ts';
import type { FoundBackup } from '../../activities/restores/contract.ts';
import type { RefusalCode } from '../../errors/codes.ts';
import type { SeenHost } from '../etcd/seen-host.ts';
import type { SeenDisk } from '../etcd/slow-disks.ts';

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
