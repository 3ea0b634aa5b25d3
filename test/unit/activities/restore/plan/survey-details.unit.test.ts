/** What a survey selects, and what it reports of claims, volumes, ports and namespaces. */

import { beforeEach, describe, expect, it } from 'vitest';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { SurveyInput } from '../../../../../activities/restore/core/contract.ts';
import { LiveKinds } from '../../../../../activities/restore/core/live-kinds.ts';
import { readNamespaceStates } from '../../../../../activities/restore/plan/namespaces.ts';
import { selectObjects } from '../../../../../activities/restore/plan/select-objects.ts';
import { surveyRestore } from '../../../../../activities/restore/survey/survey.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';
import { objectOf, plannedAs, savedAs } from '../apply/objects-of.ts';

const zoneLabel = 'topology.kubernetes.io/zone';
const service: Kind = { apiVersion: 'v1', kind: 'Service', plural: 'services', namespaced: true };
let world: SavedBackup;

beforeEach(() => {
  world = new SavedBackup();
  for (const kind of [kinds.claim, kinds.volume, kinds.namespace, kinds.pod, service])
    world.cluster.add(kind, objectOf('other', { spec: {} }, { namespace: kind.namespaced ? 'other' : undefined }));
  world.cluster.add(kinds.node, {
    metadata: { name: 'node', labels: { [zoneLabel]: 'a' } },
    spec: {},
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
});

const survey = (change: Partial<SurveyInput> = {}) =>
  surveyRestore(world.deps, {
    ...place,
    lists,
    backup: 'nightly',
    namespaces: ['shop'],
    resources: null,
    selector: null,
    namespaceMapping: {},
    existing: 'keep',
    modifiers: [],
    ...change,
  });

function saveClaim(name: string, backupMethod: string, live: object | null = null): void {
  const pvName = `pv-${name}`;
  world.save(
    kinds.claim,
    objectOf(name, { spec: { volumeName: pvName, storageClassName: 'gone' }, status: { phase: 'Bound' } }),
  );
  world.save(
    kinds.volume,
    { metadata: { name: pvName, labels: { [zoneLabel]: 'a' } }, spec: { persistentVolumeReclaimPolicy: 'Delete' } },
    live,
  );
  world.volumes = JSON.stringify([
    ...JSON.parse(world.volumes),
    { pvName, backupMethod, nativeSnapshotInfo: { snapshotHandle: `snap-${name}` } },
  ]);
}

it('volumes are made for snapshots whose PersistentVolume is gone, with the labels of their namespace', async () => {
  world.save(kinds.namespace, { metadata: { name: 'shop', labels: { team: 'a' } } });
  saveClaim('lost', 'NativeSnapshot');
  expect(await survey({ ownVolumes: true, engine: 'direct' })).toMatchObject({
    volumeCount: 1,
    volumes: [{ snapshotId: 'snap-lost', zone: 'a', type: 'gp3', iops: null, namespace: { labels: { team: 'a' } } }],
    claims: [],
    claimsWithData: 1,
    engines: { whole: null },
    expected: { claims: 1, workloads: 0 },
  });
  // Velero then restores all volumes, and none may be created twice.
  saveClaim('there', 'NativeSnapshot', {});
  expect(await survey({ ownVolumes: true, engine: 'direct' })).toMatchObject({ volumeCount: 0, claimsWithData: 2 });
});

const released = { status: { phase: 'Released' } };
it.each<[string, object | null, Partial<SurveyInput>, readonly object[]]>([
  ['NativeSnapshot', null, { zones: { a: 'b' } }, [{ code: 'zone-without-nodes' }]],
  ['NativeSnapshot', released, {}, [{ code: 'volume-released', leaving: true }]],
  ['NativeSnapshot', { status: { phase: 'Failed' } }, {}, [{ code: 'volume-released' }]],
  ['NativeSnapshot', released, { namespaceMapping: { shop: 'copy' } }, []],
  ['CSISnapshot', released, { zones: { a: 'b' } }, [{ code: 'no-storage-class' }]],
  [
    'PodVolumeBackup',
    null,
    { namespaceMapping: { shop: 'copy' } },
    [{ code: 'no-storage-class', claim: 'copy/data', from: 'shop/data' }],
  ],
])('a claim saved by %s, with its volume %j and %j, meets %j', async (method, live, change, found) => {
  saveClaim('data', method, live);
  expect((await survey(change)).claims).toEqual(
    found.map((one) => ({ claim: 'shop/data', detail: expect.any(String), ...one })),
  );
});

it('ports count for Services that come back, the port for health checks among them', async () => {
  world.save(service, objectOf('plain', { spec: { ports: [{ port: 80 }] } }));
  world.save(service, objectOf('there', { spec: { ports: [{ nodePort: 30001 }] } }), {});
  world.save(service, objectOf('lost', { spec: { ports: [{ nodePort: 30002 }], healthCheckNodePort: 30001 } }));
  expect(await survey()).toMatchObject({
    nodePorts: { services: 1, taken: [expect.stringMatching(/shop\/lost.*30001.*shop\/there/)] },
    namespaces: [{ name: 'shop', state: 'absent', changes: 2 }],
  });
});

it('a kind that is asked for and cannot be restored is kept out of the Restore', async () => {
  world.save({ apiVersion: 'example.org/v1', kind: 'Widget', plural: 'widgets', namespaced: true }, objectOf('w'));
  for (const word of ['widgets', 'widgets.example.org'])
    expect(await survey({ resources: ['services', word, 'pods'] })).toMatchObject({
      includedResources: ['pods', 'services'],
      unservedKinds: ['widgets.example.org'],
    });
});

it('webhooks see a namespace with its live labels, or with the saved ones that it will get', async () => {
  const saved = ['shop', 'blog'].map((name) => savedAs('namespaces', name, {}, { labels: { from: name } }));
  world.cluster.add(kinds.namespace, { metadata: { name: 'blog', labels: { from: 'live' } } });
  const input = { cluster: 'prod', namespaceMapping: { shop: 'copy' } } as unknown as SurveyInput;
  const planned = [
    plannedAs('pods', 'a', { action: 'recreate' }),
    plannedAs('pods', 'a', { from: 'blog', action: 'update' }),
  ];
  const { labels, states } = await readNamespaceStates(world.deps, input, planned, [...saved, savedAs('pods', 'shop')]);
  const key = 'kubernetes.io/metadata.name';
  expect([...labels.values()]).toEqual([
    { from: 'live', [key]: 'blog' },
    { from: 'shop', [key]: 'copy' },
  ]);
  expect(states).toMatchObject([{ changes: 1 }, { changes: 1 }]);
});

describe('a selection', () => {
  const all = { namespaces: null, resources: null, labelSelector: null };
  const ofCluster = (resource: string, name: string) => ({ ...savedAs(resource, name), namespace: null });
  const saved = [
    savedAs(
      'persistentvolumeclaims',
      'bound',
      { spec: { volumeName: 'pv-1' }, status: { phase: 'Bound' } },
      { labels: { app: 'a' } },
    ),
    savedAs('persistentvolumeclaims', 'pending', { spec: { volumeName: 'pv-2' } }),
    ...['pv-1', 'pv-2'].map((name) => ofCluster('persistentvolumes', name)),
    ...['shop', 'empty'].map((name) => ofCluster('namespaces', name)),
  ];

  it.each([
    [{}, 'bound pending pv-1 pv-2 shop empty'],
    [{ namespaces: ['shop'] }, 'bound pending pv-1 shop'],
    [{ resources: ['persistentvolumeclaims'] }, 'bound pending shop'],
    [{ resources: ['namespaces'] }, 'shop empty'],
    [{ labelSelector: { matchLabels: { app: 'a' } } }, 'bound pv-1 shop'],
  ])('of %j is %s', (change, names) => {
    expect(selectObjects(saved, { ...all, ...change }).map(({ name }) => name)).toEqual(names.split(' '));
  });

  it('never takes events, attachments or the records of Velero', () => {
    const ofVelero = ['backups', 'restores', 'resticrepositories', 'backuprepositories'].map(
      (kind) => `${kind}.velero.io`,
    );
    const never = [
      'events',
      'events.events.k8s.io',
      'csinodes.storage.k8s.io',
      'volumeattachments.storage.k8s.io',
      ...ofVelero,
    ];
    expect(
      selectObjects(
        never.map((resource) => savedAs(resource, 'a')),
        all,
      ),
    ).toEqual([]);
  });
});

it.each([
  [4, 4],
  [5, 1],
])(
  'objects of %i namespaces are read in %i lists, and one that is being deleted is not there',
  async (count, reads) => {
    const { cluster } = world;
    const wanted = Array.from({ length: count }, (_, index) => ({ namespace: `n${index}`, name: 'a' }));
    for (const metadata of wanted) cluster.add(kinds.pod, { metadata });
    cluster.edit(kinds.pod, { namespace: 'n0', name: 'a' }, { metadata: { deletionTimestamp: 'now' } });
    const asked: unknown[] = [];
    const list = cluster.list.bind(cluster);
    cluster.list = (kind, scope) => {
      asked.push(scope);
      return list(kind, scope);
    };
    const live = await LiveKinds.of(cluster, world.pace.signal());
    expect(await live.judge('pods', wanted, (_one, found) => found !== null)).toEqual(
      wanted.map((_, index) => index > 0),
    );
    expect(asked).toHaveLength(reads);
    expect(await live.find('pods', 'n0', 'a')).toBeNull();
    expect(await live.find('pods', 'n1', 'a')).toMatchObject({ metadata: wanted[1] });
  },
);
