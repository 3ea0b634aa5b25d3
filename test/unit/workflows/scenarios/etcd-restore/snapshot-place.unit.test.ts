import { describe, expect, it } from 'vitest';
import { isRecordOf, parseSnapshotRecord } from '../../../../../activities/etcd/cluster/snapshot-record.ts';
import { buildPlan } from '../../../../../workflows/engine/build-plan.ts';
import { inputSchema } from '../../../../../workflows/scenarios/etcd-restore/input-schema.ts';
import { checkSnapshotLocation } from '../../../../../workflows/scenarios/etcd-restore/restore-all/snapshot-reasons.ts';
import { controlPlane, record } from './members-world.ts';
import { factsOf, good, verdict } from './restore-world.ts';

const stored = { ...record, serviceAccountKey: 'a'.repeat(64) };

describe('a snapshot is read from nowhere', () => {
  const accepts = (snapshot: string) => inputSchema.safeParse({ cluster: 'prod', snapshot }).success;

  it.each(['s3://169.254.169.254/x', 's3://b/../k', 's3://bucket/../k.db', 's3://Foreign/evil.db', 's3://bucket', ''])(
    'but a bucket and a key: not from %j',
    (address) => {
      expect(accepts(address)).toBe(false);
    },
  );

  it.each([
    ['foreign', 'evil.db'],
    ['foreign', record.key],
    ['etcd-bucket', 'evil.db'],
    ['etcd-bucket', 'etcd/staging/snapshots/a.db'],
    ['etcd-bucket', 'etcd/prod-2/snapshots/a.db'],
  ])('that the inventory does not name for the cluster: not from s3://%s/%s', (bucket, key) => {
    expect(accepts(`s3://${bucket}/${key}`)).toBe(true);
    expect(checkSnapshotLocation({ bucket, key }, 'prod', controlPlane)).toMatchObject({ code: 'snapshot-elsewhere' });
  });

  it('but the buckets of the inventory, those of other clusters too', () => {
    const { key } = record;
    expect(checkSnapshotLocation({ bucket: 'etcd-bucket', key }, 'prod', controlPlane)).toBeNull();
    const shared = { ...controlPlane, snapshotBuckets: ['etcd-bucket', 'dr'] };
    expect(checkSnapshotLocation({ bucket: 'dr', key }, 'prod', shared)).toBeNull();
    expect(checkSnapshotLocation({ bucket: 'dr', key }, 'prod', { ...controlPlane, bucket: null })).not.toBeNull();
  });
});

describe('the record beside a snapshot', () => {
  it.each([
    ['another key', { key: 'etcd/prod/snapshots/b.db' }, /belongs to etcd\/prod\/snapshots\/b\.db/],
    ['another cluster', { cluster: 'staging' }, /is a snapshot of staging, not of prod/],
  ])('of %s is not its own, and nothing is restored by it', (_whose, change, message) => {
    expect(isRecordOf({ ...stored, ...change }, stored.key, 'prod')).toBe(false);
    expect(verdict(factsOf({ snapshot: good(change) }))).toMatchObject({ message: expect.stringMatching(message) });
  });

  it('tells the time that its key has', () => {
    const key = 'etcd/prod/snapshots/2026-01-01T00-00-00Z-abcdabcd.db';
    expect(isRecordOf({ ...stored, key }, key, 'prod')).toBe(true);
    expect(isRecordOf({ ...stored, key, takenAt: '2026-01-02T00:00:00.000Z' }, key, 'prod')).toBe(false);
  });

  it('is read as it was written, and refused with anything else in it', () => {
    const parsed = (change: object) => () => parseSnapshotRecord(JSON.stringify({ ...stored, ...change }));
    expect(parsed({})()).toEqual(stored);
    for (const change of [
      { sha256: '../../data' },
      { key: '../../k' },
      { revision: -1 },
      { revision: '7' },
      { takenAt: 'yesterday' },
      { members: [null] },
      { members: Array(51).fill(stored.members[0]) },
      { etcdVersion: 'new' },
      { clusterId: '0x7' },
      { version: 2 },
      { filler: 'x'.repeat(100_000) },
    ]) {
      expect(parsed(change)).toThrow();
    }
  });

  it('is part of what is approved: every field that changes asks for another approval', () => {
    const hashOf = (change: Partial<typeof record>) => {
      const found = verdict(factsOf({ snapshot: good(change) }));
      if (found.kind !== 'proceed') throw new Error(found.code);
      return buildPlan('etcd-restore', found.work, found.draft, []).hash;
    };
    const changes: readonly Partial<typeof record>[] = [
      { sha256: 'e'.repeat(64) },
      { revision: 91 },
      { totalKeys: 81 },
      { bytes: 7 },
      { takenAt: '2026-01-01T00:00:01.000Z' },
      { takenFrom: 'three' },
      { members: record.members.slice(1) },
      { encryptionKeys: [] },
      { serviceAccountKey: 'bb' },
      { clusterId: '7' },
      { recoveryId: 'other' },
    ];
    expect(new Set([{}, ...changes].map(hashOf)).size).toBe(changes.length + 1);
  });
});
