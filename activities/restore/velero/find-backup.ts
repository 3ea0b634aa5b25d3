import {
  type BackupScope,
  backupScope,
  describeMissingContent,
  describeMissingNamespaces,
  describeUnreadPolicy,
  type ResourcePolicies,
} from '../../../contracts/backup-scope.ts';
import { searchBounds } from '../../../contracts/restore-points/changes.ts';
import { epoch } from '../../../contracts/restore-points/lineage.ts';
import { getLocationCluster } from '../../../contracts/restore-points/ownership.ts';
import type { Candidate } from '../../../contracts/restore-points/select.ts';
import { listEligible, rankRestorePoints, sortNewestFirst } from '../../../contracts/restore-points/select.ts';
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
> & { readonly policies?: ResourcePolicies | undefined };

/** Finds the named backup, or the newest completed one that covers the selection. */
export async function findBackup(deps: RestoreDependencies, input: FindBackupInput): Promise<FoundBackup> {
  const { backups, policies } = await listBackups(deps, input);
  return chooseBackup(backups, { ...input, policies });
}

/** If Velero is unavailable, reads the bucket, because the cluster's Backup objects may be stale or deleted. */
export async function listBackups(
  { clusters, regions, stores, pace }: RestoreDependencies,
  {
    cluster,
    veleroNamespace: namespace,
    fromBucket,
  }: Pick<FindBackupInput, 'cluster' | 'veleroNamespace' | 'fromBucket'>,
): Promise<{ readonly backups: readonly BackupObject[]; readonly policies?: ResourcePolicies }> {
  if (fromBucket) {
    const store = stores(cluster);
    return { backups: store === null ? [] : await listStoredBackups(regions, store, pace.signal()) };
  }
  const port = clusters.cluster(cluster);
  const backups = await port.list<BackupObject>(veleroKinds.backup, { namespace }, pace.signal());
  const policies = await readResourcePolicies(
    port,
    namespace,
    backups.map(({ spec }) => spec),
    pace.signal(),
  );
  return { backups, policies };
}

/** The other cluster whose backup a cross-cluster restore or a drill has synced into this one. */
export function getSyncSource({ spec }: BackupObject): string | undefined {
  return getLocationCluster(spec.storageLocation ?? '');
}

/** `obstacle` is its phase, or a missing namespace. */
interface BackupPoint extends Candidate {
  readonly object: BackupObject;
  /** What it lacks of the selection, or null. */
  readonly lacks: string | null;
  /** It covers none of the selected namespaces. */
  readonly isUnrelated: boolean;
}

/** Newest first. */
export function listBackupPoints(backups: readonly BackupObject[], wanted: BackupQuery): BackupPoint[] {
  return sortNewestFirst(backups.map((object) => toBackupPoint(object, wanted)));
}

/**
 * `latest` is the newest backup that covers the whole selection, or else the newest that covers a part.
 * `olderHoldsMore` is set if an older one covers something else.
 */
export function chooseBackup(backups: readonly BackupObject[], wanted: BackupQuery): FoundBackup {
  const candidates = listBackupPoints(backups, wanted);
  const { asOf, tooNew = {}, policies } = wanted;
  const describe = ({ object, lacks }: BackupPoint): Pick<FoundBackup, 'backup' | 'lacks'> => ({
    backup: backupSummary(object),
    lacks: lacks ?? describeUnreadPolicy(object.spec, policies),
  });
  if (wanted.backup !== 'latest') {
    const named = candidates.find(({ id }) => id === wanted.backup);
    const others = named === undefined ? candidates.slice(0, maxOthers).map(({ id }) => id) : [];
    return { backup: null, ...(named && describe(named)), others };
  }
  const started = listEligible({ candidates }, { asOf }).map((one) => {
    const late = ownValue(tooNew, one.id);
    return late === undefined ? one : { ...one, obstacle: `it started before asOf, but has data from ${late}` };
  });
  const [chosen] = rankRestorePoints({ candidates: started });
  const index = chosen === undefined ? started.length : started.indexOf(chosen);
  const usable = (points: readonly BackupPoint[]): BackupPoint[] => points.filter(({ obstacle }) => !obstacle);
  const next = usable(candidates).findLast((one) => !one.isUndated && !started.includes(one));
  const older = usable(started.slice(index + 1));
  const [previous] = older;
  const earlier = older
    .filter(({ object }) => chosen !== undefined && getSyncSource(object) === getSyncSource(chosen.object))
    .slice(0, searchBounds.backups)
    .map(({ id, time }) => ({ name: id, startedAt: time }));
  const skipped = started.slice(0, index).filter(({ isUnrelated }) => chosen === undefined || !isUnrelated);
  const neighbours = [
    ...(next === undefined ? [] : [{ name: next.id, dataAt: ownValue(tooNew, next.id) ?? getEndTime(next.object) }]),
    ...(previous === undefined ? [] : [{ name: previous.id, dataAt: previous.time }]),
  ];
  return {
    backup: null,
    others: skipped.slice(0, maxOthers).map(describeSkipped),
    ...(asOf === undefined && earlier.length > 0 && { earlier }),
    ...(chosen && {
      ...describe(chosen),
      olderHoldsMore: chosen.lacks !== null && usable(started).some(({ lacks }) => lacks !== chosen.lacks),
    }),
    ...(asOf !== undefined && { neighbours }),
  };
}

/** Velero truncates its times to seconds. An `asOf` of the result selects this backup. */
function getEndTime(object: BackupObject): string {
  const time = Date.parse(object.status?.completionTimestamp ?? getStartTime(object));
  return Number.isNaN(time) ? '' : new Date(time + 999).toISOString();
}

function getStartTime({ status, metadata }: BackupObject): string {
  return status?.startTimestamp ?? metadata.creationTimestamp ?? '';
}

function toBackupPoint(object: BackupObject, wanted: BackupQuery): BackupPoint {
  const scope = backupScope(object.spec, wanted.policies);
  const phase = object.status?.phase ?? 'New';
  const empty = wanted.empty?.includes(object.metadata.name) ? 'it has no objects in a requested namespace' : null;
  // If no namespaces are named, a missing one makes the backup partial, not unusable.
  const absent = wanted.namespaces === null ? null : describeMissingNamespaces(scope, wantedScope(wanted));
  const isJudged = phase === 'PartiallyFailed' && wanted.flawed?.includes(object.metadata.name) === false;
  const obstacle =
    phase === 'Completed' || isJudged
      ? (ownValue(wanted.unreadable ?? {}, object.metadata.name) ?? empty ?? absent)
      : phase;
  const lacks = describeMissingScope(scope, wanted);
  const grade = lacks !== null ? 2 : Number(!scope.volumes && wantsClaims(wanted));
  const [id, time] = [object.metadata.name, getStartTime(object)];
  const isUnrelated =
    wanted.namespaces?.every(
      (name) => describeMissingNamespaces(scope, { namespaces: [name], resources: null }) !== null,
    ) ?? false;
  return {
    id,
    volume: null,
    backup: id,
    time: time || epoch,
    isUndated: !time,
    object,
    obstacle,
    lacks,
    grade,
    isUnrelated,
  };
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

function describeSkipped({ id, obstacle, lacks }: BackupPoint): string {
  return `${id}: ${obstacle ?? lacks ?? 'it has no volume data'}`;
}
