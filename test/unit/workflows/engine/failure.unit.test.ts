import { ActivityFailure, ApplicationFailure, RetryState, TimeoutFailure } from '@temporalio/common';
import { describe, expect, it } from 'vitest';
import { poll } from '../../../../activities/runtime/polling.ts';
import type { Plan } from '../../../../contracts/recovery/plan.ts';
import { lateSeconds } from '../../../../workflows/engine/eta.ts';
import { failureFacts } from '../../../../workflows/engine/failure.ts';
import { newJournal } from '../../../../workflows/engine/journal.ts';
import { TestPace } from '../../../adapters/test-pace.ts';
import { stepOf } from '../../client/progress-of.ts';

const failed = (cause: Error) =>
  new ActivityFailure('Activity task timed out', 'waitApiServerReady', '1', RetryState.TIMEOUT, undefined, cause);

describe('the reason of a wait that ends', () => {
  it('is what the activity reported last, where Temporal ended it', () => {
    const timeout = new TimeoutFailure('activity ScheduleToClose timeout', 'etcd.yaml: no leader', 'SCHEDULE_TO_CLOSE');
    expect(failureFacts(failed(timeout))).toMatchObject({
      code: 'unavailable',
      message: expect.stringMatching(/timed out.*etcd\.yaml: no leader$/),
    });
  });

  it.each([
    ['HEARTBEAT', /heartbeats$/],
    ['SCHEDULE_TO_START', /^no worker/],
  ] as const)('is told in words for %s', (type, message) => {
    expect(failureFacts(failed(new TimeoutFailure('activity timeout', undefined, type))).message).toMatch(message);
  });

  it('is that of the last attempt, where Temporal keeps it', () => {
    const last = ApplicationFailure.create({ type: 'etcd-not-healthy', message: 'two of three members answer' });
    const timeout = new TimeoutFailure('activity ScheduleToClose timeout', undefined, 'SCHEDULE_TO_CLOSE');
    Object.assign(timeout, { cause: last });
    expect(failureFacts(failed(timeout))).toMatchObject({ code: 'etcd-not-healthy', message: last.message });
  });

  it('is said by the wait itself before Temporal ends it, however much of its own limit is left', async () => {
    const pace = Object.assign(new TestPace(), { ends: () => pace.began() + 30_000 });
    const waited = poll(pace, 180, 'rollout', async () => ({ missing: 'pod db-0 is Pending' }));
    await expect(waited).rejects.toMatchObject({ code: 'not-yet', message: 'pod db-0 is Pending (waited 30 s)' });
    expect(pace.now()).toBe(pace.began() + 30_000);
  });
});

it('a step that takes longer than planned is late, and only while it runs', () => {
  const plan = { steps: [{ id: 'go', expectedSeconds: 25 }] } as unknown as Plan;
  const state = (standing: 'running' | 'done') => ({
    ...newJournal(0),
    plan,
    steps: [stepOf('go', { state: standing, startedAt: 0 })],
  });
  expect(lateSeconds(state('running'), 20_000)).toBe(0);
  expect(lateSeconds(state('running'), 385_000)).toBe(360);
  expect(lateSeconds(state('done'), 385_000)).toBe(0);
});
