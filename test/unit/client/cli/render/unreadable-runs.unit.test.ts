import { expect, it } from 'vitest';
import { stateOf } from '../../../../../client/cli/render/list.ts';
import type { ListedRecovery } from '../../../../../client/recoveries/listed-recovery.ts';
import { stateCell } from '../../../../../server/console/pages/recoveries.ts';
import { classifyFailure } from '../../../../../temporal/run-checks.ts';

const run: ListedRecovery = {
  workflowId: 'volume-rebind/prod/shop/data',
  runId: 'run',
  scenario: 'volume-rebind',
  cluster: 'prod',
  target: '',
  status: 'running',
  phase: 'awaiting-approval',
  waitingFor: 'awaiting-approval',
  result: null,
  startedAt: new Date('2026-11-05T03:04:00Z'),
  closedAt: null,
  unreadable: { cause: 'nondeterminism', detail: 'it does not replay' },
};

it.each([
  ['[TMPRL1100] Nondeterminism error: Timer machine does not handle this event', 'nondeterminism'],
  ['Unknown encoding: binary/encrypted', 'codec-key-missing'],
  ['a payload does not open with its key "k1" (80 bytes)', 'codec-payload-damaged'],
  ['x is not a function', 'workflow-task-failed'],
  ['', 'workflow-task-failed'],
])('the worker error %j has the cause %s', (message, cause) => {
  expect(classifyFailure(message).cause).toBe(cause);
});

it('only the beginning of the first line of a worker error is shown', () => {
  expect(classifyFailure('failed\nsecret').detail).not.toContain('secret');
  expect(classifyFailure('x'.repeat(5_000)).detail.length).toBeLessThan(400);
});

it('an unreadable run is not shown as waiting for an approval, and an ended one keeps its result', () => {
  expect(stateOf(run)).toBe('unreadable (nondeterminism)');
  expect(stateOf({ ...run, status: 'completed', result: 'recovered' })).toBe('recovered, unreadable (nondeterminism)');
  const page = stateCell(run).text;
  expect(page).toMatch(/Unreadable \(nondeterminism\).*<code>volume-rebind\/prod\/shop\/data<\/code>/s);
  expect(page).not.toContain('Awaiting approval');
});
