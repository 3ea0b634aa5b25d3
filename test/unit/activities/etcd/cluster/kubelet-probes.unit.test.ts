import { expect, it } from 'vitest';
import { probeKubelets } from '../../../../../activities/etcd/cluster/kubelet-probes.ts';
import type { KubernetesObject, KubernetesPort } from '../../../../../activities/kubernetes/api/port.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import {
  evaluateKubelets,
  evaluateProbeFailure,
} from '../../../../../workflows/scenarios/etcd-restore/evaluate-checks.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const input = { cluster: 'prod', recoveryId: 'r', workflowId: 'w', limitSeconds: 180 };

/** Seconds after the restore at which a kubelet acts, and at which its node becomes NotReady. */
interface Kubelet {
  readonly actsAt?: number;
  readonly notReadyAt?: number;
  readonly instance?: string;
}

function clusterOf(kubelets: Readonly<Record<string, Kubelet>>) {
  const pace = new TestPace();
  const pods: KubernetesObject[] = [];
  const hasPassed = (seconds = Number.POSITIVE_INFINITY) => pace.now() - pace.began() >= seconds * 1000;
  const listNodes = () =>
    Object.entries(kubelets).map(([name, { notReadyAt }]) => ({
      metadata: { name },
      spec: { providerID: `aws:///us-east-1a/i-${name}` },
      status: { conditions: [{ type: 'Ready', status: hasPassed(notReadyAt) ? 'Unknown' : 'True' }] },
    }));
  const listPods = () =>
    pods.map((pod) => {
      const { actsAt } = kubelets[(pod.spec as { nodeName: string }).nodeName] ?? {};
      return {
        ...pod,
        status: hasPassed(actsAt) ? { phase: 'Failed', startTime: '2026-01-01T00:00:00Z' } : { phase: 'Pending' },
      };
    });
  const port = {
    list: async ({ kind }: { kind: string }) => (kind === 'Node' ? listNodes() : listPods()),
    create: async (_kind: unknown, pod: KubernetesObject) => pods.push(pod),
  } as unknown as KubernetesPort;
  const ec2 = {
    machines: async (ids) => ids.map((id) => ({ instanceId: id, state: kubelets[id.slice(2)].instance ?? 'running' })),
  };
  const judge = async (more = {}) =>
    evaluateKubelets(await probeKubelets(port, { region: () => ec2 }, { ...input, ...more }, pace));
  return { port, pods, pace, ec2, judge, hasPassed };
}

it('waits for a kubelet that reconnects late, and creates one probe per node, also when it is retried', async () => {
  const { judge, pods } = clusterOf({ a: { actsAt: 0 }, b: { actsAt: 100 } });
  expect(await judge()).toMatchObject({ outcome: 'proved' });
  expect(await judge()).toMatchObject({ outcome: 'proved' });
  expect(pods).toHaveLength(2);
});

it('fails for a Ready node whose kubelet never acts, and names it with the fix', async () => {
  expect(await clusterOf({ a: { actsAt: 0 }, b: {} }).judge()).toMatchObject({
    outcome: 'disproved',
    next: expect.stringContaining('`systemctl restart kubelet` on b.'),
  });
});

it('names, but does not count, a dead node that the snapshot shows as Ready', async () => {
  expect(await clusterOf({ a: { actsAt: 0 }, b: { notReadyAt: 50 } }).judge()).toMatchObject({
    outcome: 'proved',
    detail: expect.stringContaining('not Ready, so not checked: b'),
  });
});

const skip = { skipDownInstances: { region: 'us-east-1' } };

it.each([
  ['terminated', skip, false],
  ['stopped', skip, false],
  ['shutting-down', skip, true],
  ['missing', skip, true],
  ['terminated', {}, true],
])('with a %s instance and %j, waits until its node is NotReady: %s', async (instance, more, waits) => {
  const { judge, hasPassed } = clusterOf({ a: { actsAt: 10 }, b: { notReadyAt: 50, instance } });
  expect(await judge(more)).toMatchObject({ outcome: 'proved', detail: expect.stringContaining('not checked: b') });
  expect([hasPassed(10), hasPassed(50)]).toEqual([true, waits]);
});

it('waits for Kubernetes if EC2 does not answer', async () => {
  const { judge, ec2 } = clusterOf({ a: { actsAt: 0 }, b: { notReadyAt: 50, instance: 'terminated' } });
  ec2.machines = () => Promise.reject(new RekindleError('forbidden', 'DescribeInstances'));
  expect(await judge(skip)).toMatchObject({ outcome: 'proved', detail: expect.stringContaining('not Ready') });
});

it('is inconclusive without a Ready node', async () => {
  expect(await clusterOf({ a: { notReadyAt: 0 } }).judge()).toMatchObject({ outcome: 'unknown' });
});

it('blames no kubelet when the API server stops answering', async () => {
  const { port, pace, judge } = clusterOf({ a: {} });
  pace.onSleep = () => {
    port.list = () => Promise.reject(new RekindleError('unavailable', 'no answer'));
  };
  await expect(judge()).rejects.toMatchObject({ code: 'unavailable' });
});

it('is inconclusive without the permission, and names the manifest that grants it', () => {
  expect(evaluateProbeFailure({ code: 'forbidden', message: 'POST pods' })).toMatchObject({
    outcome: 'unknown',
    next: expect.stringContaining('deploy/rbac/etcd-restore.yaml'),
  });
});
