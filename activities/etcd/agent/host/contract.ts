/**
 * The activities of the agent on a control-plane host, with their input schemas and results. Workflows call them on
 * the task queue `host/<cluster>/<host>`.
 */
import { z } from 'zod';
import type { AgentBuckets } from '../../../../config/agent.ts';
import { httpsEndpoint, memberId, memberName, objectKey, sha256, uuid } from '../../../../contracts/name-schemas.ts';
import { type Input, noInput } from '../../../runtime/checked-inputs.ts';
import type { SnapshotRecord } from '../../cluster/contract.ts';
import { type StaticPodName, staticPods } from './static-pod.ts';

/** A count of objects, with the names of the first ones. */
export interface CountedNames {
  readonly count: number;
  /** Counts by kind, as in etcd's keys: `deployments`, `example.com/widgets`. */
  readonly kinds: Readonly<Record<string, number>>;
  /** For example `deployments production/web`. The most important kinds come first. */
  readonly names: readonly string[];
}

/** How restoring a snapshot changes the current objects. */
export interface Rewind {
  /** Where the current objects were read. */
  readonly basis: string;
  /** The highest revision among the current objects. */
  readonly revision: number;
  /** Created after the snapshot: the restore deletes them. */
  readonly lost: CountedNames;
  /** Deleted after the snapshot: the restore recreates them. */
  readonly returning: CountedNames;
  /** Modified after the snapshot: the restore reverts them. */
  readonly changed: CountedNames;
}

export interface PodFacts {
  readonly name: StaticPodName;
  readonly manifest: 'in-place' | 'parked' | 'missing';
  readonly running: boolean;
}

/** Ids are decimal strings because they exceed 2^53. */
export interface MemberStatus {
  readonly endpoint: string;
  readonly memberId: string;
  readonly clusterId: string;
  readonly leaderId: string;
  readonly version: string;
  readonly revision: number;
  readonly raftTerm: number;
  readonly raftIndex: number;
  readonly raftAppliedIndex: number;
  readonly dbBytes: number;
  readonly dbBytesInUse: number;
  readonly learner: boolean;
  /** Errors that the member reports: `memberID:... alarm:CORRUPT`, `etcdserver: no leader`. */
  readonly errors: readonly string[];
}

export interface HostEtcdFacts {
  readonly name: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  readonly initialCluster: readonly { readonly name: string; readonly peerUrl: string }[];
  /** Version of the member's image. */
  readonly version: string | null;
  /** Version of etcdutl. */
  readonly toolVersion: string;
  /** Flags of `etcdutl snapshot restore` that a restore needs and this etcdutl lacks. Absent from older agents. */
  readonly missingRestoreFlags?: readonly string[];
  readonly dataFound: boolean;
  /** The data directory itself does not exist: it was deleted or moved. */
  readonly dataDirectoryMissing?: true;
  /** Highest revision in the db files on the host, old data included; null when none can be read. Absent from older agents. */
  readonly storedRevision?: number | null;
  readonly freeBytes: number;
  /** Null when the member does not answer. */
  readonly status: MemberStatus | null;
}

export interface CertificateFacts {
  readonly file: string;
  /** ISO 8601; null when the file cannot be read. */
  readonly expiresAt: string | null;
  /** Whole days, by the clock of the host. */
  readonly daysLeft: number | null;
  /** Why TLS fails with this certificate, as a clause. Null if it is valid. */
  readonly problem: string | null;
  /** The host name or address that the certificate should cover and does not. Absent from older agents. */
  readonly unnamed?: string;
}

export interface HostFacts {
  readonly host: string;
  readonly pods: readonly PodFacts[];
  readonly etcd: HostEtcdFacts;
  readonly kubernetesVersion: string | null;
  readonly encryptionKeys: readonly string[];
  readonly serviceAccountKey: string | null;
  /** Those that etcd, its clients and the API server use. Absent from older agents. */
  readonly certificates?: readonly CertificateFacts[];
  /** `namespace/name` of the DaemonSet, if the agent is a pod of this cluster. */
  readonly agentDaemonSet?: string;
  /** Problems that prevent a restore on this host, one sentence each. */
  readonly problems: readonly string[];
}

export interface EtcdMember {
  readonly id: string;
  readonly name: string;
  readonly peerUrl: string;
  readonly clientUrls: readonly string[];
  readonly learner: boolean;
}

export interface EtcdAlarm {
  /** `0` if etcd could not identify the member. */
  readonly memberId: string;
  /** NOSPACE or CORRUPT. */
  readonly alarm: string;
}

/** The cluster as one host sees it. */
export interface EtcdClusterFacts {
  readonly members: readonly EtcdMember[];
  readonly statuses: readonly MemberStatus[];
  /** Endpoints that gave no status. */
  readonly silent: readonly string[];
  readonly alarms: readonly EtcdAlarm[];
  /** Hash of the keys by endpoint, all at one revision. */
  readonly hashes: readonly { readonly endpoint: string; readonly hash: number; readonly compactRevision: number }[];
  readonly hashRevision: number | null;
  /** Queries that timed out or failed although a member was up. Their empty lists are meaningless. */
  readonly unanswered?: readonly ('members' | 'alarms')[];
}

/** A Prometheus histogram with cumulative buckets. */
export interface Histogram {
  readonly count: number;
  readonly buckets: readonly { readonly upToMs: number; readonly count: number }[];
}

/** A member's disk latency over a short interval. */
export interface EtcdDisk {
  /** False if etcd runs without fsync, so its disk cannot be measured. */
  readonly syncs: boolean;
  readonly seconds: number;
  readonly walFsync: Histogram;
  readonly backendCommit: Histogram;
  /** Since the start of the member. */
  readonly leaderChanges: number;
  /** Since the start of the member: applies that took longer than etcd expects (100 ms). */
  readonly slowApplies: number;
}

/** Evidence that a static pod is stopped. */
export interface StopProof {
  readonly pod: StaticPodName;
  readonly exitedContainers: readonly string[];
  readonly closedPorts: readonly string[];
  readonly provedAt: string;
}

export interface CheckedRecord extends SnapshotRecord {
  /** With `findAgent`, from an agent that is a pod: whether the snapshot contains its DaemonSet. Not a part of the stored record. */
  readonly hasAgentDaemonSet?: boolean;
}

export interface PreparedData {
  readonly bytes: number;
  /** Identifies the token without revealing it. */
  readonly tokenDigest: string;
  readonly seconds: number;
  /** Set when a damaged marker was found. */
  readonly warning?: string;
}

/** The inode identifies the directory across renames. */
export interface DataFolder {
  readonly path: string;
  readonly inode: number;
  readonly bytes: number;
}

export interface SwappedData {
  /** Null when the host had no data. */
  readonly before: DataFolder | null;
  readonly now: DataFolder;
}

export interface SavedHostFiles {
  readonly uri: string;
  readonly sha256: string;
  readonly files: number;
  /** False without a codec key. */
  readonly withPrivateKeys: boolean;
}

export interface HealthyEtcd extends EtcdClusterFacts {
  /** Absent from older agents. */
  readonly clearedAlarms?: readonly EtcdAlarm[];
}

export interface AddedLearner {
  readonly memberId: string;
  /** False if the member is already a voter. */
  readonly learner: boolean;
  /** The `--initial-cluster` of the new member. */
  readonly initialCluster: readonly { readonly name: string; readonly peerUrl: string }[];
}

/** A member's Raft position, read from its WAL. */
export interface SurvivingData extends RaftLog {
  readonly member: string;
}

/** The method names are Temporal activity types. */
export interface HostActivities {
  readHostFacts(): Promise<HostFacts>;
  readEtcdCluster(input: Input<HostInputs['readEtcdCluster']>): Promise<EtcdClusterFacts>;
  measureEtcdDisk(input: MeasureDiskInput): Promise<EtcdDisk | null>;
  checkEtcdSnapshot(input: CheckSnapshotInput): Promise<CheckedRecord>;
  takeEtcdSnapshot(input: TakeSnapshotInput): Promise<SnapshotRecord>;
  saveHostFiles(input: SaveHostFilesInput): Promise<SavedHostFiles>;
  readSurvivingData(): Promise<SurvivingData | null>;
  startSurvivor(input: Input<HostInputs['startSurvivor']>): Promise<string>;
  endSurvivor(input: Input<HostInputs['endSurvivor']>): Promise<string>;
  readEtcdRewind(input: ReadRewindInput): Promise<Rewind | null>;
  prepareEtcdData(input: PrepareDataInput): Promise<PreparedData>;
  dropPreparedData(input: Input<HostInputs['dropPreparedData']>): Promise<string>;
  stopStaticPods(input: StopPodsInput): Promise<readonly StopProof[]>;
  proveStopped(input: Input<HostInputs['proveStopped']>): Promise<readonly StopProof[]>;
  swapEtcdData(input: Input<HostInputs['swapEtcdData']>): Promise<SwappedData>;
  putBackEtcdData(input: Input<HostInputs['putBackEtcdData']>): Promise<string>;
  setAsideEtcdData(input: Input<HostInputs['setAsideEtcdData']>): Promise<DataFolder | null>;
  removeEtcdMember(input: RemoveMemberInput): Promise<string>;
  addEtcdLearner(input: AddLearnerInput): Promise<AddedLearner>;
  joinEtcdCluster(input: JoinInput): Promise<string>;
  promoteEtcdLearner(input: PromoteInput): Promise<string>;
  disarmCorruptAlarm(input: DisarmInput): Promise<string>;
  startStaticPods(input: StartPodsInput): Promise<string>;
  waitEtcdHealthy(input: HealthyEtcdInput): Promise<HealthyEtcd>;
  waitApiServerReady(input: Input<HostInputs['waitApiServerReady']>): Promise<string>;
  releaseAgent(): Promise<string>;
}

export interface RaftLog {
  readonly term: number;
  /** Index of the last entry. */
  readonly lastIndex: number;
  /** Index up to which the member knows that a majority has the entries. */
  readonly commitIndex: number;
}

/** A workflow id can be any string. The agent does not need it, and discards it. */
const workflowId = z
  .string()
  .max(1_000)
  .transform(() => '');
const seconds = z.number().positive().max(86_400);
const count = z.int().min(0);
/** Above any real etcd cluster size. */
const manyMembers = 50;
const endpoints = z.array(httpsEndpoint).max(manyMembers);
const someEndpoints = endpoints.min(1, 'must list at least one member');
const pods = z.array(z.enum(staticPods)).min(1).max(staticPods.length);
const cluster = (name: z.ZodType<string>) =>
  z
    .array(z.strictObject({ name, peerUrl: httpsEndpoint }))
    .min(1)
    .max(manyMembers);

/**
 * The inputs that an agent accepts. Region, buckets and cluster name come from the agent's own inventory: a caller can
 * repeat them but not choose them. No accepted value can act as a flag, escape a directory or name another recovery's object.
 */
export function hostInputSchemas(clusterName: string, own: AgentBuckets) {
  const region = z.literal(own.region, `must be ${own.region}, the region in this host's inventory`);
  const oneOf = (buckets: readonly string[]) =>
    z
      .string()
      .refine(
        (bucket) => buckets.includes(bucket),
        `must be a bucket in this host's inventory: ${buckets.join(', ') || 'none'}`,
      );
  const snapshotBucket = oneOf(own.snapshotBuckets);
  const ownSnapshotBucket = oneOf(own.ownSnapshotBucket === null ? [] : [own.ownSnapshotBucket]);
  const address = { region, bucket: snapshotBucket, key: objectKey.regex(/\.db$/, 'must end with .db') };
  const identity = { recoveryId: uuid, workflowId };
  const ofRecovery = z.strictObject({ recoveryId: uuid });
  return {
    readHostFacts: noInput,
    readEtcdCluster: z.strictObject({ endpoints }),
    measureEtcdDisk: z.strictObject({
      /** Number of WAL fsyncs after which the measurement ends. */
      enoughSyncs: count,
      limitSeconds: seconds,
    }),
    checkEtcdSnapshot: z.strictObject({
      ...address,
      /** Keep the checked file on the host for `readEtcdRewind` and `prepareEtcdData`. Default false. */
      keep: z.exactOptional(z.boolean()),
      /** Also report whether the snapshot contains the agent's DaemonSet. Default false. */
      findAgent: z.exactOptional(z.boolean()),
    }),
    takeEtcdSnapshot: z.strictObject({
      ...identity,
      region,
      bucket: ownSnapshotBucket,
      /** S3 Object Lock retention. 0: no lock. */
      lockDays: count.max(36_500),
    }),
    saveHostFiles: z.strictObject({
      ...identity,
      region,
      bucket: oneOf([own.artefactBucket]),
      /** Write to the host's scratch directory instead of the bucket. */
      onHost: z.exactOptional(z.boolean()),
    }),
    readSurvivingData: noInput,
    startSurvivor: ofRecovery,
    endSurvivor: ofRecovery,
    readEtcdRewind: z.strictObject({
      snapshot: z.strictObject(address),
      sha256,
      endpoints,
      /** Compare with the data that this recovery moved aside, instead of the current data. */
      movedAsideBy: z.exactOptional(uuid),
    }),
    prepareEtcdData: z
      .strictObject({
        ...identity,
        snapshot: z.strictObject(address),
        /** The digest in the plan. */
        sha256,
        initialCluster: cluster(memberName),
        /** S3 key of the cluster token, which only the hosts read. */
        tokenKey: objectKey,
        bumpRevision: count,
      })
      .refine((input) => isTokenOf(clusterName, input.recoveryId, input.tokenKey), {
        path: ['tokenKey'],
        message: 'must be the token of this recovery',
      }),
    dropPreparedData: ofRecovery,
    stopStaticPods: z.strictObject({
      pods,
      limitSeconds: seconds,
      /** The runtime kills what still runs after this time. Default: the kubelet's grace period, usually 30 s. */
      graceSeconds: z.exactOptional(seconds),
    }),
    proveStopped: z.strictObject({ pods }),
    swapEtcdData: ofRecovery,
    putBackEtcdData: ofRecovery,
    setAsideEtcdData: ofRecovery,
    removeEtcdMember: z.strictObject({
      endpoints: someEndpoints,
      memberId,
      /** Keep the member if it is a voter. */
      onlyLearner: z.boolean(),
    }),
    addEtcdLearner: z.strictObject({ endpoints: someEndpoints, name: memberName, peerUrl: httpsEndpoint }),
    // A member that was added and never started has no name yet.
    joinEtcdCluster: z.strictObject({ recoveryId: uuid, initialCluster: cluster(memberName.or(z.literal(''))) }),
    promoteEtcdLearner: z.strictObject({ endpoints: someEndpoints, memberId, limitSeconds: seconds }),
    disarmCorruptAlarm: z.strictObject({
      endpoints: someEndpoints,
      /** Removed members, whose CORRUPT alarm is obsolete. */
      memberIds: z.array(memberId).max(manyMembers),
    }),
    startStaticPods: z.strictObject({
      pods,
      limitSeconds: seconds,
      /** False: only restore the manifests, because the pod may still be broken. */
      untilListening: z.boolean(),
    }),
    waitEtcdHealthy: z.strictObject({
      endpoints: someEndpoints,
      members: z.array(memberName).min(1).max(manyMembers),
      minimumRevision: count,
      limitSeconds: seconds,
      /** Clear alarms restored from the snapshot. They name no current member and block all writes. */
      clearLeftAlarms: z.exactOptional(z.boolean()),
    }),
    waitApiServerReady: z.strictObject({ limitSeconds: seconds }),
    releaseAgent: noInput,
  };
}

/** `etcd/<cluster>/restores/<recovery>/token-<attempt>` is the only object whose content becomes an argument. */
function isTokenOf(cluster: string, recovery: string, key: string): boolean {
  const beginning = `etcd/${cluster}/restores/${recovery}/token-`;
  return key.startsWith(beginning) && /^\d{1,4}$/.test(key.slice(beginning.length));
}

type HostInputs = ReturnType<typeof hostInputSchemas>;

export type MeasureDiskInput = Input<HostInputs['measureEtcdDisk']>;
export type CheckSnapshotInput = Input<HostInputs['checkEtcdSnapshot']>;
export type TakeSnapshotInput = Input<HostInputs['takeEtcdSnapshot']>;
export type PrepareDataInput = Input<HostInputs['prepareEtcdData']>;
export type StopPodsInput = Input<HostInputs['stopStaticPods']>;
export type StartPodsInput = Input<HostInputs['startStaticPods']>;
export type SaveHostFilesInput = Input<HostInputs['saveHostFiles']>;
export type HealthyEtcdInput = Input<HostInputs['waitEtcdHealthy']>;
export type RemoveMemberInput = Input<HostInputs['removeEtcdMember']>;
export type AddLearnerInput = Input<HostInputs['addEtcdLearner']>;
export type PromoteInput = Input<HostInputs['promoteEtcdLearner']>;
export type DisarmInput = Input<HostInputs['disarmCorruptAlarm']>;
export type JoinInput = Input<HostInputs['joinEtcdCluster']>;
export type ReadRewindInput = Input<HostInputs['readEtcdRewind']>;
export type SnapshotAddress = ReadRewindInput['snapshot'];
