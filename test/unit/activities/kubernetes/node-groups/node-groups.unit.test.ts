import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { cordonedByAnnotation } from '../../../../../activities/kubernetes/api/node-objects.ts';
import { createAutoscalingActivities } from '../../../../../activities/kubernetes/node-groups/activities.ts';
import { createNodeActivities } from '../../../../../activities/kubernetes/nodes/activities.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { FakeFleet, suspendedBefore } from '../../../../worlds/nodes/fake-fleet.ts';

const name = 'eks-workers-a';
const place = { cluster: 'prod', region: 'us-east-1' };
const identity = { ...place, recoveryId: 'r-1', workflowId: 'w' };
const hold = { ...identity, groups: [{ name, min: 1, max: 2, desired: 2 }] };

async function setUp() {
  const fleet = new FakeFleet({ nodes: 4, dead: 0, groups: [name, 'own-b'] });
  const { kubernetes, region, instances } = fleet;
  await region.tag([{ name, tags: { 'eks:nodegroup-name': 'workers' } }]);
  const nodeGroup = { name: 'workers', status: 'ACTIVE', autoScalingGroups: [name] };
  const dependencies = { clusters: kubernetes.clusters, regions: { region: () => region }, pace: new TestPace() };
  const activities = createAutoscalingActivities({
    ...dependencies,
    groupsOf: () => ['own-b'],
    listNodeGroups: async () => [nodeGroup, { name: 'old', status: 'DELETING', autoScalingGroups: ['deleted'] }],
  });
  const groups = [{ name, desired: null, formerMembers: instances.slice(0, 2) }];
  const release = () => activities.releaseGroups({ ...identity, groups, dead: [] });
  return { fleet, region, nodeGroup, release, ...activities, ...createNodeActivities(dependencies) };
}

it("adds the managed node groups to the inventory's groups, but not to those that a run names", async () => {
  const { readGroups } = await setUp();
  const all = await readGroups({ ...place, groups: null, instanceIds: [] });
  expect(all).toMatchObject({ groups: [{ name: 'own-b' }, { name }], unknown: [] });
  expect((await readGroups({ ...place, groups: ['own-b'], instanceIds: [] })).groups).toHaveLength(1);
});

it('neither suspends nor resumes AZRebalance, so a zonal shift that begins meanwhile stays in effect', async () => {
  const { region, holdGroups, release } = await setUp();
  await holdGroups(hold);
  await holdGroups(hold);
  expect(region.table.get(name)?.suspended).toEqual([
    ...suspendedBefore,
    'InstanceRefresh',
    'ReplaceUnhealthy',
    'ScheduledActions',
  ]);
  await region.suspend(name, ['AZRebalance']);
  await release();
  expect(region.table.get(name)?.suspended).toEqual(['AZRebalance', ...suspendedBefore]);
});

it('holds nothing once an update has begun', async () => {
  const { region, nodeGroup, holdGroups } = await setUp();
  nodeGroup.status = 'UPDATING';
  region.calls.effects = [];
  await expect(holdGroups(hold)).rejects.toMatchObject({ code: 'node-group-updating' });
  expect(region.calls.effects).toEqual([]);
});

it("adds no capacity during an update that began after the hold, and leaves the update's sizes alone", async () => {
  const { region, nodeGroup, holdGroups, raiseCapacity, release } = await setUp();
  await holdGroups(hold);
  nodeGroup.status = 'UPDATING';
  await region.resize(name, { max: 8, desired: 8 });
  const raise = raiseCapacity({ ...identity, groups: [{ name, desired: 3 }] });
  await expect(raise).rejects.toMatchObject({ code: 'node-group-updating' });
  region.calls.effects = [];
  await release();
  expect(region.calls.effects).toEqual(['resume', 'untag']);
});

it('keeps the cordon of a node in a zone that was shifted after the drain began', async () => {
  const { fleet, uncordonNodes } = await setUp();
  const node = { name: fleet.nodeOf(fleet.instances[0] ?? '') };
  const spec = { unschedulable: true, taints: [{ key: 'eks-arc-zonal-shift/impaired-zone', effect: 'NoSchedule' }] };
  fleet.kubernetes.edit(kinds.node, node, { metadata: { annotations: { [cordonedByAnnotation]: 'r-1' } }, spec });
  await uncordonNodes({ cluster: 'prod', recoveryId: 'r-1' });
  const after = await fleet.kubernetes.read(kinds.node, node);
  expect(after?.spec).toMatchObject(spec);
  expect(after?.metadata.annotations).toEqual({});
});
