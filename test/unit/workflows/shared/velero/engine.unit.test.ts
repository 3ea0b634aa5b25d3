import { expect, it } from 'vitest';
import type { VeleroHealth } from '../../../../../activities/velero/api/contract.ts';
import { chooseEngineOptions } from '../../../../../workflows/shared/velero/selection.ts';

const withPlugins = (...plugins: string[]) => ({ server: { version: 'v1.18.0', plugins } }) as unknown as VeleroHealth;

it('the plugins that come with Velero, and those for backups, leave the choice open', () => {
  const health = withPlugins('RestoreItemAction velero.io/pod', 'BackupItemAction example.org/a');
  expect(chooseEngineOptions({}, health)).toEqual({ engine: 'auto', veleroVersion: 'v1.18.0' });
  expect(chooseEngineOptions({}, { server: null })).toEqual({ engine: 'auto' });
});

it('a foreign plugin that changes restored objects leaves them to Velero, unless an engine is named', () => {
  const health = withPlugins('RestoreItemAction example.org/a', 'RestoreItemActionV2 example.org/b');
  expect(chooseEngineOptions({}, health).onlyVelero).toContain('example.org/a, example.org/b');
  expect(chooseEngineOptions({ engine: 'direct' }, health)).not.toHaveProperty('onlyVelero');
});
