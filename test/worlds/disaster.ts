/**
 * Everything at once: the data of every etcd member, the machines of a zone, the volumes of workloads, and a critical namespace that the
 * snapshot of etcd no longer has. With what must be there again afterwards, looked at from outside.
 */
import { isDeepStrictEqual } from 'node:util';
import { SuspendProcessesCommand } from '@aws-sdk/client-auto-scaling';
import type { V1Node } from '@kubernetes/client-node';
import type { WorkflowHandle } from '@temporalio/client';
import { groupName } from '../../sandbox/aws/seed.ts';
import { resources } from '../../sandbox/controllers/kubernetes/resource.ts';
import { isReady } from '../../sandbox/controllers/nodes/decide-node.ts';
import { withAutoScaling } from '../../sandbox/faults/nodes/auto-scaling-client.ts';
import type { Sandbox } from '../../sandbox/sandbox.ts';
import { openCluster } from '../../sandbox/seed/cluster-access.ts';
import { deployLightWorkloads } from '../../sandbox/seed/light-workloads.ts';
import { readOrders } from '../../sandbox/seed/orders-table.ts';
import { podDatabase } from '../../sandbox/seed/pod-database.ts';
import { productionDatabase } from '../../sandbox/seed/production.ts';
import { recoveredProblems } from './claim-problems.ts';
import { type ClaimWorld, databaseWorld, workflowIdOf, worldOfLight } from './claim-world.ts';
import { openPort, takeBackup } from './restores/restore-world.ts';

const cluster = 'prod';

export interface Disaster {
  /** Whose volumes go. */
  readonly worlds: readonly ClaimWorld[];
  strike(): Promise<void>;
  /** What is not as it was, one sentence each. `runOf` gives the run that brought a claim back. */
  problems(runOf: (workflowId: string) => WorkflowHandle): Promise<string[]>;
}

export interface DisasterShape {
  /** Unique in the sandbox, and fit for a namespace. */
  readonly name: string;
  /** Workloads without a database that lose their volumes beside two databases. Default none. */
  readonly light?: number;
  /** Takes a snapshot of etcd and waits for it. */
  readonly backUp: () => Promise<unknown>;
}

/** Leaves everything as it has to be a moment before. The sandbox must have three control-plane hosts and Velero. */
export async function prepareDisaster(sandbox: Sandbox, shape: DisasterShape): Promise<Disaster> {
  const { name, light = 0, backUp } = shape;
  const access = await openCluster(sandbox.context);
  const living = await readyNodes(sandbox);
  const worlds = [await databaseWorld(access, `${name}-a`), await databaseWorld(access, `${name}-b`)];
  if (light > 0) worlds.push(...(await deployLightWorkloads(access, `${name}-light`, light)).map(worldOfLight));
  const { namespace, pod } = productionDatabase;
  const orders = () => readOrders(podDatabase(sandbox.context, { cluster, namespace, name: pod }));
  const before = await orders();
  const { phase } = await takeBackup(openPort(sandbox), `${name}-night`, [namespace]);
  if (phase !== 'Completed') throw new Error(`the backup of ${namespace} is ${phase}`);
  await sandbox.break('namespace-deleted');
  await backUp();
  return {
    worlds,
    async strike() {
      await breakEverything(sandbox, worlds);
    },
    async problems(runOf) {
      const now = await openCluster(sandbox.context);
      const problems: string[] = [];
      for (const world of worlds) {
        const { raw } = await runOf(workflowIdOf(world)).describe();
        const found = await recoveredProblems(now, world, raw.workflowExecutionInfo?.firstRunId ?? '');
        problems.push(...found.map((one) => `${world.namespace}: ${one}`));
      }
      const ready = await readyNodes(sandbox);
      if (ready < living) problems.push(`${ready} nodes are ready, there were ${living}`);
      const rows = await orders().catch((error: Error) => error.message);
      if (!isDeepStrictEqual(rows, before)) problems.push(`the orders of ${namespace} are ${JSON.stringify(rows)}`);
      return problems;
    },
  };
}

/** The zone's group must not replace its instances, so that the nodes layer has launches to interrupt. */
async function breakEverything(
  sandbox: Sandbox,
  claims: readonly Pick<ClaimWorld, 'namespace' | 'claim'>[],
): Promise<void> {
  const suspend = { AutoScalingGroupName: groupName(cluster, 'a'), ScalingProcesses: ['ReplaceUnhealthy'] };
  await withAutoScaling(sandbox, (client) => client.send(new SuspendProcessesCommand(suspend)));
  await sandbox.break('disaster', { claims: claims.map(({ namespace, claim }) => `${namespace}/${claim}`).join(',') });
}

async function readyNodes(sandbox: Sandbox): Promise<number> {
  const { api } = await openCluster(sandbox.context);
  return (await api.list<V1Node>(resources.nodes)).items.filter(isReady).length;
}
