import { beforeEach, describe, expect, it } from 'vitest';
import type { Machine } from '../../../../../activities/aws/autoscaling/contract.ts';
import type { AutoScalingRegion } from '../../../../../activities/aws/autoscaling/port.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import {
  cordonedByAnnotation,
  fencedByAnnotation,
  type Node,
} from '../../../../../activities/kubernetes/api/node-objects.ts';
import type { Pod, Toleration } from '../../../../../activities/kubernetes/api/objects.ts';
import type { ObjectMeta } from '../../../../../activities/kubernetes/api/port.ts';
import { toEvictionResult, translateStatus } from '../../../../../activities/kubernetes/client/translate.ts';
import { clearNodes } from '../../../../../activities/kubernetes/nodes/clear-nodes.ts';
import type { ClearNodesInput, NodeRef } from '../../../../../activities/kubernetes/nodes/contract.ts';
import { drainNodes, uncordonNodes } from '../../../../../activities/kubernetes/nodes/drain.ts';
import { unfenceNodes } from '../../../../../activities/kubernetes/nodes/fencing.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const instanceId = 'i-1';
const about = { cluster: 'prod', region: 'us-east-1', recoveryId: 'run', workflowId: 'node-replacement/prod' };
let api: FakeKubernetes;
let pace: TestPace;
let state: Machine['state'];
let ref: NodeRef;
const region = {
  region: 'us-east-1',
  machines: async (ids: readonly string[]) => ids.map((id) => ({ instanceId: id, state, checks: 'unknown' })),
} as unknown as AutoScalingRegion;

const owned = (kind: string): Partial<ObjectMeta> => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name: 'owner', uid: 'owner', controller: true }],
});

function addPod(
  name: string,
  metadata: Partial<ObjectMeta> = owned('ReplicaSet'),
  tolerations: readonly Toleration[] = [],
): Pod {
  const spec = { nodeName: 'node-1', tolerations };
  return api.add<Pod>(kinds.pod, {
    metadata: { name, namespace: 'apps', ...metadata },
    spec,
    status: { phase: 'Running' },
  });
}

beforeEach(() => {
  api = new FakeKubernetes();
  pace = new TestPace();
  state = 'terminated';
  const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
  const node = api.add<Node>(kinds.node, { metadata: { name: 'node-1' }, spec: {}, status });
  ref = { node: 'node-1', nodeUid: node.metadata.uid ?? '', instanceId };
});

describe('a dead node that Kubernetes does not free', () => {
  const clear = (which: ClearNodesInput['which'] = 'all') =>
    clearNodes(api, region, { ...about, which, nodes: [ref], patienceSeconds: 30, limitSeconds: 60 }, pace);

  it('is left to Kubernetes for the patience while its instance is only stopped', async () => {
    state = 'stopped';
    addPod('web-1');
    pace.onSleep = (elapsed) => {
      if (elapsed > 10_000) void api.remove(kinds.pod, { namespace: 'apps', name: 'web-1' });
    };
    expect(await clear()).toBe('cleared 1 dead node');
  });

  it('is emptied by force after it, DaemonSet pods after their Node', async () => {
    addPod('web-1');
    addPod('agent-1', owned('DaemonSet'));
    expect(await clear()).toContain('force-deleted 2 pods and 1 Node');
    expect(api.effects).toEqual(['remove Pod apps/web-1', 'remove Node node-1', 'remove Pod apps/agent-1']);
  });

  it.each([
    ['its instance runs', () => (state = 'running')],
    [
      'its node is Ready again',
      () => api.edit(kinds.node, { name: 'node-1' }, { status: { conditions: [{ type: 'Ready', status: 'True' }] } }),
    ],
  ])('is never emptied by force when %s', async (_why, change) => {
    addPod('db-0', owned('StatefulSet'));
    change();
    await expect(clear()).rejects.toMatchObject({ code: 'node-not-empty' });
    expect(api.effects).toEqual([]);
  });

  it('is waited for before its instance is ended only once it is fenced, and without the pods of DaemonSets', async () => {
    addPod('db-0', owned('StatefulSet'));
    expect(await clear('fenced')).toBe('cleared 0 dead nodes');
    api.edit(kinds.node, { name: 'node-1' }, { metadata: { annotations: { [fencedByAnnotation]: 'run' } } });
    state = 'stopped';
    addPod('agent-1', owned('DaemonSet'));
    expect(await clear('fenced')).toContain('1 dead node; force-deleted 1 pod and 0 Node');
    expect(api.effects).toEqual(['remove Pod apps/db-0']);
  });

  it('keeps a pod that tolerates every taint until its object is gone: the scheduler would put it back there', async () => {
    addPod('sticky-0', owned('StatefulSet'), [{ operator: 'Exists' }]);
    expect(await clear()).toContain('force-deleted 1 pod and 1 Node');
    expect(api.effects).toEqual(['remove Node node-1', 'remove Pod apps/sticky-0']);
  });

  it('and that is not replaced loses a pod with a time-limited toleration, and keeps its Node', async () => {
    const annotations = { [fencedByAnnotation]: about.recoveryId };
    const node = api.add<Node>(kinds.node, { metadata: { name: 'node-2', annotations }, spec: {} });
    ref = { node: 'node-2', nodeUid: node.metadata.uid ?? '', instanceId };
    const add = (name: string, toleration: object) =>
      api.add<Pod>(kinds.pod, {
        metadata: { name, namespace: 'apps', ...owned('ReplicaSet') },
        spec: { nodeName: 'node-2', tolerations: [toleration] },
      });
    // The stock toleration of the EBS CSI controller.
    add('csi', { operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 300 });
    add('sticky', { operator: 'Exists' });
    expect(await clear('unreplaced')).toContain('force-deleted 1 pod and 0 Node');
    expect(api.effects).toEqual(['remove Pod apps/csi']);
  });

  it('names the finalizer that keeps a pod after its deletion by force', async () => {
    addPod('web-1', {
      ...owned('ReplicaSet'),
      finalizers: ['example.com/hold'],
      deletionTimestamp: '2026-01-01T00:00:00Z',
      deletionGracePeriodSeconds: 0,
    });
    await expect(clear()).rejects.toThrow('apps/web-1 blocked by finalizer example.com/hold');
    expect(api.effects).toEqual(['patch Pod apps/web-1 {"status":{"phase":"Failed"}}', 'remove Node node-1']);
  });
});

describe('a living node that is drained', () => {
  const drain = () => drainNodes(api, { ...about, nodes: [ref], limitSeconds: 60 }, pace);

  it('asks a budget that refuses again until it gives way, and leaves DaemonSet pods alone', async () => {
    addPod('web-1');
    addPod('agent-1', owned('DaemonSet'));
    let asked = 0;
    api.answerEviction = () => {
      asked += 1;
      return asked < 3 ? { outcome: 'refused', message: 'budget web' } : { outcome: 'accepted', message: '' };
    };
    expect(await drain()).toBe('1 node drained, 1 pod evicted');
    expect(asked).toBe(3);
    expect(pace.now() - Date.parse('2026-01-01T00:00:00Z')).toBeGreaterThanOrEqual(10_000);
    expect(api.has(kinds.pod, { namespace: 'apps', name: 'agent-1' })).toBe(true);
  });

  it('says which budget refuses when it never gives way', async () => {
    addPod('web-1');
    api.answerEviction = () => ({ outcome: 'refused', message: 'budget web needs 2 healthy pods' });
    await expect(drain()).rejects.toMatchObject({
      code: 'budget-blocks-eviction',
      message: expect.stringContaining('budget web needs 2 healthy pods'),
    });
  });

  it('reports its limit, not a stuck budget, if a slow check has passed both', async () => {
    addPod('web-1');
    const status = { disruptionsAllowed: 0, expectedPods: 1, desiredHealthy: 1 };
    api.add(kinds.disruptionBudget, { metadata: { name: 'web', namespace: 'apps' }, spec: { selector: {} }, status });
    api.add(kinds.pod, {
      metadata: { name: 'web-2', namespace: 'apps', ...owned('ReplicaSet') },
      spec: { nodeName: 'node-1' },
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
    });
    api.answerEviction = () => ({ outcome: 'refused', message: 'budget web' });
    await pace.sleep(46_000);
    await expect(drain()).rejects.toThrow('PodDisruptionBudget apps/web allows no eviction');
    expect(pace.now() - pace.began()).toBeLessThan(60_000);
    await pace.sleep(20_000);
    await expect(drain()).rejects.toMatchObject({ code: 'budget-blocks-eviction' });
  });

  it('counts its limit from the first attempt, and asks once more where a later attempt finds it over', async () => {
    addPod('web-1');
    let asked = 0;
    api.answerEviction = () => {
      asked += 1;
      return { outcome: 'refused', message: 'budget web' };
    };
    await pace.sleep(59_000);
    await expect(drain()).rejects.toMatchObject({ code: 'budget-blocks-eviction' });
    expect(Math.floor((pace.now() - pace.began()) / 1000)).toBe(60);
    await pace.sleep(pace.began() + 120_000 - pace.now());
    await expect(drain()).rejects.toMatchObject({ code: 'budget-blocks-eviction' });
    expect([pace.now() - pace.began(), asked]).toEqual([120_000, 2]);
  });

  it('stops at a pod that several budgets select, and at one that nobody would make again', async () => {
    addPod('web-1');
    api.answerEviction = () => ({ outcome: 'several-budgets', message: 'two budgets' });
    await expect(drain()).rejects.toMatchObject({ code: 'several-budgets' });
    addPod('bare', {});
    await expect(drain()).rejects.toMatchObject({
      code: 'pod-unmanaged',
      message: expect.stringContaining('apps/bare'),
    });
  });

  it('takes its own cordon off, and not that of somebody else', async () => {
    const foreign = api.add<Node>(kinds.node, { metadata: { name: 'node-2' }, spec: { unschedulable: true } });
    const second = { node: 'node-2', nodeUid: foreign.metadata.uid ?? '', instanceId: 'i-2' };
    await drainNodes(api, { ...about, nodes: [ref, second], limitSeconds: 60 }, pace);
    await uncordonNodes(api, 'run', pace.signal());
    const cordoned = async (name: string) => (await api.read<Node>(kinds.node, { name }))?.spec.unschedulable;
    expect([await cordoned('node-1'), await cordoned('node-2')]).toEqual([undefined, true]);
  });
});

describe('a node that goes between the look at it and its patch', () => {
  const gone = async () => {
    const found = await FakeKubernetes.prototype.list.call(api, kinds.node);
    await api.remove(kinds.node, { name: 'node-1' });
    return found;
  };

  it.each([
    ['its taint', fencedByAnnotation, () => unfenceNodes(api, 'run', pace.signal())],
    ['its cordon', cordonedByAnnotation, () => uncordonNodes(api, 'run', pace.signal())],
  ] as const)('took %s with it: nothing is left to put back', async (_what, annotation, putBack) => {
    api.edit(kinds.node, { name: 'node-1' }, { metadata: { annotations: { [annotation]: 'run' } } });
    api.list = gone as typeof api.list;
    await putBack();
    expect(api.effects).toEqual(['remove Node node-1']);
  });
});

describe('the answer to an eviction', () => {
  const answer = (status: number, reason: string, message: string) =>
    toEvictionResult(async () => {
      throw translateStatus(status, { reason, message }, { cluster: 'prod', method: 'POST', target: 'Pod apps/web-1' });
    });

  it.each([
    [404, 'NotFound', 'not found', 'gone'],
    [409, 'Conflict', 'the UID in the precondition does not match', 'gone'],
    [429, 'TooManyRequests', "Cannot evict pod as it would violate the pod's disruption budget.", 'refused'],
    [500, 'InternalError', 'This pod has more than one PodDisruptionBudget', 'several-budgets'],
  ])('%i %s is read', async (status, reason, message, outcome) => {
    expect(await answer(status, reason, message)).toMatchObject({ outcome });
  });

  it('429 without a budget is the API server asking to slow down', async () => {
    await expect(answer(429, 'TooManyRequests', 'too many requests')).rejects.toMatchObject({ code: 'throttled' });
  });
});
