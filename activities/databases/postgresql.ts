import { plural } from '../../lib/text.ts';
import { describeCoverage, isTimeout, listRowCounts, mayPostpone } from './bounded.ts';
import type { CheckAnswer, CheckFinding } from './contract.ts';
import { checkCollations } from './postgresql-collations.ts';
import {
  checkAccess,
  checkCustomFigures,
  emptyDatabase,
  finding,
  findLoginFailure,
  formatNames,
  hasSeenRows,
  type ScriptOutput,
  summarizeFinding,
  unreadAdvice,
  volatileTables,
} from './script-output.ts';
import { isDamage, permissionDenied, timedOut } from './sqlstate.ts';

/** Exit codes of pg_isready. */
const readiness: Readonly<Record<string, string>> = {
  '0': 'accepts connections',
  '1': 'rejects connections and may be starting up',
  '2': 'no response',
  '3': 'no attempt was made: invalid arguments',
};

const decisive = { decides: true } as const;
const startupAdvice =
  'Read the server log with `kubectl logs`. Run consistency-check once the server has replayed its WAL.';
const reindexAdvice =
  'If only indexes are damaged, rebuild them with REINDEX. Otherwise stop writes and restore an older snapshot or backup.';
const accessAdvice =
  'Declare the database under `consistencyChecks` in the inventory, with a `user` that can read every table, or with the one `database` to check.';

const unreadCauses: Readonly<Record<string, string>> = {
  [timedOut]: 'time budget exceeded',
  '55P03': 'locked',
};

/** Evaluates the output of `scripts/postgresql.sh`. Missing output is `unknown`, never success. */
export function evaluatePostgresql(lines: ScriptOutput): CheckAnswer {
  const [ready] = lines.first('ready') ?? [];
  const server = lines.first('server');
  const missing = lines.first('missing');
  if (missing)
    return singleFindingResult(
      finding('accepts-connections', 'unknown', `the container has no ${missing[0]}`, decisive),
    );
  if (ready !== undefined && ready !== '0') {
    const starting = ready === '1' || ready === '2';
    const said = `pg_isready: ${readiness[ready] ?? `exit code ${ready}`}`;
    return singleFindingResult(
      finding('accepts-connections', starting ? 'disproved' : 'unknown', said, {
        ...decisive,
        passing: starting,
        next: startupAdvice,
      }),
    );
  }
  const login = findLoginFailure(
    lines,
    'accepts-connections',
    "`user` and `database` in the inventory, and the container's POSTGRES_PASSWORD or POSTGRES_POSTGRES_PASSWORD",
  );
  if (login !== null) return singleFindingResult(login);
  if (server === undefined) {
    const detail = `psql exited with code ${lines.first('server-status')?.[0] ?? 'unknown'}`;
    return singleFindingResult(finding('accepts-connections', 'unknown', detail, { ...decisive, passing: true }));
  }
  const [, version = '', recovering, standby, receiver, checksums] = server;
  const { figures, uncounted } = countRows(lines);
  return {
    server: `PostgreSQL ${version}`,
    findings: [
      finding('accepts-connections', 'proved', `PostgreSQL ${version} responds`, decisive),
      checkRole(recovering === 'yes', standby === 'yes', receiver ?? 'none'),
      ...checkTables(lines),
      ...checkAccess(lines, listDenied(lines), accessAdvice),
      ...volatileTables(
        'UNLOGGED',
        lines.all('unlogged').map(([name = '']) => name),
      ),
      ...checkPages(lines, checksums ?? ''),
      ...checkIndexes(lines),
      checkCollations(lines),
      ...checkCustomFigures(lines),
    ],
    figures: { ...figures, ...lines.figures('figure', 'database', 'turnover') },
    uncounted,
    partitioned: lines.all('partitioned').map(([name]) => `rows ${name}`),
    ...(mayPostpone(lines) &&
      (areTablesLeft(lines) || areIndexesLeft(lines)) && { coverage: describeCoverage(lines, 'table') }),
  };
}

function listDenied(lines: ScriptOutput): readonly string[] {
  const tables = [...lines.all('unread'), ...lines.all('unsampled')].filter(([, state]) => state === permissionDenied);
  return [...lines.all('denied-database'), ...tables].map(([name = '']) => name);
}

function areTablesLeft(lines: ScriptOutput): boolean {
  return lines.first('postponed') !== undefined || lines.all('unread').some(([, state]) => state === timedOut);
}

function areIndexesLeft(lines: ScriptOutput): boolean {
  return (
    lines.first('postponed-indexes') !== undefined ||
    [...lines.all('index'), ...lines.all('collation')].some(([, state]) => state === timedOut) ||
    lines.all('amcheck').some(([, code]) => isTimeout(code))
  );
}

function singleFindingResult(one: CheckFinding): CheckAnswer {
  return { server: 'PostgreSQL', findings: [one], figures: {} };
}

/** A standby is always in recovery. Any other server is in recovery only until it has replayed its WAL. */
function checkRole(recovering: boolean, standby: boolean, receiver: string): CheckFinding {
  if (!recovering) return finding('role', 'proved', 'not in recovery, accepts writes', decisive);
  if (!standby)
    return finding('role', 'disproved', 'still replaying its WAL', { ...decisive, passing: true, next: startupAdvice });
  if (receiver === 'streaming') return finding('role', 'proved', 'a standby that streams from its primary', decisive);
  const detail = `a standby that is not streaming (receiver: ${receiver}), so its replication lag is unknown`;
  const next =
    'Check that the primary is reachable and still has the WAL that this standby needs; otherwise re-create the standby.';
  return finding('role', 'unknown', detail, { ...decisive, next, conditions: ['not-streaming'] });
}

/** Databases whose scan did not finish, or did not report every table that it listed. */
function listIncomplete(lines: ScriptOutput): readonly string[] {
  const counted = new Set(lines.all('counted').map(([name]) => name));
  const totals = new Map(lines.all('tables').map(([name, total]) => [name, Number(total)]));
  const reported = ['rows', 'unread', 'dropped'].flatMap((word) => lines.all(word));
  const scans = lines.all('scanned');
  const isComplete = (database: string) => {
    const catalogs = sumColumn(
      scans.filter(([name]) => name === database),
      1,
    );
    const others = reported.filter(([name]) => name?.startsWith(`${database}.`)).length;
    return counted.has(database) && catalogs + others >= (totals.get(database) ?? Number.POSITIVE_INFINITY);
  };
  return lines
    .all('listed')
    .map(([name = '']) => name)
    .filter((name) => !isComplete(name));
}

/** Each table is read once. The count of a partitioned or inherited table includes its descendants, as `count(*)` does. */
function countRows(lines: ScriptOutput): Required<Pick<CheckAnswer, 'figures' | 'uncounted'>> {
  const own = listRowCounts(lines);
  const children = new Map<string, string[]>();
  for (const [child = '', parent = ''] of lines.all('inherits')) {
    if (!children.has(parent)) children.set(parent, []);
    children.get(parent)?.push(child);
  }
  const figures: Record<string, number> = {};
  const skipped = [...lines.all('postponed'), ...lines.all('denied-database')].flat();
  const uncounted = [
    ...lines.all('unread').map(([name]) => name),
    ...[...listIncomplete(lines), ...skipped].map((name) => `${name}.`),
  ];
  for (const name of own.keys()) {
    const family = new Set([name]);
    for (const member of family) for (const child of children.get(member) ?? []) family.add(child);
    const total = [...family].reduce((sum, member) => sum + (own.get(member) ?? Number.NaN), 0);
    if (Number.isNaN(total)) uncounted.push(name);
    else figures[`rows ${name}`] = total;
  }
  if (lines.first('databases-status')?.[0] !== '0') uncounted.push('');
  return { figures, uncounted: uncounted.map((name) => `rows ${name}`) };
}

/** Passes if every heap and TOAST page of every database was read, or is left to a full scan. Otherwise names the affected tables. */
function checkTables(lines: ScriptOutput): readonly CheckFinding[] {
  const databases = lines.all('listed').map(([name = '']) => name);
  const rows = lines.all('rows');
  const unread = lines.all('unread');
  const incomplete = listIncomplete(lines);
  const isPostponed = mayPostpone(lines) && areTablesLeft(lines);
  const failed = [
    ...unread.filter(([, state]) => state !== permissionDenied),
    ...lines.all('unsampled').filter(([, state]) => isDamage(state)),
  ];
  const damaged = [
    ...new Set(failed.flatMap(([name, state]) => (isDamage(state) ? `${name} cannot be read (${state})` : []))),
  ];
  const open = [
    ...[...incomplete, ...(isPostponed ? [] : lines.all('postponed').flat())].map(
      (name) => `the tables of ${name} were not all read`,
    ),
    ...new Set(
      failed
        .filter(([, state]) => !isPostponed || state !== timedOut)
        .map(([name, state = '']) => `${name} was not read (${unreadCauses[state] ?? state})`),
    ),
    ...(databases.length === 0 && !isPostponed ? ['no database was found'] : []),
  ];
  const readBytes = sumColumn([...rows, ...lines.all('scanned')], 2);
  const totalBytes = readBytes + sumColumn(unread, 2);
  const total = `${incomplete.length > 0 || lines.first('postponed') ? 'at least ' : ''}${mebibytes(totalBytes)}`;
  const coverage = `read ${mebibytes(readBytes)} of ${total} MiB of heap and TOAST pages`;
  if (damaged.length > 0) {
    const next =
      'Stop writes to the database, keep a snapshot of the damaged volume, and restore an older snapshot or backup.';
    return [finding('tables', 'disproved', `${coverage}; ${formatNames(damaged)}`, { ...decisive, next })];
  }
  if (open.length > 0)
    return [finding('tables', 'unknown', `${coverage}; ${formatNames(open)}`, { ...decisive, next: unreadAdvice })];
  if (isPostponed) return [finding('sample', 'proved', describeCoverage(lines, 'table'), decisive)];
  const byValue = rows.filter(([, , , , toast]) => toast === 'values').length;
  const note =
    byValue === 0
      ? ''
      : `; the TOAST data of ${plural(byValue, 'table')} was read by value, because the user is not a superuser`;
  const detail = `${plural(sumColumn(rows, 1), 'row')} in ${plural(rows.length, 'table')} of ${formatNames(databases)}; ${coverage}${note}`;
  const isEmpty = !hasSeenRows(lines) && listDenied(lines).length === 0;
  return [
    finding('tables', 'proved', detail, decisive),
    ...(isEmpty ? [emptyDatabase('contents', 'the database is empty: no user table has a row')] : []),
  ];
}

function sumColumn(rows: readonly (readonly string[])[], column: number): number {
  return rows.reduce((sum, row) => sum + Number(row[column] ?? 0), 0);
}

function mebibytes(bytes: number): string {
  return (bytes / 2 ** 20).toFixed(1);
}

function checkPages(lines: ScriptOutput, checksums: string): readonly CheckFinding[] {
  const before = Number(lines.first('failures-before')?.[0]);
  const after = Number(lines.first('failures-after')?.[0]);
  const damaged = [...new Set(lines.all('damaged').map(([text = '']) => text.replace(/[:,].*$/, '')))];
  const runs = lines.all('amcheck');
  const open = runs.filter(([, code]) => code !== '0' && code !== '2' && code !== 'absent');
  const checked = runs.filter(([, code]) => code === '0').map(([name]) => name);
  const corrupt = runs.filter(([, code]) => code === '2').map(([name]) => `database ${name}`);
  return [
    // Disabled checksums are a setting, not a failure, although corruption can then go undetected.
    checksums !== 'on'
      ? finding('checksums', 'not-available', `data_checksums ${checksums}`)
      : summarizeFinding(
          'checksums',
          after > before
            ? [`${plural(after - before, 'page')} failed checksum verification while the tables were read`]
            : [],
          Number.isNaN(after - before) ? ['checksum failures were not reported'] : [],
          'no page failed its checksum while the tables were read',
          { next: `The server log names the damaged files. ${reindexAdvice}` },
        ),
    checked.length + corrupt.length + open.length === 0
      ? finding(
          'amcheck',
          'not-available',
          lines.first('postponed-indexes')
            ? 'the indexes were not read'
            : 'pg_amcheck or its extension is not installed in any database',
        )
      : summarizeFinding(
          'amcheck',
          damaged.length > 0 ? damaged : corrupt,
          open.map(([name, code]) => `pg_amcheck of ${name} exited with code ${code}`),
          `pg_amcheck --heapallindexed found no damage in ${formatNames(checked.map((name) => name ?? ''))}`,
          { next: reindexAdvice },
        ),
  ];
}

function checkIndexes(lines: ScriptOutput): readonly CheckFinding[] {
  const invalid = lines.all('invalid-index').map(([name = '']) => name);
  // A failed CREATE INDEX CONCURRENTLY leaves an invalid index. Queries ignore it, so it does not decide the result.
  const warning = `${formatNames(invalid)}: no data is lost; run REINDEX INDEX CONCURRENTLY or DROP INDEX`;
  return [
    invalid.length === 0
      ? finding('indexes', 'proved', 'none is invalid')
      : finding('invalid-indexes', 'unknown', warning),
    ...checkIndexPages(lines),
  ];
}

/** Indexes of databases without amcheck. An index can be rebuilt from its table, so one that was not read is only named. */
function checkIndexPages(lines: ScriptOutput): readonly CheckFinding[] {
  const all = lines.all('index');
  const total = sumColumn(lines.all('indexes'), 0);
  if (total === 0) return [];
  const damaged = all
    .filter(([, state]) => isDamage(state))
    .map(([name, state]) => `${name} cannot be scanned (${state})`);
  if (damaged.length > 0) return [finding('index-pages', 'disproved', formatNames(damaged), { next: reindexAdvice })];
  const read = sumColumn(lines.all('scanned'), 3);
  const coverage = `read the leaf pages of ${read} of ${total} indexes`;
  if (read >= total) return [finding('index-pages', 'proved', coverage)];
  return [finding('index-pages', 'unknown', `${coverage}; not read: ${formatNames(all.map(([name = '']) => name))}`)];
}
