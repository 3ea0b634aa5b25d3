/** What a restore does not take from a backup although it was selected, and what a label selector takes. */
import { describe, expect, it } from 'vitest';
import { parseSelector, selects } from '../../../../../activities/kubernetes/api/label-selector.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { changedNodePorts } from '../../../../../activities/restore/plan/created-object.ts';
import { findLostOwners } from '../../../../../activities/restore/plan/definitions.ts';
import { excludedKinds, getSkipReason } from '../../../../../activities/restore/transform/skipped-objects.ts';
import { mentions } from '../../../../../activities/restore/verify/verify-objects.ts';

function saved(resource: string, metadata: object = {}, rest: object = {}): SavedObject {
  const object = { metadata: { name: 'web', namespace: 'shop', ...metadata }, ...rest } as KubernetesObject;
  return { resource, namespace: 'shop', name: object.metadata.name, object };
}

const by = (kind: string, controller = true) => ({ ownerReferences: [{ kind, name: 'x', uid: 'u', controller }] });

describe('an object of a backup', () => {
  it.each<[string, SavedObject, RegExp]>([
    ['a pod that has ended well', saved('pods', {}, { status: { phase: 'Succeeded' } }), /finished/],
    ['a pod that has failed', saved('pods', {}, { status: { phase: 'Failed' } }), /finished/],
    ['a static pod', saved('pods', { annotations: { 'kubernetes.io/config.mirror': 'x' } }), /kubelet/],
    ['a pod of a ReplicaSet', saved('pods', by('ReplicaSet')), /its ReplicaSet recreates it/],
    ['a job of a CronJob', saved('jobs.batch', by('CronJob')), /its CronJob recreates it/],
    ['a job that is done', saved('jobs.batch', {}, { status: { completionTime: 'noon' } }), /finished/],
    ['a ReplicaSet of a Deployment', saved('replicasets.apps', by('Deployment')), /its Deployment recreates it/],
    ['a revision', saved('controllerrevisions.apps', by('StatefulSet')), /its StatefulSet recreates it/],
    [
      'an address that a Service had',
      saved('ipaddresses.networking.k8s.io', {
        labels: { 'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io' },
      }),
      /Kubernetes creates/,
    ],
    [
      'an API of the API server itself',
      saved('apiservices.apiregistration.k8s.io', { labels: { 'kube-aggregator.kubernetes.io/automanaged': 'true' } }),
      /Kubernetes creates/,
    ],
    ['the authority of the cluster', saved('configmaps', { name: 'kube-root-ca.crt' }), /Kubernetes creates/],
    ['a snapshot', saved('volumesnapshots.snapshot.storage.k8s.io'), /new snapshot/],
    ['the content of a snapshot', saved('volumesnapshotcontents.snapshot.storage.k8s.io'), /new snapshot/],
  ])('is left to others: %s', (_which, object, why) => {
    expect(getSkipReason(object, { usesCsiSnapshots: false })).toMatch(why);
  });

  it.each<[string, SavedObject]>([
    ['a pod that nobody makes', saved('pods', {}, { status: { phase: 'Running' } })],
    ['a pod that is owned and not made', saved('pods', by('Cluster', false))],
    ['a job of a person', saved('jobs.batch', {}, { status: { active: 1 } })],
    ['a ReplicaSet of a person', saved('replicasets.apps')],
    ['a ConfigMap', saved('configmaps')],
    ['an address of a person', saved('ipaddresses.networking.k8s.io')],
    ['an API that something else serves', saved('apiservices.apiregistration.k8s.io')],
    ['a Deployment, whoever made it', saved('deployments.apps', by('Shop'))],
  ])('comes back: %s', (_which, object) => {
    expect(getSkipReason(object, { usesCsiSnapshots: false })).toBeNull();
  });

  it('that is a snapshot comes back where volumes are filled from snapshots', () => {
    const snapshot = saved('volumesnapshots.snapshot.storage.k8s.io');
    expect(getSkipReason(snapshot, { usesCsiSnapshots: true })).toBeNull();
  });

  it('takes its kind out of the restore only together with all others of the kind', () => {
    const objects = [saved('pods', by('Job')), saved('pods'), saved('jobs.batch', by('CronJob')), saved('secrets')];
    expect(excludedKinds(objects, (one) => getSkipReason(one, { usesCsiSnapshots: false }))).toEqual(['jobs.batch']);
  });
});

describe('a label selector', () => {
  it.each<[string, Record<string, string>, boolean]>([
    ['tier in (a,b)', {}, false],
    ['tier in ( a , b )', { tier: 'b' }, true],
    ['tier notin (a, b)', { tier: 'b' }, false],
    ['tier notin (a, b)', { tier: 'c' }, true],
    ['tier notin (a, b)', {}, true],
    ['tier', { tier: '' }, true],
    ['tier', {}, false],
    ['! tier', {}, true],
    ['tier = a', { tier: 'a' }, true],
    ['tier!=a', { tier: 'a' }, false],
    ['tier=a,app=x', { tier: 'a', app: 'y' }, false],
  ])('%s with %j is %s', (text, labels, fits) => {
    expect(selects(parseSelector(text) ?? { matchLabels: { never: 'read' } }, labels)).toBe(fits);
  });

  it('by an object wants every label and every expression of it', () => {
    const selector = {
      matchLabels: { app: 'x', tier: 'a' },
      matchExpressions: [{ key: 'zone', operator: 'Exists' } as const],
    };
    expect(selects(selector, { app: 'x', tier: 'a', zone: '1' })).toBe(true);
    expect(selects(selector, { app: 'x', tier: 'a' })).toBe(false);
    expect(selects(selector, { app: 'x', zone: '1' })).toBe(false);
    expect(selects(selector)).toBe(false);
  });
});

describe('a sentence of Velero', () => {
  it.each([
    ['error restoring pods/shop/web: denied', true],
    ['could not restore, Pod "web" already exists', true],
    ['web', true],
    ['it failed for web.', true],
    ['it failed for web. It was denied', true],
    ['error restoring pods/shop/web-2: denied', false],
    ['error restoring pods/shop/my-web: denied', false],
    ['no answer from web.example.org', false],
  ])('%s is of the object web: %s', (text, is) => {
    expect(mentions(text, 'web')).toBe(is);
  });

  it('takes a dot in a name for nothing else', () => {
    expect([mentions('about a.b', 'a.b'), mentions('about axb', 'a.b')]).toEqual([true, false]);
  });
});

describe('what an object has lost on its way', () => {
  const owned = (...names: string[]) =>
    saved('secrets', { ownerReferences: names.map((name) => ({ kind: 'Certificate', name, uid: 'u' })) });

  it('are owners by kind and name, whatever their uid, unless a controller takes the object back', () => {
    const bare = saved('secrets').object;
    expect(findLostOwners('secrets', owned('a', 'b').object, owned('b').object)).toEqual([
      'metadata.ownerReferences[Certificate a]',
    ]);
    expect(findLostOwners('secrets', bare, owned('a').object)).toEqual([]);
    for (const resource of ['pods', 'replicasets.apps', 'controllerrevisions.apps']) {
      expect(findLostOwners(resource, owned('a').object, bare)).toEqual([]);
    }
  });

  it('are node ports, by port and protocol', () => {
    const service = (...ports: object[]) => saved('services', {}, { spec: { ports } }).object;
    const both = service({ port: 53, protocol: 'UDP', nodePort: 30053 }, { port: 53, nodePort: 30054 });
    expect(changedNodePorts(both, both)).toEqual([]);
    const other = service({ port: 53, protocol: 'TCP', nodePort: 30054 }, { port: 53, protocol: 'UDP', nodePort: 1 });
    expect(changedNodePorts(both, other)).toEqual(['spec.ports[0].nodePort']);
    expect(changedNodePorts(service({ port: 80 }), service({ port: 80, nodePort: 1 }))).toEqual([]);
    expect(changedNodePorts(both, saved('services').object)).toHaveLength(2);
  });
});
