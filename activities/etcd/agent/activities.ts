import type { AgentSettings, OwnPlaces } from '../../../config/agent.ts';
import type { KeyRing } from '../../../config/keys/key-ring.ts';
import type { S3Regions } from '../../aws/s3/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { confirmAttempt } from '../../runtime/attempt-fence.ts';
import { withCheckedInputs } from '../../runtime/checked-inputs.ts';
import { translateFileError } from './data/data-layout.ts';
import { readHostFacts } from './data/facts.ts';
import { dropPreparedData, prepareData, putBackData, setAsideData, swapData } from './data/restore-data.ts';
import { readRewind } from './data/rewind.ts';
import { saveHostFiles } from './data/saved-files.ts';
import { checkSnapshot, clearScratch } from './data/snapshot-files.ts';
import { endSurvivor, readSurvivingData, startSurvivor } from './data/survivor.ts';
import { takeSnapshot } from './data/take-snapshot.ts';
import { waitApiServerReady } from './host/back-off.ts';
import type { HostActivities } from './host/contract.ts';
import type { Host } from './host/host.ts';
import { joinExistingCluster } from './host/join-manifest.ts';
import { proveStopped, startPods, stopPods } from './host/pods.ts';
import { releaseHold, renewHold } from './host/restore-hold.ts';
import { hostInputSchemas } from './input-schema.ts';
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
  /** By the agent's own inventory. */
  readonly places: OwnPlaces;
  readonly pace?: ActivityRuntime;
}

/**
 * All that an agent can be asked to do, each behind its schema: `input-schema.ts` decides what a caller may say. It takes no command, no
 * path and no argument of a program.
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
  // A repeat may come while the try before it is still ending: what changes the host happens one at a time.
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
    /** Safe to retry: reads only. */
    readHostFacts: async () => readHostFacts(host, pace.signal()),

    /** Safe to retry: reads only. */
    readEtcdCluster: async ({ endpoints }) => etcdClusterFacts(host, endpoints, pace.signal()),

    /** Safe to retry: reads only. */
    measureEtcdDisk: async (input) => measureDisk(host, input, pace),

    /** Safe to retry: works in the scratch folder and empties it. @throws RekindleError `snapshot-tampered`, `snapshot-broken` */
    checkEtcdSnapshot: async (input) => checkSnapshot(host, stores.region(input.region), input, pace.signal()),

    /** Safe to retry: reads only. */
    readSurvivingData: async () => readSurvivingData(host),

    /** Safe to retry: the manifest shows whether the copy is made. @throws RekindleError `not-proved-stopped` */
    startSurvivor: ({ recoveryId }) => alone(() => startSurvivor(host, recoveryId, pace)),

    /** Safe to retry: the manifest shows whether it was ended. */
    endSurvivor: ({ recoveryId }) => alone(() => endSurvivor(host, recoveryId, pace)),

    /** Safe to retry: works in the scratch folder and empties it. No value of an object is in the answer. */
    readEtcdRewind: async (input) => readRewind(host, stores.region(input.snapshot.region), input, pace),

    /** Safe to retry: a snapshot of this recovery whose record is in the bucket is not taken twice. */
    takeEtcdSnapshot: async (input) =>
      takeSnapshot(host, stores.region(input.region), { ...input, kmsDemanded: places.kmsDemanded }, pace),

    /** Safe to retry: the key is the recovery's, and is written only where nothing is. */
    saveHostFiles: async (input) => saveHostFiles(host, stores.region(input.region), sealing, input),

    /** Safe to retry: data that was prepared from the same snapshot, token and bump is kept; anything else is recreated. */
    prepareEtcdData: (input) => alone(() => prepareData(host, stores.region(input.snapshot.region), input, pace)),

    /** Safe to retry: takes away only what this recovery prepared and nobody used. */
    dropPreparedData: ({ recoveryId }) => alone(() => dropPreparedData(host, recoveryId)),

    /** Safe to retry: a manifest that is parked stays so. @throws RekindleError `static-pod-running` at the limit */
    stopStaticPods: (input) => alone(() => stopPods(host, input, pace)),

    /** Safe to retry: reads only. @throws RekindleError `not-proved-stopped` */
    proveStopped: async ({ pods }) => proveStopped(host, pods, pace),

    /** Safe to retry: the folders show how far it got. @throws RekindleError `not-proved-stopped` */
    swapEtcdData: ({ recoveryId }) => alone(() => swapData(host, recoveryId, pace)),

    /** Safe to retry: the folders show how far it got. @throws RekindleError `not-proved-stopped` */
    putBackEtcdData: ({ recoveryId }) => alone(() => putBackData(host, recoveryId, pace)),

    /** Safe to retry: the folders show whether the data was moved. @throws RekindleError `not-proved-stopped` */
    setAsideEtcdData: ({ recoveryId }) => alone(() => setAsideData(host, recoveryId, pace)),

    /** Safe to retry: a member that is not in the list is removed. @throws RekindleError `quorum-at-risk` */
    removeEtcdMember: (input) => alone(() => removeMember(host, input, pace)),

    /** Safe to retry: a member of that peer URL is the one that was added before. */
    addEtcdLearner: (input) => alone(() => addLearner(host, input, pace)),

    /** Safe to retry: the manifest is recreated from the one that was kept. */
    joinEtcdCluster: (input) => alone(() => joinExistingCluster(host, input)),

    /** Safe to retry: a voter is promoted. @throws RekindleError `learner-not-in-sync` at the limit */
    promoteEtcdLearner: (input) => alone(() => promoteLearner(host, input, pace)),

    /** Safe to retry: without an alarm there is nothing to clear. @throws RekindleError `other-etcd-alarm` */
    disarmCorruptAlarm: (input) => alone(() => disarmCorrupt(host, input, pace)),

    /** Safe to retry: a manifest that is in place stays so. @throws RekindleError `static-pod-not-started` at the limit */
    startStaticPods: ({ pods, limitSeconds, untilListening }) =>
      alone(async () => `${name}: ${await startPods(host, pods, limitSeconds, untilListening, pace)}`),

    /** Safe to retry: an alarm that was cleared is not found again. @throws RekindleError `etcd-not-healthy` at the limit */
    waitEtcdHealthy: async (input) => waitEtcdHealthy(host, input, pace),

    /** Safe to retry: reads only. @throws RekindleError `static-pod-not-started` at the limit */
    waitApiServerReady: async ({ limitSeconds }) => waitApiServerReady(host, limitSeconds, pace),

    /** Safe to retry: a hold that was released stays released. */
    releaseAgent: async () => {
      await confirmAttempt();
      releaseHold(settings);
      return `${name}: released`;
    },
  };
  return withCheckedInputs(activities, hostInputSchemas(settings.cluster, places));
}
