/** An upgrade of the worker, with recoveries under way: docs/upgrading.md. */
import { randomUUID } from 'node:crypto';
import type { Client } from '@temporalio/client';
import { expect, inject, it } from 'vitest';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { parseInventory } from '../../../config/load.ts';
import type { Settings } from '../../../config/settings.ts';
import { localHeartbeat } from '../../../contracts/heartbeat.ts';
import { acquireUpdateName } from '../../../contracts/lease/contract.ts';
import { approveUpdate } from '../../../contracts/recovery/messages.ts';
import { checkWorkers } from '../../../worker/doctor/check-temporal.ts';
import { createOrchestrator } from '../../../worker/orchestrator.ts';
import { bundledWorkflows } from '../../worlds/bundled-workflows.ts';
import type { climbLadder } from '../engine/ladder.ts';
import { type LadderHandle, LadderWorld, progressUntil } from '../engine/ladder-run.ts';
import { MemoryLog } from './memory-log.ts';

const taskQueue = `upgraded-${randomUUID()}`;
const deploymentName = taskQueue;

function settingsOf(buildId: string): Settings {
  const inventory = parseInventory(
    '{version: 1, clusters: {c: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}}}',
    'rekindle.yaml',
  );
  const variables = { TEMPORAL_DEPLOYMENT_NAME: deploymentName, TEMPORAL_WORKER_BUILD_ID: buildId };
  const temporal = { address: inject('temporalAddress'), namespace: 'default', taskQueue, ...localHeartbeat };
  return { environment: readEnvironment(variables), inventory: { ...inventory, temporal }, codecKeyFile: null };
}

async function startBuild(buildId: string, release: string) {
  const world = new LadderWorld();
  const orchestrator = await createOrchestrator({
    settings: settingsOf(buildId),
    logger: new MemoryLog().logger,
    activities: () => world.activities(),
    workflowBundle: await bundledWorkflows(new URL(release, import.meta.url)),
  });
  const running = orchestrator.run();
  const stop = async () => {
    orchestrator.shutdown();
    await running;
  };
  return { world, client: orchestrator.temporal.client, stop };
}

const look = async ({ workflowService }: Client) =>
  checkWorkers(
    taskQueue,
    await workflowService.describeTaskQueue({ namespace: 'default', taskQueue: { name: taskQueue }, taskQueueType: 1 }),
  );

/** As a person does it by the command that the doctor names: refused until the server has seen a worker of the build. */
async function makeCurrent({ workflowService }: Client, buildId: string): Promise<void> {
  const wanted = { namespace: 'default', deploymentName, buildId };
  await expect.poll(() => workflowService.setWorkerDeploymentCurrentVersion(wanted).then(() => '', String)).toBe('');
}

async function buildOf(client: Client, workflowId: string): Promise<string | null | undefined> {
  const { raw } = await client.workflow.getHandle(workflowId).describe();
  const { versioningInfo } = raw.workflowExecutionInfo ?? {};
  return versioningInfo?.deploymentVersion?.buildId;
}

async function untilApproval(client: Client): Promise<LadderHandle> {
  const handle = await client.workflow.start<typeof climbLadder>('climbLadder', {
    taskQueue,
    workflowId: `ladder/${randomUUID()}`,
    args: [{ cluster: 'prod', rungs: ['one', 'two'], approval: 'required' }],
  });
  await progressUntil(handle, ({ standstill }) => standstill === 'awaiting-approval');
  return handle;
}

async function approved(handle: LadderHandle): Promise<string> {
  const { plan } = await progressUntil(handle, () => true);
  await handle.executeUpdate(approveUpdate, {
    args: [{ actor: 'jo', planHash: plan?.hash ?? '', decision: 'approve' }],
  });
  return (await handle.result()).status;
}

it('a recovery ends on the build that it began on, the next one begins on the new build, and the lease moves on', async () => {
  const old = await startBuild('1', './this-release.ts');
  const { client } = old;
  await expect
    .poll(() => look(client))
    .toMatchObject({
      state: 'fail',
      mend: `temporal worker deployment set-current-version --deployment-name ${deploymentName} --build-id 1`,
    });
  await makeCurrent(client, '1');
  await expect.poll(() => look(client)).toMatchObject({ state: 'ok' });
  const lease = await client.workflow.start('clusterLease', {
    taskQueue,
    workflowId: `lease/${randomUUID()}`,
    args: [{ cluster: 'prod', holdings: [] }],
  });
  const held = (name: string) =>
    lease.executeUpdate(acquireUpdateName, {
      args: [{ holder: { workflowId: name, recoveryId: name }, scopes: [name], within: [] }],
    });
  await held('a');
  const before = await untilApproval(client);

  const next = await startBuild('2', './next-release.ts');
  await makeCurrent(client, '2');
  const after = await untilApproval(client);
  expect(await approved(before)).toBe('recovered');
  expect(await approved(after)).toBe('recovered');
  expect([old.world.calls, next.world.calls]).toEqual([
    ['climb one', 'climb two'],
    ['climb one', 'climb two'],
  ]);
  expect(await buildOf(client, before.workflowId)).toBe('1');
  expect(await buildOf(client, after.workflowId)).toBe('2');

  // Nothing is left for the old build: the lease goes on without it, and knows who holds what.
  await old.stop();
  const leaseAfter = next.client.workflow.getHandle(lease.workflowId);
  await leaseAfter.executeUpdate(acquireUpdateName, {
    args: [{ holder: { workflowId: 'b', recoveryId: 'b' }, scopes: ['b'], within: [] }],
  });
  expect(await buildOf(next.client, lease.workflowId)).toBe('2');
  await leaseAfter.terminate('the test is over');
  await next.stop();
});
