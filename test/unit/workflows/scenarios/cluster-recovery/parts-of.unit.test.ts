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
