import { plural } from '../../lib/text.ts';
import type { CheckAnswer, CheckFinding } from './contract.ts';
import { emptyDatabase, finding, findLoginFailure, type ScriptOutput, summarizeFinding } from './script-output.ts';

const decisive = { decides: true } as const;

/** Evaluates the output of `scripts/redis.sh` for Redis or Valkey. */
export function evaluateRedis(lines: ScriptOutput): CheckAnswer {
  const told = (field: string): string | undefined => lines.first(field)?.[0];
  const valkey = told('valkey_version');
  const version = valkey ?? told('redis_version');
  if (version === undefined) {
    const login = findLoginFailure(
      lines,
      'answers',
      "the container's REDIS_PASSWORD or VALKEY_PASSWORD, and its TLS variables",
    );
    if (login !== null) return { server: 'Redis', findings: [login], figures: {} };
    const missing = told('missing');
    const detail = missing === undefined ? 'INFO returned no result' : `the container has no ${missing}`;
    const passing = missing === undefined;
    return {
      server: 'Redis',
      findings: [finding('answers', 'unknown', detail, { ...decisive, passing })],
      figures: {},
    };
  }
  const title = `${valkey === undefined ? 'Redis' : 'Valkey'} ${version}`;
  const spaces = lines
    .words()
    .filter((word) => /^db\d+$/.test(word))
    .flatMap((name) => {
      const [, keys, expiring = 0] = /^keys=(\d+)(?:,expires=(\d+))?/.exec(told(name) ?? '') ?? [];
      return keys === undefined ? [] : [[name, Number(keys), Number(keys) - Number(expiring)] as const];
    });
  return {
    server: title,
    findings: [
      finding('answers', 'proved', `${title} responds to INFO`, decisive),
      told('loading') === '0'
        ? finding('loaded', 'proved', 'loading:0', decisive)
        : finding('loaded', 'disproved', 'the server is still loading its data', {
            ...decisive,
            passing: true,
            next: 'Run consistency-check once the server has loaded its data.',
          }),
      role(told('role'), told('master_link_status')),
      checkPersistence(told),
      keys(spaces, told),
    ],
    figures: Object.fromEntries(
      spaces.flatMap(([name, count, persistent]) => [
        [`keys ${name}`, count],
        [`persistent-keys ${name}`, persistent],
      ]),
    ),
  };
}

function role(is: string | undefined, link: string | undefined): CheckFinding {
  if (is === 'master') return finding('role', 'proved', 'role:master', decisive);
  if (is !== 'slave') return finding('role', 'unknown', 'the server did not report its role', decisive);
  return link === 'up'
    ? finding('role', 'proved', 'a replica whose link to its master is up', decisive)
    : finding('role', 'disproved', `a replica whose link to its master is ${link}`, {
        ...decisive,
        passing: true,
        next: 'Check that the master is reachable and that `masterauth` is correct.',
      });
}

function checkPersistence(told: (field: string) => string | undefined): CheckFinding {
  const files = ['rdb_last_bgsave_status', ...(told('aof_enabled') === '1' ? ['aof_last_write_status'] : [])];
  const failed = files.filter((field) => told(field) !== 'ok' && told(field) !== undefined);
  const silent = files.filter((field) => told(field) === undefined);
  const inWords = (field: string) => `${field}:${told(field) ?? 'not reported'}`;
  return summarizeFinding('persistence', failed.map(inWords), silent.map(inWords), files.map(inWords).join(', '), {
    ...decisive,
    next: 'Check the free space and permissions of the volume, then run BGSAVE.',
  });
}

/** A dump or an append-only file without keys has only a header. */
const emptyFileBytes = 256;

function keys(
  spaces: readonly (readonly [string, number, number])[],
  told: (field: string) => string | undefined,
): CheckFinding {
  if (spaces.length > 0)
    return finding('keys', 'proved', spaces.map(([name, count]) => `${name} ${count}`).join(', '), decisive);
  const replicas = Number(told('connected_slaves') ?? 0);
  const wiped =
    told('role') === 'master' && replicas > 0
      ? `, and the empty dataset is replicated to ${plural(replicas, 'replica')}`
      : '';
  const detail = `the database has no keys${wiped}; with appendonly on, a restored dump.rdb is not loaded`;
  const isDumpIgnored =
    Number(told('dump-bytes')) > emptyFileBytes && Number(told('aof_current_size')) <= emptyFileBytes;
  return { ...emptyDatabase('keys', detail), mayBeCache: !isDumpIgnored };
}
