import { fieldsOf, objectsOf } from '../../../lib/objects.ts';
import type { KubernetesObject } from '../../kubernetes/api/port.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { isCustomResource } from '../core/saved-objects.ts';
import type { RestoredVolumes } from './volumes.ts';

/** Kubernetes publishes the cluster's CA in these ConfigMaps in every namespace. */
const caConfigMaps: ReadonlySet<string> = new Set(['kube-root-ca.crt', 'openshift-service-ca.crt']);

const hook = /^(init|post)\.hook\.restore\.velero\.io\//;

/** Whether its annotations request restore hooks, which only Velero runs. */
export function hasRestoreHooks({ metadata }: KubernetesObject): boolean {
  return Object.keys(metadata.annotations ?? {}).some((name) => hook.test(name));
}

/** Such a pod is also kept out of a Velero Restore that includes other pods. */
export const recreatedPodReason = 'its controller recreates it';

export const staticPodReason = 'the kubelet recreates it';
export const kedaReason = 'its ScaledObject recreates it';
export const automaticReason = 'Kubernetes creates it automatically';

/** Whether it is a pod that Velero would restore, although its controller recreates it. */
export function isRecreatedPod(saved: SavedObject): boolean {
  return saved.resource === 'pods' && getVeleroSkipReason(saved) === null && ownerOf(saved.object) !== undefined;
}

/** Why Velero skips the object, or null. */
export function getVeleroSkipReason({ resource, object }: Pick<SavedObject, 'resource' | 'object'>): string | null {
  const { phase, completionTime } = fieldsOf(object.status);
  switch (resource) {
    case 'pods':
      if (phase === 'Succeeded' || phase === 'Failed') return finishedReason;
      return object.metadata.annotations?.['kubernetes.io/config.mirror'] === undefined ? null : staticPodReason;
    case 'jobs.batch':
      return completionTime === undefined ? null : finishedReason;
    case 'apiservices.apiregistration.k8s.io':
      return object.metadata.labels?.['kube-aggregator.kubernetes.io/automanaged'] === undefined
        ? null
        : automaticReason;
    default:
      return null;
  }
}

/**
 * Why a selected object is skipped, or null. Objects that a controller recreates would be restored with stale
 * addresses and no owner.
 */
export function getSkipReason(saved: SavedObject, { usesCsiSnapshots }: { usesCsiSnapshots: boolean }): string | null {
  // Creating an action starts it: an old RestoreAction would overwrite the restored data.
  if (/\.(actions|apps)\.kio\.kasten\.io$/.test(saved.resource)) return 'Kasten K10 manages it';
  switch (saved.resource) {
    case 'pods':
    case 'jobs.batch':
      return getVeleroSkipReason(saved) ?? describeController(ownerOf(saved.object));
    case 'apiservices.apiregistration.k8s.io':
      return getVeleroSkipReason(saved);
    case 'configmaps':
      return caConfigMaps.has(saved.name) ? automaticReason : null;
    // They hold the old cluster's addresses, and the API server would delete them.
    case 'ipaddresses.networking.k8s.io':
      return saved.object.metadata.labels?.['ipaddress.kubernetes.io/managed-by'] === 'ipallocator.k8s.io'
        ? automaticReason
        : null;
    // KEDA deletes it while the ScaledObject is paused.
    case 'horizontalpodautoscalers.autoscaling':
      return ownerOf(saved.object) === 'ScaledObject' ? kedaReason : null;
    case 'replicasets.apps':
    case 'controllerrevisions.apps':
      return describeController(ownerOf(saved.object));
    case 'volumesnapshots.snapshot.storage.k8s.io':
    case 'volumesnapshotcontents.snapshot.storage.k8s.io':
      return usesCsiSnapshots ? null : 'restoring it would take a new snapshot';
    default:
      return null;
  }
}

function ownerOf({ metadata }: KubernetesObject): string | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true)?.kind;
}

function describeController(kind: string | undefined): string | null {
  return kind === undefined ? null : `its ${kind} recreates it`;
}

/** The kinds whose selected objects are all skipped. The Restore excludes them. */
export function excludedKinds(selected: readonly SavedObject[], why: (object: SavedObject) => string | null): string[] {
  const kinds = new Map<string, boolean>();
  for (const saved of selected) {
    kinds.set(saved.resource, (kinds.get(saved.resource) ?? true) && why(saved) !== null);
  }
  return [...kinds].flatMap(([resource, all]) => (all ? resource : [])).sort();
}

// Objects that ask for work to be done once. Only the status says that the work is done, and a restore drops the status: created again, a failed
// migration Job runs again, and an operator's restore object overwrites the data that was just restored.

export const finishedReason = 'it is finished';

/** Kinds whose name says that they run once: `PerconaXtraDBClusterRestore`, `PipelineRun`, `OpsRequest`. */
const oneTimeKind =
  /(Restore|Recovery|Backup|Dump|Import|Export|Migration|Upgrade|Switchover|Failover|Rebalance|Job|Run|Workflow|Execution|OpsRequest|BackupSession|RestoreSession)$/;

/** One-time kinds that the general rule misses, each with the states that end it in addition to the common ones. */
const knownKinds: ReadonlyMap<string, readonly string[]> = new Map([
  ['kafkarebalances.kafka.strimzi.io', ['ready', 'stopped']],
  ['perconaservermongodbbackups.psmdb.percona.com', ['ready', 'rejected']],
  ['perconaservermongodbrestores.psmdb.percona.com', ['ready', 'rejected']],
  ['sparkapplications.sparkoperator.k8s.io', []],
  ['experiments.argoproj.io', []],
  ['deletebackuprequests.velero.io', ['processed']],
  ['downloadrequests.velero.io', ['processed']],
  ['serverstatusrequests.velero.io', ['processed']],
  ['datadownloads.velero.io', []],
]);

/** Long-lived kinds that report the end of their latest rollout or import as if it were their own. */
const longLivedKinds: ReadonlySet<string> = new Set([
  'rollouts.argoproj.io',
  'canaries.flagger.app',
  'clusterserviceversions.operators.coreos.com',
  'datavolumes.cdi.kubevirt.io',
]);

const endStates: ReadonlySet<string> = new Set([
  ...['succeeded', 'succeed', 'successful', 'success', 'complete', 'completed', 'done', 'finished'],
  ...['failed', 'partiallyfailed', 'error', 'cancelled', 'canceled', 'aborted'],
]);
const endTimes = ['completionTime', 'completionTimestamp', 'completedAt', 'finishedAt', 'finishTime'];

/** The last two are set while the Job's pods terminate. Its outcome is decided by then. */
const jobEndConditions = ['Complete', 'Failed', 'FailureTarget', 'SuccessCriteriaMet'];

/**
 * - `finished`    one-time work that had ended
 * - `unfinished`  one-time work that had not ended, so it starts again
 * - `uncertain`   the status reports an end, but nothing shows that the kind runs only once
 * - null          not one-time work
 */
export type RunState = 'finished' | 'unfinished' | 'uncertain' | null;

export function getRunState(saved: SavedObject): RunState {
  const { resource } = saved;
  if (resource === 'jobs.batch') return getJobState(saved.object);
  if (resource === 'pods') return getPodState(saved.object);
  if (!isCustomResource(resource) || longLivedKinds.has(resource)) return null;
  const { object } = saved;
  if (isScheduled(object)) return null;
  const status = fieldsOf(object.status);
  const extraStates = knownKinds.get(resource);
  const hasEnded = listStates(status).some((state) => endStates.has(state) || extraStates?.includes(state));
  const hasEndTime = endTimes.some((field) => Boolean(status[field]));
  if (extraStates !== undefined || oneTimeKind.test(object.kind ?? ''))
    return hasEnded || hasEndTime ? 'finished' : 'unfinished';
  if (!hasEnded) return null;
  return hasEndTime ? 'finished' : 'uncertain';
}

function getJobState({ spec, status }: KubernetesObject): RunState {
  const { completionTime, conditions } = fieldsOf(status);
  const hasEnded = objectsOf(conditions).some(
    ({ type, status: value }) => value === 'True' && jobEndConditions.includes(String(type)),
  );
  if (hasEnded || completionTime !== undefined) return 'finished';
  return fieldsOf(spec).suspend === true ? null : 'unfinished';
}

function getPodState({ spec, status }: KubernetesObject): RunState {
  const { phase } = fieldsOf(status);
  if (phase === 'Succeeded' || phase === 'Failed') return 'finished';
  const { restartPolicy = 'Always' } = fieldsOf(spec);
  return restartPolicy === 'Always' ? null : 'unfinished';
}

/** A MariaDB Backup with `spec.schedule` reports `Complete` after each run, and must be restored. */
function isScheduled({ kind = '', spec }: KubernetesObject): boolean {
  const { schedule, schedules, cron } = fieldsOf(spec);
  return /Scheduled|Cron|Recurring|Scaled/.test(kind) || Boolean(schedule ?? schedules ?? cron);
}

/** In lower case: the phase under its usual field names, and each condition that is true. */
function listStates(status: Readonly<Record<string, unknown>>): string[] {
  const phases = [status.phase, status.state, status.status, status.jobStatus, fieldsOf(status.applicationState).state];
  const conditions = objectsOf(status.conditions).flatMap(({ type, status: value }) => {
    // Tekton reports a failed run as Succeeded=False, and a running one as Succeeded=Unknown.
    const hasFailed = type === 'Succeeded' && value === 'False';
    return value === 'True' || hasFailed ? [type] : [];
  });
  return [...phases, ...conditions].flatMap((state) => (typeof state === 'string' ? state.toLowerCase() : []));
}

type Skipped = { readonly kind: 'skip' | 'refuse'; readonly why: string };

const skip = (why: string): Skipped => ({ kind: 'skip', why });

export const onlyHooks = 'only Velero runs the restore hooks in its annotations';

/** The random suffix of the token Secrets that Kubernetes generated before 1.24. */
const generatedSuffix = /^[bcdfghjklmnpqrstvwxz2456789]{5}$/;

/** Why a planned object is not created, or null: Velero skips it too, or only Velero can restore it. */
export function getCreationSkip(saved: SavedObject, { provisioned, snapshots, made }: RestoredVolumes): Skipped | null {
  const { resource, name, object } = saved;
  const passed = getVeleroSkipReason(saved);
  if (passed !== null) return skip(passed);
  switch (resource) {
    case 'pods':
      return hasRestoreHooks(object) ? { kind: 'refuse', why: onlyHooks } : null;
    case 'secrets': {
      const account = `${object.metadata.annotations?.['kubernetes.io/service-account.name']}-token-`;
      const own = object.type === 'kubernetes.io/service-account-token' && name.startsWith(account);
      return own && generatedSuffix.test(name.slice(account.length)) ? skip(automaticReason) : null;
    }
    case 'persistentvolumes':
      if (provisioned.has(name)) return skip('its PVC gets a new volume');
      return snapshots.has(name) && !Object.hasOwn(made, name)
        ? { kind: 'refuse', why: 'its volume has not been created from the snapshot' }
        : null;
    default:
      return null;
  }
}
