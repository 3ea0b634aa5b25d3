import { describe, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { readClaimFacts } from '../../../../../activities/kubernetes/volumes/read-claim-facts.ts';
import {
  readReadiness,
  waitWorkloadQuiet,
  waitWorkloadReady,
} from '../../../../../activities/kubernetes/volumes/waits.ts';
import type { Consumer } from '../../../../../activities/kubernetes/workloads/contract.ts';
import { holdWorkload, releaseWorkload } from '../../../../../activities/kubernetes/workloads/hold-pod.ts';
import { marks } from '../../../../../contracts/marks.ts';
import { evaluateReadiness } from '../../../../../workflows/scenarios/volume-rebind/evaluate-evidence.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { alive, consumer, proceeding, verdict } from './rebind-facts.ts';

const namespace = 'production';
const target = { cluster: 'prod', namespace, claim: 'data-db-1' };
const identity = { recoveryId: 'recovery-1', workflowId: 'workflow-1' };
const signal = new AbortController().signal;
const pod = { namespace, name: 'db-1' };

interface Shape {
  /** Whether each pod is Ready. */
  readonly ready?: readonly boolean[];
  readonly allowed?: number;
  readonly policy?: string;
  readonly metadata?: object;
  readonly start?: number;
}

function createSet({
  ready = [true, true, true],
  allowed = 1,
  policy = 'OrderedReady',
  metadata,
  start = 0,
}: Shape = {}) {
  const api = new FakeKubernetes();
  const set = api.add(kinds.statefulSet, {
    metadata: { namespace, name: 'db', uid: '', ...metadata },
    spec: {
      replicas: ready.length,
      ordinals: { start },
      podManagementPolicy: policy,
      template: { spec: {} },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }],
    },
  });
  const workload = { kind: 'StatefulSet', namespace, name: 'db', uid: set.metadata.uid };
  for (const [index, isReady] of ready.entries()) {
    const name = `db-${start + index}`;
    api.add(kinds.pod, {
      metadata: {
        namespace,
        name,
        labels: { app: 'db' },
        ownerReferences: [{ ...workload, apiVersion: 'apps/v1', controller: true }],
      },
      spec: { nodeName: 'node', volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }] },
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
    });
  }
  api.add(kinds.disruptionBudget, {
    metadata: { namespace, name: 'quorum' },
    spec: { selector: { matchLabels: { app: 'db' } } },
    status: { disruptionsAllowed: allowed },
  });
  const calls: string[] = [];
  const terminate = (call: string) => {
    calls.push(call);
    api.edit(kinds.pod, pod, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } });
    return true;
  };
  api.remove = async () => terminate('delete');
  api.evict = async () => ({
    outcome: allowed > 0 && terminate('evict') ? 'accepted' : 'refused',
    message: 'needs 2 healthy pods',
  });
  const hold = (overridesBudget = false) => ({
    cluster: 'prod',
    ...identity,
    workload,
    reconcilers: [],
    pod: { name: pod.name, overridesBudget },
  });
  return { api, workload, calls, hold };
}

async function plan(api: FakeKubernetes, force = false) {
  const { consumers } = await readClaimFacts(api, target, signal);
  return proceeding({ seen: { consumers } }, { force });
}

describe('the plan for one member of a StatefulSet', () => {
  it.each<[string, Shape, string | undefined]>([
    ['the budget allows it', {}, undefined],
    ['ordinals start at 1', { start: 1, ready: [true, true] }, undefined],
    ['its ordinal is beyond the replicas', { ready: [true] }, undefined],
    ['it is down already, like another member', { ready: [false, false, true], allowed: 0 }, undefined],
    ['the budget forbids it', { ready: [true, true, false], allowed: 0 }, 'PodDisruptionBudget quorum'],
    ['it would not be recreated', { ready: [false, true, true] }, 'until pod db-0 is Ready'],
    ['pods are managed in parallel', { ready: [false, true, true], policy: 'Parallel' }, undefined],
  ])('restarts only its pod when %s', async (_title, shape, reason) => {
    const { work, draft } = await plan(createSet(shape).api);
    expect(work.workloads.map((held) => held.pod?.name)).toEqual(['db-1']);
    expect(draft.approvalBecause).toEqual(reason && expect.stringContaining(reason));
  });

  it('scales down, with approval, if the pod cannot be stopped alone', () => {
    const member = { pod: 'db-0', readyPeers: 2, unreadyPredecessor: null, heldBy: [], refusal: 'forbidden' };
    const { work, draft } = proceeding({ seen: { consumers: [{ ...consumer, member }] } });
    expect(work.workloads[0]?.pod).toBeUndefined();
    expect(draft.approvalBecause).toContain('2 healthy pods of StatefulSet production/db will be stopped too');
  });

  it('gives the command for a pod that a terminated recovery left stopped', () => {
    const held: Consumer = {
      ...consumer,
      member: { pod: 'db-0', readyPeers: 2, unreadyPredecessor: null, heldBy: ['other'] },
    };
    expect(verdict({ ec2Volume: alive, seen: { consumers: [held] } })).toMatchObject({
      code: 'workload-still-held',
      message: expect.stringContaining('kubectl -n production patch pod db-0'),
    });
  });
});

describe('stopping one member', () => {
  it.each<[string, Shape, boolean, string]>([
    ['evicts a Ready pod', {}, false, 'evict'],
    ['deletes a pod that is not Ready', { ready: [true, false, false], allowed: 0 }, false, 'delete'],
    ['deletes a Ready pod after an approval', { allowed: 0 }, true, 'delete'],
  ])('%s, once', async (_title, shape, overridesBudget, call) => {
    const { api, calls, hold } = createSet(shape);
    for (const _attempt of [1, 2]) await holdWorkload(api, hold(overridesBudget), new TestPace());
    expect(calls).toEqual([call]);
    expect(api.effects.filter((effect) => effect.includes('StatefulSet'))).toEqual([]);
  });

  it('waits for the budget and says so', async () => {
    const { api, calls, hold } = createSet({ allowed: 0 });
    await expect(holdWorkload(api, hold(), new TestPace())).rejects.toThrow(
      'a PodDisruptionBudget blocks the eviction',
    );
    expect(calls).toEqual([]);
  });

  it('keeps the pod until the last of two recoveries releases it, and keeps other finalizers', async () => {
    const { api, hold } = createSet();
    api.edit(kinds.pod, pod, { metadata: { finalizers: ['example.com/other'] } });
    const holds = [hold(), { ...hold(), recoveryId: 'recovery-2' }];
    for (const one of holds) await holdWorkload(api, one, new TestPace());
    const seen = [];
    for (const one of holds) {
      await releaseWorkload(api, one, new TestPace());
      seen.push((await api.read(kinds.pod, pod))?.metadata.finalizers);
    }
    expect(seen).toEqual([['example.com/other', marks.hold], ['example.com/other']]);
  });

  it('is complete only once the pod has terminated', async () => {
    const { api, hold } = createSet();
    const input = {
      ...target,
      volumeName: null,
      completedPodsCount: false,
      limitSeconds: 5,
      heldPod: { name: pod.name, recoveryId: 'recovery-1' },
    };
    const wait = () => waitWorkloadQuiet(api, input, new TestPace());
    await expect(wait()).rejects.toMatchObject({ code: 'hold-reverted' });
    await holdWorkload(api, hold(), new TestPace());
    await expect(wait()).rejects.toThrow('pod production/db-1 has not terminated yet');
    api.edit(kinds.pod, pod, { status: { phase: 'Failed' } });
    await expect(wait()).resolves.toContain('no pod uses the PVC');
  });
});

describe('readiness', () => {
  it('fails while another replica is not ready, after a bounded wait', async () => {
    const { api, workload } = createSet({ ready: [true, true, false] });
    const input = { ...target, recoveryId: 'recovery-1', workloads: [{ ...workload, minimumReady: 1 }] };
    const pace = new TestPace();
    await waitWorkloadReady(api, { ...input, limitSeconds: 1_800, heldLimitSeconds: null }, pace);
    expect(pace.reports.at(-1)).toBe('StatefulSet db has 2 of 3 replicas ready: db-2 Running');
    expect(evaluateReadiness(await readReadiness(api, input, { signal: () => signal, now: Date.now }), 1).outcome).toBe(
      'disproved',
    );
  });

  it('is not awaited to the limit while a lower ordinal keeps the pod from being created', async () => {
    const { api, workload } = createSet({ ready: [false] });
    api.edit(kinds.statefulSet, workload, { spec: { replicas: 2 } });
    const input = { ...target, recoveryId: 'recovery-1', workloads: [{ ...workload, minimumReady: 1 }] };
    const { detail } = await waitWorkloadReady(
      api,
      { ...input, limitSeconds: 1_800, heldLimitSeconds: null },
      new TestPace(),
    );
    expect(detail).toContain('db-0 Running, db-1 does not exist');
  });

  it('is not awaited to the limit while another PVC of the pod stays lost', async () => {
    const { api, workload } = createSet({ ready: [true, false, true] });
    const input = { ...target, recoveryId: 'recovery-1', workloads: [{ ...workload, minimumReady: 1 }] };
    const wait = {
      limitSeconds: 1_800,
      heldLimitSeconds: null,
      lostSiblings: [{ claim: 'wal-db-1', volume: 'vol-0a' }],
    };
    const { detail } = await waitWorkloadReady(api, { ...input, ...wait }, new TestPace());
    expect(detail).toContain('PVC wal-db-1 of the pod is still lost');
  });
});

describe('a workload under Argo CD', () => {
  const trackedBy = (name: string) => ({ annotations: { 'argocd.argoproj.io/tracking-id': `${name}:any` } });
  const owned = {
    ownerReferences: [{ apiVersion: 'argoproj.io/v1alpha1', kind: 'ApplicationSet', name: 'fleet', uid: 'u' }],
  };
  function addApplication(api: FakeKubernetes, name: string, metadata: object, selfHeal = true) {
    api.add(kinds.argoApplication, {
      metadata: { namespace: 'argocd', name, ...metadata },
      spec: { syncPolicy: { automated: { selfHeal } } },
    });
  }
  const single = (metadata: object = {}) =>
    createSet({ start: 1, ready: [false], metadata: { ...trackedBy('shop'), ...metadata } });

  it.each([true, false])('has its ApplicationSet named in the plan; selfHeal %s', async (selfHeal) => {
    const { api } = single();
    addApplication(api, 'shop', owned, selfHeal);
    const { draft } = await plan(api);
    expect(draft.warnings.join()).toContain('ApplicationSet fleet owns Argo CD Application argocd/shop');
    expect(draft.approvalBecause !== undefined).toBe(selfHeal);
  });

  it('needs no pause if only one pod is restarted', async () => {
    const { api } = createSet({ metadata: trackedBy('shop') });
    addApplication(api, 'shop', owned);
    const { work, draft } = await plan(api);
    expect([work.workloads[0]?.reconcilers, draft.approvalBecause]).toEqual([[], undefined]);
  });

  it('has the parent of an app of apps paused first, even if that manages itself', async () => {
    const { api } = single();
    addApplication(api, 'shop', trackedBy('root'));
    addApplication(api, 'root', trackedBy('root'));
    expect((await plan(api)).work.workloads[0]?.reconcilers.map(({ name }) => name)).toEqual(['root', 'shop']);
  });

  it('fails the wait at once when it is scaled up again, and names by whom', async () => {
    const managedFields = [
      { manager: 'kube-controller-manager', fieldsV1: { 'f:status': { 'f:replicas': {} } } },
      { manager: 'argocd-controller', fieldsV1: { 'f:spec': { 'f:replicas': {} } } },
    ];
    const { api, workload } = single({ managedFields });
    addApplication(api, 'shop', owned);
    const workloads = [
      { ...workload, reconcilers: [{ kind: 'Application', namespace: 'argocd', name: 'shop' } as const] },
    ];
    const input = { ...target, volumeName: null, completedPodsCount: false, limitSeconds: 600, workloads };
    await expect(waitWorkloadQuiet(api, input, new TestPace())).rejects.toMatchObject({
      code: 'hold-reverted',
      message:
        'StatefulSet production/db was scaled back up to 1 by field manager "argocd-controller"; ' +
        'Application argocd/shop is no longer paused (it is owned by ApplicationSet fleet)',
    });
  });
});
