import { describe, expect, it } from 'vitest';
import type { CopiedVolume } from '../../../../activities/offsite/contract.ts';
import { selectExpired } from '../../../../activities/offsite/expire-copies.ts';
import { classifyVolumes } from '../../../../activities/offsite/source-backup.ts';

const now = Date.parse('2026-03-10T00:00:00Z');
const hoursAgo = (hours: number) => new Date(now - hours * 3_600_000).toISOString();
const volumes = (...claims: string[]) => claims.map((claim) => ({ namespace: 'shop', claim }) as CopiedVolume);
const lacking = (claim: string) => [{ namespace: 'shop', claim, reason: 'not found' }];

type Copy = Parameters<typeof selectExpired>[0][number];
function copy(hours: number, more: Partial<Copy> = {}): Copy {
  return {
    backup: `b${hours}`,
    phase: 'Completed',
    takenAt: hoursAgo(hours),
    lockedUntil: null,
    volumes: volumes('a', 'b'),
    omitted: [],
    damage: [],
    ...more,
  };
}

describe('expiry with a retention of 24 h', () => {
  it.each<[string, Copy[], string[]]>([
    ['deletes only what is older', [copy(30), copy(1), copy(23), copy(25)], ['b25', 'b30']],
    ['keeps the newest copy, however old', [copy(100), copy(200)], ['b200']],
    [
      'keeps a locked copy',
      [copy(1), copy(30, { lockedUntil: hoursAgo(-1) }), copy(40, { lockedUntil: hoursAgo(1) })],
      ['b40'],
    ],
    ['does not count a damaged copy as good', [copy(1, { damage: ['missing'] }), copy(30), copy(40)], ['b40']],
    ['does not count a partial backup as good', [copy(1, { phase: 'PartiallyFailed' }), copy(30), copy(40)], ['b40']],
    [
      'deletes nothing without an intact copy',
      [copy(30, { damage: ['missing'] }), copy(40, { damage: ['missing'] })],
      [],
    ],
    [
      'keeps the last copy of a PVC that newer ones lack',
      [
        copy(1, { volumes: volumes('a'), omitted: lacking('b') }),
        copy(30, { omitted: lacking('c') }),
        copy(40, { omitted: lacking('c') }),
      ],
      ['b40'],
    ],
    ['lets the copy of a deleted PVC expire', [copy(1, { volumes: volumes('a') }), copy(30)], ['b30']],
  ])('%s', (_title, copies, expected) => {
    expect(selectExpired(copies, 24, now).expired.map(({ backup }) => backup)).toEqual(expected);
  });
});

it('copies native and CSI snapshots on EBS, and names every other PVC', () => {
  const snapshotHandle = 'snap-0123456789abcdef0';
  const of = (pvcName: string, backupMethod: string) => ({
    pvcNamespace: 'shop',
    pvcName,
    pvName: pvcName,
    backupMethod,
    result: 'succeeded',
  });
  const found = classifyVolumes([
    {
      ...of('native', 'NativeSnapshot'),
      nativeSnapshotInfo: { snapshotHandle, volumeAZ: 'us-east-1a', volumeType: 'io2', iops: '500' },
    },
    { ...of('csi', 'CSISnapshot'), csiSnapshotInfo: { snapshotHandle } },
    { ...of('moved', 'CSISnapshot'), csiSnapshotInfo: { snapshotHandle }, snapshotDataMoved: true },
    { ...of('ceph', 'CSISnapshot'), csiSnapshotInfo: { snapshotHandle: '0001-rook' } },
    of('files', 'PodVolumeBackup'),
    { ...of('failed', 'NativeSnapshot'), result: 'failed', nativeSnapshotInfo: { snapshotHandle } },
    { backupMethod: 'PodVolumeBackup' },
  ]);
  expect(found.volumes).toMatchObject([
    { claim: 'native', sourceSnapshotId: snapshotHandle, zone: 'us-east-1a', volumeType: 'io2', iops: 500 },
    { claim: 'csi', method: 'csi-snapshot', zone: null, iops: null },
  ]);
  expect(found.omitted.map(({ claim, notBackedUp = false }) => [claim, notBackedUp])).toEqual([
    ['moved', false],
    ['ceph', false],
    ['files', false],
    ['failed', true],
  ]);
});
