/** Which pods cannot start, why, and how soon that is said. */
import { beforeEach, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { listAwaitedJobs } from '../../../../../activities/kubernetes/health/pod-needs.ts';
import { StuckPods } from '../../../../../activities/kubernetes/health/stuck-pods.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const namespace = 'shop';
let api: FakeKubernetes;
let pace: TestPace;

beforeEach(() => {
  [api, pace] = [new FakeKubernetes(), new TestPace()];
  for (const [name, status] of [
    ['alive', 'True'],
    ['dead', 'Unknown'],
  ])
    api.add(kinds.node, { metadata: { name }, spec: {}, status: { conditions: [{ type: 'Ready', status }] } });
  api.add(kinds.configMap, { metadata: { namespace, name: 'settings' }, data: { mode: 'live' } });
});

function addPod({ name = 'web', spec = {}, status = {}, event }) {
  const pod = api.add(kinds.pod, {
    metadata: { namespace, name },
    spec: { nodeName: 'alive', containers: [{ name: 'app' }], ...spec },
    status: { phase: 'Pending', ...status },
  });
  const involvedObject = { name, uid: pod.metadata.uid };
  if (event) api.add(kinds.event, { metadata: { namespace, name: `${name}.1` }, involvedObject, ...event });
  return pod;
}

async function watch(...pods) {
  const stuckPods = new StuckPods(api, pace);
  for (let seconds = 0; seconds < 600; seconds += 5) {
    const stuck = await stuckPods.explain(pods);
    if (stuck !== null) return { seconds, text: `${stuck.cause} ${stuck.next}` };
    await pace.sleep(5_000);
  }
  return null;
}

const waiting = (reason) => ({ containerStatuses: [{ name: 'app', state: { waiting: { reason } } }] });
const reading = (key, more = {}) => ({
  containers: [
    { name: 'app', env: [{ name: 'X', valueFrom: { configMapKeyRef: { name: 'settings', key, ...more } } }] },
  ],
});
const unscheduled = {
  spec: { nodeName: undefined },
  status: { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: 'no cpu' }] },
};
const autoscaler = (reason) => ({ reason, message: 'max size reached', source: { component: 'cluster-autoscaler' } });
const lacksSecret = { spec: { volumes: [{ name: 'tls', secret: { secretName: 'tls' } }] } };

it.each([
  [45, /needs Secret tls.*rekindle/, lacksSecret],
  [45, /needs key tax of ConfigMap settings/, { spec: reading('tax') }],
  [45, /needs PVC data.*volume-rebind/, { spec: { volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] } }],
  [45, /waits for Job migrate/, { spec: { initContainers: [{ name: 'wait', args: ['job', 'migrate'] }] } }],
  [60, /CreateContainerConfigError/, { status: waiting('CreateContainerConfigError') }],
  [80, /cannot pull the image/, { status: waiting('ImagePullBackOff') }],
  [80, /node dead, which is not Ready.*recover nodes/, { spec: { nodeName: 'dead' } }],
  [80, /node gone, which no longer exists/, { spec: { nodeName: 'gone' } }],
  [80, /Multi-Attach.*CSI/, { event: { reason: 'FailedAttachVolume', message: 'Multi-Attach error' } }],
  [80, /assign an IP.*CNI/, { event: { reason: 'FailedCreatePodSandBox', message: 'failed to assign an IP' } }],
  [80, /scheduler is running/, { spec: { nodeName: undefined } }],
  [60, /no cpu; max size reached/, { ...unscheduled, event: autoscaler('NotTriggerScaleUp') }],
  [240, /no cpu/, { ...unscheduled, event: autoscaler('TriggeredScaleUp') }],
])('after %i s it says %s', async (seconds, text, pod) => {
  expect(await watch(addPod(pod))).toEqual({ seconds, text: expect.stringMatching(text) });
});

const pulling = { name: 'db', event: { reason: 'Pulling', message: 'Pulling image' } };

it.each([
  ['pulls a large image', pulling],
  ['runs and is not Ready yet', { status: { phase: 'Running' } }],
  ['lacks only an optional key', { spec: reading('tax', { optional: true }) }],
  ['has the key that it needs', { spec: reading('mode') }],
])('a pod that %s is not stuck', async (_what, pod) => {
  expect(await watch(addPod(pod))).toBeNull();
});

it('no pod is stuck while another one may still start', async () => {
  expect(await watch(addPod(lacksSecret), addPod(pulling))).toBeNull();
});

it.each([
  [{ command: ['sh', '-c', 'kubectl wait --for=condition=complete job/migrate-7 --timeout=1h'] }, ['migrate-7']],
  [{ args: ['job-wr', 'schema'] }, ['schema']],
  [{ args: ['job', '$(NAME)'], env: [{ name: 'NAME', value: 'seed' }] }, ['seed']],
  [{ args: ['job', 'seed-$(REVISION)'] }, []],
  [{ command: ['sh', '-c', 'kubectl get cronjob/nightly'] }, []],
])('the init container %j waits for the Jobs %j', (container, jobs) => {
  expect(listAwaitedJobs({ initContainers: [container] })).toEqual(jobs);
});
