import { randomUUID } from 'node:crypto';
import { UpdateAutoScalingGroupCommand } from '@aws-sdk/client-auto-scaling';
import { approveUpdate, progressQuery } from '../../../contracts/recovery/messages.ts';
import { groupBy } from '../../../lib/objects.ts';
import { groupName } from '../../../sandbox/aws/seed.ts';
import { isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import { removeNamespace } from '../../../sandbox/seed/remove-namespace.ts';
import {
  workflowId,
  workflowType,
  type ZoneEvacuationInput,
} from '../../../workflows/scenarios/zone-evacuation/contract.ts';
import {
  deployZoneWorkloads,
  listEvacuationProblems,
  listZoneNodes,
  waitForZoneNodes,
} from '../../worlds/nodes/zone-workloads.ts';
import { type BenchGround, openBenchGround } from '../bench-ground.ts';
import { peakResidentBytes } from '../etcd-restore/memory.ts';
import { type Evacuation, renderEvacuations } from './render.ts';

/** The seeded databases of the sandbox are in other zones. */
const [cluster, letter, zone] = ['prod', 'c', 'us-east-1c'];
/** Below the attachment limit of an m5.large. */
const volumesPerNode = 20;

/** Evacuates a zone that is down, once for each number of PVCs. Returns the section for docs/benchmarks.md. */
export async function benchZoneEvacuation(
  sandbox: Sandbox,
  sizes: readonly number[],
  { leaveLast }: { readonly leaveLast: boolean },
): Promise<string> {
  if (!sizes.every((size) => Number.isInteger(size) && size > 0)) throw new Error('--pvcs needs positive integers');
  const measured: Evacuation[] = [];
  for (const [index, size] of sizes.entries()) {
    // A new worker for each size, because peak memory never falls.
    const ground = await openBenchGround(sandbox);
    try {
      measured.push(await measure(ground, size, leaveLast && index === sizes.length - 1));
    } finally {
      await ground.close();
    }
  }
  return renderEvacuations(measured);
}

async function measure(ground: BenchGround, pvcs: number, leave: boolean): Promise<Evacuation> {
  const { sandbox, access } = ground;
  const namespace = `bench-${randomUUID().slice(0, 6)}`;
  await resizeZone(ground, Math.max(2, Math.ceil(pvcs / volumesPerNode)));
  const workloads = await deployZoneWorkloads(access, namespace, pvcs, zone);
  console.log(await sandbox.break('zone-down', { zone }));
  await waitForZoneNodes(access, zone, false);

  const [after, began] = [await access.front.journalMark(), performance.now()];
  await run(ground, { cluster, zone, snapshotTimeoutSeconds: 5 });
  const seconds = (performance.now() - began) / 1000;
  const calls = await access.front.journal({ after, userAgent: 'rekindle' });
  const peakBytes = peakResidentBytes(ground.worker().pid);
  const byAction = [...groupBy(calls, ({ action }) => action)].map(([action, { length }]) => `${action} ${length}`);
  console.log(`${pvcs} PVCs in ${seconds.toFixed(0)} s; AWS calls: ${byAction.join(', ')}`);
  const problems = await listEvacuationProblems(access, workloads, zone);
  if (problems.length > 0) throw new Error(problems.join('; '));

  if (!leave) {
    await sandbox.heal('zone-down');
    await waitForZoneNodes(access, zone, true);
    await run(ground, { cluster, zone, end: true });
    await removeNamespace(access, namespace, { timeoutMs: 150_000 + pvcs * 2_000, intervalMs: 1_000 });
  }
  return { pvcs, seconds, awsCalls: calls.length, peakBytes };
}

/** The other groups get room to grow by as many nodes. */
async function resizeZone({ sandbox, access }: BenchGround, nodes: number): Promise<void> {
  await withAutoScaling(sandbox, async (client) => {
    for (const one of ['a', 'b', 'c']) {
      const size = { MaxSize: 100 + nodes, ...(one === letter && { DesiredCapacity: nodes }) };
      await client.send(new UpdateAutoScalingGroupCommand({ AutoScalingGroupName: groupName(cluster, one), ...size }));
    }
  });
  const areReady = async () => (await listZoneNodes(access, zone)).filter(isReady).length >= nodes;
  await waitFor(`${nodes} Ready nodes in ${zone}`, areReady, { timeoutMs: 300_000, intervalMs: 1_000 });
}

async function run(ground: BenchGround, input: ZoneEvacuationInput): Promise<void> {
  const handle = await ground.start(workflowType, workflowId(input), { ...input, approval: 'automatic' });
  // Retrying a failed step would hide the failure. Each query costs the worker time.
  const hasEnded = async () => {
    const { result, operatorRequest, standstill, plan } = await handle.query(progressQuery);
    if (standstill === 'awaiting-approval' && plan !== null)
      await handle.executeUpdate(approveUpdate, {
        args: [{ actor: 'bench', planHash: plan.hash, decision: 'approve' }],
      });
    return result ?? operatorRequest ?? false;
  };
  const result = await waitFor('the evacuation', hasEnded, { timeoutMs: 3_600_000, intervalMs: 2_000 });
  if (!('status' in result) || result.status !== 'recovered')
    throw new Error(`${handle.workflowId} ended ${JSON.stringify(result)}`);
}
