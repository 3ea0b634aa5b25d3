/** What the backup and the cluster say about who restores an object, and when. */

import { beforeEach, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { assignEngines } from '../../../../../activities/restore/apply/choose-engines.ts';
import { buildWaves, isNeededFirst } from '../../../../../activities/restore/apply/order.ts';
import { AdaptiveWritePool, initialConcurrency } from '../../../../../activities/restore/apply/write-pool.ts';
import type { SurveyInput } from '../../../../../activities/restore/core/contract.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { objectOf, plannedAs, savedAs } from './objects-of.ts';

let cluster: FakeKubernetes;
beforeEach(() => {
  cluster = new FakeKubernetes();
});

async function shared(saved: readonly SavedObject[], change: Partial<SurveyInput> = {}) {
  const input = {
    engine: 'auto',
    modifiers: [],
    namespaceMapping: {},
    veleroNamespace: 'velero',
    ...change,
  } as SurveyInput;
  const planned = saved.map(({ resource, name }) => plannedAs(resource, name));
  return assignEngines(
    cluster,
    input,
    planned,
    { saved, volumes: new Map([['pv', 'native-snapshot']]) },
    new AbortController().signal,
  );
}

it.each<[string, SavedObject, Partial<SurveyInput>, string]>([
  ['a plain object', savedAs('configmaps', 'a', {}, { annotations: { team: 'a' } }), {}, 'direct'],
  [
    'an object with hooks',
    savedAs(
      'deployments.apps',
      'a',
      {},
      { annotations: { 'velero.io/a': '', 'post.hook.restore.velero.io/command': 'x' } },
    ),
    {},
    'velero',
  ],
  ['a claim of a snapshot', savedAs('persistentvolumeclaims', 'a', { spec: { volumeName: 'pv' } }), {}, 'velero'],
  ['its volume', savedAs('persistentvolumes', 'pv'), {}, 'velero'],
  ['its volume, where we make them', savedAs('persistentvolumes', 'pv'), { ownVolumes: true }, 'direct'],
  ['a finished pod', savedAs('pods', 'a', { status: { phase: 'Succeeded' } }), {}, 'leave'],
  [
    'an old token',
    savedAs(
      'secrets',
      'web-token-x7k2p',
      { type: 'kubernetes.io/service-account-token' },
      { annotations: { 'kubernetes.io/service-account.name': 'web' } },
    ),
    {},
    'leave',
  ],
  ['anything, where only Velero can', savedAs('configmaps', 'a'), { onlyVelero: 'a reason' }, 'velero'],
])('the engine is chosen for %s', async (_what, saved, change, expected) => {
  expect((await shared([saved], change)).objects.map(({ engine, action }) => engine ?? action)).toEqual([expected]);
});

it.each<[string, string, object, readonly string[], string]>([
  ['patch serviceaccounts', 'serviceaccounts', {}, [], 'velero'],
  ['escalate roles', 'roles.rbac.authorization.k8s.io', {}, [], 'velero'],
  ['escalate clusterroles', 'clusterroles.rbac.authorization.k8s.io', {}, [], 'velero'],
  ['bind clusterroles', 'clusterrolebindings.rbac.authorization.k8s.io', {}, [], 'velero'],
  ['patch widgets', 'widgets', { status: {} }, ['*'], 'velero'],
  ['patch widgets', 'widgets', { status: {} }, [], 'direct'],
  ['patch widgets', 'widgets', {}, ['*'], 'direct'],
])(
  'without the right to %s, %s with %j and the status of %j go by %s',
  async (right, resource, rest, restoreStatus, engine) => {
    cluster.allows = (asked) => asked !== right;
    expect((await shared([savedAs(resource, 'a', rest)], { restoreStatus })).objects).toMatchObject([{ engine }]);
  },
);

it('plugins that change restored objects leave everything to Velero, unless the direct engine is asked for', async () => {
  const plugin = (name: string, namespace: string, type: string) =>
    cluster.add(kinds.configMap, objectOf(name, {}, { namespace, labels: { plugin: type } }));
  plugin('images', 'velero', 'RestoreItemAction');
  plugin('backups', 'velero', 'BackupItemAction');
  plugin('tenant', 'shop', 'RestoreItemAction');
  const saved = [savedAs('configmaps', 'a', {}, { ownerReferences: [{}] }), savedAs('configmaps', 'b')];
  expect((await shared(saved)).share).toMatchObject({ whole: expect.stringMatching(/by images$/), owned: 0 });
  expect((await shared(saved, { engine: 'direct' })).share).toMatchObject({ whole: null, owned: 1 });
});

it('no rights are asked for where Velero restores everything', async () => {
  cluster.allows = () => {
    throw new Error('asked');
  };
  for (const change of [{ engine: 'velero' }, { onlyVelero: 'a reason' }] as const)
    expect((await shared([savedAs('configmaps', 'a')], change)).share).toMatchObject({ velero: 1 });
});

it('whatever pods need or are limited by comes before them', () => {
  const needed = [
    'volumeattributesclasses.storage.k8s.io',
    'csidrivers.storage.k8s.io',
    'volumesnapshotclasses.snapshot.storage.k8s.io',
    'priorityclasses.scheduling.k8s.io',
    'runtimeclasses.node.k8s.io',
    'ingressclasses.networking.k8s.io',
    'deviceclasses.resource.k8s.io',
    ...['roles', 'clusterroles', 'clusterrolebindings'].map((kind) => `${kind}.rbac.authorization.k8s.io`),
    'limitranges',
    'networkpolicies.networking.k8s.io',
    'poddisruptionbudgets.policy',
    'endpoints',
    'endpointslices.discovery.k8s.io',
    'services',
  ];
  expect([...needed, 'pods'].filter((resource) => !isNeededFirst(resource))).toEqual(['pods']);
});

it('custom kinds come after workloads however their groups are called, and admission after both', () => {
  const admission = ['validating', 'mutating'].flatMap((how) =>
    ['webhookconfigurations', 'admissionpolicies', 'admissionpolicybindings'].map(
      (kind) => `${how}${kind}.admissionregistration.k8s.io`,
    ),
  );
  const order = [['pods', 'jobs.batch'], ['clonesets.apps.kruise.io', 'gateways.gateway.networking.k8s.io'], admission];
  const waves = buildWaves(
    order
      .toReversed()
      .flat()
      .map((resource) => plannedAs(resource, 'a')),
    [],
  );
  expect(waves.map(({ objects }) => objects.map(({ resource }) => resource))).toEqual(order);
});

it('calls begin at the first width, and one that is throttled is given up after two minutes', async () => {
  const pace = new TestPace();
  const lanes = new AdaptiveWritePool(pace);
  let begun = 0;
  const seen = await Promise.all(
    Array.from({ length: 3 * initialConcurrency.limit }, () =>
      lanes.call(() => {
        begun += 1;
        return new Promise((resolve) => setImmediate(() => resolve(begun)));
      }),
    ),
  );
  expect(seen.slice(0, 2)).toEqual([initialConcurrency.limit, initialConcurrency.limit + 2]);
  const throttled = new RekindleError('throttled', 'busy', { details: { retryAfterSeconds: 40 } });
  await expect(lanes.call(() => Promise.reject(throttled))).rejects.toBe(throttled);
  expect(pace.now() - pace.began()).toBe(160_000);
});
