import { plural } from '../../lib/text.ts';
import { describeCoverage, getRowFigures, isTimeout, mayPostpone } from './bounded.ts';
import type { CheckAnswer, CheckFinding } from './contract.ts';
import {
  checkAccess,
  checkCustomFigures,
  emptyDatabase,
  finding,
  findLoginFailure,
  formatNames,
  type ScriptOutput,
  summarizeFinding,
  unreadAdvice,
  volatileTables,
} from './script-output.ts';

const decisive = { decides: true } as const;
const accessAdvice =
  'Declare the database under `consistencyChecks` in the inventory, with a `defaultsFile` whose user can read every table, or with the one `database` to check.';

/** Evaluates the output of `scripts/mysql.sh` for MariaDB or MySQL. Missing output is `unknown`, never success. */
export function evaluateMysql(lines: ScriptOutput): CheckAnswer {
  const server = lines.first('server');
  const missing = lines.first('missing');
  if (missing)
    return singleFindingResult(
      finding('accepts-connections', 'unknown', `the container has no ${missing[0]}`, decisive),
    );
  const login = findLoginFailure(
    lines,
    'accepts-connections',
    "the container's MYSQL_ROOT_PASSWORD or MARIADB_ROOT_PASSWORD, or set `defaultsFile` in the inventory",
  );
  if (login !== null) return singleFindingResult(login);
  if (server === undefined) {
    const detail = `the client exited with code ${lines.first('server-status')?.[0] ?? 'unknown'}`;
    return singleFindingResult(finding('accepts-connections', 'unknown', detail, { ...decisive, passing: true }));
  }
  const [version = '', forced = ''] = server;
  const title = /mariadb/i.test(version) ? `MariaDB ${version.split('-')[0]}` : `MySQL ${version}`;
  const denied = lines.all('denied').flat();
  return {
    server: title,
    findings: [
      finding('accepts-connections', 'proved', `${title} responds`, decisive),
      summarizeFinding(
        'forced-recovery',
        forced === '0' ? [] : [`innodb_force_recovery = ${forced}: the server can only be used to dump its data`],
        [],
        'innodb_force_recovery = 0',
        { ...decisive, next: 'Dump the data, load it into a new server, and remove innodb_force_recovery.' },
      ),
      checkTables(lines),
      ...checkRows(lines),
      ...checkAccess(lines, denied, accessAdvice),
      ...volatileTables(
        'MEMORY',
        lines.all('table').flatMap(([name = '', engine]) => (engine === 'MEMORY' ? [name] : [])),
      ),
      ...checkReplication(lines),
      ...checkCustomFigures(lines),
    ],
    figures: { ...getRowFigures(lines), ...lines.figures('database', 'figure') },
    ...(isPostponed(lines) && { coverage: describeCoverage(lines, 'table') }),
    uncounted: isListed(lines) ? [...listUncounted(lines), ...denied].map((name) => `rows ${name}`) : ['rows '],
  };
}

function isPostponed(lines: ScriptOutput): boolean {
  const [status] = lines.first('sample-status') ?? [];
  const isLeft = listUncounted(lines).length > 0 || isTimeout(lines.first('check')?.[0]);
  return isLeft && mayPostpone(lines) && (status === '0' || isTimeout(status));
}

function singleFindingResult(one: CheckFinding): CheckAnswer {
  return { server: 'MySQL', findings: [one], figures: {} };
}

/** CHECK TABLE returns one or more rows per table. The last must be OK, and none may be an error. */
function checkTables(lines: ScriptOutput): CheckFinding {
  const [status, asked = '', good = '', last = ''] = lines.first('check') ?? [];
  const answers = new Map<string, string[]>();
  const damaged = new Set<string>();
  const unsupported = new Set<string>();
  for (const [table = '', , type = '', text = ''] of lines.all('answer')) {
    answers.set(table, [...(answers.get(table) ?? []), text]);
    if (type.toLowerCase() === 'error' || type === 'status') damaged.add(table);
    else if (/doesn't support check/i.test(text)) unsupported.add(table);
  }
  const wrong = [...damaged].map((table) => `${table}: ${answers.get(table)?.join(' / ')}`);
  const timedOut = isTimeout(status);
  const lost = (status !== '0' && !timedOut) || lines.first('gone') !== undefined;
  if (lost && last !== '') wrong.push(`the connection to the server was lost while checking ${last}`);
  const left = Number(asked) - Number(good) - damaged.size - unsupported.size;
  const unfinished = [
    ...(timedOut ? [`timed out after checking ${plural(Number(good), 'table')}`] : []),
    ...(asked === '' || Number(asked) === 0 ? ['no table was checked'] : []),
    ...(left > 0 ? [`${left} of ${asked} tables returned no result`] : []),
  ];
  const open = [
    ...(lines.first('tables-status')?.[0] === '0' ? [] : ['the tables could not be listed']),
    ...(isPostponed(lines) ? [] : unfinished),
  ];
  const skipped =
    unsupported.size === 0
      ? ''
      : `; not checked, because their engine does not support it: ${[...unsupported].join(', ')}`;
  const next =
    wrong.length > 0
      ? 'Stop writes to the database. Rebuild the table if only a secondary index is corrupt; otherwise restore an older snapshot or backup.'
      : unreadAdvice;
  return summarizeFinding('tables', wrong, open, `CHECK TABLE: ${good} of ${asked} tables OK${skipped}`, {
    ...decisive,
    next,
  });
}

function isListed(lines: ScriptOutput): boolean {
  return lines.first('user-tables-status')?.[0] === '0';
}

function listUncounted(lines: ScriptOutput): readonly string[] {
  const counted = new Set(lines.all('rows').map(([name]) => name));
  return lines.all('table').flatMap(([name = '']) => (counted.has(name) ? [] : [name]));
}

function checkRows(lines: ScriptOutput): readonly CheckFinding[] {
  const counted = lines.all('rows');
  const uncounted = listUncounted(lines);
  const options = { ...decisive, next: unreadAdvice };
  if (!isListed(lines)) return [finding('rows', 'unknown', 'the tables could not be listed', options)];
  if (isPostponed(lines)) return [finding('sample', 'proved', describeCoverage(lines, 'table'), decisive)];
  if (uncounted.length > 0) {
    const detail = `counted ${counted.length} of ${counted.length + uncounted.length} tables; not counted: ${formatNames(uncounted)}`;
    return [finding('rows', 'unknown', detail, options)];
  }
  const total = counted.reduce((sum, [, count]) => sum + Number(count), 0);
  return [
    finding('rows', 'proved', `${plural(total, 'row')} in ${plural(counted.length, 'table')}`, decisive),
    ...(total === 0 && !lines.first('denied')
      ? [emptyDatabase('contents', 'the database is empty: no user table has a row')]
      : []),
  ];
}

function checkReplication(lines: ScriptOutput): readonly CheckFinding[] {
  const [status] = lines.first('replication-status') ?? [];
  if (status === 'denied') {
    const detail =
      'replication was not checked, because the user lacks REPLICATION CLIENT (MySQL) or REPLICA MONITOR (MariaDB)';
    return [finding('replication', 'not-available', detail, { isNote: true })];
  }
  if (status !== '0') return [finding('replication', 'unknown', 'the replica status could not be read', decisive)];
  const threads = lines.all('replication').map(([text = '']) => text);
  if (threads.length === 0) return [];
  const stopped = threads.filter((text) => text.endsWith(' No'));
  const connecting = threads.filter((text) => !text.endsWith(' Yes'));
  const next =
    'Read the last error in SHOW REPLICA STATUS, fix its cause, and run START REPLICA. Re-create the replica if the source no longer has its binary logs.';
  const conditions = [`replication ${stopped.length} stopped and ${connecting.length - stopped.length} connecting`];
  return [summarizeFinding('replication', stopped, connecting, threads.join(', '), { ...decisive, next, conditions })];
}
