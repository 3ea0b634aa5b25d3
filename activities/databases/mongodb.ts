import { plural } from '../../lib/text.ts';
import { describeCoverage, getRowFigures, mayPostpone } from './bounded.ts';
import type { CheckAnswer } from './contract.ts';
import {
  checkAccess,
  emptyDatabase,
  finding,
  findLoginFailure,
  type ScriptOutput,
  summarizeFinding,
  unreadAdvice,
} from './script-output.ts';

const decisive = { decides: true } as const;
const accessAdvice =
  "Grant the role readAnyDatabase to the user in the container's MONGO_INITDB_ROOT_USERNAME or MONGODB_ROOT_USER.";

/** Evaluates the output of `scripts/mongodb.sh`. Indexes are not read: only `validate` reads them, and it writes. */
export function evaluateMongodb(lines: ScriptOutput): CheckAnswer {
  const server = lines.first('server');
  const complete = lines.first('read') !== undefined && lines.first('shell-status')?.[0] === '0';
  if (server === undefined) {
    const login = findLoginFailure(
      lines,
      'answers',
      "the container's MONGO_INITDB_ROOT_PASSWORD or MONGODB_ROOT_PASSWORD",
    );
    if (login !== null) return { server: 'MongoDB', findings: [login], figures: {} };
    const missing = lines.first('missing')?.[0];
    const detail = missing === undefined ? 'listDatabases returned no result' : `the container has no ${missing}`;
    const passing = missing === undefined;
    return {
      server: 'MongoDB',
      findings: [finding('answers', 'unknown', detail, { ...decisive, passing })],
      figures: {},
    };
  }
  const [version = ''] = server;
  const role = lines.first('role')?.[0] ?? 'none';
  const counted = lines.all('rows');
  const unread = lines.all('unread').map(([name, why]) => `${name} was not read (${why})`);
  const denied = lines.all('denied').flat();
  const total = counted.reduce((sum, [, count]) => sum + Number(count), 0);
  const isPostponed =
    unread.length > 0 && mayPostpone(lines) && lines.all('unread').every(([, why]) => why === 'time budget exceeded');
  const coverage = isPostponed
    ? describeCoverage(lines, 'collection')
    : `read ${plural(total, 'document')} in ${plural(counted.length, 'collection')}`;
  return {
    server: `MongoDB ${version}`,
    findings: [
      finding('answers', 'proved', `MongoDB ${version} responds`, decisive),
      role === 'none'
        ? finding('role', 'disproved', 'neither primary nor secondary of its replica set', {
            ...decisive,
            passing: true,
            next: 'Run rs.status() to see why the member has not joined its replica set.',
          })
        : finding('role', 'proved', role, decisive),
      complete && total === 0 && unread.length + denied.length === 0
        ? emptyDatabase('collections', 'the database is empty: no collection has a document')
        : summarizeFinding(
            'collections',
            [],
            [...(isPostponed ? [] : unread), ...(complete ? [] : ['not all collections were counted'])],
            `${coverage}; validate was not run, because it writes`,
            { ...decisive, next: unreadAdvice },
          ),
      ...checkAccess(lines, denied, accessAdvice),
    ],
    figures: { ...getRowFigures(lines), ...lines.figures('database') },
    ...(isPostponed && { coverage }),
    uncounted: complete ? [...lines.all('unread'), ...lines.all('denied')].map(([name]) => `rows ${name}`) : ['rows '],
    expiring: lines.all('expiring').map(([name]) => `rows ${name}`),
  };
}
