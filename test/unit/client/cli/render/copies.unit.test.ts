import { beforeEach, describe, expect, it } from 'vitest';
import { createEc2Activities } from '../../../../../activities/aws/ec2/activities.ts';
import { createBackupToolActivities } from '../../../../../activities/backup-tools/activities.ts';
import { createKastenActivities } from '../../../../../activities/kasten/activities.ts';
import { kastenKinds } from '../../../../../activities/kasten/kinds.ts';
import { toolKinds } from '../../../../../activities/kubernetes/api/backup-tool-kinds.ts';
import { type Kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { createSnapshotActivities } from '../../../../../activities/kubernetes/csi-snapshots/activities.ts';
import { createBackupActivities } from '../../../../../activities/velero/backup/activities.ts';
import { backupKinds } from '../../../../../activities/velero/backup/objects.ts';
import { renderBackups } from '../../../../../client/cli/render/backups.ts';
import { plain } from '../../../../../client/cli/render/format.ts';
import { snapshotMaker } from '../../../../../contracts/backup-tools.ts';
import { restoredBackup } from '../../../../../contracts/recovery/earlier-releases.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import type { RestorePoint } from '../../../../../workflows/shared/restore-points/contract.ts';
import { FakeEc2Region } from '../../../../adapters/fake-ec2.ts';
import { FakeKubernetes } from '../../../../adapters/fake-kubernetes.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

let cluster: FakeKubernetes;
let ec2: FakeEc2Region;
const pace = new TestPace();
const place = { cluster: 'prod', veleroNamespace: 'velero' };

beforeEach(() => {
  cluster = new FakeKubernetes();
  ec2 = new FakeEc2Region();
});

const add = (kind: Kind, namespace: string, name: string, rest: object = {}) =>
  cluster.add(kind, { metadata: { namespace, name }, ...rest } as KubernetesObject);

describe('snapshots of EBS', () => {
  const survey = (
    volumeIds: readonly string[],
    namespaces: readonly string[] = [],
    snapshotIds: readonly string[] = [],
  ) => {
    const input = { region: 'us-east-1', volumeIds, snapshotIds, namespaces };
    return createEc2Activities({ regions: ec2.regions, pace }).surveySnapshots(input);
  };
  const day = (number: number) => `2026-01-${String(number).padStart(2, '0')}T00:00:00Z`;

  it('are the newest of each volume, and the newest that can be used, however many are newer', async () => {
    const { snapshotId: good } = ec2.addSnapshot({ volumeId: 'vol-0a', startedAt: day(1) });
    for (let number = 2; number <= 9; number += 1) {
      ec2.addSnapshot({ volumeId: 'vol-0a', startedAt: day(number), storageTier: 'archive' });
    }
    ec2.addSnapshot({ volumeId: 'vol-0b', startedAt: day(1) });
    const { snapshots, omitted } = await survey(['vol-0a', 'vol-0b']);
    expect(snapshots.map(({ volumeId, startedAt }) => `${volumeId} ${startedAt?.slice(8, 10)}`)).toEqual([
      ...['vol-0a 09', 'vol-0a 08', 'vol-0a 07', 'vol-0a 06', 'vol-0a 05', 'vol-0a 01', 'vol-0b 01'],
    ]);
    expect(snapshots.map(({ snapshotId }) => snapshotId)).toContain(good);
    expect(omitted).toBe(3);
  });

  it('are found by tags where the volume is gone, and say which of them were restored from', async () => {
    const tags = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': 'data' };
    const { snapshotId } = ec2.addSnapshot({ volumeId: 'vol-ffffffff', tags });
    ec2.addVolume({ sourceSnapshotId: snapshotId, tags: { 'rekindle.io/recovery': 'r-1' } });
    const found = await survey([], ['shop']);
    expect(found.snapshots).toMatchObject([
      { snapshotId, volumeId: null, isCopy: true, claim: { namespace: 'shop', name: 'data' } },
    ]);
    expect(found.restored).toEqual([{ snapshotId, recoveryId: 'r-1' }]);
  });

  it('are found by the ids that VolumeSnapshots and backups name, and what EC2 does not know is called missing', async () => {
    const { snapshotId } = ec2.addSnapshot({ volumeId: 'vol-0f', tags: { CSIVolumeSnapshotName: 'snapshot-1' } });
    const found = await survey([], [], [snapshotId, 'snap-gone']);
    expect(found).toMatchObject({ snapshots: [{ snapshotId, claim: null }], missing: ['snap-gone'] });
  });

  it.each([
    [
      'aws-backup',
      { 'aws:backup:source-resource': '5f0c1d2e-7a3b-4c8d-9e6f-0a1b2c3d4e5f', 'velero.io/backup': 'copied' },
    ],
    ['data-lifecycle-manager', { 'aws:dlm:lifecycle-policy-id': 'policy-1', CSIVolumeSnapshotName: 'copied' }],
    ['velero', { 'velero.io/backup': 'nightly' }],
    ['csi-driver', { CSIVolumeSnapshotName: 'snapshot-1' }],
    ['unknown', { Name: 'by hand' }],
  ])('were made by %s as the tags say, of which those of AWS cannot be copied', (maker, tags) => {
    expect(snapshotMaker(tags)).toBe(maker);
  });
});

it('VolumeSnapshots come with what is behind them, also those that never got that far', async () => {
  const source = { persistentVolumeClaimName: 'data' };
  const status = { boundVolumeSnapshotContentName: 'content' };
  add(kinds.volumeSnapshot, 'shop', 'monday', { spec: { source }, status });
  add(kinds.volumeSnapshot, 'shop', 'tuesday', { spec: { source }, status: { error: { message: 'no class' } } });
  const spec = {
    ...{ deletionPolicy: 'Retain', driver: 'rbd.csi.ceph.com', source: { volumeHandle: 'rbd-1' } },
    volumeSnapshotRef: { namespace: 'shop', name: 'monday' },
  };
  cluster.add(kinds.volumeSnapshotContent, {
    ...{ metadata: { name: 'content' }, spec, status: { readyToUse: true, snapshotHandle: 'h-1' } },
  } as KubernetesObject);
  const snapshots = createSnapshotActivities({ clusters: cluster.clusters, pace });
  const found = await snapshots.surveyClusterSnapshots({ cluster: 'prod' });
  expect(found.snapshots.map(({ name, handle, readyToUse, error }) => [name, handle, readyToUse, error])).toEqual([
    ['shop/monday', 'h-1', true, null],
    ['shop/tuesday', null, false, 'no class'],
  ]);
});

it('file copies are those of claims, with what Velero says of them', async () => {
  // Velero shortens it in the label.
  const backup = `nightly-${'x'.repeat(80)}`;
  const spec = { pod: { namespace: 'shop' }, backupStorageLocation: 'default', tags: { backup } };
  const status = { phase: 'Completed', snapshotID: 'k-1', progress: { totalBytes: 7 } };
  const metadata = { namespace: 'velero', name: 'one', annotations: { 'velero.io/pvc-name': 'data' } };
  cluster.add(backupKinds.podVolumeBackup, { metadata, spec, status } as KubernetesObject);
  add(backupKinds.podVolumeBackup, 'velero', 'of-no-claim', { spec, status });
  const backups = createBackupActivities({
    clusters: cluster.clusters,
    files: { open: async () => null },
    keys: () => null,
    pace,
  });
  expect((await backups.listFileCopies(place)).copies).toEqual([
    {
      ...{ namespace: 'shop', claim: 'data', backup, phase: 'Completed', message: null, handle: 'k-1' },
      ...{ storageLocation: 'default', startedAt: null, sizeBytes: 7 },
    },
  ]);
});

it('restore points of Kasten K10 come with their content, also where one of the two is gone or of another shape', async () => {
  const content = (name: string, labels: object, status: object = {}) =>
    cluster.add(kastenKinds.restorePointContent, { metadata: { name, labels }, status } as KubernetesObject);
  const of = { 'k10.kasten.io/appNamespace': 'shop' };
  content('local', of);
  content('exported', { ...of, 'k10.kasten.io/exportType': 'portableAppData' }, { actionTime: '2026-01-02T00:00:00Z' });
  const point = (name: string, restorePointContentRef: unknown, actionTime: unknown = '2026-01-01T00:00:00Z') =>
    add(kastenKinds.restorePoint, 'shop', name, { spec: { restorePointContentRef }, status: { actionTime } });
  point('monday', { name: 'local' });
  point('dangling', { name: 'deleted' }, '2025-12-31T00:00:00Z');
  point('hostile', '../../secrets', { $gt: '' });
  const kasten = createKastenActivities({ clusters: cluster.clusters, pace });
  const found = await kasten.listKastenPoints({ cluster: 'prod' });
  expect(found.points.map(({ name, listed, content: behind, exported }) => [name, listed, behind, exported])).toEqual([
    ['exported', false, 'exported', true],
    ['monday', true, 'local', false],
    ['dangling', true, null, false],
  ]);
  expect(found.skipped).toEqual([expect.stringMatching(/^RestorePoint hostile: /)]);
});

describe('other tools', () => {
  const find = () => createBackupToolActivities({ clusters: cluster.clusters, pace }).findBackupTools(place);

  it('are found by their kinds, with their own word on how they are', async () => {
    cluster.unserved.add('snapshotschedules');
    cluster.add(kinds.volumeSnapshotClass, { metadata: { name: 'ceph' }, driver: 'rbd.csi.ceph.com' });
    add(toolKinds.cephCluster, 'rook-ceph', 'rook', { status: { ceph: { health: 'HEALTH_ERR' } } });
    cluster.unserved.add('restorepoints');
    const { tools, unread } = await find();
    expect(tools.map(({ tool, healthy, detail }) => `${tool} ${healthy}: ${detail}`)).toEqual([
      'volume-snapshots null: VolumeSnapshotClasses for rbd.csi.ceph.com',
      'rook-ceph false: rook-ceph/rook is HEALTH_ERR',
      'kasten-k10 false: its API is not registered',
    ]);
    expect(unread).toEqual([]);
  });

  it('that this worker may not look for are named, and hide no other', async () => {
    const list = cluster.list.bind(cluster);
    cluster.list = async (kind, selection) => {
      if (kind.plural === 'cephclusters') throw new RekindleError('forbidden', 'cannot list cephclusters');
      return list(kind, selection);
    };
    const { tools, unread } = await find();
    expect(unread).toEqual([expect.stringMatching(/^Rook Ceph: .*permission.*cephclusters/)]);
    expect(tools.map(({ tool }) => tool)).toContain('snapscheduler');
  });
});

it.each([
  ['shop from backup nightly-1', 'nightly-1'],
  ['shop, web from backup nightly of prod, in dr', 'nightly'],
  ['shop from backup latest of prod', null],
  ['claim shop/data', null],
])('%s: the backup is %s', (target, backup) => {
  expect(restoredBackup(target)).toBe(backup);
});

it('a person reads what is exposed before the restore points, and why one cannot be used', () => {
  const scope = { cluster: 'prod', namespace: 'shop', claim: null, madeAt: '2026-01-01T05:17:00Z' };
  const point: RestorePoint = {
    ...{ kind: 'ebs-snapshot', name: 'snap-1', maker: 'aws-backup', claim: 'shop/data', namespaces: [] },
    ...{ takenAt: '2026-01-01T04:17:00Z', ageSeconds: 3_600, domain: 'region', region: 'us-east-1', account: '1' },
    ...{ bucket: null, driver: null, sizeBytes: 10 * 1024 ** 3, usable: false, because: 'archived', provedAt: null },
  };
  const lines = renderBackups(
    {
      ...{ version: 1, ...scope, velero: { version: 'v1', detail: 'well' }, tools: [], points: [point] },
      ...{ pointsOmitted: 2, claims: 1, exposed: [{ claim: 'shop/data', domain: null, because: 'it has none' }] },
      ...{ exposedOmitted: 0, unread: [] },
    },
    plain,
  );
  expect(lines[0]).toBe('prod/shop: 1 restore point, 0 usable');
  expect(lines.join('\n')).toMatch(
    /PVC shop\/data: it has none\n[\s\S]*EBS snapshot \(AWS Backup\) +shop\/data +snap-1 +us-east-1 1 +10 GiB +NO +never\nand 2 older\nsnap-1: archived/,
  );
});
