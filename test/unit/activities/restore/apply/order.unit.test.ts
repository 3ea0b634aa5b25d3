import { expect, it } from 'vitest';
import { buildWaves, sliceWaves } from '../../../../../activities/restore/apply/order.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';

function planned(resource: string, name: string, from: string | null = 'shop'): PlannedObject {
  return { resource, kind: '', from, namespace: from, name, action: 'create' };
}

const namesOf = (waves: readonly { readonly objects: readonly PlannedObject[] }[]) =>
  waves.map(({ objects }) => objects.map(({ name }) => name).join(' '));

it('what others need comes first, and what judges others last, whatever the plan begins with', () => {
  const objects = [
    planned('certificates.cert-manager.io', 'certificate'),
    planned('validatingwebhookconfigurations.admissionregistration.k8s.io', 'webhook', null),
    planned('apiservices.apiregistration.k8s.io', 'metrics', null),
    planned('deployments.apps', 'web'),
    planned('resourcequotas', 'quota'),
    planned('rolebindings.rbac.authorization.k8s.io', 'binding'),
    planned('persistentvolumeclaims', 'claim'),
    planned('secrets', 'secret'),
    planned('serviceaccounts', 'account'),
    planned('clusterissuers.cert-manager.io', 'issuer', null),
    planned('persistentvolumes', 'volume', null),
    planned('namespaces', 'shop', null),
    planned('storageclasses.storage.k8s.io', 'class', null),
    planned('customresourcedefinitions.apiextensions.k8s.io', 'definition', null),
  ];
  expect(namesOf(buildWaves(objects, []))).toEqual([
    'definition',
    'shop',
    'class',
    'volume',
    'issuer',
    'account',
    'binding secret',
    'claim',
    'web',
    'certificate',
    'webhook metrics quota',
  ]);
});

it('a namespace of a higher priority is complete before another one begins', () => {
  const objects = ['blog', 'payments', 'other'].flatMap((from) => [
    planned('deployments.apps', `${from}-web`, from),
    planned('configmaps', `${from}-settings`, from),
  ]);
  expect(namesOf(buildWaves(objects, [['payments'], ['blog']]))).toEqual([
    'payments-settings',
    'payments-web',
    'blog-settings',
    'blog-web',
    'other-settings',
    'other-web',
  ]);
});

it('parts of the order have every object once, and keep the waves apart', () => {
  const objects = Array.from({ length: 23 }, (_, index) =>
    planned(index < 10 ? 'secrets' : 'deployments.apps', `${index}`),
  );
  const waves = buildWaves(objects, []);
  const parts = [0, 7, 14, 21].map((from) => sliceWaves(waves, from, 7));
  expect(parts.map((part) => part.map((wave) => wave.length))).toEqual([[7], [3, 4], [7], [2]]);
  expect(parts.flat(2)).toEqual(objects);
});
