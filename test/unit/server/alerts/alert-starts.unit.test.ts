import { describe, expect, it } from 'vitest';
import { ClientError, type ClientErrorCode } from '../../../../client/recoveries/client-error.ts';
import type { ListedRecovery } from '../../../../client/recoveries/listed-recovery.ts';
import type { Recoveries } from '../../../../client/recoveries/recoveries.ts';
import { AlertStarts, findStartBlocker } from '../../../../server/alerts/alert-starts.ts';
import type { AlertStartRequest } from '../../../../server/alerts/match-alert.ts';

const now = Date.UTC(2026, 10, 5, 3, 4);
const minute = 60_000;

const signal = { source: 'alertmanager', startsAt: new Date(now - 60 * minute).toISOString() };
const wanted = (key: string, workflowId = 'w', cooldownMs = 10 * minute) =>
  ({
    key,
    workflowId,
    cooldownMs,
    work: workflowId,
    input: { cluster: 'prod' },
    signal,
  }) as unknown as AlertStartRequest;
const ended = (minutesAgo: number, result = 'recovered') => ({
  runId: `run-${minutesAgo}`,
  startedAt: new Date(now - (minutesAgo + 5) * minute),
  status: 'completed',
  result,
  closedAt: new Date(now - minutesAgo * minute),
});

const justAssessed = { v: ended(0, 'nothing-to-do'), w: ended(0, 'nothing-to-do') };

/** Temporal, with what it knows of targets and keys; `trouble` is thrown by the start of a target. */
function temporal(
  last: Readonly<Record<string, ReturnType<typeof ended>>> = {},
  trouble: Readonly<Record<string, Error>> = {},
) {
  const keys = new Set<string>();
  const begun: string[] = [];
  const noted: string[] = [];
  const added: string[] = [];
  const recoveries = {
    handle: (workflowId: string) =>
      ({
        signal: async (_signal: unknown, line: string) => {
          const error = trouble[workflowId];
          if (error !== undefined) throw error;
          noted.push(`${workflowId}: ${line}`);
        },
      }) as unknown as ReturnType<Recoveries['handle']>,
    asking: <T>(_doing: string, _workflowId: string, ask: () => Promise<T>) => ask(),
    check: async () => ({ state: 'ok' }) as const,
    describe: async (workflowId: string) => {
      const found = last[workflowId];
      if (found === undefined) throw new ClientError('unknown-recovery', 'none');
      return found as unknown as ListedRecovery;
    },
  };
  const starts = {
    start: async (_caller: string, key: string) => {
      const error = trouble[key];
      if (error !== undefined) throw error;
      const repeated = keys.has(key);
      keys.add(key);
      return { workflowId: '', runId: '', repeated };
    },
    deferOnce: () => Promise.reject(new Error('only AWS events use it')),
  };
  const deferred = { add: async (one: AlertStartRequest) => void added.push(one.key) };
  /** A server that has just begun. */
  const bring = async (...all: AlertStartRequest[]) => {
    const outcomes = await new AlertStarts(recoveries, starts, deferred, () => now).bring(all, (id) => begun.push(id));
    return all.map((one) => outcomes.get(one)?.outcome);
  };
  const note = (...workflowIds: string[]) =>
    new AlertStarts(recoveries, starts, deferred).note(
      workflowIds.map((workflowId) => ({ workflowId, line: 'Resolved' })),
    );
  return { bring, begun, note, noted, added };
}

it('an alert that is repeated right after its run starts nothing, also with another server', async () => {
  const { bring, begun } = temporal(justAssessed);
  expect(await bring(wanted('a'))).toEqual(['started']);
  expect(await bring(wanted('a'))).toEqual(['repeated']);
  expect(begun).toEqual(['w']);
});

it('several alerts of one target start it once, and an old one hides no new one', async () => {
  const { bring, begun } = temporal(justAssessed);
  await bring(wanted('old'));
  expect(await bring(wanted('old'), wanted('new'), wanted('newer'), wanted('other', 'v'))).toEqual([
    'repeated',
    'started',
    'under-way',
    'started',
  ]);
  expect(begun.sort()).toEqual(['v', 'w', 'w']);
});

it.each([
  ['recovered', 10],
  ['partial', 10],
  ['refused', 10],
  ['cancelled', 10],
  ['nothing-to-do', 1],
  ['planned', 1],
])('an alert that still fires is assessed again after a run that ended %s, %i min later', async (result, minutes) => {
  const last: Record<string, ReturnType<typeof ended>> = {};
  const { bring, begun } = temporal(last);
  await bring(wanted('a'));
  last.w = ended(minutes - 0.1, result);
  await bring(wanted('a'));
  expect(begun).toEqual(['w']);
  last.w = ended(minutes, result);
  expect(await bring(wanted('a'))).toEqual(['started']);
  expect(await bring(wanted('a'))).toEqual(['repeated']);
});

it('alerts that began after the last run started are deferred once for each input', async () => {
  const { bring, added } = temporal({ w: ended(1) });
  const recent = (key: string, work: string) =>
    ({ ...wanted(key), work, signal: { ...signal, startsAt: new Date(now).toISOString() } }) as AlertStartRequest;
  await bring(wanted('old'), recent('a', 'group-1'), recent('b', 'group-1'), recent('c', 'group-2'));
  expect(added).toEqual(['a', 'c']);
});

describe('the last recovery of a target', () => {
  it.each([
    ['none', null, null],
    ['one that runs', { ...ended(0), status: 'running', closedAt: null }, 'under-way'],
    ['one that ended a moment ago', ended(9), 'cooling-down'],
    ['one that was refused a moment ago', ended(9, 'refused'), 'cooling-down'],
    ['one that ended before', ended(10), null],
    ['a dry run of a moment ago', ended(1, 'planned'), null],
    ['one that found nothing lost yet', ended(1, 'nothing-to-do'), null],
  ])('%s', (_what, last, expected) => {
    expect(findStartBlocker(last, 10 * minute, now)).toBe(expected);
  });

  it('holds each alert back as long as its own rule says', async () => {
    const { bring } = temporal({ w: ended(9) });
    expect(await bring(wanted('a'), wanted('b', 'w', minute), wanted('c'))).toEqual([
      'cooling-down',
      'started',
      'under-way',
    ]);
  });
});

it.each<ClientErrorCode>(['unreachable', 'no-worker', 'not-allowed', 'temporal-refused', 'failed'])(
  'a start that Temporal did not take (%s) is answered as worth repeating, and the repetition starts only what is missing',
  async (code) => {
    const trouble: Record<string, Error> = { b: new ClientError(code, 'Temporal is away') };
    const { bring, begun } = temporal(justAssessed, trouble);
    const all = [wanted('a', 'v'), wanted('b', 'w')];
    await expect(bring(...all)).rejects.toMatchObject({ code: 'unavailable' });
    expect(begun).toEqual(['v']);
    delete trouble.b;
    expect(await bring(...all)).toEqual(['repeated', 'started']);
  },
);

it('a target that somebody began to recover in this moment is under way', async () => {
  const { bring, begun } = temporal(justAssessed, { a: new ClientError('already-running', 'w is running already') });
  expect(await bring(wanted('a'))).toEqual(['under-way']);
  expect(begun).toEqual([]);
});

it('a resolved alert is noted where a recovery is under way, and sent again only when Temporal was away', async () => {
  const over = new ClientError('unknown-recovery', 'it is over');
  const { note, noted } = temporal({}, { over, away: new ClientError('unreachable', 'Temporal is away') });
  await note('over', 'w');
  expect(noted).toEqual(['w: Resolved']);
  await expect(note('away')).rejects.toMatchObject({ code: 'unavailable' });
});
