import { beforeEach, expect, it } from 'vitest';
import { kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { createVolumeSetActivities } from '../../../../activities/volume-sets/activities.ts';
import { FakeKubernetes } from '../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const namespace = 'shop';
/** Each PVC with its pod. */
const pvcs = { data: 'db-0', wal: 'db-0', files: 'web-0' };
let cluster: FakeKubernetes;
let moves: object[];

beforeEach(() => {
  cluster = new FakeKubernetes();
  for (const name of ['us-east-1a', 'us-east-1b'])
    cluster.add(kinds.node, { metadata: { name, labels: { 'topology.kubernetes.io/zone': name } }, spec: {} });
  moves = Object.entries(pvcs).map(([name, set]) => {
    const claimUid = cluster.add(kinds.claim, { metadata: { namespace, name }, spec: { volumeName: name } }).metadata
      .uid;
    const volumeOn = (volumeHandle) => ({
      metadata: { name },
      spec: {
        csi: { driver: 'ebs.csi.aws.com', volumeHandle },
        claimRef: { namespace, name, uid: claimUid },
        persistentVolumeReclaimPolicy: 'Delete',
      },
    });
    const oldUid = cluster.add(kinds.volume, volumeOn(`old-${name}`)).metadata.uid;
    return {
      namespace,
      name,
      set,
      claimUid,
      bind: 'swap-pv',
      source: { kind: 'ebs-snapshot' },
      volumeId: `new-${name}`,
      oldPv: { name, uid: oldUid },
      newPv: {
        definition: { ...volumeOn(''), spec: { ...volumeOn('').spec, persistentVolumeReclaimPolicy: 'Retain' } },
        formerPolicy: 'Delete',
      },
    };
  });
});

async function move() {
  const sets = ['db-0', 'web-0'].map((id) => ({
    id,
    zone: 'us-east-1a',
    holds: [],
    pvcs: moves.filter(({ set }) => set === id),
  }));
  const { bindVolumeSets } = createVolumeSetActivities({
    clusters: cluster.clusters,
    regions: { region() {} },
    pace: new TestPace(),
  });
  const outcomes = await bindVolumeSets({ cluster: 'prod', recoveryId: 'r1', workflowId: 'w1', sets });
  return outcomes.flatMap(({ message }, index) => (message ? { set: sets[index].id, cause: message } : []));
}

function listHandles() {
  return Promise.all(
    Object.keys(pvcs).map(async (name) => (await cluster.read(kinds.volume, { name })).spec.csi.volumeHandle),
  );
}

it('gives each PV its own new volume, and a retry replaces none again', async () => {
  expect(await move()).toEqual([]);
  expect(await listHandles()).toEqual(['new-data', 'new-wal', 'new-files']);
  const swapped = await cluster.list(kinds.volume);
  expect(await move()).toEqual([]);
  expect(await cluster.list(kinds.volume)).toEqual(swapped);
});

it.each([
  ['recreated', kinds.claim, { metadata: { namespace, name: 'wal' }, spec: { volumeName: 'wal' } }],
  [
    'attached to us-east-1b',
    kinds.attachment,
    {
      metadata: { name: 'wal' },
      spec: { nodeName: 'us-east-1b', source: { persistentVolumeName: 'wal' } },
      status: { attached: true },
    },
  ],
])('leaves all PVCs of a pod if one was %s, and moves the others', async (cause, kind, object) => {
  cluster.add(kind, object);
  expect(await move()).toEqual([{ set: 'db-0', cause: expect.stringContaining(cause) }]);
  expect(await listHandles()).toEqual(['old-data', 'old-wal', 'new-files']);
});
