import { expect, it } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { findLaterRelease } from '../../../../../activities/restore/plan/later-release.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const metadata = { namespace: 'shop', name: 'api' };
const spec = { containers: [{ envFrom: [{ secretRef: { name: 'api' } }] }] };
const secret = { ...metadata, kind: 'Secret', resource: 'secrets', action: 'update' };
const image = { action: 'update', differs: ['spec.template.spec.containers[0].image'] };
const webhookKind = {
  ...kind('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'validatingwebhookconfigurations'),
  namespaced: false,
};

async function find({
  planned,
  type = kinds.deployment,
  readsConfig,
  failurePolicy,
  extension,
  input,
  labels = { app: 'api' },
}) {
  const cluster = new FakeKubernetes();
  const ref = { ...metadata, kind: type.kind };
  cluster.add(type, { kind: type.kind, metadata, spec: { template: { metadata: { labels }, spec } } });
  cluster.add(kind('v1', 'Service', 'services'), { metadata, spec: { selector: labels } });
  if (failurePolicy)
    cluster.add(webhookKind, {
      metadata: { name: 'api' },
      webhooks: [{ failurePolicy, clientConfig: { service: metadata } }],
    });
  if (extension) cluster.add(extension[0], { metadata: { name: 'api' }, spec: extension[1] });
  const plan = {
    namespaces: new Set(['shop']),
    objects: [planned && { ...ref, ...planned }, readsConfig && secret].filter(Boolean),
  };
  return findLaterRelease(cluster, { selector: null, resources: null, ...input }, plan, new AbortController().signal);
}

it.each([
  ['has another image', { planned: image }],
  ['reads a reverted Secret', { planned: { action: 'same' }, readsConfig: true }],
  ['has more differences than are listed', { planned: { ...image, differs: Array(10).fill('labels.a') } }],
  ['serves an optional webhook', { planned: image, failurePolicy: 'Ignore' }],
])('stops a workload that %s', async (_title, world) => {
  expect(await find(world)).toMatchObject({ workloads: [{ workload: metadata }], doubts: [] });
});

it.each([
  ['is unchanged', { planned: { action: 'same' } }],
  ['was only scaled', { planned: { ...image, differs: ['spec.replicas'] } }],
  ['is not selected', { input: { selector: 'app=db' } }],
])('leaves a workload that %s', async (_title, world) => {
  expect(await find(world)).toEqual({ workloads: [], doubts: [] });
});

it.each([
  ['is not in the backup', {}],
  ['cannot be updated', { planned: { ...image, action: 'conflict' } }],
  ['the restore may depend on', { planned: image, labels: { 'app.kubernetes.io/name': 'rekindle' } }],
  ['cannot be stopped', { planned: image, type: kinds.daemonSet }],
  [
    'serves a webhook',
    {
      planned: image,
      extension: [kinds.definition, { conversion: { webhook: { clientConfig: { service: metadata } } } }],
    },
  ],
  [
    'an APIService',
    {
      planned: image,
      extension: [kind('apiregistration.k8s.io/v1', 'APIService', 'apiservices', 'cluster'), { service: metadata }],
    },
  ],
  ['serves a webhook', { planned: image, failurePolicy: 'Fail' }],
])('names a workload that %s', async (cause, world) => {
  expect(await find(world)).toEqual({ workloads: [], doubts: [expect.stringContaining(cause)] });
});
