/** A control-plane host loses power while it runs a database pod, in a cluster without Auto Scaling groups. */
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { kinds } from '../../../activities/kubernetes/api/kinds.ts';
import { type Node, outOfService } from '../../../activities/kubernetes/api/node-objects.ts';
import { reportQuery } from '../../../contracts/recovery/messages.ts';
import { FakeFleet } from '../../worlds/nodes/fake-fleet.ts';
import { openReplacementGround, type ReplacementGround, runningWorkflow } from './replacement-ground.ts';

const pod = { namespace: 'shop', name: 'db-0' };
/** By workflow id: acts as the StatefulSet controller once the node is empty. */
const afterClearing = new Map<string, () => void>();
const outcomeChecks: unknown[] = [];
let ground: ReplacementGround;

const interceptor: ActivityInterceptorsFactory = ({ info }) => ({
  inbound: {
    async execute(input, next) {
      if (info.activityType === 'checkOutcome') outcomeChecks.push(input.args[0]);
      // Shorten the ten-minute wait for a pod that never becomes Ready.
      const shortened = { ...input, args: [{ ...(input.args[0] as object), limitSeconds: 1 }] };
      const result = await next(info.activityType === 'waitPodsRescheduled' ? shortened : input);
      if (info.activityType === 'clearNodes') afterClearing.get(runningWorkflow())?.();
      return result;
    },
  },
});

beforeAll(async () => {
  ground = await openReplacementGround(inject('temporalAddress'), interceptor);
});

afterAll(() => ground?.close());

async function recoverFromPowerLoss(replacementReady: boolean) {
  const fleet = new FakeFleet({ nodes: 3, dead: 1, groups: ['hosts-a'], podsPerNode: 0 });
  const { kubernetes, region } = fleet;
  const [instance = '', survivor = ''] = fleet.instances;
  const node = fleet.nodeOf(instance);
  region.table.clear();
  for (const id of fleet.instances) {
    region.edit(id, { group: null });
    const labels = { 'node-role.kubernetes.io/control-plane': '' };
    kubernetes.edit(kinds.node, { name: fleet.nodeOf(id) }, { metadata: { labels } });
  }
  const addPod = (nodeName: string, ready: boolean): void => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'db', controller: true }];
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] };
    kubernetes.add(kinds.pod, { metadata: { ...pod, ownerReferences }, spec: { nodeName }, status });
  };
  kubernetes.add(kinds.statefulSet, { metadata: { ...pod, name: 'db' }, spec: { replicas: 1 } });
  addPod(node, true);
  const recreatePod = (): void => {
    if (!kubernetes.has(kinds.pod, pod)) addPod(fleet.nodeOf(survivor), replacementReady);
  };
  // One of three nodes is above the default `maxUnhealthyPercent`, which applies only to replaced nodes.
  const handle = await ground.start(fleet, { maxUnhealthyPercent: 20 }, (id) => afterClearing.set(id, recreatePod));
  const result = await handle.result();

  expect(region.calls.effects).toEqual([]);
  expect(kubernetes.calls.effects).toEqual(['patch nodes', 'patch nodes']);
  expect((await kubernetes.read<Node>(kinds.node, { name: node }))?.spec.taints).not.toContainEqual(outOfService);
  expect(kubernetes.has(kinds.attachment, { name: `csi-${instance}` })).toBe(false);
  const { evidence } = await handle.query(reportQuery);
  expect(evidence).toMatchObject([{ detail: expect.stringContaining(`Node ${node} is still down`) }]);
  return { fleet, node, result };
}

it.concurrent('moves the pod, keeps the instance and the Node, and reports that the node stays down', async () => {
  const { fleet, node, result } = await recoverFromPowerLoss(true);
  expect(result).toMatchObject({ status: 'recovered', summary: expect.stringContaining(`Node ${node} stays down`) });
  expect(outcomeChecks).toContainEqual(
    expect.objectContaining({ scope: expect.objectContaining({ fencedNodes: [node] }) }),
  );
  const again = await ground.start(fleet);
  expect(await again.result()).toMatchObject({ status: 'refused', message: expect.stringContaining(node) });
});

it.concurrent('ends as partial when the pod does not become Ready', async () => {
  const { result } = await recoverFromPowerLoss(false);
  expect(result).toMatchObject({
    status: 'partial',
    problems: [{ message: expect.stringContaining('StatefulSet shop/db: 0 of 1 Ready (db-0 is not Ready on') }],
  });
});
