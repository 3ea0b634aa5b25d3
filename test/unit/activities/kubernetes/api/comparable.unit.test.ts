/** What of an object must be as it was saved, and where two objects differ. */
import { describe, expect, it } from 'vitest';
import { comparable, differences } from '../../../../../activities/kubernetes/api/compare-objects.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../../../../../activities/kubernetes/api/objects.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { zoneOfVolume } from '../../../../../activities/kubernetes/volumes/volume-state.ts';
import type { PlannedObject } from '../../../../../activities/restore/core/contract.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { findClaimProblems } from '../../../../../activities/restore/plan/claim-findings.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const object = (rest: object, metadata: object = {}) =>
  ({ metadata: { name: 'x', ...metadata }, ...rest }) as KubernetesObject;

describe('an annotation is compared', () => {
  it.each<[string, boolean]>([
    ['team', true],
    ['example.com/velero.io/x', true],
    ['deployment.kubernetes.io/revision', false],
    ['deployment.kubernetes.io/revision-history', false],
    ['deprecated.daemonset.template.generation', false],
    ['deprecated.daemonset.template.generation-of-mine', true],
    ['control-plane.alpha.kubernetes.io/leader', false],
    ['control-plane.alpha.kubernetes.io/leader-of-mine', true],
    ['kubectl.kubernetes.io/last-applied-configuration', false],
    ['kubectl.kubernetes.io/restartedAt', true],
    ['pv.kubernetes.io/bind-completed', false],
    ['volume.kubernetes.io/selected-node', false],
    ['volume.beta.kubernetes.io/storage-provisioner', false],
    ['velero.io/backup-name', false],
    ['backup.velero.io/backup-volumes', false],
    ['rekindle.io/hold', false],
    ['kubernetes.io/service-account.uid', false],
    ['kubernetes.io/service-account.name', true],
  ])('%s: %s', (name, compared) => {
    const { annotations } = comparable('configmaps', object({}, { annotations: { [name]: 'x' } }));
    expect(Object.keys(annotations as object)).toEqual(compared ? [name] : []);
  });
});

describe('what is compared', () => {
  it('of labels is all but those of Velero and of the namespace itself', () => {
    const labels = {
      'velero.io/restore-name': 'r',
      'kubernetes.io/metadata.name': 'x',
      'my.velero.io/x': 'y',
      'kubernetes.io/metadata.name-of-mine': 'z',
    };
    expect(comparable('namespaces', object({ spec: {} }, { labels, annotations: { a: 'b' } }))).toEqual({
      labels: { 'my.velero.io/x': 'y', 'kubernetes.io/metadata.name-of-mine': 'z' },
    });
  });

  it.each([
    'persistentvolumes',
    'pods',
    'jobs.batch',
    'leases.coordination.k8s.io',
    'volumesnapshots.snapshot.storage.k8s.io',
    'volumesnapshotcontents.snapshot.storage.k8s.io',
  ])('of %s is nothing: another system makes their content', (resource) => {
    expect(comparable(resource, object({ spec: { a: 1 } }, { labels: { a: 'b' } }))).toEqual({});
  });

  it.each<[string, object, object]>([
    ['serviceaccounts', { secrets: [{ name: 'token' }], imagePullSecrets: [] }, { imagePullSecrets: [] }],
    ['secrets', { type: 'kubernetes.io/service-account-token', data: { token: 'x' } }, { type: expect.any(String) }],
    ['secrets', { type: 'Opaque', data: { a: 'x' } }, { type: 'Opaque', data: { a: 'x' } }],
    ['persistentvolumeclaims', { spec: { volumeName: 'pv', accessModes: [] } }, { spec: { accessModes: [] } }],
    [
      'services',
      { spec: { clusterIPs: ['::1'], healthCheckNodePort: 1, ports: [{ port: 80, nodePort: 2 }] } },
      { spec: { ports: [{ port: 80 }] } },
    ],
    ['services', { spec: { clusterIP: 'None' } }, { spec: { clusterIP: 'None', ports: [] } }],
    ['configmaps', { data: { a: '1' }, status: { b: 1 }, apiVersion: 'v1', kind: 'K' }, { data: { a: '1' } }],
  ])('of %s %j is %j', (resource, rest, compared) => {
    expect(comparable(resource, object(rest))).toEqual({ labels: {}, annotations: {}, ...compared });
  });

  it('of a binding are its subjects, in the namespaces of the mapping', () => {
    const subjects = [{ kind: 'ServiceAccount', name: 's', namespace: 'a' }, { kind: 'User', name: 'jo' }, null];
    for (const resource of ['rolebindings', 'clusterrolebindings']) {
      const found = comparable(`${resource}.rbac.authorization.k8s.io`, object({ subjects, roleRef: 'r' }), { a: 'b' });
      expect(found).toMatchObject({ roleRef: 'r', subjects: [{ name: 's', namespace: 'b' }, { name: 'jo' }] });
      expect(found.subjects).toHaveLength(2);
    }
  });
});

describe('two values differ', () => {
  it.each<[unknown, unknown, readonly string[]]>([
    [{ a: [{ b: 1 }, { b: 2 }] }, { a: [{ b: 1 }, { b: 3 }] }, ['a[1].b']],
    [{ a: [1] }, { a: [1, 2] }, ['a']],
    [{ a: [], b: null, c: { d: [] } }, {}, []],
    [{ a: [0] }, {}, ['a']],
    [{ a: null }, { a: 0 }, ['a']],
    [{ b: 1, a: 1 }, { a: 2, b: 2 }, ['a', 'b']],
    ['x', 'y', ['']],
  ])('%j and %j at %j', (left, right, paths) => {
    expect(differences(left, right)).toEqual(paths);
  });

  it('at ten paths at most', () => {
    const fields = (value: number) => Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`f${at}`, value]));
    expect(differences(fields(1), fields(2))).toHaveLength(10);
  });
});

describe('the zone of a saved PersistentVolume', () => {
  const volume = (labels: object, ...expressions: object[]) =>
    ({
      metadata: { name: 'pv', labels },
      spec: { nodeAffinity: { required: { nodeSelectorTerms: [{}, { matchExpressions: expressions }] } } },
    }) as unknown as PersistentVolume;
  const key = 'topology.kubernetes.io/zone';
  const inZones = (...values: string[]) => ({ key, operator: 'In', values });

  it.each<[string, PersistentVolume, string | null]>([
    ['follows node affinity if the label disagrees', volume({ [key]: 'a' }, inZones('b')), 'b'],
    ['follows the label without a zone affinity', volume({ [key]: 'a' }), 'a'],
    ['ignores other affinity keys', volume({}, { ...inZones('x'), key: 'other' }, inZones('b')), 'b'],
    ['ignores an excluded zone', volume({}, { ...inZones('a'), operator: 'NotIn' }), null],
    ['is the first of several allowed zones', volume({}, inZones('a', 'b')), 'a'],
    ['is not known where nothing names it', { metadata: { name: 'pv' }, spec: {} } as PersistentVolume, null],
  ])('%s', (_what, saved, zone) => {
    expect(zoneOfVolume(saved)).toBe(zone);
  });
});

describe('what stands in the way of claims', () => {
  const entry = (resource: string, name: string, spec: object, namespace: string | null = 'a'): SavedObject => ({
    ...{ resource, namespace, name },
    object: { metadata: { name }, spec } as KubernetesObject,
  });
  const planned = (name: string, change: Partial<PlannedObject> = {}): PlannedObject => ({
    ...{ resource: 'persistentvolumeclaims', kind: 'PersistentVolumeClaim', from: 'a', namespace: 'b', name },
    ...{ action: 'create', ...change },
  });
  const { signal } = new AbortController();

  it('is looked for where a claim is created, and told with its name in the cluster', async () => {
    const cluster = new FakeKubernetes();
    cluster.add(kinds.storageClass, { metadata: { name: 'gp3' } });
    const saved = [
      entry('persistentvolumeclaims', 'data', { storageClassName: 'gp3', volumeName: 'pv' }),
      entry('persistentvolumeclaims', 'bare', {}),
      entry('configmaps', 'data', { storageClassName: 'x' }),
      entry('persistentvolumes', 'pv', { persistentVolumeReclaimPolicy: 'Delete' }, null),
    ];
    const objects = [
      planned('data'),
      planned('bare'),
      planned('kept', { action: 'keep' }),
      planned('data', { resource: 'configmaps' }),
    ];
    const found = await findClaimProblems(cluster, saved, objects, new Map([['pv', 'file-system']]), {
      remapped: false,
      listUsableZones: async () => [],
      signal,
    });
    expect(found).toEqual({ withData: 1, findings: [expect.objectContaining({ claim: 'b/bare', code: 'no-data' })] });
    expect(await findClaimProblems(cluster, saved, objects.slice(2), new Map(), { remapped: false, signal })).toEqual({
      withData: 0,
      findings: [],
    });
  });
});
