/** What a restore would do with each object, and the reason that the plan tells for it. */
import { beforeEach, describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject, MergePatch } from '../../../../../activities/kubernetes/api/port.ts';
import type { RestoreSelectionInput } from '../../../../../activities/restore/core/contract.ts';
import { LiveKinds, resourceOf } from '../../../../../activities/restore/core/live-kinds.ts';
import type { SavedObject } from '../../../../../activities/restore/core/saved-objects.ts';
import { summarize } from '../../../../../activities/restore/core/saved-objects.ts';
import { planObjects } from '../../../../../activities/restore/plan/plan-objects.ts';
import { type BackupMethod, parseNativeSnapshots } from '../../../../../activities/velero/api/volume-infos.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';

const configMap: Kind = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const all = [configMap, kinds.definition, kinds.statefulSet, kinds.volume, kinds.pod, kinds.namespace];

let cluster: FakeKubernetes;
beforeEach(() => {
  cluster = new FakeKubernetes();
  // Kinds that a cluster serves are those that the fake has an object of.
  for (const kind of all) cluster.add(kind, { metadata: { name: 'other', namespace: 'elsewhere' } });
});

function saved(kind: Kind, name: string, rest: object = {}, metadata: object = {}): SavedObject {
  const namespace = kind.namespaced ? 'shop' : null;
  const object = { apiVersion: kind.apiVersion, kind: kind.kind, metadata: { name, ...metadata }, ...rest };
  return { resource: resourceOf(kind), namespace, name, object: object as KubernetesObject };
}

/** `live`: how the cluster has the object; null: it has none. */
function there(kind: Kind, name: string, live: object, namespace = 'shop'): void {
  cluster.add(kind, { metadata: { name, ...(kind.namespaced && { namespace }) }, ...live });
}

async function planned(
  objects: readonly SavedObject[],
  options: Partial<RestoreSelectionInput> = {},
  volumes: Readonly<Record<string, BackupMethod>> = {},
) {
  const live = await LiveKinds.of(cluster, new AbortController().signal);
  const chosen = { existing: 'keep' as const, namespaceMapping: {}, modifiers: [], ...options };
  return planObjects(objects, {
    cluster,
    live,
    volumes: new Map(Object.entries(volumes)),
    options: chosen,
    returning: new Set(),
  });
}
const reasons = async (...given: Parameters<typeof planned>) =>
  (await planned(...given)).objects.map(({ action, why }) => (why === undefined ? action : `${action}: ${why}`));

describe('a change that the API refuses', () => {
  const changed = async (kind: Kind, refusal: string, existing: 'update' | 'recreate', spec: object = {}) => {
    there(kind, 'x', { spec: { ...spec, a: 1 } });
    cluster.refusePatch = () => refusal;
    return (await reasons([saved(kind, 'x', { spec: { ...spec, a: 2 } })], { existing }))[0];
  };

  it.each<[string, Kind, string, 'update' | 'recreate', string, object?]>([
    [
      'is a conflict',
      configMap,
      'spec.a: field is immutable',
      'update',
      'conflict: the API server rejects the update because a field is immutable',
    ],
    [
      'is one for another reason',
      configMap,
      'a policy says no',
      'update',
      'conflict: the API server rejects the update',
    ],
    [
      'lets the object be made anew where that was asked for',
      configMap,
      'updates are Forbidden',
      'recreate',
      'recreate: the API server rejects the update because a field is immutable',
    ],
    [
      'never deletes a definition, and all objects with it',
      kinds.definition,
      'no',
      'recreate',
      'conflict: the API server rejects the update, and customresourcedefinitions.apiextensions.k8s.io are never deleted and recreated',
    ],
    [
      'never deletes a StatefulSet that would take its claims along',
      ...([
        kinds.statefulSet,
        'no',
        'recreate',
        'conflict: the API server rejects the update, and deleting it would delete its PVCs',
      ] as const),
      { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } },
    ],
    [
      'deletes one that keeps them',
      ...([kinds.statefulSet, 'no', 'recreate', 'recreate: the API server rejects the update'] as const),
      { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } },
    ],
  ])('%s', async (_what, kind, refusal, existing, reason, spec) => {
    expect(await changed(kind, refusal, existing, spec)).toBe(reason);
  });

  it('was tried with exactly what differs', async () => {
    const tried: MergePatch[] = [];
    cluster.refusePatch = (body) => {
      tried.push(body);
      return null;
    };
    there(configMap, 'x', { data: { a: '1', b: '2', same: 's' }, immutable: true });
    await planned([saved(configMap, 'x', { data: { a: '1', c: '3', same: 's' } }, { labels: { l: 'm' } })], {
      existing: 'update',
    });
    expect(tried).toEqual([
      { data: { b: null, c: '3' }, immutable: null, metadata: { labels: { l: 'm' }, annotations: {} } },
    ]);
  });
});

describe('a volume object', () => {
  const volume = (policy: string) => [saved(kinds.volume, 'pv', { spec: { persistentVolumeReclaimPolicy: policy } })];
  it.each<[BackupMethod, string, string]>([
    ['csi-snapshot', 'Retain', 'leave: its PVC gets a new volume, filled from the backup'],
    ['file-system', 'Retain', 'leave: its PVC gets a new volume, filled from the backup'],
    ['none', 'Delete', 'leave: its PVC gets a new, empty volume'],
    ['none', 'Retain', 'create'],
    ['native-snapshot', 'Delete', 'create'],
  ])('with %s and the policy %s', async (data, policy, reason) => {
    expect(await reasons(volume(policy), {}, { pv: data })).toEqual([reason]);
  });

  it('that is in use gets another name for a mapped namespace', async () => {
    there(kinds.volume, 'pv', {});
    const native = { pv: 'native-snapshot' } as const;
    expect(await reasons(volume('Delete'), { namespaceMapping: { shop: 'copy' } }, native)).toEqual([
      expect.stringMatching(/^leave: .*in use/),
    ]);
    expect(await reasons(volume('Delete'), {}, native)).toEqual(['same']);
  });
});

describe('an object', () => {
  const rule = [{ conditions: { groupResource: 'configmaps' } }];

  it('is looked for by its name and namespace in the cluster', async () => {
    there(configMap, 'x', {}, 'copy');
    there(kinds.namespace, 'copy', {});
    const { objects } = await planned([saved(configMap, 'x'), saved(kinds.namespace, 'shop')], {
      namespaceMapping: { shop: 'copy' },
    });
    expect(objects).toMatchObject([
      { action: 'same', from: 'shop', namespace: 'copy', name: 'x' },
      { action: 'same', from: null, namespace: null, name: 'copy' },
    ]);
  });

  it('that a modifier changes is not compared with the saved one', async () => {
    there(configMap, 'x', {});
    const objects = [saved(configMap, 'x')];
    expect(await reasons(objects, { modifiers: rule })).toEqual([expect.stringMatching(/^keep: .*modifier/)]);
    expect(await reasons(objects, { modifiers: rule, existing: 'update' })).toEqual([
      expect.stringMatching(/^update: .*modifier/),
    ]);
    expect(await reasons([saved(configMap, 'y')], { modifiers: rule })).toEqual(['create']);
  });

  it('that is finished is left out beside others of its kind; one with data from its files comes back with its pod', async () => {
    const owned = {
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'r', uid: 'u', controller: true }],
    };
    const pods = [
      saved(kinds.pod, 'a', { status: { phase: 'Succeeded' } }),
      saved(kinds.pod, 'b', {}, owned),
      saved(kinds.pod, 'c'),
    ];
    expect(await reasons(pods)).toEqual(['leave: it is finished', 'create', 'create']);
    expect(await planned(pods.slice(1, 2))).toMatchObject({ excludedResources: ['pods'] });
    expect(await planned(pods.slice(1, 2), {}, { pv: 'file-system' })).toMatchObject({
      excludedResources: [],
      objects: [{ action: 'create' }],
    });
  });

  it('has its place in the order of kind, namespace and name, and a kind that is not served is excluded', async () => {
    const widget: Kind = { apiVersion: 'example.org/v1', kind: 'Widget', plural: 'widgets', namespaced: true };
    const { objects, excludedResources } = await planned([
      saved(widget, 'a'),
      saved(configMap, 'b'),
      saved(configMap, 'a'),
    ]);
    expect(objects.map(({ resource, name }) => `${resource} ${name}`)).toEqual([
      'configmaps a',
      'configmaps b',
      'widgets.example.org a',
    ]);
    expect(excludedResources).toEqual(['widgets.example.org']);
    expect(objects[2]?.why).toContain('does not serve widgets.example.org');
  });
});

it('a summary counts all objects, and names ten of each action with three of their differences', () => {
  const one = { resource: 'configmaps', kind: 'ConfigMap', from: 'a', namespace: 'a', action: 'keep' } as const;
  const many = Array.from({ length: 11 }, (_, index) => ({ ...one, name: `c${index}` }));
  const volume = { ...one, kind: 'PersistentVolume', namespace: null, name: 'pv', action: 'update' } as const;
  const { counts, samples } = summarize([
    { ...one, name: 'x', why: 'it is there', differs: ['a', 'b', 'c', 'd'] },
    ...many,
    volume,
  ]);
  expect([counts.keep, counts.update, counts.create]).toEqual([12, 1, 0]);
  expect(samples.keep).toHaveLength(10);
  expect(samples.keep.slice(0, 2)).toEqual(['ConfigMap a/x (it is there; a, b, c)', 'ConfigMap a/c0']);
  expect(samples.update).toEqual(['PersistentVolume pv']);
});

it('the snapshots of the cloud in a backup are those that were taken, with what is known of their volumes', () => {
  const info = (pvName: string, nativeSnapshotInfo: unknown, more: object = {}) => ({
    ...{ pvName, backupMethod: 'NativeSnapshot', result: 'succeeded', nativeSnapshotInfo },
    ...more,
  });
  const whole = { snapshotHandle: 'snap-1', volumeType: 'io2', volumeAZ: 'us-east-1a', iops: '4000' };
  const infos = [
    info('a', whole),
    info('b', { snapshotHandle: 'snap-2', iops: '0' }),
    info('c', { snapshotHandle: '' }),
    info('d', undefined),
    info('e', whole, { result: 'failed' }),
    info('f', whole, { backupMethod: 'CSISnapshot' }),
    { nativeSnapshotInfo: whole },
  ];
  expect([...parseNativeSnapshots(JSON.stringify(infos), 'f')]).toEqual([
    ['a', { snapshotId: 'snap-1', type: 'io2', iops: 4000, zone: 'us-east-1a' }],
    ['b', { snapshotId: 'snap-2', type: 'gp3', iops: null, zone: null }],
  ]);
  expect(parseNativeSnapshots(null, 'f').size).toBe(0);
});
