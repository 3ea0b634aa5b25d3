import { tmpdir } from 'node:os';
import { Readable } from 'node:stream';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { groupOf } from '../../activities/aws/autoscaling/translate.ts';
import { snapshotOf, volumeOf } from '../../activities/aws/ec2/translate.ts';
import { contentOf, objectOf } from '../../activities/kubernetes/csi-snapshots/translate.ts';
import { claimState, volumeState } from '../../activities/kubernetes/volumes/volume-state.ts';
import { tarArchives } from '../../activities/restore/archive/client.ts';
import { readTarball } from '../../activities/restore/archive/read-tarball.ts';
import { ageFiles } from '../../activities/storage/config-archives/client.ts';
import { backupSummary, locationSummary, restoreSummary } from '../../activities/velero/api/translate.ts';
import { readableMembers } from '../../lib/readable-members.ts';
import { tarballOf } from '../worlds/restores/tarball.ts';
import { damaged, judgeEach } from './hostile-values.ts';

const time = '2026-01-01T00:00:00Z';
const metadata = { name: 'data', namespace: 'production', uid: 'u-1', creationTimestamp: time, labels: { a: 'b' } };
const capacity = { storage: '10Gi' };
const csi = { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0123456789abcdef0' };
const claimRef = { namespace: 'production', name: 'data', uid: 'u-1' };

/** What a vendor's API describes, by who reads it. */
const readers: Readonly<Record<string, readonly [valid: object, read: (object: never) => unknown]>> = {
  'a volume of EC2': [
    {
      VolumeId: csi.volumeHandle,
      State: 'available',
      Size: 10,
      CreateTime: new Date(time),
      Tags: [{ Key: 'a', Value: 'b' }],
    },
    volumeOf,
  ],
  'a snapshot of EC2': [{ SnapshotId: 'snap-1', State: 'completed', StartTime: new Date(time), Tags: [] }, snapshotOf],
  'an Auto Scaling group': [
    { AutoScalingGroupName: 'a', MinSize: 1, MaxSize: 3, DesiredCapacity: 2, Instances: [{ InstanceId: 'i-1' }] },
    groupOf,
  ],
  'a claim': [
    { metadata, spec: { volumeName: 'pvc-1', resources: { requests: capacity } }, status: { phase: 'Bound' } },
    claimState,
  ],
  'a PersistentVolume': [{ metadata, spec: { csi, claimRef, capacity }, status: { phase: 'Bound' } }, volumeState],
  'a VolumeSnapshot': [{ metadata, spec: { source: { persistentVolumeClaimName: 'data' } } }, objectOf],
  'a VolumeSnapshotContent': [
    { metadata, spec: { driver: csi.driver, deletionPolicy: 'Delete', source: csi, volumeSnapshotRef: claimRef } },
    contentOf,
  ],
  'a Backup of Velero': [
    { metadata, spec: { includedNamespaces: ['a'] }, status: { phase: 'Completed' } },
    backupSummary,
  ],
  'a Restore of Velero': [{ metadata, spec: { backupName: 'a' }, status: { phase: 'Completed' } }, restoreSummary],
  'a storage location of Velero': [
    { metadata, spec: { provider: 'aws', objectStorage: { bucket: 'a' } }, status: { phase: 'Available' } },
    (object) => locationSummary(object, 0),
  ],
};

it.each(Object.entries(readers))('%s, damaged, hides none of its neighbours', async (_name, [valid, read]) => {
  const whole = JSON.stringify(read(valid as never));
  const judge = (broken: unknown) => {
    const { values, skipped } = readableMembers([valid, broken, valid] as never[], read, () => 'it');
    expect(values.map((value) => JSON.stringify(value)).filter((text) => text === whole).length).toBeGreaterThan(1);
    expect(skipped.join().length).toBeLessThan(300);
  };
  await judgeEach(damaged(valid), judge, 300);
});

/** Some bytes changed, cut off or put in between. */
function bytesLike(valid: Buffer): fc.Arbitrary<Buffer> {
  const edit = fc.record({ at: fc.nat(valid.length - 1), drop: fc.nat(40), put: fc.uint8Array({ maxLength: 40 }) });
  return edit.map(({ at, drop, put }) => Buffer.concat([valid.subarray(0, at), put, valid.subarray(at + drop)]));
}

it('a damaged tarball of a backup is read or refused, and ends', async () => {
  const content = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata, name: 'db-0' }, spec: {} });
  const valid = tarballOf([{ path: 'resources/pods/namespaces/production/db-0.json', content }]);
  const read = (bytes: Buffer) =>
    readTarball(tarArchives, { file: 'a.tar.gz', packed: Readable.from([bytes]) }, { directory: tmpdir() });
  expect((await read(valid)).objects.map(({ name }) => name)).toEqual(['db-0']);
  const judge = (bytes: Buffer) =>
    read(bytes).then(
      () => {},
      (error: unknown) => {
        expect(error).toMatchObject({ code: 'backup-unreadable' });
        expect((error as Error).message.length).toBeLessThan(4_000);
      },
    );
  await judgeEach(bytesLike(valid), judge, 500);
});

it('an encrypted archive opens to what was encrypted, or not at all', async () => {
  const identity = await generateIdentity();
  const text = 'kind: Role\n'.repeat(20);
  const valid = Buffer.from(await ageFiles.encrypt(text, [await identityToRecipient(identity)]));
  const judge = async (bytes: Buffer) => {
    const opened = await ageFiles.decrypt(bytes.toString(), [identity]).catch(() => null);
    if (opened !== null) expect(opened).toBe(text);
  };
  await judge(valid);
  await judgeEach(bytesLike(valid), judge, 300);
});
