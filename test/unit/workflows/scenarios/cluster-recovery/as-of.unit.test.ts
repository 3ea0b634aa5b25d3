import { expect, it } from 'vitest';
import { readOnlyContext } from '../../../../../workflows/engine/scenario.ts';
import { previewChildAsOf } from '../../../../../workflows/scenarios/cluster-recovery/as-of.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';
import { LookedAt } from '../../services/readiness/looked-at.ts';
import { record } from '../etcd-restore/members-world.ts';

const asOf = '2026-03-14T12:30:00+01:00';
const early = '2026-03-14T09:00:00Z';
const cluster = 'prod';
const records = ['12', '11', '10'].map((hour) => ({
  ...record,
  key: `etcd/prod/${hour}.db`,
  takenAt: `2026-03-14T${hour}:00:00Z`,
}));
const etcd = { slug: 'etcd-restore', rank: 0, input: { cluster, force: true } };
const pvc = { slug: 'volume-rebind', rank: 0, input: { cluster, namespace: 'shop', pvc: 'data' } };

function preview(part, time = asOf, change = (_world) => {}) {
  const world = new LookedAt(['shop']);
  world.answers.listEtcdSnapshots = async () => ({ records, unusable: [] });
  world.answers.checkEtcdSnapshot = async ({ key }) => records.find((one) => one.key === key);
  change(world);
  const context = {
    ...readOnlyContext,
    recoveryId: '01234567-89ab-7cde-8f01-23456789abcd',
    workflowId: 'test',
    report() {},
  };
  return withActivities(world, () => previewChildAsOf(part, time, context));
}

it('restores etcd from the newest snapshot at or before the time, and shows the next one', async () => {
  expect(await preview(etcd)).toMatchObject({
    part: { input: { snapshot: 's3://etcd-bucket/etcd/prod/11.db' } },
    foreseen: { plan: { warnings: expect.arrayContaining([expect.stringContaining('12.db')]) } },
  });
});

it('refuses a time before the oldest etcd snapshot, unless etcd needs no snapshot', async () => {
  expect((await preview(etcd, early)).foreseen).toMatchObject({ kind: 'refused', code: 'as-of-too-early' });
  const healthy = { ...etcd, input: { cluster } };
  expect(await preview(healthy, early)).toMatchObject({ part: healthy, foreseen: { kind: 'nothing-to-do' } });
});

it('passes the time to a lost PVC and a lost namespace', async () => {
  const input = { cluster, backup: 'latest', tool: 'velero', namespaces: ['shop'] };
  for (const part of [pvc, { slug: 'namespace-restore', rank: 0, input }])
    expect((await preview(part)).part.input).toEqual({
      ...part.input,
      asOf,
      ...(part === pvc && { withSiblings: false }),
    });
});

it('never rolls back a candidate PVC that is healthy', async () => {
  const found = await preview(pvc, asOf, (world) => world.useSnapshots(['shop']));
  expect(found).toEqual({ part: pvc, foreseen: expect.objectContaining({ kind: 'nothing-to-do' }) });
});

it('refuses an evacuation, which would move newer data', async () => {
  const { foreseen } = await preview({ slug: 'zone-evacuation', rank: -1, input: { cluster, zone: 'us-east-1a' } });
  expect(foreseen).toMatchObject({ kind: 'refused', code: 'option-not-supported' });
});
