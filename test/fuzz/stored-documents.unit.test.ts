import { expect, it } from 'vitest';
import { ZodError } from 'zod';
import { parseSnapshotRecord } from '../../activities/etcd/cluster/snapshot-record.ts';
import { parseRecord } from '../../activities/storage/config-archives/stored-archives.ts';
import { parseBackupList, parseResults } from '../../activities/velero/api/results.ts';
import { parseNativeSnapshots, parseVolumeInfos } from '../../activities/velero/api/volume-infos.ts';
import { parseSavedVolumes } from '../../activities/velero/backup/saved-volumes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { damaged, judgeEach } from './hostile-values.ts';

const volumes = [
  {
    pvName: 'pvc-1',
    pvcName: 'data-db-0',
    pvcNamespace: 'production',
    backupMethod: 'NativeSnapshot',
    result: 'succeeded',
    nativeSnapshotInfo: { snapshotHandle: 'snap-0123abcd', volumeType: 'gp3', volumeAZ: 'us-east-1a', iops: '3000' },
  },
  {
    pvName: 'pvc-2',
    pvcName: 'b',
    pvcNamespace: 'a',
    backupMethod: 'PodVolumeBackup',
    pvbInfo: { snapshotHandle: 'x' },
  },
];

const record = {
  version: 1,
  cluster: 'prod',
  takenAt: '2026-01-01T00:00:00Z',
  recoveryId: 'a',
  key: 'etcd/prod/x.db',
  bytes: 1,
  sha256: 'a'.repeat(64),
  members: [{ name: 'prod-1', peerUrl: 'https://10.0.0.1:2380' }],
};

/** What lies in a bucket, by who reads it: anybody may have written it. */
const readers: Readonly<Record<string, readonly [valid: unknown, read: (text: string) => unknown]>> = {
  'volumes of a backup': [volumes, (text) => parseSavedVolumes(text, 'file')],
  'volumes of a restore': [volumes, (text) => parseVolumeInfos(text, 'file')],
  'snapshots of a backup': [volumes, (text) => parseNativeSnapshots(text, 'file')],
  'the list of a backup': [{ 'v1/Pod': ['production/db-0'] }, (text) => parseBackupList(text, 'file')],
  'the results of a restore': [
    { errors: { namespaces: { a: ['x'] } }, warnings: {} },
    (text) => parseResults(text, 'file'),
  ],
  'the record of a configuration': [{ ...record, part: 'backup', entries: {} }, parseRecord],
  'the record of a snapshot': [record, parseSnapshotRecord],
};

it.each(Object.entries(readers))('%s, damaged, is read or refused by name', async (_name, [valid, read]) => {
  const judge = (document: unknown) => {
    try {
      read(JSON.stringify(document) ?? '');
    } catch (error) {
      // A schema's refusal is one by name too: the caller leaves that record out and says so.
      if (error instanceof ZodError || (error as Error).constructor === Error) return;
      expect(error).toBeInstanceOf(RekindleError);
      expect((error as Error).message.length).toBeLessThan(4_000);
    }
  };
  await judgeEach(damaged(valid), judge, 500);
});

it('one broken entry does not hide the others', () => {
  const text = JSON.stringify([null, 'x', 5, [], ...volumes]);
  expect(parseSavedVolumes(text, 'file')).toHaveLength(2);
  expect([...parseVolumeInfos(text, 'file').keys()]).toEqual(['pvc-1', 'pvc-2']);
});
