/**
 * The agent that runs on each control-plane host. It controls static pods (`host/`), etcd's files (`data/`) and etcd's
 * membership (`members/`) for etcd-backup and etcd-restore.
 */
import type { AgentBuckets, AgentSettings } from '../../../config/agent.ts';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import type { S3Regions } from '../../aws/s3/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { confirmAttempt } from '../../runtime/attempt-fence.ts';
import { withCheckedInputs } from '../../runtime/checked-inputs.ts';
import { translateFileError } from './data/data-layout.ts';
import { readHostFacts } from './data/facts.ts';
import { dropPreparedData, prepareData, revertData, setAsideData, swapData } from './data/restore-data.ts';
import { readRewind } from './data/rewind.ts';
import { saveHostFiles } from './data/saved-files.ts';
import { checkSnapshot, clearScratch } from './data/snapshot-files.ts';
import { endSurvivor, readSurvivingData, startSurvivor } from './data/survivor.ts';
import { takeSnapshot } from './data/take-snapshot.ts';
import { waitApiServerReady } from './host/back-off.ts';
import type { HostActivities } from './host/contract.ts';
import { hostInputSchemas } from './host/contract.ts';
import type { Host } from './host/host.ts';
import { joinExistingCluster } from './host/join-manifest.ts';
import { proveStopped, startPods, stopPods } from './host/pods.ts';
import { releaseHold, renewHold } from './host/restore-hold.ts';
import { measureDisk } from './members/etcd-disk.ts';
import { disarmCorrupt, waitEtcdHealthy } from './members/etcd-health.ts';
import { etcdClusterFacts } from './members/etcd-members.ts';
import { addLearner, promoteLearner, removeMember } from './members/membership.ts';

export interface HostDependencies {
  readonly settings: AgentSettings;
  /** PATH and HOME for child processes. */
  readonly environment: Readonly<Record<string, string>>;
  readonly stores: S3Regions;
  readonly sealing: KeyRing | null;
  /** From the agent's own inventory. */
  readonly places: AgentBuckets;
  readonly pace?: ActivityRuntime;
}

/**
 * The agent's activities, each validated by its schema in `host/contract.ts`. None accepts a command, a path or a
 * program argument.
 */
export function createHostActivities({
  settings,
  environment,
  stores,
  sealing,
  places,
  pace = activityRuntime,
}: HostDependencies): HostActivities {
  const host: Host = { settings, environment, keys: sealing };
  const { host: name } = settings;
  clearScratch(host);
  // A retry can arrive while the previous attempt is still ending, so changes to the host are serialised.
  // Work that changes a file after an `await` must call `confirmAttempt` again.
  let last: Promise<unknown> = Promise.resolve();
  const alone = <T>(work: () => Promise<T> | T): Promise<T> => {
    const held = async (): Promise<T> => {
      await confirmAttempt();
      renewHold(settings);
      try {
        return await work();
      } finally {
        renewHold(settings);
      }
    };
    const mine = last.then(held, held);
    last = mine.catch(() => {});
    return mine.catch((error: unknown) => Promise.reject(translateFileError(name, error)));
  };
  const activities: HostActivities = {
    /** Read-only. */
    readHostFacts: async () => readHostFacts(host, pace.signal()),

    /** Read-only. */
    readEtcdCluster: async ({ endpoints }) => etcdClusterFacts(host, endpoints, pace.signal()),

    /** Read-only. */
    measureEtcdDisk: async (input) => measureDisk(host, input, pace),

    /**
     * Safe to retry: writes only to the scratch directory. @throws RekindleError `snapshot-tampered`,
     * `snapshot-broken`
     */
    checkEtcdSnapshot: async (input) => checkSnapshot(host, stores.region(input.region), input, pace.signal()),

    /** Read-only. */
    readSurvivingData: async () => readSurvivingData(host),

    /** Safe to retry: the manifest shows whether the copy exists. @throws RekindleError `not-proved-stopped` */
    startSurvivor: ({ recoveryId }) => alone(() => startSurvivor(host, recoveryId, pace)),

    /** Safe to retry: the manifest shows whether the survivor was stopped. */
    endSurvivor: ({ recoveryId }) => alone(() => endSurvivor(host, recoveryId, pace)),

    /** Safe to retry: writes only to the scratch directory. The result contains no object values. */
    readEtcdRewind: async (input) => readRewind(host, stores.region(input.snapshot.region), input, pace),

    /** Safe to retry: takes no second snapshot if this recovery's record is in the bucket. */
    takeEtcdSnapshot: async (input) =>
      takeSnapshot(host, stores.region(input.region), { ...input, kmsDemanded: places.kmsDemanded }, pace),

    /** Safe to retry: the key is unique to the recovery and is never overwritten. */
    saveHostFiles: async (input) => saveHostFiles(host, stores.region(input.region), sealing, input),

    /** Safe to retry: data that was prepared from the same snapshot, token and bump is kept; anything else is recreated. */
    prepareEtcdData: (input) => alone(() => prepareData(host, stores.region(input.snapshot.region), input, pace)),

    /** Safe to retry: deletes only unused data that this recovery prepared. */
    dropPreparedData: ({ recoveryId }) => alone(() => dropPreparedData(host, recoveryId)),

    /** Idempotent. @throws RekindleError `static-pod-running` at the limit */
    stopStaticPods: (input) => alone(() => stopPods(host, input, pace)),

    /** Read-only. @throws RekindleError `not-proved-stopped` */
    proveStopped: async ({ pods }) => proveStopped(host, pods, pace),

    /** Safe to retry: resumes from the state of the directories. @throws RekindleError `not-proved-stopped` */
    swapEtcdData: ({ recoveryId }) => alone(() => swapData(host, recoveryId, pace)),

    /** Safe to retry: resumes from the state of the directories. @throws RekindleError `not-proved-stopped` */
    putBackEtcdData: ({ recoveryId }) => alone(() => revertData(host, recoveryId, pace)),

    /** Safe to retry: resumes from the state of the directories. @throws RekindleError `not-proved-stopped` */
    setAsideEtcdData: ({ recoveryId }) => alone(() => setAsideData(host, recoveryId, pace)),

    /** Safe to retry: an unlisted member counts as removed. @throws RekindleError `quorum-at-risk` */
    removeEtcdMember: (input) => alone(() => removeMember(host, input, pace)),

    /** Safe to retry: reuses a member with the same peer URL. */
    addEtcdLearner: (input) => alone(() => addLearner(host, input, pace)),

    /** Safe to retry: rebuilds the manifest from the saved original. */
    joinEtcdCluster: (input) => alone(() => joinExistingCluster(host, input)),

    /** Safe to retry: a voter counts as promoted. @throws RekindleError `learner-not-in-sync` at the limit */
    promoteEtcdLearner: (input) => alone(() => promoteLearner(host, input, pace)),

    /** Idempotent. @throws RekindleError `other-etcd-alarm` */
    disarmCorruptAlarm: (input) => alone(() => disarmCorrupt(host, input, pace)),

    /** Idempotent. @throws RekindleError `static-pod-not-started` at the limit */
    startStaticPods: ({ pods, limitSeconds, untilListening }) =>
      alone(async () => `${name}: ${await startPods(host, pods, limitSeconds, untilListening, pace)}`),

    /** Idempotent. @throws RekindleError `etcd-not-healthy` at the limit */
    waitEtcdHealthy: async (input) => waitEtcdHealthy(host, input, pace),

    /** Read-only. @throws RekindleError `static-pod-not-started` at the limit */
    waitApiServerReady: async ({ limitSeconds }) => waitApiServerReady(host, limitSeconds, pace),

    /** Idempotent. */
    releaseAgent: async () => {
      await confirmAttempt();
      releaseHold(settings);
      return `${name}: released`;
    },
  };
  return withCheckedInputs(activities, hostInputSchemas(settings.cluster, places));
}
