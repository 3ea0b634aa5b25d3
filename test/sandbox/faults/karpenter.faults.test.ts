/** node-replacement with the real Karpenter controller, in an EKS-shaped cluster that also has managed node groups. */
import { readFileSync, writeFileSync } from 'node:fs';
import { DescribeAutoScalingGroupsCommand, SuspendProcessesCommand } from '@aws-sdk/client-auto-scaling';
import type { V1Node } from '@kubernetes/client-node';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { approveUpdate } from '../../../contracts/recovery/messages.ts';
import { groupName } from '../../../sandbox/aws/seed.ts';
import { resources } from '../../../sandbox/controllers/kubernetes/resource.ts';
import { isReady } from '../../../sandbox/controllers/nodes/decide-node.ts';
import { withAutoScaling } from '../../../sandbox/faults/nodes/auto-scaling-client.ts';
import { karpenterResources, type NodePool } from '../../../sandbox/karpenter/karpenter-objects.ts';
import { karpenterPart } from '../../../sandbox/karpenter/karpenter-part.ts';
import { type ClusterAccess, openCluster } from '../../../sandbox/seed/cluster-access.ts';
import * as clusterRecovery from '../../../workflows/scenarios/cluster-recovery/contract.ts';
import {
  type NodeReplacementInput,
  workflowId,
  workflowType,
} from '../../../workflows/scenarios/node-replacement/contract.ts';
import { databaseWorld, lose } from '../../worlds/claim-world.ts';
import { createKarpenterWorld } from '../../worlds/nodes/karpenter-world.ts';
import { instanceOf, settingsProblems } from '../../worlds/nodes/node-world.ts';
import {
  awaitsApproval,
  openRecoveryGround,
  progressAtRest,
  type RecoveryGround,
  resultOf,
} from '../../worlds/recovery-in-namespace.ts';
import { ownSandbox } from '../own-sandbox.ts';

const { sandbox, dispose } = ownSandbox();
const long = { timeout: 1_200_000 };
let access: ClusterAccess;
let ground: RecoveryGround;

beforeAll(async () => {
  await sandbox.up({ extras: ['eks', 'karpenter'] });
  access = await openCluster(sandbox.context);
  ground = await openRecoveryGround(sandbox, 'karpenter');
}, 1_800_000);

afterAll(async () => {
  await ground?.close();
  await dispose();
});

function start(input: Partial<NodeReplacementInput> = {}) {
  return ground.start(workflowType, workflowId({ cluster: 'prod' }), { cluster: 'prod', ...input });
}

it('replaces a dead managed node and an impaired Karpenter node, and waits while Karpenter is down', long, async () => {
  const { api, front, awsName } = access;
  const AutoScalingGroupName = groupName('prod', 'b');
  const readGroup = async () => {
    const command = new DescribeAutoScalingGroupsCommand({ AutoScalingGroupNames: [AutoScalingGroupName] });
    const { AutoScalingGroups } = await withAutoScaling(sandbox, (client) => client.send(command));
    return AutoScalingGroups?.[0] ?? expect.unreachable('the group was deleted');
  };
  const world = await createKarpenterWorld(access, 'mixed', 2);
  onTestFinished(world.remove, long.timeout);
  const suspend = new SuspendProcessesCommand({ AutoScalingGroupName, ScalingProcesses: ['ReplaceUnhealthy'] });
  await withAutoScaling(sandbox, (client) => client.send(suspend));
  const before = await readGroup();
  const member = before.Instances?.[0]?.InstanceId ?? '';
  await front.endInstance(member, 'stopped');
  const dead = await world.kill(1, 'impaired');
  const findMemberNode = async () =>
    (await api.list<V1Node>(resources.nodes)).items.find((node) => instanceOf(node) === member);
  await expect.poll(async () => isReady((await findMemberNode()) ?? {})).toBe(false);

  await front.setEksNodeGroup(awsName, 'workers-b', { status: 'UPDATING' });
  const duringUpdate = await start({ autoScalingGroups: [AutoScalingGroupName], dryRun: true });
  const { plan: unresized } = await progressAtRest(duringUpdate, 'the plan', ({ result }) => result !== null);
  expect(unresized.warnings).toContainEqual(expect.stringMatching(/is not resized, because .* is UPDATING/));
  await resultOf(duringUpdate);
  await front.setEksNodeGroup(awsName, 'workers-b', { status: 'ACTIVE' });

  const karpenter = karpenterPart('prod');
  await karpenter.stop(sandbox.context);
  const mark = await front.journalMark();
  const handle = await start({ maxUnhealthyPercent: 100, stuckPodSeconds: 10 });
  await progressAtRest(handle, 'the wait for Karpenter', ({ steps }) =>
    steps.some(({ id, state }) => id === 'wait-nodeclaims' && state === 'running'),
  );
  const readHeartbeat = async () => {
    const [pending] = (await handle.describe()).raw.pendingActivities ?? [];
    const payloads = pending?.heartbeatDetails?.payloads ?? [];
    const codec = ground.temporal.client.options.loadedDataConverter.payloadCodecs.at(-1);
    return ((await codec?.decode(payloads)) ?? payloads).map(({ data }) => Buffer.from(data ?? []).toString()).join();
  };
  await expect.poll(readHeartbeat).toContain('Karpenter has not reacted');
  const { items: pools } = await api.list<NodePool>(karpenterResources.nodePools);
  expect(pools.map(({ spec }) => spec.disruption.budgets?.at(-1))).toMatchObject([{ nodes: '0' }, { nodes: '0' }]);
  await karpenter.start(sandbox.context);

  expect(await resultOf(handle, 900_000)).toMatchObject({ status: 'recovered' });
  expect(await world.listProblems(dead)).toEqual([]);
  expect(await findMemberNode()).toBeUndefined();
  expect(settingsProblems(before, await readGroup(), [])).toEqual([]);
  const suspensions = await front.journal({ action: 'SuspendProcesses', after: mark });
  expect(suspensions).toHaveLength(1);
  expect(Object.values(suspensions[0]?.parameters ?? {})).not.toContain('AZRebalance');
});

it('runs all pods again after a third of 60 Karpenter nodes die', long, async () => {
  const world = await createKarpenterWorld(access, 'fleet', 60);
  const dead = await world.kill(20);
  const mark = await access.front.journalMark();

  const handle = await start({ approval: 'required' });
  const { plan } = await progressAtRest(handle, 'the plan', awaitsApproval);
  expect(plan?.summary).toContain('20 dead Karpenter nodes in 1 wave');
  await handle.executeUpdate(approveUpdate, {
    args: [{ planHash: plan?.hash ?? '', actor: 'on-call', decision: 'approve' }],
  });

  expect(await resultOf(handle, 900_000)).toMatchObject({ status: 'recovered' });
  expect(await world.listProblems(dead)).toEqual([]);
  expect(await access.front.journal({ action: 'TerminateInstances', userAgent: 'rekindle', after: mark })).toEqual([]);
  expect(await resultOf(await start())).toMatchObject({ status: 'nothing-to-do' });
});

it('finds a cluster without any group healthy, and recovers a volume without stopping at its nodes', long, async () => {
  for (const name of ['workers-a', 'workers-b']) await access.front.setEksNodeGroup(access.awsName, name, null);
  const inventory = parse(readFileSync(sandbox.inventoryPath, 'utf8'));
  inventory.clusters.prod.autoScalingGroups = undefined;
  const path = sandbox.context.path('no-groups.yaml');
  writeFileSync(path, stringify(inventory));
  const groupless = await openRecoveryGround(sandbox, 'no-groups', { REKINDLE_CONFIG: path });
  onTestFinished(() => groupless.close());
  const world = await databaseWorld(access, 'no-groups');
  const input = { cluster: 'prod', namespaces: [world.namespace] };
  const recover = async () =>
    resultOf(await groupless.start(clusterRecovery.workflowType, clusterRecovery.workflowId(input), input));

  expect(await recover()).toMatchObject({ status: 'nothing-to-do' });
  await lose(sandbox, world);
  expect(await recover()).toMatchObject({ status: 'recovered' });
});
