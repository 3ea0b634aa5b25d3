import type { EtcdClusterFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { ControlPlane, ListedSnapshots } from '../../../activities/etcd/cluster/contract.ts';
import type { SeenHost } from '../../shared/etcd/seen-host.ts';

/** Everything that `decide` looks at. */
export interface BackupFacts {
  readonly controlPlane: ControlPlane;
  readonly hosts: readonly SeenHost[];
  readonly etcd: EtcdClusterFacts | null;
  readonly snapshots: ListedSnapshots | null;
}

/** All that the steps need; JSON. */
export interface BackupWork {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  readonly host: string;
  readonly member: string;
  readonly lockDays: number;
  readonly keepCount: number;
  readonly keepDays: number;
  /** Keys in the newest snapshot of the same cluster; a new one with far fewer is a problem to report. */
  readonly formerKeys: number | null;
}

/** What the steps learn. */
export interface BackupMemory {
  key: string | null;
  /** Digest of what was stored. Absent in runs of earlier versions. */
  sha256?: string;
  revision: number | null;
  totalKeys: number | null;
}
