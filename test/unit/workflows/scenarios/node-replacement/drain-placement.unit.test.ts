import { beforeEach, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { ebsSpec, hostLabel, ZonalFleet, zones } from './zonal-fleet.ts';

let fleet: ZonalFleet;
beforeEach(() => {
  fleet = new ZonalFleet();
});

const drain = async (options?: object) => fleet.execute(await fleet.plan(options));

it('launches one node for pods that can run anywhere', async () => {
  fleet.addPod('web', {});
  expect((await drain()).failed).toEqual([]);
  expect(fleet.region.ended).toEqual([fleet.id]);
});

it.each(
  Object.entries({
    'an EBS volume': () => fleet.addDatabase(ebsSpec),
    'an EBS volume without node affinity': () => fleet.addDatabase({ csi: ebsSpec.csi }),
    'a node that is cordoned already': () => {
      fleet.addDatabase(ebsSpec);
      fleet.kubernetes.edit(kinds.node, { name: fleet.node }, { spec: { unschedulable: true } });
    },
    'a volume whose PV the worker may not list': () => {
      fleet.addDatabase(ebsSpec);
      fleet.kubernetes.add(kinds.attachment, {
        metadata: { name: 'db' },
        spec: { nodeName: fleet.node, source: { persistentVolumeName: 'pv-db' } },
      });
      fleet.forbid('persistentvolumes', 'csinodes', 'namespaces');
    },
  }),
)('launches until a node is in the zone of %s, and terminates the other new ones', async (_, arrange) => {
  arrange();
  const plan = await fleet.plan();
  expect(plan.approvalBecause).toBeUndefined();
  expect(plan.warnings).toContainEqual(expect.stringContaining(zones[1]));
  expect((await fleet.execute(plan)).failed).toEqual([]);
  expect(fleet.region.ended.filter((id) => fleet.instances.includes(id))).toEqual([fleet.id]);
  expect([fleet.listZones(), fleet.group.desired, fleet.group.max]).toEqual([zones, 3, 3]);
});

it('keeps a database running while no other node is in its zone, and its advice finishes the drain', async () => {
  fleet.addDatabase(ebsSpec);
  fleet.addPod('web', {});
  fleet.zonesWithCapacity = [zones[0]];
  const { failed, nextActions } = await drain();
  expect(failed).toMatchObject([
    { detail: expect.stringContaining('shop/db'), next: expect.stringContaining(zones[1]) },
  ]);
  expect([await fleet.listPods(), fleet.listZones()]).toEqual([['db', 'web'], zones]);

  fleet.zonesWithCapacity = zones;
  expect((await drain(nextActions[0].input)).failed).toEqual([]);
  expect(fleet.region.ended).toContain(fleet.id);
});

it('keeps the node and the size of the group if the further launches fail', async () => {
  fleet.addDatabase(ebsSpec);
  fleet.region.chooseZone = () => {
    fleet.region.launching = false;
    return zones[0];
  };
  expect((await drain()).failed).toMatchObject([{ target: `node ${fleet.node}` }]);
  expect([fleet.listZones(), fleet.group.desired, fleet.region.scaledIn]).toEqual([zones, 3, []]);
});

it.each([1, 3])('drains the other nodes in waves of %i, if a pod is tied to one', async (maxParallel) => {
  fleet.addPod('pinned', { nodeSelector: { [hostLabel]: fleet.node }, schedulerName: 'custom' });
  const plan = await fleet.plan({ drainNodes: fleet.instances.map(fleet.nodeOf), maxParallel });
  expect(plan.preconditions).toContainEqual(
    expect.objectContaining({ met: false, detail: expect.stringContaining('shop/pinned') }),
  );
  expect((await fleet.execute(plan)).failed).toMatchObject([{ target: `node ${fleet.node}` }]);
  expect(fleet.instances.filter((id) => !fleet.region.ended.includes(id))).toEqual([fleet.id]);
  expect([await fleet.listPods(), fleet.group.desired]).toEqual([['pinned'], 3]);
});

it.each([
  ['4', []],
  ['3', ['one', 'two']],
])('counts two pods of 2 CPUs together, for a node with %s', async (cpu, running) => {
  const spare = fleet.nodeOf(fleet.instances[0]);
  fleet.label(spare, { role: 'db' });
  fleet.kubernetes.edit(kinds.node, { name: spare }, { status: { allocatable: { cpu, pods: '10' } } });
  const spec = { nodeSelector: { role: 'db' }, containers: [{ resources: { requests: { cpu: '2' } } }] };
  fleet.addPod('one', spec);
  fleet.addPod('two', { ...spec, priority: 1000 });
  await drain();
  expect(await fleet.listPods()).toEqual(running);
});

it('waits for a new node to get the labels of its group', async () => {
  for (const id of fleet.instances) fleet.label(fleet.nodeOf(id), { driver: 'ready' });
  fleet.addDatabase(ebsSpec, { nodeSelector: { driver: 'ready' } });
  fleet.zonesWithCapacity = [zones[1]];
  const sleep = fleet.pace.sleep.bind(fleet.pace);
  fleet.pace.sleep = (ms) => {
    fleet.label(fleet.nodeOf(fleet.group.members.at(-1).instanceId), { driver: 'ready' });
    return sleep(ms);
  };
  expect((await drain()).failed).toEqual([]);
  expect(fleet.region.ended).toEqual([fleet.id]);
});
