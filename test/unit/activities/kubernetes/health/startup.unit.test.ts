import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { describeStartup } from '../../../../../activities/kubernetes/health/pods.ts';
import { waitWorkloadReady } from '../../../../../activities/kubernetes/volumes/waits.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const startedAt = '2026-01-01T00:00:00Z';
const twoHours = { startupProbe: { periodSeconds: 10, failureThreshold: 720 } };
const creating = { state: { waiting: { reason: 'ContainerCreating' } } };
const createPod = (probes, status = {}) => ({
  metadata: { namespace: 'shop', name: 'db', creationTimestamp: startedAt },
  spec: {
    nodeName: 'a',
    containers: [{ name: 'db', ...probes }],
    volumes: [{ persistentVolumeClaim: { claimName: 'data' } }],
  },
  status: { phase: 'Running', containerStatuses: [{ name: 'db', state: { running: { startedAt } }, ...status }] },
});

it.each([
  ['within its startup probe', twoHours, {}, 119, true],
  ['after it', twoHours, {}, 121, false],
  ['within the delay of its liveness probe', { livenessProbe: { initialDelaySeconds: 900 } }, {}, 14, true],
  ['without a probe', {}, {}, 0, false],
  ['in a crash loop', twoHours, { restartCount: 2 }, 1, false],
  ['that is being created', twoHours, creating, 1, true],
  ['whose volume does not attach', twoHours, creating, 5, false],
])('a pod %s', (_title, probes, status, minutes, isStarting) => {
  const now = Date.parse(startedAt) + minutes * 60_000;
  expect('starting' in describeStartup([createPod(probes, status)], now)).toBe(isStarting);
});

it('a rebind gives up only once the probe has', async () => {
  const [cluster, pace] = [new FakeKubernetes(), new TestPace()];
  const workload = { kind: 'Deployment', namespace: 'shop', name: 'db', minimumReady: 1 };
  cluster.add(kinds.deployment, { metadata: { namespace: 'shop', name: 'db' }, spec: { replicas: 1 } });
  cluster.add(kinds.pod, createPod({ startupProbe: { failureThreshold: 9 } }));
  const input = { namespace: 'shop', claim: 'data', workloads: [workload], limitSeconds: 60, heldLimitSeconds: null };
  expect(await waitWorkloadReady(cluster, input, pace)).toMatchObject({
    starting: 'the probes of pod db allow it 30 s more to start',
  });
  await expect(waitWorkloadReady(cluster, input, pace)).rejects.toMatchObject({ code: 'workload-not-ready' });
});
