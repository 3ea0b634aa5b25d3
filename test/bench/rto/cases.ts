/** The outages of `npm run bench -- rto`. Each one happens in a new sandbox. */

import { SuspendProcessesCommand } from '@aws-sdk/client-auto-scaling';
import type { V1Node, V1Pod } from '@kubernetes/client-node';
import { isReady } from '../../../activities/kubernetes/api/node-objects.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { groupName } from '../../../sandbox/aws/seed.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import type { Sandbox } from '../../../sandbox/sandbox.ts';
import type { ClusterAccess } from '../../../sandbox/seed/cluster-access.ts';
import { makeFleet } from '../../../sandbox/seed/fleet.ts';
import { deployLightWorkloads } from '../../../sandbox/seed/light-workloads.ts';
import * as clusterRecovery from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import * as nodeReplacement from '../../../workflows/scenarios/node-replacement/contract.ts';
import * as volumeRebind from '../../../workflows/scenarios/volume-rebind/contract.ts';
import { type ClaimWorld, lose, worldOfLight } from '../../worlds/claim-world.ts';
import { hangRuntime } from '../../worlds/nodes/hung-runtime.ts';
import { instanceOf } from '../../worlds/nodes/node-world.ts';
import { terminateNodeOf } from '../../worlds/nodes/terminated-node.ts';
import { deployInZone, listZoneNodes, waitForZoneNodes } from '../../worlds/nodes/zone-workloads.ts';
import { applyAwsTiming, waits } from './conditions.ts';

const [cluster, zone] = ['prod', 'us-east-1a'];
const volumesPerNode = 18;

export interface Stage {
  readonly sandbox: Sandbox;
  readonly access: ClusterAccess;
  backUpEtcd(): Promise<void>;
}

export interface Outage {
  readonly workflowType: string;
  readonly workflowId: string;
  readonly input: object;
  /** The pods of all applications before the outage. */
  readonly pods: readonly V1Pod[];
  readonly lostVolumes: readonly ClaimWorld[];
  readonly deadNodes: readonly string[];
  /** When Auto Scaling began to replace them, in epoch milliseconds. Absent if it waits for the recovery. */
  readonly launchedAt?: number;
  /** The instance must end before its volumes are free. Another node has room. */
  readonly isHung?: true;
}

export interface RtoCase {
  readonly title: string;
  /** Only volumes are lost, so the parallel script can recover it. */
  readonly hasScript?: true;
  /** Three control-plane hosts, which lose their etcd data. */
  readonly losesEtcd?: true;
  /** Managed node groups, with their drain hook. The runbook has no steps for it. */
  readonly isEks?: true;
  /** No instance can be launched, so the result is partial. */
  readonly lacksCapacity?: true;
  /** The number of lost volumes or nodes, and the number that the runbook's time is extrapolated from. */
  readonly size: number;
  readonly sample: number;
  /** Ends with AWS-like timing in force. */
  strike(stage: Stage, size: number): Promise<Outage>;
}

async function deploy({ access }: Stage, namespace: string, count: number): Promise<ClaimWorld[]> {
  return (await deployLightWorkloads(access, namespace, count, {}, waits.startApplication)).map(worldOfLight);
}

export function isApplicationPod({ metadata, status }: V1Pod): boolean {
  const owner = metadata?.ownerReferences?.[0]?.kind;
  return (owner === 'ReplicaSet' || owner === 'StatefulSet') && status?.phase === 'Running';
}

async function listPods({ access }: Stage): Promise<V1Pod[]> {
  const list = async () => {
    const { items } = await access.api.list<V1Pod>(resources.pods);
    return items.every(({ status }) => status?.phase !== 'Pending') && items.filter(isApplicationPod);
  };
  return waitFor('all pods', list, { timeoutMs: 300_000, intervalMs: 1_000 });
}

const namesOf = (nodes: readonly V1Node[]) => nodes.map(({ metadata }) => metadata?.name ?? '');
const wholeCluster = {
  workflowType: clusterRecovery.workflowType,
  workflowId: clusterRecovery.workflowId({ cluster }),
  input: { cluster },
};

async function loseVolumes(
  stage: Stage,
  size: number,
  before?: (world: ClaimWorld) => Promise<unknown>,
): Promise<Outage> {
  // The sandbox's six nodes can attach 100 volumes.
  if (size > 100) await makeFleet(stage.sandbox, stage.access, 'fleet', Math.ceil(size / volumesPerNode));
  const lostVolumes = await deploy(stage, 'lost', size);
  const pods = (await listPods(stage)).filter(({ metadata }) => metadata?.namespace === 'lost');
  await forEachLimited(lostVolumes, 10, async (world) => {
    await before?.(world);
    await lose(stage.sandbox, world);
  });
  await applyAwsTiming(stage.access.front);
  const input = { cluster, namespace: 'lost', pvc: lostVolumes[0]?.claim ?? '' };
  const recovery =
    size === 1
      ? { workflowType: volumeRebind.workflowType, workflowId: volumeRebind.workflowId(input), input }
      : { ...wholeCluster, input: { cluster, layers: ['nodes', 'data', 'applications'] } };
  return { ...recovery, pods, lostVolumes, deadNodes: [] };
}

/** The sandbox has two nodes in each of three zones. All nodes of one zone stop, so its volumes need new ones. */
async function loseNodes(stage: Stage, size: number): Promise<Outage> {
  const { sandbox, access } = stage;
  const fleet = size > 2 ? await makeFleet(sandbox, access, 'fleet', 3 * size - 8) : { groups: [] };
  await deployInZone(access, zone, () => deploy(stage, 'kept', 4));
  const [pods, deadNodes] = [await listPods(stage), namesOf(await listZoneNodes(access, zone))];
  const suspend = { AutoScalingGroupName: groupName(cluster, 'a'), ScalingProcesses: ['ReplaceUnhealthy'] };
  await withAutoScaling(sandbox, (client) => client.send(new SuspendProcessesCommand(suspend)));
  await sandbox.break('nodes-dead', { zone, count: 'all', state: 'stopped' });
  await waitForZoneNodes(access, zone, false);
  await applyAwsTiming(access.front);
  const input = {
    cluster,
    autoScalingGroups: [...fleet.groups, ...['a', 'b', 'c'].map((one) => groupName(cluster, one))],
  };
  const recovery = { workflowType: nodeReplacement.workflowType, workflowId: nodeReplacement.workflowId(input), input };
  return { ...recovery, pods, lostVolumes: [], deadNodes };
}

type NodeFault = (stage: Stage, nodeName: string) => Promise<void>;

const hang: NodeFault = ({ sandbox, access }, nodeName) => hangRuntime(sandbox, access, nodeName);

const impair: NodeFault = async ({ access: { api, front } }, name) => {
  const readNode = () => api.get<V1Node>(resources.nodes, { name });
  await front.setTiming({ impairedBeforeUnhealthy: 600_000 });
  await front.setStatusChecks(instanceOf(await readNode()), { system: 'impaired', instance: 'impaired' });
  await waitFor('NotReady', async () => !isReady(await readNode()), { timeoutMs: 120_000, intervalMs: 500 });
};

const impairWithoutCapacity: NodeFault = async (stage, nodeName) => {
  await stage.sandbox.break('aws-capacity-out', { zone: 'all' });
  await impair(stage, nodeName);
};

async function breakNode(stage: Stage, fault: NodeFault): Promise<Outage> {
  await deployInZone(stage.access, zone, () => deploy(stage, 'hung', 1));
  const pods = (await listPods(stage)).filter(({ metadata }) => metadata.namespace === 'hung');
  const { nodeName } = pods[0].spec;
  await fault(stage, nodeName);
  await applyAwsTiming(stage.access.front);
  const recovery = {
    workflowType: nodeReplacement.workflowType,
    workflowId: nodeReplacement.workflowId({ cluster }),
    input: { cluster },
  };
  return { ...recovery, pods, lostVolumes: [], deadNodes: [nodeName], isHung: true };
}

/** Auto Scaling keeps its defaults, so it replaces the terminated instances while etcd is down. */
async function loseEverything(stage: Stage, size: number): Promise<Outage> {
  const { sandbox, access } = stage;
  const [lostVolumes] = await deployInZone(access, zone, () =>
    Promise.all([deploy(stage, 'lost', size), deploy(stage, 'kept', 2)]),
  );
  const [pods, deadNodes] = [await listPods(stage), namesOf(await listZoneNodes(access, zone))];
  await stage.backUpEtcd();
  await applyAwsTiming(access.front);
  for (const world of lostVolumes) await lose(sandbox, world);
  await sandbox.break('nodes-dead', { zone, count: 'all', state: 'terminated' });
  const launchedAt = Date.now();
  await sandbox.break('etcd-corrupt-all');
  return { ...wholeCluster, pods, lostVolumes, deadNodes, launchedAt };
}

export const rtoCases: Readonly<Record<string, RtoCase>> = {
  volume: { title: 'One lost volume', hasScript: true, size: 1, sample: 1, strike: loseVolumes },
  'replaced-node': {
    ...{ title: 'The same, after its node died and was replaced', hasScript: true, size: 1, sample: 1 },
    strike: (stage, size) => loseVolumes(stage, size, (world) => terminateNodeOf(stage.access, world)),
  },
  volumes: { title: '100 lost volumes', hasScript: true, size: 100, sample: 2, strike: loseVolumes },
  'thousand-volumes': { title: '1,000 lost volumes', size: 1_000, sample: 2, strike: loseVolumes },
  'hung-node': {
    title: 'A hung managed node',
    isEks: true,
    size: 1,
    sample: 1,
    strike: (stage) => breakNode(stage, hang),
  },
  'impaired-node': {
    title: 'An impaired managed node',
    isEks: true,
    size: 1,
    sample: 1,
    strike: (stage) => breakNode(stage, impair),
  },
  'no-capacity': {
    title: 'An impaired managed node, when no instance can be launched',
    isEks: true,
    lacksCapacity: true,
    size: 1,
    sample: 1,
    strike: (stage) => breakNode(stage, impairWithoutCapacity),
  },
  nodes: { title: 'A third of 100 nodes', size: 34, sample: 2, strike: loseNodes },
  cluster: {
    title: 'Control plane, a zone and 2 volumes',
    losesEtcd: true,
    size: 2,
    sample: 2,
    strike: loseEverything,
  },
};
