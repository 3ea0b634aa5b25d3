import { type Kind, kind } from './kinds.ts';
import type { KubernetesObject } from './port.ts';

/** Kinds that show that a backup tool is installed. */
export const toolKinds = {
  snapshotSchedule: kind('snapscheduler.backube/v1', 'SnapshotSchedule', 'snapshotschedules'),
  cephCluster: kind('ceph.rook.io/v1', 'CephCluster', 'cephclusters'),
  cephBlockPool: kind('ceph.rook.io/v1', 'CephBlockPool', 'cephblockpools'),
  /** A CRD, so it is served even while K10 is down. */
  kastenPolicy: kind('config.kio.kasten.io/v1alpha1', 'Policy', 'policies'),
} as const satisfies Record<string, Kind>;

export interface SnapshotSchedule extends KubernetesObject {
  readonly spec?: { readonly disabled?: boolean; readonly schedule?: string };
}

export interface CephCluster extends KubernetesObject {
  readonly status?: {
    readonly phase?: string;
    readonly message?: string;
    readonly ceph?: { readonly health?: string };
    readonly version?: { readonly version?: string };
  };
}

export interface KastenPolicy extends KubernetesObject {
  readonly spec?: { readonly paused?: boolean };
}
