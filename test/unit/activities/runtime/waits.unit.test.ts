/** A wait ends by itself with its last observation, before Temporal ends it without one. */

import { asyncLocalStorage, type Context } from '@temporalio/activity';
import { expect, it } from 'vitest';
import { activityRuntime, getAttemptStart } from '../../../../activities/runtime/activity-runtime.ts';
import { poll } from '../../../../activities/runtime/polling.ts';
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
