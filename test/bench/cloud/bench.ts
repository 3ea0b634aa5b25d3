/** `npm run bench -- temporal-cloud`: the billed actions of a recovery, with the default settings and 150 ms of latency. */

import { randomUUID } from 'node:crypto';
import { leaseWorkflowId } from '../../../contracts/lease/contract.ts';
import { median } from '../../../lib/median.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { recoveredProblems } from '../../worlds/claim-problems.ts';
import { inputOf, lightWorld, lose, workflowIdOf } from '../../worlds/claim-world.ts';
import { type CloudWorker, startCloudWorker } from '../../worlds/cloud-worker.ts';
import { resultOf } from '../../worlds/recovery-in-namespace.ts';
import { renderHeading } from '../sections.ts';
import { type Actions, actionKinds, countActions } from './actions.ts';

const labels: Record<keyof Actions, string> = {
  activities: 'Activity attempts',
  heartbeats: 'Heartbeats',
  confirmations: 'Fence confirmations',
  upserts: 'Search attribute upserts',
  other: 'Starts, updates, timers and markers',
};

export async function benchTemporalCloud(sandbox: Sandbox, rounds: number): Promise<string> {
  const cloud = await startCloudWorker(sandbox, `bench-${randomUUID().slice(0, 6)}`);
  const measured: { actions: Actions; seconds: number }[] = [];
  try {
    // The first round starts the cluster's lease, which later recoveries reuse.
    for (let round = 0, leaseEvents = 0; round <= rounds; round += 1) {
      const { events, calls, seconds } = await recoverVolume(sandbox, cloud);
      const lease =
        (await cloud.temporal.client.workflow.getHandle(leaseWorkflowId('prod')).fetchHistory()).events ?? [];
      if (round > 0) measured.push({ actions: countActions([...events, ...lease.slice(leaseEvents)], calls), seconds });
      leaseEvents = lease.length;
    }
  } finally {
    await cloud.close();
  }
  const total = median(measured.map(({ actions }) => Object.values(actions).reduce((sum, count) => sum + count)));
  const seconds = median(measured.map((one) => one.seconds)).toFixed(0);
  return [
    ...renderHeading('temporal-cloud'),
    `[Billable actions](https://docs.temporal.io/cloud/actions) of one ${seconds} s volume-rebind; ${rounds === 1 ? 'one round' : `medians of ${rounds}`}. ` +
      'The worker uses default heartbeats and a local Temporal server with 150 ms of added latency. No client watches the run.',
    '',
    '| Action | Count |',
    '|---|---|',
    ...actionKinds.map((kind) => `| ${labels[kind]} | ${median(measured.map(({ actions }) => actions[kind]))} |`),
    `| Total | **${total}** |`,
  ].join('\n');
}

async function recoverVolume(sandbox: Sandbox, { temporal, proxy }: CloudWorker) {
  const access = await openCluster(sandbox.context);
  const world = await lightWorld(access, `bench-${randomUUID().slice(0, 6)}`);
  await lose(sandbox, world);
  const [earlierCalls, began] = [proxy.calls.length, performance.now()];
  const handle = await temporal.client.workflow.start('volumeRebind', {
    workflowId: workflowIdOf(world),
    taskQueue: temporal.settings.inventory.temporal.taskQueue,
    args: [inputOf(world)],
  });
  const result = await resultOf(handle);
  const seconds = (performance.now() - began) / 1000;
  if (result.status !== 'recovered') throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
  const problems = await recoveredProblems(access, world, handle.firstExecutionRunId);
  if (problems.length > 0) throw new Error(`${handle.workflowId}: ${problems.join('; ')}`);
  return { events: (await handle.fetchHistory()).events ?? [], calls: proxy.calls.slice(earlierCalls), seconds };
}
