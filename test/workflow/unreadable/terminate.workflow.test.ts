import { Context } from '@temporalio/activity';
import { expect, it } from 'vitest';
import { createCoordinationActivities } from '../../../activities/coordination/activities.ts';
import { createLeaseClient } from '../../../activities/coordination/client.ts';
import { createOpenRuns } from '../../../activities/coordination/open-runs.ts';
import { activityRuntime } from '../../../activities/runtime/activity-runtime.ts';
import { leaseWorkflowId } from '../../../contracts/lease/contract.ts';
import { notificationsWorkflowId } from '../../../contracts/notifications/contract.ts';
import { noteSignal } from '../../../contracts/recovery/messages.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { createTolerantClient } from '../../../temporal/codec/tolerant-client.ts';
import { findTaskFailure } from '../../../temporal/run-checks.ts';
import { checkRuns } from '../../../worker/doctor/check-runs.ts';
import { failureInterceptor } from '../../../worker/interceptors/failure.ts';
import type { CliWorld } from '../cli/cli-world.ts';
import { openWorld, operator } from './unreadable-world.ts';

const record = { ...operator, reason: 'it is stuck' };

function connectLease({ client, taskQueue }: CliWorld, signal: () => AbortSignal) {
  return createLeaseClient({
    client,
    taskQueue,
    signal,
    tolerantClient: createTolerantClient(client),
    findTaskFailure: (workflowId) => findTaskFailure(client, { workflowId }),
  });
}

/** Starts the worker with the real lease, and parks every recovery at its second step until `repair` is called. */
async function startWorkerWithLease(world: CliWorld): Promise<{ repair(): void }> {
  const leases = connectLease(world, () => Context.current().cancellationSignal);
  const runs = createOpenRuns(world.client, world.client, () => Context.current().cancellationSignal);
  // The wait for the last effects of a terminated holder has its own test.
  const pace = { ...activityRuntime, sleep: async () => {} };
  await world.startWorker(world.taskQueue, {
    activities: createCoordinationActivities({ leases, runs, pace }),
    interceptors: [failureInterceptor],
  });
  world.ladder.onClimb = (rung) => {
    if (rung === 'two') throw new RekindleError('forbidden', 'the rung is locked');
  };
  return {
    repair: () => {
      world.ladder.onClimb = () => {};
    },
  };
}

it('a run that no longer replays says so, and continues on the previous release after approve and cancel were tried', async () => {
  const { world, team, start, findListed } = await openWorld();
  await world.startWorker();
  const id = await start(team, { approval: 'required' });
  const progress = await world.untilAsked();
  const approval = { ...operator, planHash: progress.plan?.hash ?? '', decision: 'approve' } as const;
  await world.stopWorker();
  await world.startWorker(world.taskQueue, { workflows: 'next-release.ts' });
  const { historyLength } = await world.handle.describe();

  await expect.poll(() => findListed(id)).toMatchObject({ unreadable: { cause: 'nondeterminism' } });
  expect(await checkRuns(world.settings())).toMatchObject([
    { state: 'fail', found: expect.stringContaining(`${id} is unreadable (nondeterminism)`) },
  ]);
  const explained = {
    code: 'unreadable',
    message: expect.stringMatching(/does not replay.*release that started the run.*rekindle terminate/),
  };
  await expect(team.recoveries.progress(id)).rejects.toMatchObject(explained);
  await expect(team.recoveries.report(id)).rejects.toMatchObject(explained);
  await expect(team.steering.approve(progress, approval)).rejects.toMatchObject(explained);
  await expect(team.steering.pause(id, operator)).rejects.toMatchObject(explained);
  const cancelled = await world.rekindle('cancel', id);
  expect(cancelled).toMatchObject({ code: 1, stderr: expect.stringContaining('nothing was sent') });
  const after = await world.handle.describe();
  expect([after.historyLength, after.raw.pendingWorkflowTask]).toEqual([historyLength, null]);

  await world.stopWorker();
  await world.startWorker();
  await team.steering.approve(progress, approval);
  expect(await team.recoveries.result(id)).toMatchObject({ status: 'recovered' });
});

it('a half-done run with an undecryptable signal is terminated only when confirmed, and its scopes are granted again', async () => {
  const { world, team, connectWithKey, start, findListed } = await openWorld();
  const { repair } = await startWorkerWithLease(world);
  const id = await start(team);
  await world.until(({ standstill }) => standstill === 'needs-operator');
  await (await connectWithKey('laptop')).recoveries.handle(id).signal(noteSignal, 'resolved');

  await expect.poll(() => findListed(id)).toMatchObject({ unreadable: { cause: 'codec-key-missing' } });
  await expect(team.steering.cancel(id, operator)).rejects.toThrow(/nothing was sent/);
  await expect(team.steering.cancelThroughTemporal(id)).rejects.toThrow(
    /pending in Temporal, and nothing has been rolled back/,
  );
  const unconfirmed = await world.rekindle('terminate', id, '--reason', 'lost key');
  expect(unconfirmed).toMatchObject({ code: 1, stderr: expect.stringMatching(/rolls nothing back.*add --yes/s) });
  expect(await team.recoveries.describe(id)).toMatchObject({ status: 'running' });

  const terminated = await world.rekindle('terminate', id, '--reason', 'lost key', '--yes');
  expect(terminated).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/last phase was executing.*rolls nothing back/s),
  });
  expect(world.ladder.standing).toContain('one');
  await expect(team.recoveries.result(id)).rejects.toThrow(
    `${id} failed: it was terminated by jo@example.com: lost key`,
  );
  const last = (await world.handle.fetchHistory()).events?.at(-1)?.workflowExecutionTerminatedEventAttributes;
  expect(last?.reason).not.toMatch(/jo@|lost key/);

  repair();
  await start(team);
  expect(await team.recoveries.result(id)).toMatchObject({ status: 'recovered' });
});

it('an unreadable lease is named, and is terminated only when no recovery may hold scopes in it', async () => {
  const { world, team, connectWithKey, start } = await openWorld();
  const { repair } = await startWorkerWithLease(world);
  const lease = leaseWorkflowId(world.cluster);
  const holder = await start(team, { pvc: 'holder' });
  const findRequest = async (id: string) => (await team.recoveries.progress(id)).operatorRequest;
  await expect.poll(() => findRequest(holder)).toMatchObject({ stepId: 'two' });
  await expect(team.steering.terminate(lease, record)).rejects.toThrow(/healthy.* not terminated/);

  await (await connectWithKey('laptop')).recoveries.handle(lease).signal('anything', 1);
  await expect.poll(() => team.recoveries.check(lease, { waitMs: 0 })).toMatchObject({ state: 'unreadable' });
  const id = await start(team);
  await expect
    .poll(() => findRequest(id))
    .toMatchObject({ stepId: 'scope', message: expect.stringContaining(`${lease} is unreadable`) });
  expect(await checkRuns(world.settings())).toMatchObject([
    { state: 'fail', mend: expect.stringContaining(`rekindle terminate ${lease}`) },
  ]);
  await expect(team.steering.terminate(lease, record)).rejects.toThrow(`may hold scopes in it: ${holder}.`);

  await team.steering.cancel(holder, operator);
  expect(await team.recoveries.result(holder)).toMatchObject({ status: 'cancelled' });
  await team.steering.terminate(lease, record);
  repair();
  await team.steering.decide(await team.recoveries.progress(id), { ...operator, stepId: 'scope', decision: 'retry' });
  expect(await team.recoveries.result(id)).toMatchObject({ status: 'recovered' });
});

it('a lease whose workflow task starts to fail during a request is named', async () => {
  const { world } = await openWorld();
  // This release has no lease workflow.
  await world.startWorker(world.taskQueue, { workflows: 'next-release.ts' });
  const leases = connectLease(world, () => new AbortController().signal);
  const request = { holder: { workflowId: 'w', recoveryId: 'r' }, scopes: ['a'] };
  await expect(leases.acquire(world.cluster, request, 'update-1')).rejects.toMatchObject({
    code: 'lease-unreadable',
    message: expect.stringContaining('its workflow task fails on the worker'),
  });
});

it('terminating a recovery ends its notifications', async () => {
  const { world, team, start } = await openWorld();
  world.ladder.notifications = { channels: [{ name: 'pager', on: ['approval'] }], escalation: [] };
  const titles: string[] = [];
  const sendNotification = async ({ notice }: { notice: { title: string } }) => void titles.push(notice.title);
  await world.startWorker(world.taskQueue, { activities: { sendNotification } });
  const id = await start(team, { approval: 'required' });
  const { recoveryId } = await world.untilAsked();
  await expect.poll(() => titles).toHaveLength(1);

  await team.steering.terminate(id, record);
  await world.client.workflow.getHandle(notificationsWorkflowId({ recoveryId })).result();
  expect(titles[1]).toContain('terminated by jo@example.com');
});

it('terminating a parent names the child recovery, which is cancelled', async () => {
  const { world, team } = await openWorld();
  await world.startWorker();
  const workflowId = `parent/${world.cluster}`;
  await world.client.workflow.start('parentOf', {
    workflowId,
    taskQueue: world.taskQueue,
    args: [{ workflowId: world.workflowId, cluster: world.cluster, approval: 'required' }],
  });
  await world.untilAsked();

  expect(await team.steering.terminate(workflowId, record)).toContain(`child recovery ${world.workflowId}`);
  expect(await team.recoveries.result(world.workflowId)).toMatchObject({ status: 'cancelled' });
});

it('a workflow of another application is not terminated', async () => {
  const { world, team } = await openWorld();
  const handle = await world.client.workflow.start('billing', {
    workflowId: `billing/${world.cluster}`,
    taskQueue: 'billing',
  });
  await expect(team.steering.terminate(handle.workflowId, record)).rejects.toMatchObject({ code: 'not-a-recovery' });
  expect((await handle.describe()).status.name).toBe('RUNNING');
  await handle.terminate();
});
