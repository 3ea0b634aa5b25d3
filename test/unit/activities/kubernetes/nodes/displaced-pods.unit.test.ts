/** Which workloads a dead node blocks, and when they count as available again. */
import { beforeEach, describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { DisplacedWorkload, WorkloadStatus } from '../../../../../activities/kubernetes/nodes/contract.ts';
import { readNodeWorkloads } from '../../../../../activities/kubernetes/nodes/node-workloads.ts';
import { waitPodsRescheduled } from '../../../../../activities/kubernetes/nodes/rescheduled-pods.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

interface PodSketch {
  readonly name: string;
  /** `Kind/name`. */
  readonly owner?: string;
  readonly ownerApi?: string;
  /** Null: not scheduled. Default: `live`. */
  readonly node?: string | null;
  readonly phase?: string;
  readonly ready?: boolean;
  readonly metadata?: object;
  readonly spec?: object;
}

const namespace = 'shop';
const notReadySince = '2026-01-01T00:10:00.000Z';
const beforeOutage = { creationTimestamp: '2026-01-01T00:00:00Z' };
const withPvc = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } }] };
const tolerant = { tolerations: [{ operator: 'Exists' }] };
const db: PodSketch = { name: 'db-0', owner: 'StatefulSet/db' };
let api: FakeKubernetes;

function createOwnerReferences(owner: string | undefined, apiVersion = 'apps/v1') {
  const [kind = '', name = ''] = owner?.split('/') ?? [];
  return owner === undefined ? [] : [{ apiVersion, kind, name, uid: name, controller: true }];
}

function addPod({
  name,
  owner,
  ownerApi,
  node = 'live',
  phase = 'Running',
  ready = true,
  metadata,
  spec,
}: PodSketch): void {
  const ownerReferences = createOwnerReferences(owner, ownerApi);
  api.add(kinds.pod, {
    metadata: { name, namespace, creationTimestamp: '2026-01-01T00:11:00Z', ownerReferences, ...metadata },
    spec: { ...(node !== null && { nodeName: node }), ...spec },
    status: { phase, conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
  });
}

beforeEach(() => {
  api = new FakeKubernetes();
  for (const [name, status] of Object.entries({ live: 'True', dead: 'Unknown' })) {
    api.add(kinds.node, { metadata: { name }, spec: {}, status: { conditions: [{ type: 'Ready', status }] } });
  }
  api.add(kinds.statefulSet, { metadata: { name: 'db', namespace }, spec: { replicas: 2 } });
  api.add(kinds.deployment, { metadata: { name: 'web', namespace }, spec: { replicas: 2 } });
  for (const name of ['web-old', 'web-new']) {
    const ownerReferences = createOwnerReferences('Deployment/web');
    api.add(kinds.replicaSet, { metadata: { name, namespace, ownerReferences }, spec: {} });
  }
  api.add(kinds.claim, { metadata: { name: 'data-db-0', namespace }, spec: { volumeName: 'pv-1' } });
  const source = { persistentVolumeName: 'pv-1' };
  api.add(kinds.attachment, { metadata: { name: 'csi-1' }, spec: { nodeName: 'dead', source } });
});

describe('the workloads of a dead node', () => {
  const node = 'dead';
  const mirror = { annotations: { 'kubernetes.io/config.mirror': 'hash' } };
  const briefly = { tolerations: [{ operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 300 }] };
  const ofDb = { workloads: [{ kind: 'StatefulSet', namespace, name: 'db', pods: ['db-0'] }] };

  it.each<[string, PodSketch, object]>([
    ['a StatefulSet pod', { ...db, node, spec: withPvc }, ofDb],
    [
      'a Deployment pod',
      { name: 'a', owner: 'ReplicaSet/web-old', node },
      { workloads: [{ kind: 'Deployment', name: 'web' }] },
    ],
    [
      "an operator's own StatefulSet kind",
      { ...db, node, ownerApi: 'apps.kruise.io/v1beta1' },
      { workloads: [{ kind: 'StatefulSet.apps.kruise.io' }] },
    ],
    ['a pod elsewhere that waits for an attached volume', { ...db, phase: 'Pending', spec: withPvc }, ofDb],
    ['a pod elsewhere that runs with a shared volume', { ...db, spec: withPvc }, {}],
    ['a DaemonSet pod', { name: 'a', owner: 'DaemonSet/agent', node }, {}],
    ['a mirror pod', { name: 'etcd', owner: 'Node/dead', node, metadata: mirror }, {}],
    ['a finished pod', { name: 'a', owner: 'Job/report', node, phase: 'Succeeded' }, {}],
    ['a pod without a controller', { name: 'debug', node }, { unmanagedPods: ['shop/debug'] }],
    ['a pod that tolerates every taint', { ...db, node, spec: tolerant }, { ...ofDb, pinnedPods: ['shop/db-0'] }],
    ['a pod that tolerates every taint for 300 s', { ...db, node, spec: briefly }, ofDb],
  ])('with %s', async (_title, pod, expected) => {
    addPod(pod);
    expect(await readNodeWorkloads(api, [node], new AbortController().signal)).toMatchObject([
      { node, workloads: [], pinnedPods: [], unmanagedPods: [], ...expected },
    ]);
  });
});

describe('a displaced workload', () => {
  const set: DisplacedWorkload = { kind: 'StatefulSet', namespace, name: 'db', pods: ['db-0'] };
  const web: DisplacedWorkload = { kind: 'Deployment', namespace, name: 'web', pods: ['web-a'] };
  const job: DisplacedWorkload = { kind: 'Job', namespace, name: 'report', pods: ['report-a'] };
  const webPod: PodSketch = { name: 'web-b', owner: 'ReplicaSet/web-old' };
  const jobPod: PodSketch = { name: 'report-b', owner: 'Job/report', phase: 'Succeeded', ready: false };
  const wait = (...workloads: DisplacedWorkload[]) => {
    const nodes = workloads.map((one) => ({ node: 'dead', notReadySince, workloads: [one] }));
    return waitPodsRescheduled(api, { cluster: 'prod', nodes, limitSeconds: 5 }, new TestPace());
  };

  it.each<[WorkloadStatus['state'], string, DisplacedWorkload, readonly PodSketch[]]>([
    ['available', 'its pod is Ready on another node', set, [db]],
    ['unavailable', 'its pod is not Ready', set, [{ ...db, ready: false }]],
    ['unavailable', 'its pod is not scheduled', set, [{ ...db, node: null, ready: false, spec: tolerant }]],
    ['unavailable', 'its pod has a stale Ready condition on the dead node', set, [{ ...db, node: 'dead' }]],
    ['unavailable', 'its pod is Terminating', set, [{ ...db, metadata: { deletionTimestamp: notReadySince } }]],
    ['unavailable', 'only another ordinal is Ready', set, [{ ...db, name: 'db-1' }]],
    ['pinned', 'its pod tolerates the taint', set, [{ ...db, node: 'dead', spec: tolerant }]],
    ['available', 'its ordinal was scaled away', { ...set, pods: ['db-2'] }, []],
    ['unavailable', 'only the surviving replica is Ready', web, [webPod]],
    ['available', 'a later rollout replaced the pod', web, [webPod, { name: 'web-c', owner: 'ReplicaSet/web-new' }]],
    ['available', 'the replacement Job pod succeeded', job, [jobPod]],
    ['unavailable', 'only an earlier Job pod succeeded', job, [{ ...jobPod, metadata: beforeOutage }]],
  ])('is %s when %s', async (state, _title, workload, pods) => {
    for (const pod of pods) addPod(pod);
    expect(await wait(workload)).toMatchObject([{ ready: false, workloads: [{ state }] }]);
  });

  it('needs a replacement for the pod of each fenced node', async () => {
    addPod(jobPod);
    const [first] = await wait(job, { ...job, pods: ['report-z'] });
    expect(first?.workloads).toMatchObject([{ state: 'unavailable', detail: expect.stringContaining('1 of 2 Ready') }]);
  });

  it('has no status while the API server is unavailable', async () => {
    api.brokenLists.add('statefulsets');
    await expect(wait(set)).rejects.toMatchObject({ code: 'not-yet' });
  });
});
