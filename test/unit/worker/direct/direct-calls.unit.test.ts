import { Context } from '@temporalio/activity';
import { CancelledFailure, TimeoutFailure } from '@temporalio/common';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { expect, it, vi } from 'vitest';
import { getAwsCluster, withAwsCluster } from '../../../../activities/aws/core/cluster-scope.ts';
import { activityRuntime } from '../../../../activities/runtime/activity-runtime.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { withDirectActivities } from '../../../../worker/direct/activities.ts';
import { DirectCalls } from '../../../../worker/direct/direct-calls.ts';

const options = { startToCloseTimeout: 60_000, retry: { initialInterval: 1, maximumAttempts: 3 } };
const createEnvironment = () =>
  new MockActivityEnvironment(
    {},
    { client: { withAbortSignal: (_signal, run) => run() }, logger: new DefaultLogger('ERROR') },
  );
const runRead = (read, own = {}, environment = createEnvironment(), input = {}) =>
  environment.run(() =>
    withAwsCluster('prod', () =>
      new DirectCalls({ read }, []).getRuntime().read('read', [input], { ...options, ...own }),
    ),
  );
const failWith = (code) => vi.fn().mockRejectedValue(new RekindleError(code, 'no answer'));

it('retries an outage, and shows it in the heartbeat while it lasts', async () => {
  const [environment, heartbeats] = [createEnvironment(), []];
  environment.on('heartbeat', (detail) => heartbeats.push(detail));
  const read = vi.fn().mockRejectedValueOnce(new RekindleError('unavailable', 'no answer')).mockResolvedValue(7);
  expect(await runRead(read, {}, environment)).toBe(7);
  expect(heartbeats).toEqual([{ activity: 'read', attempt: 2, lastError: 'no answer' }, '']);
});

it.each([
  ['unavailable', {}, 3],
  ['unavailable', { scheduleToCloseTimeout: 30_000, retry: { initialInterval: 30_000 } }, 1],
  ['forbidden', {}, 1],
])('gives up on %s with %j after %i attempts', async (type, own, attempts) => {
  const read = failWith(type);
  await expect(runRead(read, own)).rejects.toMatchObject({ type, message: 'no answer' });
  expect(read).toHaveBeenCalledTimes(attempts);
});

it('aborts a read that hangs', async () => {
  let signal: AbortSignal;
  const read = () => {
    signal = activityRuntime.signal();
    return new Promise(() => {});
  };
  await expect(runRead(read, { startToCloseTimeout: 10, retry: { maximumAttempts: 1 } })).rejects.toThrow(
    TimeoutFailure,
  );
  expect(signal.aborted).toBe(true);
});

it('passes the cancellation of the planner on', async () => {
  const environment = createEnvironment();
  const read = () => {
    environment.cancel();
    return Context.current().sleep(60_000);
  };
  await expect(runRead(read, {}, environment)).rejects.toThrow(CancelledFailure);
});

it.each([
  [{}, 'prod'],
  [{ cluster: 'dr' }, 'dr'],
])('a read of %j uses the IAM role of %s', async (input, cluster) => {
  expect(await runRead(async () => getAwsCluster(), {}, undefined, input)).toBe(cluster);
});

it.each([null, {}, { request: { slug: 'etcd-restore' } }])('a planner rejects the input %j', async (input) => {
  const planners = Object.values(withDirectActivities({}));
  expect(planners).toHaveLength(7);
  for (const plan of planners) await expect(plan(input)).rejects.toMatchObject({ code: 'invalid-input' });
});
