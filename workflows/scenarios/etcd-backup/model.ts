import type { EtcdClusterFacts } from '../../../activities/etcd/agent/host/contract.ts';
import type { ControlPlane, ListedSnapshots } from '../../../activities/etcd/cluster/contract.ts';
import type { HostReading } from '../../shared/etcd/host-state.ts';

/** The input of `decide`. */
export interface BackupFacts {
  readonly controlPlane: ControlPlane;
  readonly hosts: readonly HostReading[];
  readonly etcd: EtcdClusterFacts | null;
  readonly snapshots: ListedSnapshots | null;
}

/** The JSON input of the steps. */
export interface BackupPlanData {
  readonly cluster: string;
  readonly region: string;
  readonly bucket: string;
  readonly host: string;
  readonly member: string;
  readonly lockDays: number;
  readonly keepCount: number;
  readonly keepDays: number;
  /** Keys in the cluster's previous snapshot. A new one with far fewer fails verification. */
  readonly formerKeys: number | null;
}

/** Results that the steps record. */
export interface BackupStepState {
  key: string | null;
  /** Absent in runs of earlier releases. */
  sha256?: string;
  revision: number | null;
  totalKeys: number | null;
}
