import { expect, it } from 'vitest';
import { findBaseline, saveBaseline } from '../../../../activities/databases/baselines.ts';
import { KeyRing } from '../../../../config/keys/key-ring.ts';
import { FakeS3Region } from '../../../adapters/fake-s3.ts';

const place = { cluster: 'prod', region: 'us-east-1', bucket: 'artefacts' };
const checks = [{ namespace: 'shop', name: 'orders', figures: { 'rows shop.orders': 7 } }];
const keys = new KeyRing([{ id: 'k', bytes: Buffer.alloc(32, 'k') }]);
const { signal } = new AbortController();

it('the last baseline before the recovery point is found, and none that somebody else wrote', async () => {
  const s3 = new FakeS3Region('artefacts');
  const store = { regions: s3.regions, keys: () => keys };
  const save = (recoveryId: string, at: string) => saveBaseline(store, { ...place, recoveryId, checks }, at);
  const first = await save('one', '2026-01-01T00:00:00.000Z');
  await save('two', '2026-01-03T00:00:00.000Z');
  expect(await save('one', '2026-01-09T00:00:00.000Z')).toEqual(first);
  const find = (before: string | null) => findBaseline(store, { ...place, before, checks }, signal);
  expect((await find(null)).baseline?.recordedAt).toBe('2026-01-03T00:00:00.000Z');
  expect((await find('2026-01-02T00:00:00.000Z')).baseline).toMatchObject({ uri: first.uri, checks });
  expect((await find('2025-12-31T00:00:00.000Z')).baseline).toBeNull();

  const foreign = { recordedAt: '2026-01-05T00:00:00.000Z', checks: [] };
  const key = 'baselines/prod/2026-01-05T00:00:00.000Z-x.json';
  await s3.put({
    bucket: 'artefacts',
    key,
    body: JSON.stringify(foreign),
    contentType: 'application/json',
    metadata: {},
  });
  const found = await find(null);
  expect(found.baseline?.recordedAt).toBe('2026-01-03T00:00:00.000Z');
  expect(found.skipped).toEqual([expect.stringContaining('HMAC')]);
});

it('each check is measured by the newest baseline that has it, whatever was recorded of others since', async () => {
  const s3 = new FakeS3Region('artefacts');
  const store = { regions: s3.regions, keys: () => keys };
  const of = (namespace: string, rows: number) => [{ namespace, name: 'orders', figures: { 'rows orders': rows } }];
  await saveBaseline(store, { ...place, recoveryId: 'one', checks: of('shop', 7) }, '2026-01-01T00:00:00.000Z');
  await saveBaseline(store, { ...place, recoveryId: 'two', checks: of('bank', 8) }, '2026-01-02T00:00:00.000Z');
  await saveBaseline(store, { ...place, recoveryId: 'three', checks: of('bank', 9) }, '2026-01-03T00:00:00.000Z');
  const wanted = ['shop', 'bank', 'zoo'].map((namespace) => ({ namespace, name: 'orders' }));
  const { baseline } = await findBaseline(store, { ...place, before: null, checks: wanted }, signal);
  expect(
    baseline?.checks.map(({ namespace, figures, recordedAt }) => [namespace, figures['rows orders'], recordedAt]),
  ).toEqual([
    ['bank', 9, '2026-01-03T00:00:00.000Z'],
    ['shop', 7, '2026-01-01T00:00:00.000Z'],
  ]);
  const [, , zoo] = wanted;
  expect(await findBaseline(store, { ...place, before: null, checks: zoo ? [zoo] : [] }, signal)).toMatchObject({
    baseline: null,
  });
});
