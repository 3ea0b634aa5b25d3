import { z } from 'zod';
import type { UnreadableBackup } from '../../../contracts/etcd-snapshots.ts';
import type { Machine } from '../../aws/autoscaling/contract.ts';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  awsId,
  count,
  identity,
  objectName,
  ofCluster,
  recoveryId,
  region,
  seconds,
  store,
  texts,
} from '../../runtime/input-fields.ts';

/** What is stored beside each snapshot, `<key>.json`; written last, so that its presence means that the snapshot is whole. */
export interface SnapshotRecord {
  readonly version: 1;
  readonly cluster: string;
  /** ISO 8601 */
  readonly takenAt: string;
  readonly recoveryId: string;
  /** Key of the snapshot in the same bucket. */
  readonly key: string;
  readonly bytes: number;
  /** Hex SHA-256 of the object's bytes. */
  readonly sha256: string;
  /** True when etcdutl restored these bytes, on trial, before they were stored. Absent in records of earlier versions. */
  readonly tried?: boolean;
  /** As `etcdutl snapshot status` reports them. */
  readonly revision: number;
  readonly totalKeys: number;
  readonly etcdVersion: string;
  readonly kubernetesVersion: string | null;
  readonly clusterId: string;
  readonly takenFrom: string;
  readonly members: readonly { readonly name: string; readonly peerUrl: string }[];
  /** Identities of the keys that encrypt Secrets at rest, see `encryption-keys.ts`; empty: nothing is encrypted. */
  readonly encryptionKeys: readonly string[];
  /** Hex SHA-256 of the public service-account key, so that tokens that were signed then are accepted after a restore. */
  readonly serviceAccountKey: string | null;
  /** Nothing proves that an agent of ours wrote the record. Never stored: found when it is read. */
  readonly unsigned?: true;
}

/** A cluster's control plane as the inventory has it. */
export interface ControlPlane {
  readonly kind: 'self-managed' | 'eks';
  readonly region: string;
  /** Null when the inventory names no bucket for etcd. */
  readonly bucket: string | null;
  /** Those of every cluster of the inventory: a snapshot is read from no other. Absent in answers of earlier versions. */
  readonly snapshotBuckets?: readonly string[];
  readonly hosts: readonly string[];
  /** EC2 instances by host, as far as the inventory names them. */
  readonly instances: Readonly<Record<string, string>>;
  /** Namespaces that come back first, by priority. */
  readonly criticalNamespaces: readonly { readonly name: string; readonly priority: number }[];
  /** Longest time between two scheduled snapshots; null without a schedule. Absent in answers of earlier versions. */
  readonly snapshotIntervalSeconds?: number | null;
}

export interface SnapshotsOfCluster {
  readonly region: string;
  readonly bucket: string;
  readonly cluster: string;
}

export interface ListedSnapshots {
  /** Newest first, at most 50. */
  readonly records: readonly SnapshotRecord[];
  /** Keys whose record is missing or cannot be read. */
  readonly unusable: readonly string[];
  /** Why each existing record of `unusable` cannot be read, newest first. Absent when all can. */
  readonly unreadable?: readonly UnreadableBackup[];
}

export interface PrunedSnapshots {
  readonly removed: readonly string[];
  readonly kept: number;
  /** One message for each expired snapshot that was kept because a newer release wrote its record. */
  readonly unsupported?: readonly string[];
}

export interface MakeTokenInput extends SnapshotsOfCluster {
  readonly recoveryId: string;
  readonly attempt: number;
}

export interface MadeToken {
  readonly tokenKey: string;
  /** Names the token without revealing it. */
  readonly tokenDigest: string;
}

export interface PruneInput extends SnapshotsOfCluster {
  /** So many of the newest are kept, whatever their age. */
  readonly keepCount: number;
  /** Younger ones are kept, however many there are. */
  readonly keepDays: number;
}

export interface ApiFinding {
  /** One of `apiFindingIds`. */
  readonly target: string;
  /** `unknown`: there was nothing that could be asked. */
  readonly outcome: 'proved' | 'disproved' | 'unknown';
  readonly detail: string;
  readonly source: string;
}

export interface CheckApiInput {
  readonly cluster: string;
  readonly recoveryId: string;
  readonly workflowId: string;
  /** A revision from which no watch may go on; null: none was rewound. */
  readonly staleRevision: number | null;
}

export interface ProbeKubeletsInput {
  readonly cluster: string;
  readonly recoveryId: string;
  readonly workflowId: string;
  readonly limitSeconds: number;
}

/** A count of nodes, and the names of the first ones. */
export interface NodeNames {
  readonly count: number;
  readonly names: readonly string[];
}

export interface ProbedKubelets {
  /** Number of kubelets that wrote the status of their probe pod. */
  readonly responded: number;
  /** Ready nodes whose kubelet did not. */
  readonly silent: NodeNames;
  /** Nodes that were not checked because they are not Ready. */
  readonly notReady: NodeNames;
}

/** Names of objects that a return to a snapshot takes away or brings back. */
export interface CloudRewindInput {
  readonly cluster: string;
  readonly region: string;
  readonly lostVolumes: readonly string[];
  readonly returningVolumes: readonly string[];
  readonly lostNodes: readonly string[];
  readonly returningNodes: readonly string[];
}

/** A control-plane host that does not answer, and its instance. */
export interface HostMachine {
  readonly host: string;
  readonly instanceId: string;
}

export interface FenceInput {
  readonly region: string;
  readonly machines: readonly HostMachine[];
  /** Ids of those that were off when the plan was made, so that nobody was asked whether they may be stopped. */
  readonly offBefore?: readonly string[];
  readonly recoveryId: string;
  readonly workflowId: string;
  readonly limitSeconds: number;
}

/** Names here are Temporal activity types. */
export interface EtcdActivities {
  readControlPlane(input: { readonly cluster: string }): Promise<ControlPlane>;
  listEtcdSnapshots(input: SnapshotsOfCluster): Promise<ListedSnapshots>;
  makeRestoreToken(input: MakeTokenInput): Promise<MadeToken>;
  pruneEtcdSnapshots(input: PruneInput): Promise<PrunedSnapshots>;
  readHostMachines(input: {
    readonly region: string;
    readonly instanceIds: readonly string[];
  }): Promise<readonly Machine[]>;
  fenceHosts(input: FenceInput): Promise<string>;
  proveFenced(input: Pick<FenceInput, 'region' | 'machines'>): Promise<string>;
  unfenceHosts(input: FenceInput): Promise<string>;
  readCloudRewind(input: CloudRewindInput): Promise<readonly string[]>;
  checkClusterApi(input: CheckApiInput): Promise<readonly ApiFinding[]>;
  probeKubelets(input: ProbeKubeletsInput): Promise<ProbedKubelets>;
  deleteKubeletProbes(input: { readonly cluster: string }): Promise<number>;
}

const snapshots = { ...ofCluster, ...store } as const;
const machines = z.array(z.object({ host: objectName, instanceId: awsId }));
const fence = z.strictObject({
  region,
  ...identity,
  machines,
  offBefore: z.exactOptional(z.array(awsId)),
  limitSeconds: seconds,
});

export const etcdInputs = inputsOf<EtcdActivities>()({
  readControlPlane: z.strictObject(ofCluster),
  listEtcdSnapshots: z.strictObject(snapshots),
  makeRestoreToken: z.strictObject({ ...snapshots, recoveryId, attempt: count.max(9_999) }),
  pruneEtcdSnapshots: z.strictObject({ ...snapshots, keepCount: count, keepDays: count }),
  readHostMachines: z.strictObject({ region, instanceIds: z.array(awsId) }),
  fenceHosts: fence,
  proveFenced: z.strictObject({ region, machines }),
  unfenceHosts: fence,
  readCloudRewind: z.strictObject({
    ...ofCluster,
    region,
    lostVolumes: texts,
    returningVolumes: texts,
    lostNodes: texts,
    returningNodes: texts,
  }),
  checkClusterApi: z.strictObject({ ...ofCluster, ...identity, staleRevision: count.nullable() }),
  probeKubelets: z.strictObject({ ...ofCluster, ...identity, limitSeconds: seconds }),
  deleteKubeletProbes: z.strictObject(ofCluster),
});
