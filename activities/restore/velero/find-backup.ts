import {
  type BackupScope,
  backupScope,
  describeMissingContent,
  describeMissingNamespaces,
  describeUnreadPolicy,
  type ResourcePolicies,
} from '../../../contracts/backup-scope.ts';
import { ownValue } from '../../../lib/objects.ts';
import type { BackupObject } from '../../velero/api/objects.ts';
import { veleroKinds } from '../../velero/api/objects.ts';
import { readResourcePolicies } from '../../velero/api/resource-policies.ts';
import { listStoredBackups } from '../../velero/api/stored-backups.ts';
import { backupSummary } from '../../velero/api/translate.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { FindBackupInput, FoundBackup } from '../core/contract.ts';

const maxOthers = 10;

type BackupQuery = Pick<
  FindBackupInput,
  'backup' | 'namespaces' | 'resources' | 'empty' | 'flawed' | 'unreadable' | 'asOf' | 'tooNew'
> & { readonly policies?: ResourcePolicies };

/**
 * Finds the named backup, or the newest completed one that covers the selection. If Velero is unavailable, reads the
 * bucket, because the cluster's Backup objects may be stale or deleted.
 */
export async function findBackup(
  { clusters, regions, stores, pace }: RestoreDependencies,
  { cluster, veleroNamespace: namespace, fromBucket = false, ...wanted }: FindBackupInput,
): Promise<FoundBackup> {
  if (fromBucket) {
    const store = stores(cluster);
    return chooseBackup(store === null ? [] : await listStoredBackups(regions, store, pace.signal()), wanted);
  }
  const port = clusters.cluster(cluster);
  const backups = await port.list<BackupObject>(veleroKinds.backup, { namespace }, pace.signal());
  const policies = await readResourcePolicies(
    port,
    namespace,
    backups.map(({ spec }) => spec),
    pace.signal(),
  );
  return chooseBackup(backups, { ...wanted, policies });
}

interface Candidate {
  readonly object: BackupObject;
  /** Why it is unusable: its phase, or a missing namespace. */
  readonly unfit: string | null;
  /** What it lacks of the selection, or null. */
  readonly lacks: string | null;
  /** True if it has volume data, or if no PVCs are selected. */
  readonly volumes: boolean;
}

/**
 * `latest` is the newest backup that covers the whole selection, or else the newest that covers a part.
 * `olderHoldsMore` is set if an older one covers something else.
 */
export function chooseBackup(backups: readonly BackupObject[], wanted: BackupQuery): FoundBackup {
  const all = [...backups].sort(newestFirst);
  if (wanted.backup !== 'latest') {
    const named = all.find(({ metadata }) => metadata.name === wanted.backup);
    if (named === undefined)
      return { backup: null, others: all.slice(0, maxOthers).map(({ metadata }) => metadata.name) };
    return {
      backup: backupSummary(named),
      others: [],
      lacks:
        describeMissingScope(backupScope(named.spec, wanted.policies), wanted) ??
        describeUnreadPolicy(named.spec, wanted.policies),
    };
  }
  const candidates = all.map((object) => candidateOf(object, wanted));
  const found =
    wanted.asOf === undefined ? chooseLatest(candidates) : chooseAsOf(candidates, wanted.asOf, wanted.tooNew);
  const chosen = all.find(({ metadata }) => metadata.name === found.backup?.name);
  return chosen === undefined
    ? found
    : { ...found, lacks: found.lacks ?? describeUnreadPolicy(chosen.spec, wanted.policies) };
}

/** Chooses among the backups that started in time, and names the usable ones on either side. */
function chooseAsOf(candidates: readonly Candidate[], asOf: string, tooNew: BackupQuery['tooNew'] = {}): FoundBackup {
  const hasStarted = ({ object }: Candidate) => Date.parse(getStartTime(object)) <= Date.parse(asOf);
  const getLateTime = ({ object }: Candidate) => ownValue(tooNew, object.metadata.name);
  const found = chooseLatest(
    candidates.filter(hasStarted).map((one) => {
      const late = getLateTime(one);
      return late === undefined ? one : { ...one, unfit: `it started before asOf, but has data from ${late}` };
    }),
  );
  const index = candidates.findIndex(({ object }) => object.metadata.name === found.backup?.name);
  const isLater = (one: Candidate) => !hasStarted(one) || getLateTime(one) !== undefined;
  const next = candidates.findLast((one) => one.unfit === null && isLater(one));
  const previous = candidates.find((one, at) => index >= 0 && at > index && one.unfit === null && !isLater(one));
  const describe = ({ object }: Candidate, dataAt: string) => ({ name: object.metadata.name, dataAt });
  const neighbours = [
    ...(next === undefined ? [] : [describe(next, getLateTime(next) ?? getEndTime(next.object))]),
    ...(previous === undefined ? [] : [describe(previous, getStartTime(previous.object))]),
  ];
  return { ...found, neighbours };
}

/** Velero truncates its times to seconds. An `asOf` of the result selects this backup. */
function getEndTime(object: BackupObject): string {
  const time = Date.parse(object.status?.completionTimestamp ?? getStartTime(object));
  return Number.isNaN(time) ? '' : new Date(time + 999).toISOString();
}

function getStartTime({ status, metadata }: BackupObject): string {
  return status?.startTimestamp ?? metadata.creationTimestamp ?? '';
}

function chooseLatest(candidates: readonly Candidate[]): FoundBackup {
  const fit = candidates.filter(({ unfit }) => unfit === null);
  const whole = fit.filter(({ lacks }) => lacks === null);
  const chosen = whole.find(({ volumes }) => volumes) ?? whole[0] ?? fit[0];
  const newer = chosen === undefined ? candidates : candidates.slice(0, candidates.indexOf(chosen));
  const others = newer.slice(0, maxOthers).map(describeSkipped);
  if (chosen === undefined) return { backup: null, others };
  const olderHoldsMore = chosen.lacks !== null && fit.some(({ lacks }) => lacks !== chosen.lacks);
  return { backup: backupSummary(chosen.object), others, lacks: chosen.lacks, olderHoldsMore };
}

function candidateOf(object: BackupObject, wanted: BackupQuery): Candidate {
  const scope = backupScope(object.spec, wanted.policies);
  const phase = object.status?.phase ?? 'New';
  const empty = wanted.empty?.includes(object.metadata.name) ? 'it has no objects in a requested namespace' : null;
  // If no namespaces are named, a missing one makes the backup partial, not unusable.
  const absent = wanted.namespaces === null ? null : describeMissingNamespaces(scope, wantedScope(wanted));
  const isJudged = phase === 'PartiallyFailed' && wanted.flawed?.includes(object.metadata.name) === false;
  const unfit =
    phase === 'Completed' || isJudged
      ? (ownValue(wanted.unreadable ?? {}, object.metadata.name) ?? empty ?? absent)
      : phase;
  return { object, unfit, lacks: describeMissingScope(scope, wanted), volumes: scope.volumes || !wantsClaims(wanted) };
}

function wantsClaims({ resources = null }: BackupQuery): boolean {
  return resources === null || resources.some((kind) => /^(pvc|persistentvolumeclaims?)(\.|$)/i.test(kind));
}

function wantedScope({ namespaces, resources = null }: BackupQuery) {
  return { namespaces, resources };
}

function describeMissingScope(scope: BackupScope, wanted: BackupQuery): string | null {
  const asked = wantedScope(wanted);
  return (
    [describeMissingNamespaces(scope, asked), describeMissingContent(scope, asked)]
      .filter((one) => one !== null)
      .join(', ') || null
  );
}

function describeSkipped({ object, unfit, lacks }: Candidate): string {
  return `${object.metadata.name}: ${unfit ?? lacks ?? 'it has no volume data'}`;
}

function newestFirst(left: BackupObject, right: BackupObject): number {
  const [one, other] = [getStartTime(left), getStartTime(right)];
  return one < other ? 1 : one > other ? -1 : 0;
}
