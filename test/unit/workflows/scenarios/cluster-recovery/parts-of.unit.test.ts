import { expect, it } from 'vitest';
import {
  type LayerContext,
  listCandidateChildren,
} from '../../../../../workflows/scenarios/cluster-recovery/assess.ts';
import { startOf } from '../../../../../workflows/scenarios/cluster-recovery/children.ts';

const lost = (namespace: string, name: string) => ({ namespace, name, because: 'it is gone' });
const ground: LayerContext = {
  cluster: 'prod',
  controlPlane: {
    kind: 'self-managed',
    criticalNamespaces: [
      { name: 'shop', priority: 2 },
      { name: 'payments', priority: 1 },
      { name: 'identity', priority: 1 },
    ],
  },
  impairedZones: async () => ({ zones: [], notReadyElsewhere: 0 }),
  losses: async () => ({
    claims: [lost('blog', 'data'), lost('shop', 'data'), lost('payments', 'ledger')],
    namespaces: ['shop', 'payments', 'identity'],
  }),
};
const ranked = async (layer: Parameters<typeof listCandidateChildren>[0], changed: Partial<LayerContext> = {}) =>
  (await listCandidateChildren(layer, { ...ground, ...changed }))
    .toSorted((left, right) => left.rank - right.rank)
    .map((part) => [part.rank, startOf(part).workflowId]);

it('claims come back in the order of the priorities of their namespaces, those that nobody named last', async () => {
  expect(await ranked('data')).toEqual([
    [1, 'volume-rebind/prod/payments/ledger'],
    [2, 'volume-rebind/prod/shop/data'],
    [Number.MAX_SAFE_INTEGER, 'volume-rebind/prod/blog/data'],
  ]);
  expect(await ranked('data', { namespaces: ['shop'] })).toEqual([[2, 'volume-rebind/prod/shop/data']]);
});

it('applications come back by priority, namespaces of the same one together', async () => {
  expect(await ranked('applications')).toEqual([
    [1, 'namespace-restore/prod/identity,payments'],
    [2, 'namespace-restore/prod/shop'],
  ]);
});

it('EKS recovers its own control plane', async () => {
  expect(await ranked('control-plane')).toEqual([[0, 'etcd-restore/prod']]);
  const managed = { ...ground.controlPlane, kind: 'eks' } as const;
  expect(await ranked('control-plane', { controlPlane: managed })).toEqual([]);
});

const zone = { zone: 'us-east-1a', because: 'it is down', claims: ['blog/db', 'shop/db'], hasVisibleInstances: false };
const evacuation = [-1, 'zone-evacuation/prod/us-east-1a'];
const impair = (notReadyElsewhere = 0, hasVisibleInstances = false): Partial<LayerContext> => ({
  impairedZones: async () => ({ zones: [{ ...zone, hasVisibleInstances }], notReadyElsewhere }),
});

it('evacuates an impaired zone instead of replacing its nodes', async () => {
  expect(await ranked('nodes')).toEqual([[0, 'node-replacement/prod']]);
  expect(await ranked('nodes', impair())).toEqual([evacuation]);
  expect(await ranked('data', impair())).not.toContainEqual(evacuation);
});

it('replaces dead nodes of other zones only if that cannot terminate an instance of the impaired zone', async () => {
  expect(await ranked('nodes', impair(1))).toEqual([evacuation, [1, 'node-replacement/prod']]);
  expect(await ranked('nodes', impair(1, true))).toEqual([evacuation]);
});

it('leaves the PVCs that the input excludes in the zone', async () => {
  const list = (scope: Partial<LayerContext>) => listCandidateChildren('nodes', { ...ground, ...impair(), ...scope });
  expect(await list({ namespaces: ['shop'] })).toMatchObject([{ input: { skipPvcs: ['blog/db'] } }]);
  expect(await list({ layers: ['nodes'] })).toMatchObject([{ input: { skipPvcs: zone.claims } }]);
});

it('evacuates in the data layer if the nodes layer is excluded and the zone has PVCs in scope', async () => {
  expect(await ranked('data', { ...impair(), layers: ['data'] })).toContainEqual(evacuation);
  expect(await ranked('data', { ...impair(), layers: ['data'], namespaces: ['payments'] })).not.toContainEqual(
    evacuation,
  );
});
