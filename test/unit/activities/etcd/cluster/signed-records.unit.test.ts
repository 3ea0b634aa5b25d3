import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createEtcdActivities, type EtcdDependencies } from '../../../../../activities/etcd/cluster/activities.ts';
import { readStoredRecord, recordKey, storedRecord } from '../../../../../activities/etcd/cluster/snapshot-record.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';
import { record as some } from '../../../workflows/scenarios/etcd-restore/members-world.ts';
import { factsOf, good, verdict } from '../../../workflows/scenarios/etcd-restore/restore-world.ts';

const keys = new KeyRing([{ id: 'k', bytes: randomBytes(32) }]);
const record = { ...some, serviceAccountKey: 'a'.repeat(64) };
const { key } = record;
const text = storedRecord(keys, record);
const changed = (change: object) => JSON.stringify({ ...JSON.parse(text), ...change });

describe('the record of a snapshot that an agent wrote', () => {
  it('is known as ours, and read as it was', () => {
    expect(readStoredRecord(keys, key, text)).toEqual(record);
  });

  it.each([
    ['other bytes', changed({ sha256: 'b'.repeat(64) }), key],
    ['another cluster', changed({ cluster: 'staging' }), key],
    ['a field more', changed({ tried: true, extra: 1 }), key],
    ['another place', text, 'etcd/prod/snapshots/other.db'],
  ])('is refused when it tells of %s', (_what, stored, at) => {
    expect(() => readStoredRecord(keys, at, stored)).toThrow('was modified');
  });

  it.each([
    ['its code was taken away', changed({ mac: undefined }), keys],
    ['there are no keys here', text, null],
  ])('is not passed off as ours when %s', (_why, stored, ring) => {
    expect(readStoredRecord(ring, key, stored)).toEqual({ ...record, unsigned: true });
  });

  it('is left out of the list when it was changed', async () => {
    const bucket = new FakeS3Region();
    const at = 'etcd/prod/snapshots/2026-01-01T00-00-00Z-abcdabcd.db';
    const told = { ...record, key: at, takenAt: '2026-01-01T00:00:00.000Z' };
    bucket.place(`b/${at}`, 'x').place(`b/${recordKey(at)}`, storedRecord(keys, told));
    const dependencies = { stores: bucket.regions, keys: () => keys, pace: new TestPace() };
    const activities = createEtcdActivities(dependencies as unknown as EtcdDependencies);
    const place = { region: 'us-east-1', bucket: 'b', cluster: 'prod' };
    expect(await activities.listEtcdSnapshots(place)).toEqual({ records: [told], unusable: [] });
    bucket.place(`b/${recordKey(at)}`, storedRecord(keys, told).replace('"revision": ', '"revision": 9'));
    expect(await activities.listEtcdSnapshots(place)).toEqual({
      records: [],
      unusable: [at],
      unreadable: [{ key: at, message: expect.stringContaining('was modified'), isNewer: false }],
    });
  });

  it('is listed around a time, however many newer ones exist', async () => {
    const bucket = new FakeS3Region();
    const times = Array.from({ length: 200 }, (_, day) => new Date(Date.UTC(2026, 0, day + 1)).toISOString());
    for (const takenAt of times) {
      const at = `etcd/prod/snapshots/${takenAt.slice(0, 10)}T00-00-00Z-abcdabcd.db`;
      bucket.place(`b/${at}`, 'x').place(`b/${recordKey(at)}`, storedRecord(keys, { ...record, key: at, takenAt }));
    }
    const dependencies = { stores: bucket.regions, keys: () => keys, pace: new TestPace() };
    const { listEtcdSnapshots } = createEtcdActivities(dependencies as unknown as EtcdDependencies);
    const around = Date.UTC(2026, 0, 2, 12);
    const { records } = await listEtcdSnapshots({ region: 'us-east-1', bucket: 'b', cluster: 'prod', around });
    expect(records.map(({ takenAt }) => takenAt)).toEqual(times.slice(0, 3).reverse());
  });
});

it('a restore from a snapshot that anybody could have recorded needs an approval', () => {
  const reasons = (change: object) => {
    const judged = verdict(factsOf({ snapshot: good(change) }));
    return judged.kind === 'proceed' ? (judged.draft.approvalBecause ?? '') : judged.kind;
  };
  expect(reasons({ unsigned: true })).toContain('HMAC');
  expect(reasons({})).not.toContain('HMAC');
});
