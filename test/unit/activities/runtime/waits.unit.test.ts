/** A wait ends by itself with its last observation, before Temporal ends it without one. */

import { asyncLocalStorage, type Context } from '@temporalio/activity';
import { describe, expect, it } from 'vitest';
import { activityRuntime, getAttemptStart } from '../../../../activities/runtime/activity-runtime.ts';
import { markLastingOutage, poll } from '../../../../activities/runtime/polling.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

it('a wait gives up at the end of its attempt, even though its own limit is later', async () => {
  const pace = Object.assign(new TestPace(0), { ends: () => 7_000 });
  const look = async () => ({ missing: `no leader at ${pace.now()}` });
  await expect(poll(pace, 600, 'etcd-health', look)).rejects.toMatchObject({
    code: 'etcd-not-healthy',
    message: 'no leader at 7000 (waited 7 s)',
  });
  expect(pace.reports[0]).toBe('no leader at 0');
});

it.each([
  ['its own time-out', 30_000, 0, 28_000],
  ['what earlier attempts left of the overall time-out', 30_000, 60_000, 8_000],
  ['the overall time-out alone', 0, 600_000, 548_000],
])('an attempt ends two seconds before %s', (_what, startToCloseTimeoutMs, scheduleToCloseTimeoutMs, left) => {
  const info = {
    scheduledTimestampMs: 1_000,
    currentAttemptScheduledTimestampMs: 51_000,
    startToCloseTimeoutMs,
    scheduleToCloseTimeoutMs,
  };
  const context = { info } as Context;
  expect(asyncLocalStorage.run(context, () => activityRuntime.ends?.())).toBe(getAttemptStart(context) + left);
});

describe('a wait is stuck', () => {
  const run = async (name, look) => {
    const pace = new TestPace(0);
    const ended = await poll(pace, 600, name, async () => look(pace.now() / 1000)).catch((error) => error);
    return { ended, seconds: Math.floor(pace.now() / 1000) };
  };
  const fail = (code) => {
    throw new RekindleError(code, 'no answer');
  };

  it('as soon as it knows the cause', async () => {
    const { ended, seconds } = await run('drain', () => ({ stuck: { cause: 'a budget', next: 'Relax it.' } }));
    expect([ended, seconds]).toMatchObject([{ isStuck: true, message: 'a budget', advice: 'Relax it.' }, 0]);
  });

  it.each([
    ['its status stays the same', () => ({ missing: 'Pending' })],
    ['its status alternates', (seconds) => ({ missing: seconds % 4 < 2 ? 'Error' : 'CrashLoopBackOff' })],
    ['the API stays unreachable', () => fail('unavailable')],
  ])('within 90 s if %s', async (_what, look) => {
    const { ended, seconds } = await run('pvc-bind', look);
    expect(ended).toMatchObject({ isStuck: true });
    expect(seconds).toBeLessThan(90);
  });

  it.each([
    ['its status advances', (seconds) => ({ missing: `${Math.floor(seconds / 60)} of 9` })],
    ['other evidence shows progress', () => ({ missing: 'starting', isWorking: true })],
    ['the API throttles', () => fail('throttled')],
    ['short outages recur', (seconds) => (seconds % 100 < 70 ? fail('unavailable') : { missing: 'Pending' })],
  ])('never while %s', async (_what, look) => {
    const { ended } = await run('pvc-bind', (seconds) => (seconds > 500 ? { done: 'bound' } : look(seconds)));
    expect(ended).toBe('bound');
  });
});

it.each([
  [3, 80, true],
  [2, 300, false],
  [3, 60, false],
])('a Velero that is silent in attempt %i, after %i s, is stuck: %s', async (attempt, seconds, isStuck) => {
  const pace = Object.assign(new TestPace(0), { attempt: () => attempt });
  await pace.sleep(seconds * 1000);
  const error = markLastingOutage(new RekindleError('velero-silent', 'no download URL'), pace);
  expect(error).toMatchObject({ code: 'velero-silent', isStuck });
});
