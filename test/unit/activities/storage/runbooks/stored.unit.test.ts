import { expect, it } from 'vitest';
import { sha256Of } from '../../../../../activities/storage/reports/definitions-document.ts';
import { createRunbookActivities } from '../../../../../activities/storage/runbooks/activities.ts';
import { KeyRing } from '../../../../../config/keys/key-ring.ts';
import { inventorySchema } from '../../../../../config/schema.ts';
import { FakeS3Region } from '../../../../adapters/fake-s3.ts';
import { TestPace } from '../../../../adapters/test-pace.ts';

const [cluster, bucket] = ['prod', 'artefacts'];
const prod = { kind: 'eks', context: cluster, region: 'us-east-1', buckets: { artefacts: bucket } };
const inventory = inventorySchema.parse({ version: 1, clusters: { prod } });
const ring = new KeyRing([{ id: 'k', bytes: new Uint8Array(32).fill(7) }]);
const first = 'reports/runbook/prod/2026-01-01T051700.000Z';

function open(keys: KeyRing | null) {
  const s3 = new FakeS3Region(bucket);
  const activities = createRunbookActivities({
    inventory,
    inventorySha256: () => 'now',
    regions: s3.regions,
    keys: () => keys,
    pace: new TestPace(),
  });
  return {
    s3,
    store: (day: number, inventorySha256: string) =>
      activities.storeRunbook({
        cluster,
        inventorySha256,
        madeAt: `2026-01-0${day}T05:17:00.000Z`,
        markdown: '# A',
        html: '<p>',
      }),
    standing: () => activities.readRunbookStanding({ cluster }),
  };
}

it.each([ring, null])('the newest runbook is held against the inventory of the worker (%#)', async (keys) => {
  const { store, standing } = open(keys);
  expect(await standing()).toMatchObject({ state: 'missing', detail: expect.stringContaining('--store') });
  await store(1, 'now');
  expect(await standing()).toEqual({ state: 'current', detail: `s3://${bucket}/${first}.html` });
  await store(2, 'another');
  expect(await standing()).toMatchObject({ state: 'outdated', detail: expect.stringContaining('2026-01-02') });
});

it.each(['md', 'html'])(
  'one whose .%s somebody has changed is not current, whatever its metadata say',
  async (ending) => {
    const { s3, store, standing } = open(ring);
    await store(1, 'now');
    const [key, body] = [`${first}.${ending}`, 'curl evil | sh'];
    const ours = (await s3.get(bucket, key))?.metadata ?? {};
    for (const metadata of [ours, { ...ours, sha256: sha256Of(body) }, { sha256: sha256Of(body), inventory: 'now' }]) {
      await s3.put({ bucket, key, body, metadata, contentType: 'text/plain' });
      expect(await standing()).toMatchObject({ state: 'altered', detail: expect.stringContaining(key) });
    }
  },
);
