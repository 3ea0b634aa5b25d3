/** What a cancelled recovery of a cluster declared, held against the words of its parts and against what is there. */
import { type AutoScalingGroup, DescribeAutoScalingGroupsCommand } from '@aws-sdk/client-auto-scaling';
import type { V1Node } from '@kubernetes/client-node';
import type { WorkflowHandle } from '@temporalio/client';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { groupName } from '../../../sandbox/aws/seed.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { openCluster } from '../../../sandbox/seed/cluster-access.ts';
import { productionDatabase } from '../../../sandbox/seed/production.ts';
import type { Layer } from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import { recoveredProblems, undoneProblems } from '../../worlds/claim-problems.ts';
import { workflowIdOf } from '../../worlds/claim-world.ts';
import type { Disaster } from '../../worlds/disaster.ts';
import { settingsProblems } from '../../worlds/nodes/node-world.ts';
import { dataInodes, type StormGround } from './storm-ground.ts';
import { cluster } from './storm-run.ts';

export interface Before {
  /** Of the data of each etcd member: a rename keeps it. */
  readonly inodes: readonly (number | null)[];
  readonly group: AutoScalingGroup;
}

export async function lookBefore({ sandbox, hosts }: StormGround): Promise<Before> {
  const command = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [groupName(cluster, 'a')] });
  const { AutoScalingGroups = [] } = await withAutoScaling(sandbox, (client) => client.send(command));
  if (AutoScalingGroups[0] === undefined) throw new Error('the group of zone a is gone');
  return { inodes: dataInodes(hosts), group: AutoScalingGroups[0] };
}

/** The recoveries of a layer of the disaster. */
export function partsOf(layer: Layer, { worlds }: Disaster): readonly string[] {
  if (layer === 'control-plane') return [`etcd-restore/${cluster}`];
  if (layer === 'nodes') return [`node-replacement/${cluster}`];
  return layer === 'data' ? worlds.map(workflowIdOf) : [`namespace-restore/${cluster}/${productionDatabase.namespace}`];
}

export interface Cancelled {
  readonly ground: StormGround;
  readonly disaster: Disaster;
  readonly layer: Layer;
  readonly before: Before;
  readonly result: Extract<RecoveryResult, { status: 'cancelled' }>;
}

/** One sentence for each thing that is not as it was declared. */
export async function declaredProblems(cancelled: Cancelled): Promise<string[]> {
  const { ground, disaster, layer, result } = cancelled;
  const said = [...result.undone, ...result.left].join('\n');
  const problems: string[] = [];
  for (const id of partsOf(layer, disaster)) {
    const handle = ground.temporal.client.workflow.getHandle(id);
    const own = (await handle.result()) as RecoveryResult;
    const words = own.status === 'cancelled' ? [...own.undone, ...own.left] : [`${id}: ${own.status}`];
    problems.push(...words.filter((line) => !said.includes(line)).map((line) => `not declared: ${id}: ${line}`));
    problems.push(...(await realProblems(cancelled, handle, own)));
  }
  return problems;
}

async function realProblems(
  { ground: { sandbox, hosts }, disaster, layer, before }: Cancelled,
  handle: WorkflowHandle,
  own: RecoveryResult,
): Promise<string[]> {
  const left = own.status === 'cancelled' ? own.left : [];
  if (layer === 'control-plane') {
    const same = JSON.stringify(dataInodes(hosts)) === JSON.stringify(before.inodes);
    return left.length > 0 || same ? [] : ['the old data of etcd is not back in its place'];
  }
  const access = await openCluster(sandbox.context);
  if (layer === 'nodes') {
    const { group } = await lookBefore({ sandbox, hosts } as StormGround);
    const nodes = (await access.api.list<V1Node>(resources.nodes)).items;
    // What was launched lives, and the capacity covers it.
    return settingsProblems(before.group, group, nodes).filter((one) => !one.startsWith('DesiredCapacity'));
  }
  if (layer === 'data') {
    const world = disaster.worlds.find((one) => workflowIdOf(one) === handle.workflowId);
    const { raw } = await handle.describe();
    const recoveryId = raw.workflowExecutionInfo?.firstRunId ?? '';
    if (world === undefined) return [`${handle.workflowId} is about no claim of the disaster`];
    const look = own.status === 'recovered' ? recoveredProblems : undoneProblems;
    return left.length > 0 ? [] : look(access, world, recoveryId);
  }
  const { namespace: name } = productionDatabase;
  const there = (await access.api.find(resources.namespaces, { name })) !== undefined;
  return there && left.length === 0 ? [`namespace ${name} is there, and nobody said so`] : [];
}
