/** The ways in which a cluster's protection breaks, each with its repair. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../activities/velero/api/objects.ts';
import { backupKinds } from '../../activities/velero/backup/objects.ts';
import { isIn, type Place, type Snapshot } from './aws/cloud.ts';
import { day, hour, minute } from './clock.ts';
import type { Cluster } from './cluster/cluster.ts';
import { locationRef, namespace } from './cluster/velero.ts';
import type { Application, BackupAttempt, Fault, Layer } from './oracle/model.ts';
import type { Random } from './random.ts';

export interface FaultContext {
  readonly cluster: Cluster;
  readonly random: Random;
  /** Runs `rekindle schedules apply`, until it succeeds. */
  applySchedules(): Promise<void>;
}

export interface Injection
  extends Pick<Fault, 'description' | 'cause' | 'needsTest' | 'hidesCluster'>,
    Partial<Pick<Fault, 'affects' | 'isEvident'>> {
  repair(): unknown;
}

export interface FaultKind {
  readonly name: string;
  readonly layer: Layer;
  /** Two faults of one resource never overlap, because one repair would undo the other fault. */
  readonly resource: string;
  /** Default: in every cluster. */
  canOccur?(cluster: Cluster): boolean;
  inject(context: FaultContext): Injection | Promise<Injection>;
}

const never = Number.MAX_SAFE_INTEGER;
const hasEbs = ({ pvcs }: Application) => pvcs.some(({ keyArn }) => keyArn !== undefined);
const hasCopies = ({ profile }: Cluster) => profile.copy !== undefined;
const listCritical = ({ applications }: Cluster) => applications.filter(({ rpoHours }) => rpoHours !== null);

function listPolicyBackups({ velero }: Cluster, application: Application) {
  return velero.attempts.filter(
    (one) => one.schedule.startsWith('rekindle-') && one.applications.includes(application),
  );
}

/** A backup that Velero has deleted shows nothing any more. */
const exists = ({ api }: Cluster, name: string) => api.has(veleroKinds.backup, { namespace, name });

/** What a backup must have done with the application to show a fault. */
type Condition = (backup: BackupAttempt, application: Application) => boolean;

const always: Condition = () => true;
/** Without EBS volumes, another Schedule's backups of objects may protect it. */
const hadEbs: Condition = (backup, { pvcs }) =>
  pvcs.some(({ keyArn, createdAt }) => keyArn && createdAt < backup.createdAt);
const requestedSnapshot: Condition = ({ requestedPvs }, { pvcs }) =>
  pvcs.some(({ pvName }) => requestedPvs.includes(pvName));

/** Evident once the application's newest backup that is `afterMs` old began under the fault, and ended in `phase`. */
function showsInNextBackup(
  cluster: Cluster,
  afterMs: number,
  phase: string | undefined,
  condition = requestedSnapshot,
) {
  const startedAt = Date.now();
  return (application: Application) => {
    const backup = listPolicyBackups(cluster, application).findLast(
      ({ createdAt }) => createdAt < Date.now() - afterMs,
    );
    const hasShown = backup?.createdAt > startedAt && backup.phase === phase;
    return hasShown && exists(cluster, backup.name) && condition(backup, application);
  };
}

/** A job that destroys what is older than an hour, every half hour. It is evident until a newer backup is complete. */
function startJob(cluster: Cluster, destroy: (before: number) => void, needsEbs: boolean) {
  const run = () => destroy(Date.now() - hour);
  const timer = setInterval(run, 30 * minute);
  run();
  const isUploading = (id: string) => cluster.cloud.snapshots.get(id)?.endsAt > Date.now() + minute;
  const isEvident = (application: Application) => {
    const backup = listPolicyBackups(cluster, application).findLast(
      (one) => !needsEbs || !one.snapshotIds.some(isUploading),
    );
    const isOld = backup?.phase === 'Completed' && backup.finishedAt < Date.now() - 2 * hour;
    return isOld && exists(cluster, backup.name) && (!needsEbs || requestedSnapshot(backup, application));
  };
  return { isEvident, repair: () => clearInterval(timer) };
}

function startSnapshotJob(cluster: Cluster, destroy: (snapshot: Snapshot) => void) {
  const destroyOld = (before: number) => {
    for (const one of cluster.cloud.snapshots.values())
      if (isIn(one, cluster.place) && one.startedAt < before) destroy(one);
  };
  return startJob(cluster, destroyOld, true);
}

function startFileJob(cluster: Cluster, destroy: (key: string, body: Buffer) => void) {
  const destroyOld = (before: number) => {
    for (const [key, { storedAt, body }] of cluster.velero.bucket.objects)
      if (key.endsWith('.tar.gz') && storedAt < before) destroy(key, body);
  };
  return startJob(cluster, destroyOld, false);
}

/** Changes each new snapshot in a place. Returns the function that stops this. */
export function changeNewSnapshots({ cloud }: Cluster, place: Place, change: (snapshot: Snapshot) => void) {
  const hook = (snapshot: Snapshot) => isIn(snapshot, place) && change(snapshot);
  cloud.snapshotHooks.add(hook);
  return () => cloud.snapshotHooks.delete(hook);
}

function deny({ cloud }: Cluster, place: Place, actions: RegExp) {
  const denial = (action: string, caller: Place) => isIn(caller, place) && actions.test(action);
  cloud.denials.add(denial);
  return () => cloud.denials.delete(denial);
}

function set<Target extends object>(target: Target, change: Partial<Target>) {
  const before = Object.fromEntries(Object.keys(change).map((key) => [key, target[key]]));
  Object.assign(target, change);
  return () => Object.assign(target, before);
}

/** An application that another policy backs up more often may stay protected without the Schedule. */
function chooseSchedule({ cluster, random }: FaultContext) {
  const policies = Object.entries(cluster.profile.policies);
  const [policy, { namespaces }] = random.pick(policies);
  const hasOwnPolicy = (name: string) => policies.some(([, other]) => other.namespaces?.includes(name));
  return {
    ref: { namespace, name: `rekindle-${policy}` },
    policy,
    affects: ({ name }: Application) => namespaces?.includes(name) ?? true,
    isEvident: (application: Application) =>
      hasEbs(application) && (namespaces !== undefined || !hasOwnPolicy(application.name)),
  };
}

function breakKey({ cluster, random }: FaultContext, state: 'Disabled' | 'PendingDeletion', cause: RegExp): Injection {
  const [storageClass, arn] = random.pick(Object.entries(cluster.keys));
  const deletionAt = state === 'PendingDeletion' ? Date.now() + 30 * day : undefined;
  const usesKey = ({ pvcs }: Application) => pvcs.some(({ keyArn }) => keyArn === arn);
  return {
    description: `the KMS key of StorageClass ${storageClass} is ${state}`,
    cause,
    // A failed copy of one snapshot fails the copy of the whole backup.
    affects: (application) => cluster.profile.copy !== undefined || usesKey(application),
    isEvident: usesKey,
    repair: set(cluster.cloud.keys.get(arn), { state, deletionAt }),
  };
}

export const faultKinds: readonly FaultKind[] = [
  {
    name: 'schedule-deleted',
    layer: 'schedule',
    resource: 'schedule',
    async inject(context) {
      const { ref, affects, isEvident } = chooseSchedule(context);
      await context.cluster.api.remove(backupKinds.schedule, ref);
      const cause = new RegExp(`${ref.name}.*(does not exist|missing|deleted)`);
      return {
        description: `Schedule ${ref.name} is deleted`,
        cause,
        affects,
        isEvident,
        repair: context.applySchedules,
      };
    },
  },
  {
    name: 'schedule-paused',
    layer: 'schedule',
    resource: 'schedule',
    inject(context) {
      const { ref, affects, isEvident } = chooseSchedule(context);
      const pause = (paused: boolean) => context.cluster.api.edit(backupKinds.schedule, ref, { spec: { paused } });
      pause(true);
      const cause = new RegExp(`${ref.name}.*paused`);
      return { description: `Schedule ${ref.name} is paused`, cause, affects, isEvident, repair: () => pause(false) };
    },
  },
  {
    name: 'namespace-excluded',
    layer: 'schedule',
    resource: 'schedule',
    inject({ cluster, random }) {
      const { policies } = cluster.profile;
      const victim = random.pick(listCritical(cluster).filter((one) => hasEbs(one) && !(one.name in policies)));
      const exclude = (excludedNamespaces: string[] | null) =>
        cluster.api.edit(
          backupKinds.schedule,
          { namespace, name: 'rekindle-default' },
          { spec: { template: { excludedNamespaces } } },
        );
      exclude([victim.name]);
      return {
        description: `Schedule rekindle-default is edited to exclude ${victim.name}`,
        cause: /Schedule.*(exclude|cover|include)/,
        affects: (application) => application === victim,
        repair: () => exclude(null),
      };
    },
  },
  {
    name: 'volume-policy-deleted',
    layer: 'backup',
    resource: 'schedule',
    async inject({ cluster, applySchedules }) {
      for (const policy of Object.keys(cluster.profile.policies))
        await cluster.api.remove(kinds.configMap, { namespace, name: `rekindle-volumes-${policy}` });
      return {
        description: 'the ConfigMaps with the volume policies are deleted',
        cause: /rekindle-volumes-.*(not found|does not exist)/,
        isEvident: showsInNextBackup(cluster, hour, 'FailedValidation', hadEbs),
        repair: applySchedules,
      };
    },
  },
  {
    name: 'velero-down',
    layer: 'velero',
    resource: 'server',
    inject({ cluster: { velero } }) {
      velero.setRunning(false);
      const cause = /Velero.*(not running|did not respond|does not respond|scaled to 0)/;
      return { description: 'Velero is down', cause, repair: () => velero.setRunning(true) };
    },
  },
  {
    name: 'backup-hangs',
    layer: 'backup',
    resource: 'server',
    inject({ cluster }) {
      const { velero } = cluster;
      velero.hangs = true;
      return {
        description: 'backups hang in InProgress until Velero is restarted',
        cause: /InProgress|stuck|not finished/,
        isEvident: showsInNextBackup(cluster, 5 * hour, undefined, hadEbs),
        repair() {
          velero.hangs = false;
          velero.setRunning(true);
        },
      };
    },
  },
  {
    name: 'location-unavailable',
    layer: 'location',
    resource: 'location',
    inject: ({ cluster }) => ({
      description: "S3 rejects Velero's credentials",
      cause: /InvalidAccessKeyId/,
      repair: set(cluster.velero, {
        storeError:
          'rpc error: code = Unknown desc = operation error S3: ListObjectsV2, https response error StatusCode: 403, api error InvalidAccessKeyId: The AWS Access Key Id you provided does not exist in our records.',
      }),
    }),
  },
  {
    name: 'location-read-only',
    layer: 'location',
    resource: 'location',
    inject({ cluster: { api } }) {
      const setMode = (accessMode: string) =>
        api.edit(veleroKinds.storageLocation, locationRef, { spec: { accessMode } });
      setMode('ReadOnly');
      return {
        description: 'the storage location is ReadOnly',
        cause: /read-?only/i,
        repair: () => setMode('ReadWrite'),
      };
    },
  },
  {
    name: 'snapshots-denied',
    layer: 'backup',
    resource: 'snapshots',
    inject: ({ cluster }) => ({
      description: "EC2 denies Velero's snapshots",
      cause: /UnauthorizedOperation/,
      isEvident: showsInNextBackup(cluster, hour, 'PartiallyFailed'),
      repair: set(cluster.velero, {
        snapshotError:
          'rpc error: code = Unknown desc = operation error EC2: CreateSnapshot, https response error StatusCode: 403, api error UnauthorizedOperation: You are not authorized to perform this operation.',
      }),
    }),
  },
  {
    name: 'snapshots-in-error',
    layer: 'backup',
    resource: 'snapshots',
    inject: ({ cluster }) => ({
      description: 'new snapshots end in state error',
      cause: /An internal error has occurred/,
      isEvident: showsInNextBackup(cluster, 4 * hour, 'Completed'),
      repair: changeNewSnapshots(cluster, cluster.place, (one) =>
        set(one, { error: 'An internal error has occurred' }),
      ),
    }),
  },
  {
    name: 'snapshots-stuck',
    layer: 'backup',
    resource: 'snapshots',
    inject({ cluster }) {
      const stuck: Snapshot[] = [];
      const stop = changeNewSnapshots(cluster, cluster.place, (one) =>
        stuck.push(Object.assign(one, { endsAt: never })),
      );
      return {
        description: 'new snapshots stay pending',
        cause: /pending|not complete/,
        isEvident: showsInNextBackup(cluster, 7 * hour, 'Completed'),
        repair() {
          stop();
          for (const one of stuck) one.endsAt = Date.now();
        },
      };
    },
  },
  {
    name: 'snapshots-deleted',
    layer: 'backup',
    resource: 'snapshots',
    inject: ({ cluster }) => ({
      description: 'a cost job deletes snapshots',
      cause: /snapshot.*(deleted|no longer exist|not exist|not found)/i,
      ...startSnapshotJob(cluster, ({ id }) => cluster.cloud.snapshots.delete(id)),
    }),
  },
  {
    name: 'snapshots-archived',
    layer: 'backup',
    resource: 'snapshots',
    inject: ({ cluster }) => ({
      description: 'a cost job archives snapshots',
      cause: /archived|archive tier/,
      ...startSnapshotJob(cluster, (one) => Date.now() >= one.endsAt && set(one, { isArchived: true })),
    }),
  },
  {
    name: 'backups-cannot-start',
    layer: 'backup',
    resource: 'data',
    canOccur: ({ profile }) => profile.policies.default.restoreTest !== undefined,
    inject({ cluster, random }) {
      const { policies } = cluster.profile;
      const victim = random.pick(listCritical(cluster).filter((one) => hasEbs(one) && !(one.name in policies)));
      const { name, pvName, writer } = random.pick(victim.pvcs.filter(({ keyArn }) => keyArn !== undefined));
      // A PVC that has passed is not tested again for 20 h, so an earlier backup may get no test.
      const testedFrom = Date.now() + 21 * hour;
      const isTested: Condition = ({ createdAt, requestedPvs }) =>
        createdAt > testedFrom && requestedPvs.includes(pvName);
      const isInNextBackup = showsInNextBackup(cluster, 6 * hour, 'Completed', isTested);
      return {
        description: `the database on PVC ${victim.name}/${name} keeps its files outside the volume`,
        cause: /holds no database/,
        needsTest: true,
        affects: (application) => application === victim,
        isEvident: (application) => victim.pvcs.some((pvc) => pvc.name === name) && isInNextBackup(application),
        repair: changeNewSnapshots(
          cluster,
          cluster.place,
          (one) => one.data.writer === writer && set(one, { data: { ...one.data, cannotStart: true } }),
        ),
      };
    },
  },
  {
    name: 'files-deleted',
    layer: 'files',
    resource: 'files',
    inject: ({ cluster }) => ({
      description: "a lifecycle rule deletes the backups' archives",
      cause:
        /(file|archive|BackupContents|tar\.gz).*(missing|deleted|not exist)|(has no|lacks).*(file|archive|BackupContents)/i,
      ...startFileJob(cluster, (key) => cluster.velero.bucket.objects.delete(key)),
    }),
  },
  {
    name: 'files-damaged',
    layer: 'files',
    resource: 'files',
    inject({ cluster }) {
      const { objects } = cluster.velero.bucket;
      const truncate = (key: string, body: Buffer) =>
        body.length > 200 && objects.set(key, { body: body.subarray(0, 200), storedAt: Date.now() });
      const description = "a job overwrites the backups' archives with truncated ones";
      return { description, cause: /damaged|cannot be read/, ...startFileJob(cluster, truncate) };
    },
  },
  {
    name: 'key-pending-deletion',
    layer: 'key',
    resource: 'key',
    inject: (context) => breakKey(context, 'PendingDeletion', /pending ?deletion|scheduled for deletion/i),
  },
  {
    name: 'key-disabled',
    layer: 'key',
    resource: 'key',
    inject: (context) => breakKey(context, 'Disabled', /key.*disabled/i),
  },
  {
    name: 'efs-pvc',
    layer: 'pvc',
    resource: 'pvc',
    inject({ cluster, random }) {
      const victim = random.pick(listCritical(cluster));
      const pvc = cluster.addDatabase(victim, 'efs');
      return {
        description: `${victim.name} gets PVC ${pvc.name} on EFS, which Velero skips`,
        cause: /efs\.csi\.aws\.com|EFS/,
        affects: (application) => application === victim,
        isEvident: showsInNextBackup(cluster, hour, 'Completed', always),
        repair: () => cluster.removeDatabase(victim, pvc),
      };
    },
  },
  {
    name: 'pvc-excluded',
    layer: 'pvc',
    resource: 'pvc',
    inject({ cluster, random }) {
      const victim = random.pick(listCritical(cluster).filter(hasEbs));
      const { name, pvName } = random.pick(victim.pvcs);
      const setLabel = (value: string | null) => {
        const change = { metadata: { labels: { 'velero.io/exclude-from-backup': value } } };
        cluster.api.edit(kinds.claim, { namespace: victim.name, name }, change);
        cluster.api.edit(kinds.volume, { name: pvName }, change);
      };
      setLabel('true');
      return {
        description: `PVC ${victim.name}/${name} and its PV get Velero's exclusion label`,
        cause: /exclude-from-backup/,
        affects: (application) => application === victim,
        isEvident: showsInNextBackup(cluster, hour, 'Completed', always),
        repair: () => setLabel(null),
      };
    },
  },
  {
    name: 'copies-denied',
    layer: 'copy',
    resource: 'copies',
    canOccur: hasCopies,
    inject: ({ cluster }) => ({
      description: 'the off-site account denies CopySnapshot',
      cause: /UnauthorizedOperation/,
      isEvident: showsInNextBackup(cluster, 10 * hour, 'Completed'),
      repair: deny(cluster, cluster.profile.copy, /^CopySnapshot$/),
    }),
  },
  {
    name: 'copies-in-error',
    layer: 'copy',
    resource: 'copies',
    canOccur: hasCopies,
    inject: ({ cluster }) => ({
      description: 'off-site snapshots end in state error',
      cause: /Given key ID is not accessible/,
      isEvident: showsInNextBackup(cluster, 10 * hour, 'Completed'),
      repair: changeNewSnapshots(cluster, cluster.profile.copy, (one) =>
        set(one, { error: 'Given key ID is not accessible' }),
      ),
    }),
  },
  {
    name: 'kubernetes-access-lost',
    layer: 'access',
    resource: 'access',
    inject: ({ cluster }) => ({
      description: "the API server rejects the worker's token",
      cause: /Unauthorized|401/,
      hidesCluster: true,
      repair: set(cluster.api, { rejectsWorker: true }),
    }),
  },
  {
    name: 'aws-access-lost',
    layer: 'access',
    resource: 'access',
    inject: ({ cluster }) => ({
      description: 'the worker loses its EC2 and KMS permissions',
      cause: /UnauthorizedOperation|AccessDenied/,
      isEvident: (application) => hasEbs(application) && listPolicyBackups(cluster, application).length > 0,
      repair: deny(cluster, cluster.place, /Snapshot|Volume|Key/),
    }),
  },
];
