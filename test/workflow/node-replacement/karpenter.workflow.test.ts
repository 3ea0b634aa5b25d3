/** Clusters with Karpenter, Fargate or managed node groups, on the real activities over a fleet in memory. */
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { karpenterKinds } from '../../../activities/kubernetes/api/node-objects.ts';
import { pauseBudget } from '../../../activities/kubernetes/karpenter/activities.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { NodeReplacementInput } from '../../../workflows/scenarios/node-replacement/contract.ts';
import { FakeFleet } from '../../worlds/nodes/fake-fleet.ts';
import { addKarpenter, poolBudgets, readBudgets } from '../../worlds/nodes/fake-karpenter.ts';
import { openReplacementGround, type ReplacementGround, runningWorkflow } from './replacement-ground.ts';

type AfterActivity = (activity: string, workflowId: string) => Promise<void> | void;

/** By workflow id: acts as the cluster's controllers. */
const hooks = new Map<string, AfterActivity>();
const shortenedWaits = ['waitPodsRescheduled', 'waitNodeClaimsRemoved'];
let ground: ReplacementGround;

const interceptor: ActivityInterceptorsFactory = ({ info: { activityType } }) => ({
  inbound: {
    async execute(input, next) {
      const shortened = { ...input, args: [{ ...(input.args[0] as object), limitSeconds: 0 }] };
      const result = await next(shortenedWaits.includes(activityType) ? shortened : input);
      await hooks.get(runningWorkflow())?.(activityType, runningWorkflow());
      return result;
    },
  },
});

beforeAll(async () => {
  ground = await openReplacementGround(inject('temporalAddress'), interceptor);
});

afterAll(() => ground?.close());

async function recover(
  fleet: FakeFleet,
  after: AfterActivity = () => {},
  input: Partial<NodeReplacementInput> = {},
): Promise<RecoveryResult> {
  return (await ground.start(fleet, input, (id) => hooks.set(id, after))).result();
}

/** Six Karpenter nodes with one pod of a ReplicaSet each. */
async function createCluster(dead: number) {
  const fleet = new FakeFleet({ nodes: 6, dead, podsPerNode: 1 });
  const { kubernetes } = fleet;
  const refs = await addKarpenter(fleet);
  kubernetes.add(kinds.replicaSet, { metadata: { namespace: 'apps', name: 'web' }, spec: { replicas: 6 } });
  const pods = await kubernetes.list(kinds.pod);
  /** Runs all six pods on a surviving node. */
  function reschedule(): void {
    const spec = { nodeName: fleet.nodeOf(fleet.instances.at(-1) ?? '') };
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    for (const pod of pods) kubernetes.add(kinds.pod, { ...pod, spec, status });
  }
  return { fleet, kubernetes, refs, reschedule };
}

function addFargateNode({ kubernetes }: FakeFleet, status: 'True' | 'Unknown'): void {
  kubernetes.add(kinds.node, {
    metadata: { name: 'fargate-ip-1', labels: { 'eks.amazonaws.com/compute-type': 'fargate' } },
    spec: { providerID: 'aws:///us-east-1a/0123abcd/fargate-ip-1' },
    status: { conditions: [{ type: 'Ready', status }] },
  });
}

it.concurrent('pauses consolidation, then fences, saves and deletes wave by wave', async () => {
  const { fleet, kubernetes, reschedule } = await createCluster(2);
  const budgetsAtDeletion: unknown[] = [];
  const result = await recover(
    fleet,
    async (activity) => {
      if (activity === 'deleteNodeClaims') budgetsAtDeletion.push(await readBudgets(fleet));
      if (activity === 'waitNodeClaimsRemoved') reschedule();
    },
    { maxParallel: 1 },
  );
  expect(result).toMatchObject({
    status: 'recovered',
    summary: expect.stringContaining('2 dead Karpenter nodes in 2 waves'),
  });
  const wave = ['patch nodes', 'save NodeClaim', 'delete nodeclaims'];
  expect(kubernetes.calls.effects).toEqual([
    ...['patch nodepools', ...wave, ...wave],
    ...['patch nodes', 'patch nodes', 'patch nodepools'],
  ]);
  expect(fleet.region.calls.effects).toEqual([]);
  expect(budgetsAtDeletion).toEqual(Array(2).fill([...poolBudgets, pauseBudget]));
  expect(await readBudgets(fleet)).toEqual(poolBudgets);
  expect(await kubernetes.list(karpenterKinds.nodeClaim)).toHaveLength(4);
});

it.concurrent('ends as partial when the NodeClaims are removed but the pods do not run', async () => {
  const { fleet } = await createCluster(2);
  expect(await recover(fleet)).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('ReplicaSet apps/web'), next: expect.stringContaining('limits') }],
  });
});

it.concurrent('ends as partial, with advice, when Karpenter keeps an instance during a zonal shift', async () => {
  const { fleet, kubernetes, refs, reschedule } = await createCluster(1);
  const deleting = { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } };
  const taints = [{ key: 'eks-arc-zonal-shift/impaired-zone', effect: 'NoSchedule' }];
  const node = { name: refs[0]?.node ?? '' };
  kubernetes.edit(karpenterKinds.nodeClaim, { name: refs[0]?.nodeClaim ?? '' }, deleting);
  kubernetes.edit(kinds.node, node, { ...deleting, spec: { taints, unschedulable: true } });
  const result = await recover(fleet, (activity) => (activity === 'deleteNodeClaims' ? reschedule() : undefined));
  expect(result).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('zonal shift'), next: expect.stringContaining('shift ends') }],
  });
  expect((await kubernetes.read(kinds.node, node))?.spec).toMatchObject({ taints, unschedulable: true });
});

it.concurrent('restores the budgets and deletes nothing after a cancel', async () => {
  const { fleet, kubernetes } = await createCluster(2);
  const result = await recover(fleet, async (activity, workflowId) => {
    if (activity === 'fenceNodes') await ground.client.workflow.getHandle(workflowId).cancel();
  });
  expect(result).toMatchObject({ status: 'cancelled', left: [] });
  expect(await readBudgets(fleet)).toEqual(poolBudgets);
  expect(await kubernetes.list(karpenterKinds.nodeClaim)).toHaveLength(6);
});

it.concurrent('finds a cluster without groups healthy until a Fargate node is down', async () => {
  const { fleet } = await createCluster(0);
  addFargateNode(fleet, 'True');
  expect(await recover(fleet)).toMatchObject({ status: 'nothing-to-do' });
  addFargateNode(fleet, 'Unknown');
  expect(await recover(fleet)).toMatchObject({ status: 'refused', message: expect.stringContaining('Fargate') });
});

it.concurrent('replaces a node of a managed node group that only EKS lists, and is partial while a Fargate node is down', async () => {
  const fleet = new FakeFleet({ nodes: 3, dead: 1, groups: ['eks-workers-a'] });
  fleet.nodeGroups = [{ name: 'workers', status: 'DEGRADED', autoScalingGroups: ['eks-workers-a'] }];
  addFargateNode(fleet, 'Unknown');
  expect(await recover(fleet)).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('fargate-ip-1'), next: expect.stringContaining('delete its pod') }],
  });
  expect(fleet.region.ended).toEqual(fleet.dead);
});
