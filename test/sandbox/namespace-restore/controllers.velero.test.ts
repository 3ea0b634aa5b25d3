/** Objects that a restore must not run again, cannot create, or leaves to a controller. The test itself acts as the Rollout controller. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Kind, kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../activities/kubernetes/api/port.ts';
import { listReadyBackends } from '../../../activities/restore/plan/service-endpoints.ts';
import { getRunState } from '../../../activities/restore/transform/skipped-objects.ts';
import { openDefinition } from '../../../sandbox/cluster/open-definition.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { defineKinds, removeKindsAndRestartVelero } from '../../worlds/restores/defined-kinds.ts';
import { deleteNamespace, openPort, takeBackup, webNamespace } from '../../worlds/restores/restore-world.ts';
import { rediscoverKinds } from '../../worlds/restores/velero-world.ts';
import { sharedSandbox } from '../shared-sandbox.ts';
import { restoreGround } from './restore-ground.ts';

const sandbox = sharedSandbox();
const ground = restoreGround(sandbox, 'controllers');
const port = openPort(sandbox);
const [namespace, other, copy] = [ground.named('store'), ground.named('tools'), ground.named('store-copy')];
const backup = namespace;
const custom = {
  rollout: kind('apps.example.com/v1', 'Rollout', 'rollouts'),
  restore: kind('db.example.com/v1', 'DatabaseRestore', 'databaserestores'),
  vault: kind('vault.example.com/v1beta1', 'VaultSecret', 'vaultsecrets'),
  binding: kind('elbv2.k8s.aws/v1beta1', 'TargetGroupBinding', 'targetgroupbindings'),
};
const upgradedVault = { ...custom.vault, apiVersion: 'vault.example.com/v1' };
const endpoints = kind('v1', 'Endpoints', 'endpoints');
const slice = kind('discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices');
const roleBinding = kind('rbac.authorization.k8s.io/v1', 'RoleBinding', 'rolebindings');
const webhooks = kind(
  'admissionregistration.k8s.io/v1',
  'ValidatingWebhookConfiguration',
  'validatingwebhookconfigurations',
  'cluster',
);
const wait = { timeoutMs: 200_000, intervalMs: 200 };
const ref = (name: string) => ({ namespace, name });
const create = (of: Kind, name: string, body: object = {}) =>
  port.create<KubernetesObject>(of, { metadata: ref(name), ...body });
const listNames = async (of: Kind, within = namespace) =>
  (await port.list(of, { namespace: within })).map(({ metadata }) => metadata.name);
const template = (app: string, spec: object = {}) => ({
  metadata: { labels: { app } },
  spec: { terminationGracePeriodSeconds: 0, containers: [{ name: 'app', image: 'busybox' }], ...spec },
});
const rolloutSpec = { replicas: 2, selector: { matchLabels: { app: 'checkout' } }, template: template('checkout') };

async function reconcileRollout(): Promise<void> {
  const read = async () => (await port.read(custom.rollout, ref('checkout'))) ?? false;
  const { name, uid = '' } = (await waitFor('the Rollout', read, wait)).metadata;
  const owner = { apiVersion: custom.rollout.apiVersion, kind: 'Rollout', name, uid, controller: true };
  const metadata = { ...ref('checkout-1'), ownerReferences: [owner] };
  await port.create<KubernetesObject>(kinds.replicaSet, { metadata, spec: rolloutSpec });
}

async function waitForAddresses(service: string, count: number): Promise<void> {
  const selection = { namespace, labelSelector: `kubernetes.io/service-name=${service}` };
  const hasAll = async () => (await port.list(slice, selection)).flatMap(listReadyBackends).length === count;
  await waitFor(`the addresses of ${service}`, hasAll, wait);
}

beforeAll(async () => {
  await Promise.all([defineKinds(port, custom), webNamespace(port, namespace)]);
  await port.create(kinds.namespace, { metadata: { name: other } });
  await port.create<KubernetesObject>(roleBinding, {
    metadata: { namespace: other, name: 'reader' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace }],
  });
  const job = template('job', { restartPolicy: 'Never', serviceAccountName: 'missing' });
  await create(kinds.job, 'failed', { spec: { activeDeadlineSeconds: 1, template: job } });
  await create(kinds.job, 'suspended', { spec: { suspend: true, template: job } });
  for (const name of ['spring', 'summer']) await create(custom.restore, name, { status: { phase: 'Succeeded' } });
  await create(custom.restore, 'pending', { status: { phase: 'Running' } });
  await create(custom.vault, 'smtp');
  await create(custom.binding, 'front');
  await create(custom.rollout, 'checkout', { spec: rolloutSpec });
  await reconcileRollout();
  // Headless, so that the API server dials nothing for the webhook.
  const ports = [{ port: 443 }];
  await create(kinds.service, 'checkout', { spec: { clusterIP: 'None', selector: { app: 'checkout' }, ports } });
  await create(kinds.service, 'moved', { spec: { ports } });
  await port.create<KubernetesObject>(endpoints, {
    metadata: { ...ref('moved'), labels: { 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' } },
    subsets: [{ addresses: [{ ip: '192.0.2.10' }], ports }],
  });
  await rediscoverKinds(sandbox);
  await Promise.all([waitForAddresses('checkout', 2), waitForAddresses('web', 1), waitForAddresses('moved', 1)]);
  const hasFailed = async () => {
    const object = await port.read(kinds.job, ref('failed'));
    return object !== null && getRunState({ resource: 'jobs.batch', ...ref('failed'), object }) === 'finished';
  };
  await waitFor('the failure of the Job', hasFailed, wait);
  expect(await takeBackup(port, backup, [namespace, other])).toMatchObject({ phase: 'Completed' });
  const { metadata, spec } = openDefinition(upgradedVault);
  const versions = spec.versions.flatMap((one) => [one, { ...one, name: 'v1beta1', served: false, storage: false }]);
  await port.patch(kinds.definition, { name: metadata?.name ?? '' }, { spec: { versions } });
  await waitFor('the end of v1beta1', async () => !(await port.serves(custom.vault)), wait);
});

afterAll(async () => {
  await port.remove(webhooks, { name: namespace });
  await Promise.all([namespace, other, copy].map((name) => deleteNamespace(port, name)));
  await removeKindsAndRestartVelero(sandbox, port, { ...custom, vault: upgradedVault });
});

it('a copy takes neither the RoleBinding nor the target group of the original', async () => {
  const { report } = await ground.restore({
    ...{ backup, namespaceMapping: { [namespace]: copy }, existing: 'update', engine: 'velero' },
    resources: ['configmaps', 'rolebindings', 'targetgroupbindings'],
  });
  expect(await listNames(kinds.configMap, copy)).toContain('web-settings');
  expect(await port.read(roleBinding, { namespace: other, name: 'reader' })).toMatchObject({
    subjects: [{ namespace }],
  });
  expect(await listNames(custom.binding, copy)).toEqual([]);
  expect(report.plan?.warnings.join('\n')).toContain('"holdBackCustomResources": false');
});

it.each(['auto', 'velero'] as const)(
  'engine %s restores the application past its own pod webhook, and reruns nothing',
  async (engine) => {
    await deleteNamespace(port, namespace);
    await port.remove(webhooks, { name: namespace });
    await port.create<KubernetesObject>(webhooks, {
      metadata: { name: namespace },
      webhooks: [
        {
          ...{ name: 'pods.example.com', failurePolicy: 'Fail', sideEffects: 'None', admissionReviewVersions: ['v1'] },
          clientConfig: { service: ref('checkout') },
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
          rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['pods'], operations: ['CREATE'] }],
        },
      ],
    });
    const [{ result, report }] = await Promise.all([
      ground.restore({ backup, namespaces: [namespace], engine }),
      reconcileRollout(),
    ]);
    const unserved = { target: `VaultSecret ${namespace}/smtp`, message: expect.stringContaining('v1beta1') };
    expect(result, JSON.stringify(result)).toMatchObject({
      status: 'partial',
      problems: [{ message: expect.stringContaining(' 1 failed') }, unserved],
    });
    expect(report.evidence.find(({ claim }) => claim === 'ready')?.detail).toContain('4 custom controllers');
    expect(await listNames(kinds.job)).toEqual(['suspended']);
    expect(await listNames(custom.restore)).toEqual(['pending']);
    expect(await port.read(endpoints, ref('moved'))).toMatchObject({
      subsets: [{ addresses: [{ ip: '192.0.2.10' }] }],
    });
    expect(await port.read(webhooks, { name: namespace })).toMatchObject({ webhooks: [{ failurePolicy: 'Fail' }] });
    const warnings = report.plan?.warnings.join('\n');
    expect(warnings).toMatch(/3 finished .*Job \S+\/failed.*includeFinished/);
    expect(warnings).toMatch(/will run again from the start: DatabaseRestore \S+\/pending/);
  },
);

it('a Rollout without pods is not "nothing to restore"', async () => {
  await port.remove(kinds.replicaSet, ref('checkout-1'));
  await waitFor('the deletion', async () => (await listNames(kinds.replicaSet)).length === 1, wait);
  const { result } = await ground.restore({ backup, namespaces: [namespace], resources: ['rollouts'] });
  expect(result).toMatchObject({
    status: 'refused',
    message: expect.stringContaining(`Rollout ${namespace}/checkout: 0 of 2 pods are ready`),
    next: expect.stringContaining(`kubectl -n ${namespace} describe rollouts.apps.example.com checkout`),
  });
});
