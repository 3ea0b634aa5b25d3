/** What a real API server answers before an object is deleted to be recreated. */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../../../activities/kubernetes/api/port.ts';
import { connectKubernetes } from '../../../activities/kubernetes/client/client.ts';
import { LiveKinds, resourceOf } from '../../../activities/restore/core/live-kinds.ts';
import { planObjects } from '../../../activities/restore/plan/plan-objects.ts';
import { type BareCluster, openBareCluster } from '../../worlds/bare-cluster.ts';

const namespace = 'default';
const service: Kind = { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true };
const admission = (kind: string, plural: string): Kind => ({
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind,
  plural,
  namespaced: false,
});
let bare: BareCluster;
let cluster: KubernetesPort;

beforeAll(async () => {
  bare = await openBareCluster();
  cluster = connectKubernetes({ prod: { context: 'prod', kubeconfig: bare.kubeconfig } }).cluster('prod');
});
afterAll(() => bare?.close());

/** Creates an object, and gives what is planned for a backup that has it with that change. */
async function planOf(kind: Kind, name: string, content: object, change: object, finalizers: readonly string[] = []) {
  const created = await cluster.create<KubernetesObject>(kind, {
    metadata: { name, namespace, finalizers },
    ...content,
  });
  const saved = { resource: resourceOf(kind), namespace, name, object: { ...created, ...change } };
  const live = await LiveKinds.of(cluster, new AbortController().signal);
  const options = { existing: 'recreate', namespaceMapping: {}, modifiers: [] } as const;
  return async () => {
    const { objects } = await planObjects([saved], {
      cluster,
      live,
      options,
      volumes: new Map(),
      returning: new Set(),
    });
    expect((await cluster.read(kind, created.metadata))?.metadata.uid).toBe(created.metadata.uid);
    return `${objects[0]?.action}: ${objects[0]?.why}`;
  };
}

const immutable = { immutable: true, data: { key: 'live' } };
const asSaved = { data: { key: 'saved' } };

it('a Deployment with another selector and a Service that holds its address and port are recreated', async () => {
  const selecting = (app: string) => ({
    spec: {
      replicas: 0,
      selector: { matchLabels: { app } },
      template: { metadata: { labels: { app } }, spec: { containers: [{ name: 'web', image: 'web' }] } },
    },
  });
  const ports = [{ port: 80 }];
  const plans = [
    await planOf(kinds.deployment, 'web', selecting('new'), selecting('old')),
    await planOf(service, 'web', { spec: { type: 'NodePort', ports } }, { spec: { clusterIP: 'None', ports } }),
  ];
  for (const plan of plans) expect(await plan()).toMatch(/^recreate/);
});

it('an object that a finalizer would hold stays', async () => {
  const plan = await planOf(kinds.configMap, 'held', immutable, asSaved, ['example.org/hold']);
  expect(await plan()).toMatch(/^conflict.*example.org\/hold/);
});

it('an object stays once a policy forbids creating it', async () => {
  const plan = await planOf(kinds.configMap, 'ruled', immutable, asSaved);
  expect(await plan()).toMatch(/^recreate/);
  const metadata = { name: 'ruled' };
  const resourceRules = [
    {
      apiGroups: [''],
      apiVersions: ['v1'],
      operations: ['CREATE'],
      resources: ['configmaps'],
      resourceNames: ['ruled'],
    },
  ];
  await cluster.create(admission('ValidatingAdmissionPolicy', 'validatingadmissionpolicies'), {
    metadata,
    spec: { matchConstraints: { resourceRules }, validations: [{ expression: 'false' }] },
  });
  await cluster.create(admission('ValidatingAdmissionPolicyBinding', 'validatingadmissionpolicybindings'), {
    metadata,
    spec: { policyName: 'ruled', validationActions: ['Deny'] },
  });
  await expect.poll(plan).toMatch(/^conflict.*creating the saved .*dry run/);
});
