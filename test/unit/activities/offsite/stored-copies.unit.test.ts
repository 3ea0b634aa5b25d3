import { expect, it } from 'vitest';
import type { Destination } from '../../../../activities/offsite/destination.ts';
import { describeCopy, offsiteTags, readCopies } from '../../../../activities/offsite/stored-copies.ts';
import { asUnversionedBucket } from '../../../adapters/unversioned-bucket.ts';

const manifest = {
  version: 1,
  ...{ cluster: 'prod', policy: 'default', backup: 'nightly', phase: 'Completed', lockedUntil: null },
  ...{ takenAt: '2026-01-01T02:17:00.000Z', copiedAt: '2026-01-01T03:00:00.000Z' },
  source: { accountId: '111122223333', region: 'us-east-1' },
  namespaces: ['shop'],
  files: [{ name: 'nightly.tar.gz', bytes: 10 }],
  volumes: [
    {
      ...{ namespace: 'shop', claim: 'data', volume: 'pvc-1', method: 'native-snapshot', sizeGiB: 1 },
      ...{ sourceSnapshotId: 'snap-0aaaaaaaaaaaaaaaa', snapshotId: 'snap-0bbbbbbbbbbbbbbbb' },
      ...{ takenAt: '2026-01-01T02:17:05.000Z', zone: 'us-east-1a', volumeType: 'gp3', iops: null, kmsKeyId: null },
    },
  ],
  omitted: [],
};

function read(body: string, { bytes = 10, state = 'completed' } = {}) {
  const stored = [{ key: 'manifests/prod/nightly.json' }, { key: 'velero/prod/backups/nightly/nightly.tar.gz', bytes }];
  const source = 'snap-0aaaaaaaaaaaaaaaa';
  const snapshot = {
    snapshotId: 'snap-0bbbbbbbbbbbbbbbb',
    state,
    description: describeCopy(source),
    tags: { [offsiteTags.source]: source },
  };
  const objects = {
    getText: async () => body,
    list: async (_bucket: string, prefix: string) => stored.filter(({ key }) => key.startsWith(prefix)),
  };
  return readCopies({
    settings: { cluster: 'prod' },
    location: { bucket: 'copies', prefix: 'velero/prod' },
    bucket: asUnversionedBucket('copies', objects),
    site: { ec2: { snapshots: async () => [snapshot] } },
  } as unknown as Destination);
}

it('opens a manifest of version 1', async () => {
  expect(await read(JSON.stringify(manifest))).toMatchObject({ copies: [{ ...manifest, damage: [] }], unread: [] });
});

it('reports a changed file and an unusable snapshot', async () => {
  const { copies } = await read(JSON.stringify(manifest), { bytes: 9, state: 'error' });
  expect(copies[0]?.damage).toEqual([expect.stringContaining('nightly.tar.gz'), expect.stringContaining('is error')]);
});

it.each([
  ['{"version":2}', 'format version 2 is not supported'],
  ['{"vers', 'not a valid manifest'],
  [JSON.stringify({ ...manifest, cluster: 'other' }), 'not a valid manifest'],
])('reports the unreadable manifest %#', async (body, message) => {
  expect(await read(body)).toMatchObject({
    copies: [],
    unread: [{ backup: 'nightly', message: expect.stringContaining(message) }],
  });
});
