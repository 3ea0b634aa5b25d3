/** Lets CloudNativePG replay its WAL archive: into a new Cluster, or on top of a restored volume. */
import { nameArchive } from '../../../contracts/operators/wal-archive.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { describeObject } from '../../../lib/text.ts';
import { getRecoveryId, recoveryAnnotations } from '../../kubernetes/api/annotations.ts';
import { type KubernetesObject, type KubernetesPort, mergePatches } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { In, ReplayEnd } from '../core/contract.ts';
import { kindOf, readResource } from '../core/resource.ts';
import { bootstrapFromArchive, fenceAnnotation, findArchiveSettings, type PostgresCluster } from './cluster.ts';
import { execInInstance, query } from './replication.ts';

/**
 * The fenced instance has its volume, but PostgreSQL is stopped. Started as a standby, it replays the archive to its end, and its promotion
 * begins a new timeline. Started as a primary, it would overwrite the WAL that is newer than its snapshot.
 */
export function replayWalArchive(
  port: KubernetesPort,
  { database, member, limitSeconds }: In<'replayWalArchive'>,
  pace: ActivityRuntime,
): Promise<string> {
  return poll<string>(pace, limitSeconds, 'wal-archive', async () => {
    const cluster = await readResource<PostgresCluster>(port, database, pace.signal());
    if (cluster.metadata.annotations?.[fenceAnnotation] !== JSON.stringify([member]))
      return { done: `${member} is not fenced` };
    const command = ['sh', '-c', 'touch "$PGDATA/standby.signal"'];
    if ((await execInInstance(port, cluster, member, command, pace.signal())) === null)
      return { missing: `pod ${member} is not running yet` };
    await port.patch(
      kindOf(database),
      database,
      { metadata: { annotations: { [fenceAnnotation]: null } } },
      { uid: database.uid },
    );
    return { done: `${member} replays the archive before it is promoted` };
  });
}

/**
 * Prints where the previous timeline ended, and whether the archive has a WAL record of that timeline from there on. `wal-restore` exits
 * with 1 for any error, so only its log shows that a segment does not exist: the plugin reports NotFound, and the built-in integration
 * logs every other cause. The next segment shows a gap.
 */
const findUnreplayed = `
  dir=$(mktemp -d -p /controller); trap 'rm -r "$dir"' EXIT
  fetch() { /controller/manager wal-restore --log-level trace "$1" "$dir/$1" >"$dir/log" 2>&1; }
  logged() { grep -Eq "$1" "$dir/log"; }
  exists() {
    fetch "$1" && return
    if logged 'restore WAL via plugins'; then logged 'code = NotFound'
    else logged 'previous wal-restore' && ! logged 'command failed|connectivity|no backup was'; fi || rest=unread
    return 1
  }
  rest=end
  history=$(ls "$PGDATA"/pg_wal/*.history | tail -n 1)
  set -- $(grep . "$history" | tail -n 1)
  names=$(psql -XAtqw -U postgres -c "select '$(printf %08X "$1")' || substr(pg_walfile_name('$2'::pg_lsn + 1 + n * setting::int), 9)
    from pg_settings, generate_series(0, 1) n where name = 'wal_segment_size' order by n") || exit
  set -- "$1" "$2" $names
  fetch "$(basename "$history")" && pg_waldump --version >/dev/null || exit
  if exists "$3" && pg_waldump -p "$dir" -t "$1" -s "$2" -n 1 >/dev/null 2>&1 || exists "$4"
  then echo "$1 $2 more"; else echo "$1 $2 $rest"; fi`;

/** Up to three downloads. */
const fetchSeconds = 40;

/** PostgreSQL takes any failure to fetch a segment for the end of the archive, and is promoted all the same. */
export function checkWalReplayed(
  port: KubernetesPort,
  { database, limitSeconds }: In<'checkWalReplayed'>,
  pace: ActivityRuntime,
): Promise<ReplayEnd> {
  let failures = 0;
  return poll<ReplayEnd>(pace, limitSeconds, 'database-members', async () => {
    const cluster = await readResource<PostgresCluster>(port, database, pace.signal());
    const primary = cluster.status?.currentPrimary ?? '';
    const output = await execInInstance(
      port,
      cluster,
      primary,
      ['sh', '-c', findUnreplayed],
      pace.signal(),
      fetchSeconds,
    );
    const [, timeline, position = '', rest] = /^(\d+) ([0-9A-F/]+) (more|end|unread)$/.exec(output ?? '') ?? [];
    if (rest === 'unread') failures += 1;
    return rest === undefined || (rest === 'unread' && failures === 1)
      ? { missing: `${primary} cannot read the archive where its replay ended, so later WAL may exist` }
      : { done: { timeline: Number(timeline), position, isComplete: rest === 'end', isUnread: rest === 'unread' } };
  });
}

/** A recovery fails unless the archive has a commit after its target time. The commit is empty, and waits for no standby. */
const endSegment = [
  'set synchronous_commit = local',
  'select txid_current()',
  'select pg_walfile_name(pg_switch_wal() - 1)',
];

export async function archiveCurrentWal(
  port: KubernetesPort,
  { database, limitSeconds }: In<'archiveCurrentWal'>,
  pace: ActivityRuntime,
): Promise<string> {
  const cluster = await readResource<PostgresCluster>(port, database, pace.signal());
  const primary = cluster.status?.currentPrimary ?? '';
  const [segment = ''] = (await query(port, cluster, primary, endSegment, pace.signal()))?.at(-1) ?? [];
  if (!/^[0-9A-F]{24}$/.test(segment)) return `the primary ${primary} does not answer, so the archive is used as it is`;
  const pending = `select count(*) from pg_ls_archive_statusdir() where name like '%.ready' and name <= '${segment}.ready'`;
  const isSeen = `select last_archived_wal >= '${segment}' from pg_stat_archiver`;
  return poll<string>(pace, limitSeconds, 'wal-archive', async () => {
    const rows = await query(port, cluster, primary, [pending, isSeen], pace.signal());
    return rows?.join() === '0,t'
      ? { done: `archived up to ${segment}` }
      : { missing: `WAL ${segment} is not archived yet` };
  });
}

export async function createFromArchive(
  port: KubernetesPort,
  input: In<'createDatabaseFromArchive'>,
  pace: ActivityRuntime,
): Promise<{ readonly uid: string }> {
  const { database, name, targetTime, recoveryId } = input;
  const { namespace } = database;
  const existing = await port.read(kindOf(database), { namespace, name }, pace.signal());
  if (existing !== null && getRecoveryId(existing) === recoveryId) return { uid: existing.metadata.uid ?? '' };
  const original = await readResource<PostgresCluster>(port, database, pace.signal());
  const from = findArchiveSettings(original);
  if (existing !== null) throw new RekindleError('drifted', `Cluster ${namespace}/${name} was created after planning`);
  if (from === null) throw new RekindleError('drifted', `${describeObject(database)} no longer has a WAL archive`);
  // Additional Services have names and load balancers of their own. The labels would make a GitOps controller prune it.
  const patch = {
    ...bootstrapFromArchive(original, from, nameArchive(name, recoveryId), targetTime),
    managed: { services: null },
  };
  const spec: unknown = JSON.parse(
    JSON.stringify(mergePatches(original.spec, patch), (_key, value: unknown) => value ?? undefined),
  );
  const metadata = { namespace, name, annotations: recoveryAnnotations(input) };
  const created = await port.create<KubernetesObject>(kindOf(database), { metadata, spec });
  return { uid: created.metadata.uid ?? '' };
}

export async function deleteCreated(
  port: KubernetesPort,
  { database, name, recoveryId }: In<'deleteCreatedDatabase'>,
): Promise<string> {
  const ref = { kind: database.kind, namespace: database.namespace, name };
  const created = await port.read(kindOf(database), ref);
  if (created === null) return `${describeObject(ref)} does not exist`;
  if (getRecoveryId(created) !== recoveryId) return `${describeObject(ref)} is not this recovery's, and is kept`;
  await port.remove(kindOf(database), ref, { uid: created.metadata.uid ?? '' });
  return `${describeObject(ref)} is deleted`;
}
