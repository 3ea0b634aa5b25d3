import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { veleroKinds } from '../../../../../activities/velero/api/objects.ts';
import { readBackupInventory } from '../../../../../activities/velero/backup/backup-inventory.ts';
import { fileCopies } from '../../../../../activities/velero/backup/saved-volumes.ts';
import { decide } from '../../../../../workflows/scenarios/cleanup/decide.ts';
import { pointsOf } from '../../../../../workflows/shared/restore-points/points.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const namespace = 'shop';
const day = (number: number) => new Date(Date.UTC(2026, 0, number)).toISOString();
const answered = (answer: unknown) => ({ kind: 'answer', answer });
const status = { phase: 'Completed', startTimestamp: day(19), completionTimestamp: day(19) };
const leftover = {
  kind: 'volume',
  id: 'vol-old',
  namespace,
  pvc: 'data',
  pvs: [],
  leftAt: day(5),
  recoveredAt: day(5),
};

async function readInventory(storageLocation: string) {
  const cluster = new FakeKubernetes();
  const metadata = { namespace, name: 'data', creationTimestamp: day(1) };
  cluster.add(kinds.claim, { metadata, spec: { volumeName: 'pv-new' } });
  cluster.add(kinds.volume, {
    metadata: { name: 'pv-new' },
    spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-new' } },
  });
  cluster.add(veleroKinds.backup, {
    metadata: { namespace: 'velero', name: 'nightly' },
    spec: { storageLocation },
    status,
  });
  return readBackupInventory(cluster, 'velero', Date.parse(day(20)), new AbortController().signal);
}

const withFiles = (owner?: 'own' | 'other') => (backupStorageLocation: string, ownUid: string) => {
  const uid = owner === 'own' ? ownUid : owner;
  const backup = {
    metadata: { labels: { 'velero.io/pvc-uid': uid }, annotations: { 'velero.io/pvc-name': 'data' } },
    spec: { pod: { namespace }, tags: { backup: 'nightly' }, backupStorageLocation },
    status: { ...status, snapshotID: 'k1' },
  };
  return { files: answered(fileCopies([backup])) };
};
const withMovedData = (volume: string) => () => ({
  saved: {
    nightly: [{ namespace, claim: 'data', volume, method: 'csi-snapshot', moved: true, handle: 'k1', succeeded: true }],
  },
});
const withKasten = (imported: boolean) => () => ({
  kasten: answered({
    points: [{ namespace, name: 'k10', content: 'k10', claims: ['data'], takenAt: day(19), imported }],
  }),
});

it.each([
  ['accepts a file backup of the PVC', 'default', withFiles('own'), 'proceed'],
  ["ignores another cluster's file backup", 'rekindle-from-standby', withFiles('other'), 'nothing-to-do'],
  ["ignores another cluster's file backup in a shared bucket", 'default', withFiles('other'), 'nothing-to-do'],
  ['ignores a file backup that names no UID', 'default', withFiles(), 'nothing-to-do'],
  ['accepts moved data of the current PV', 'default', withMovedData('pv-new'), 'proceed'],
  ['ignores moved data of another PV', 'default', withMovedData('pv-other'), 'nothing-to-do'],
  ["ignores another cluster's PV of the same name", 'rekindle-from-standby', withMovedData('pv-new'), 'nothing-to-do'],
  ['accepts a K10 restore point', 'default', withKasten(false), 'proceed'],
  ['ignores an imported K10 restore point', 'default', withKasten(true), 'nothing-to-do'],
])('%s', async (_title, location, getCopies, kind) => {
  const standing = await readInventory(location);
  const found = {
    cluster: 'prod',
    otherClusters: ['standby'],
    standing,
    locations: answered([{ name: location, usable: true, bucket: 'backups', prefix: '' }]),
    saved: {},
    copies: [],
    files: answered({ copies: [] }),
    held: answered({ snapshots: [] }),
    ebs: answered({ snapshots: [], missing: [], restored: [] }),
    kasten: answered({ points: [] }),
    ...getCopies(location, standing.claims[0].uid),
  };
  const facts = { leftovers: [leftover], unread: [], mayDelete: true, points: pointsOf(found, []) };
  expect(decide({ input: { cluster: 'prod' }, settings: runSettings }, facts, Date.parse(day(20))).kind).toBe(kind);
});
