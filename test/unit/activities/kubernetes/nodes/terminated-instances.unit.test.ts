import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { leaseNamespace, nodeKinds } from '../../../../../activities/kubernetes/api/node-objects.ts';
import { clearNodes } from '../../../../../activities/kubernetes/nodes/clear-nodes.ts';
import { fenceNodes } from '../../../../../activities/kubernetes/nodes/fencing.ts';
import { readNodes } from '../../../../../activities/kubernetes/nodes/read-nodes.ts';
import { TerminatedInstanceCleaner } from '../../../../../activities/kubernetes/nodes/terminated-instances.ts';
import { waitWorkloadQuiet } from '../../../../../activities/kubernetes/volumes/waits.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

/** A volume is attached to instance i-1. `node` adds a Ready Node of the same name. */
function setUp({
  state = 'terminated',
  recorded = 'i-1',
  node = null as null | { instanceId: string; leaseAge: number },
}) {
  const [api, pace] = [new FakeKubernetes(), new TestPace()];
  const region = {
    machines: async (ids) => ids.map((instanceId) => ({ instanceId, state: instanceId === 'i-1' ? state : 'running' })),
  };
  api.add(kinds.attachment, {
    metadata: { name: 'csi-1', annotations: { 'csi.alpha.kubernetes.io/node-id': recorded } },
    spec: { nodeName: 'node-1', source: { persistentVolumeName: 'pv' } },
  });
  let nodeUid = 'deleted';
  if (node !== null) {
    const status = { conditions: [{ type: 'Ready', status: 'True' }] };
    const spec = { providerID: `aws:///us-east-1a/${node.instanceId}` };
    nodeUid = api.add(kinds.node, { metadata: { name: 'node-1' }, spec, status }).metadata.uid;
    const renewTime = new Date(pace.now() - node.leaseAge * 1000).toISOString();
    api.add(nodeKinds.lease, { metadata: { name: 'node-1', namespace: leaseNamespace }, spec: { renewTime } });
  }
  const input = {
    cluster: 'prod',
    recoveryId: 'run',
    workflowId: 'id',
    limitSeconds: 10,
    nodes: [{ node: 'node-1', nodeUid, instanceId: 'i-1' }],
  };
  const cleaner = new TerminatedInstanceCleaner(api, region, pace);
  return {
    api,
    pace,
    read: () => readNodes(api, [], pace.now(), pace.signal()),
    fence: () => fenceNodes(api, region, input, pace),
    clear: () => clearNodes(api, region, { ...input, which: 'all', patienceSeconds: 90 }, pace),
    wait: () => waitWorkloadQuiet(api, { ...input, namespace: 'shop', claim: 'data', volumeName: 'pv' }, pace, cleaner),
  };
}

describe.each(['wait', 'clear'])('%s', (activity) => {
  it('deletes the VolumeAttachment of a terminated instance whose Node is gone', async () => {
    const world = setUp({});
    expect(await world[activity]()).toMatch(/deleted \w+ VolumeAttachment/);
    expect(world.api.effects).toEqual(['remove VolumeAttachment csi-1']);
  });

  it.each([
    ...['running', 'shutting-down', 'stopped', 'missing', 'unknown'].map((state) => [
      `the instance is ${state}`,
      { state },
    ]),
    ['the attachment names no instance', { recorded: 'node-1' }],
    ['the attachment names another instance', { recorded: 'i-2' }],
    ['a kubelet still renews the Lease', { node: { instanceId: 'i-1', leaseAge: 2 } }],
    ['the Node belongs to a new instance', { node: { instanceId: 'i-2', leaseAge: 60 } }],
  ])('deletes nothing if %s', async (_why, shape) => {
    const world = setUp(shape);
    await expect(world[activity]()).rejects.toThrow(/waited 10 s/);
    expect(world.api.effects).toEqual([]);
  });

  it('keeps waiting with the permissions of an earlier release', async () => {
    const world = setUp({});
    world.api.remove = () => Promise.reject(new RekindleError('forbidden', 'no delete'));
    await expect(world[activity]()).rejects.toThrow(/waited 10 s/);
  });
});

it('keeps the VolumeAttachment while a pod that is not being deleted uses the PVC', async () => {
  const { api, wait } = setUp({});
  const spec = { nodeName: 'node-1', volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] };
  api.add(kinds.pod, { metadata: { namespace: 'shop', name: 'db-0' }, spec });
  await expect(wait()).rejects.toMatchObject({ code: 'workload-not-quiet' });
  expect(api.effects).toEqual([]);
});

it.each([
  ['terminated', 'Failed'],
  ['stopped', 'Running'],
])('a deleted pod that a finalizer keeps on a %s instance is %s', async (state, phase) => {
  const { api, wait } = setUp({ state });
  const ref = { namespace: 'shop', name: 'db-0' };
  api.add(kinds.pod, {
    metadata: { ...ref, finalizers: ['example.com/keep'], deletionTimestamp: '2026-01-01T00:00:00Z' },
    spec: { nodeName: 'node-1', volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] },
    status: { phase: 'Running' },
  });
  // The fake ignores finalizers.
  api.remove = async () => true;
  await expect(wait()).rejects.toMatchObject({ code: 'workload-not-quiet' });
  expect((await api.read(kinds.pod, ref)).status.phase).toBe(phase);
});

it.each([
  ['terminated', 25, '1 fenced'],
  ['terminated', 15, '1 fenced'],
  ['terminated', 0, '1 fenced'],
  ['stopped', 25, 'machine-alive'],
  ['stopped', 55, '1 fenced'],
])('fencing a Ready node whose instance is %s and whose Lease is %i s old: %s', async (state, leaseAge, expected) => {
  const { fence } = setUp({ state, node: { instanceId: 'i-1', leaseAge } });
  expect(await fence().catch(({ code }) => code)).toBe(expected);
});

it('does not fence the Node of a terminated instance while a kubelet keeps renewing its Lease', async () => {
  const { api, pace, fence } = setUp({ node: { instanceId: 'i-1', leaseAge: 2 } });
  const list = api.list.bind(api);
  api.list = async (kind, ...rest) =>
    kind === nodeKinds.lease
      ? [{ metadata: { name: 'node-1' }, spec: { renewTime: new Date(pace.now()).toISOString() } }]
      : list(kind, ...rest);
  await expect(fence()).rejects.toMatchObject({ code: 'machine-alive' });
  expect(api.effects).toEqual([]);
});

it.each([
  ['terminated', 25, 0],
  ['terminated', 2, 1],
  ['stopped', 55, 1],
])(
  'clearing an empty Ready node whose instance is %s and whose Lease is %i s old leaves %i Nodes',
  async (state, leaseAge, left) => {
    const { api, clear } = setUp({ state, node: { instanceId: 'i-1', leaseAge } });
    await api.remove(kinds.attachment, { name: 'csi-1' });
    expect(await clear()).toContain('cleared 1 dead node');
    expect(await api.list(kinds.node)).toHaveLength(left);
  },
);

it('reports deleted Nodes with VolumeAttachments, and Ready nodes that have missed a heartbeat', async () => {
  expect((await setUp({}).read()).deleted).toEqual([{ node: 'node-1', instanceId: 'i-1' }]);
  const { nodes, deleted } = await setUp({ node: { instanceId: 'i-1', leaseAge: 25 } }).read();
  expect([nodes, deleted]).toMatchObject([[{ hasMissedHeartbeat: true, sinceSeconds: 25 }], undefined]);
});
