import { beforeEach, expect, it, vi } from 'vitest';
import { type PlanPreview, previewPlan } from '../../../../../workflows/engine/preview-plan.ts';
import type { ScenarioContext } from '../../../../../workflows/engine/scenario.ts';
import { previewChildAsOf } from '../../../../../workflows/scenarios/cluster-recovery/as-of.ts';
import type { ChildSpec } from '../../../../../workflows/scenarios/cluster-recovery/children.ts';
import { needsSnapshot } from '../../../../../workflows/scenarios/etcd-restore/part.ts';

vi.mock('../../../../../workflows/engine/preview-plan.ts');
vi.mock('../../../../../workflows/scenarios/etcd-restore/part.ts');
vi.mock('../../../../../workflows/shared/etcd/proxies.ts', async (original) => ({
  ...(await original<object>()),
  listEtcdSnapshots: async () => ({
    records: ['12', '11', '10'].map((hour) => ({ key: `${hour}.db`, takenAt: `2026-03-14T${hour}:00:00Z` })),
  }),
}));

const asOf = '2026-03-14T12:30:00+01:00';
const cluster = 'prod';
const planned = { kind: 'planned', plan: { warnings: [] } } as unknown as PlanPreview;
const etcd: ChildSpec = { slug: 'etcd-restore', rank: 0, input: { cluster } };
const pvc: ChildSpec = { slug: 'volume-rebind', rank: 0, input: { cluster, namespace: 'shop', pvc: 'data' } };
const preview = (part: ChildSpec, time = asOf) => previewChildAsOf(part, time, {} as ScenarioContext);

beforeEach(() => {
  vi.mocked(needsSnapshot).mockReturnValue(true);
  vi.mocked(previewPlan).mockImplementation(async (_scenario, _input, _context, look) => {
    look?.({ etcd: {}, controlPlane: { region: 'us-east-1', bucket: 'etcd' } });
    return planned;
  });
});

it('restores etcd from the newest snapshot at or before the time, and shows the next one', async () => {
  expect(await preview(etcd)).toMatchObject({
    part: { input: { snapshot: 's3://etcd/11.db' } },
    foreseen: { plan: { warnings: [expect.stringContaining('12.db')] } },
  });
});

it('refuses a time before the oldest etcd snapshot, unless the repair needs no snapshot', async () => {
  const early = '2026-03-14T09:00:00Z';
  expect((await preview(etcd, early)).foreseen).toMatchObject({ kind: 'refused', code: 'as-of-too-early' });
  vi.mocked(needsSnapshot).mockReturnValue(false);
  expect(await preview(etcd, early)).toEqual({ part: etcd, foreseen: planned });
});

it('passes the time to a lost PVC and a lost namespace', async () => {
  const input = { cluster, backup: 'latest', namespaces: ['shop'] };
  for (const part of [pvc, { slug: 'namespace-restore', rank: 0, input } as const])
    expect((await preview(part)).part.input).toEqual({ ...part.input, asOf });
});

it('never rolls back a candidate PVC that is healthy', async () => {
  vi.mocked(previewPlan).mockResolvedValueOnce({ kind: 'nothing-to-do', code: 'cluster-healthy', message: '' });
  expect(await preview(pvc)).toMatchObject({ foreseen: { kind: 'nothing-to-do' } });
});

it('refuses an evacuation, which would move newer data', async () => {
  const { foreseen } = await preview({ slug: 'zone-evacuation', rank: -1, input: { cluster, zone: 'us-east-1a' } });
  expect(foreseen).toMatchObject({ kind: 'refused', code: 'option-not-supported' });
});
