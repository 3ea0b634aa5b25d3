import { expect, it } from 'vitest';
import { inputSchema } from '../../../../../workflows/scenarios/cross-cluster-restore/input-schema.ts';
import { reverseMove } from '../../../../../workflows/scenarios/cross-cluster-restore/move/plan.ts';

it('the undo of a move swaps its clusters and reverses its mappings', () => {
  const restoreInput = { zoneMapping: { 'us-east-1a': 'us-west-2b' }, storageClassMapping: { gp2: 'gp3' } };
  const { input } = reverseMove({
    cluster: 'dr',
    fromCluster: 'prod',
    namespaces: ['shop'],
    policy: 'hourly',
    restoreInput,
  });
  expect(inputSchema.parse(input)).toMatchObject({
    fromCluster: 'dr',
    toCluster: 'prod',
    policy: 'hourly',
    zoneMapping: { 'us-west-2b': 'us-east-1a' },
    storageClassMapping: { gp3: 'gp2' },
  });
});
