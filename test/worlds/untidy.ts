/** What an ordinary cluster contains besides the application that a test recovers. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { crashesAnnotation, startupSecondsAnnotation } from '../../sandbox/cluster/kwok-stages.ts';
import { waitFor } from '../../sandbox/processes/wait-for.ts';
import { takeBackup } from './restores/restore-world.ts';

const patience = { timeoutMs: 120_000, intervalMs: 300 };

export function buildDeployment(
  namespace: string,
  name: string,
  { replicas = 1, annotations = {}, container = {}, spec = {} } = {},
) {
  const labels = { app: name };
  const containers = [{ name: 'main', image: 'registry.example/app:1', ...container }];
  const template = {
    metadata: { labels, annotations },
    spec: { terminationGracePeriodSeconds: 1, containers, ...spec },
  };
  return { metadata: { namespace, name }, spec: { replicas, selector: { matchLabels: labels }, template } };
}

export function buildCrashLoop(namespace: string, name = 'exporter') {
  return buildDeployment(namespace, name, {
    annotations: { [crashesAnnotation]: 'true', [startupSecondsAnnotation]: '0' },
  });
}

export function waitForPods(port: KubernetesPort, namespace: string, app: string, accepts = isReady, count = 1) {
  const find = async () => {
    const pods = (await port.list(kinds.pod, { namespace, labelSelector: `app=${app}` })).filter(accepts);
    return pods.length >= count && pods;
  };
  return waitFor(`the pods of ${namespace}/${app}`, find, patience);
}

export const isReady = ({ metadata, status }) =>
  !metadata.deletionTimestamp && status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');
export const isCrashLooping = ({ status }) =>
  status?.containerStatuses?.[0]?.state?.waiting?.reason === 'CrashLoopBackOff';

/** Adds a crash-looping application, an evicted pod, a failed Job, an unused PVC, and a volume that is not a database. */
export async function addUntidyWorkloads(port: KubernetesPort, namespace: string): Promise<void> {
  await port.create(kinds.deployment, buildCrashLoop(namespace));
  await port.create(kinds.claim, buildPvc(namespace, 'uploads'));
  await port.create(kinds.claim, buildPvc(namespace, 'spare'));
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'uploads' } }];
  await port.create(kinds.deployment, buildDeployment(namespace, 'files', { spec: { volumes } }));
  await port.create(kinds.deployment, buildDeployment(namespace, 'cache'));
  const { template } = buildDeployment(namespace, 'report', {
    spec: { restartPolicy: 'Never', nodeSelector: { pool: 'none' } },
  }).spec;
  await port.create(kinds.job, {
    metadata: { namespace, name: 'report' },
    spec: { activeDeadlineSeconds: 1, template },
  });
  const [evicted] = await waitForPods(port, namespace, 'cache');
  const status = { phase: 'Failed', reason: 'Evicted', conditions: [{ type: 'Ready', status: 'False' }] };
  await port.patch(kinds.pod, evicted.metadata, { status }, {}, 'status');
  const hasFailed = async () =>
    (await port.read(kinds.job, { namespace, name: 'report' }))?.status?.conditions?.some(
      ({ type }) => type === 'Failed',
    );
  await Promise.all([
    waitForPods(port, namespace, 'exporter', isCrashLooping),
    waitForPods(port, namespace, 'files'),
    waitForPods(port, namespace, 'cache'),
    waitFor('the failed Job', hasFailed, patience),
  ]);
}

function buildPvc(namespace: string, name: string) {
  const resources = { requests: { storage: '1Gi' } };
  return {
    metadata: { namespace, name },
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3', resources },
  };
}

/** The namespace `untidy`. With Velero it also has a PartiallyFailed backup, and a release since. */
export async function seedUntidyCluster(port: KubernetesPort, { hasVelero = false } = {}): Promise<void> {
  const namespace = 'untidy';
  if ((await port.read(kinds.namespace, { name: namespace })) !== null) return;
  await port.create(kinds.namespace, { metadata: { name: namespace } });
  await addUntidyWorkloads(port, namespace);
  if (!hasVelero) return;
  const exec = { command: ['false'], container: 'no-such-container', onError: 'Continue' };
  const hooks = { resources: [{ name: 'dump', labelSelector: { matchLabels: { app: 'cache' } }, pre: [{ exec }] }] };
  const { phase } = await takeBackup(port, 'untidy-nightly', [namespace], { hooks });
  if (phase !== 'PartiallyFailed') throw new Error(`the backup with a failing hook is ${phase}`);
  const containers = [{ name: 'main', image: 'registry.example/app:2' }];
  await port.patch(kinds.deployment, { namespace, name: 'cache' }, { spec: { template: { spec: { containers } } } });
}
