import { expect, it } from 'vitest';
import { kind, kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { applyObjects } from '../../../../../activities/restore/apply/apply-objects.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const old = kind('example.org/v1beta1', 'Widget', 'widgets');
const current = { ...old, apiVersion: 'example.org/v1' };
const resource = 'widgets.example.org';
const metadata = { namespace: 'shop', name: 'one' };

/** The backup prefers v1beta1. `alternative` is its file of v1. */
function createBackup(served: readonly (typeof old)[], alternative?: object): SavedBackup {
  const backup = new SavedBackup();
  backup.cluster.discover = async () => ({
    kinds: [current, kinds.configMap],
    versions: [...served, kinds.configMap],
    silent: [],
  });
  if (alternative !== undefined) {
    const file = { apiVersion: current.apiVersion, kind: 'Widget', metadata, ...alternative };
    backup.files[`resources/${resource}/v1/namespaces/shop/one.json`] = JSON.stringify(file);
  }
  backup.save(old, { metadata, spec: { size: 1 } });
  return backup;
}

it('a version that is served but not preferred is restored', async () => {
  const { survey, actions } = await createBackup([current, old]).plan();
  expect([actions, survey.excludedResources]).toEqual([['create Widget one'], []]);
});

it.each([[undefined], [{ metadata: { ...metadata, name: 'another' } }], [{ kind: 'Secret' }]])(
  'a version that is gone is unserved and kept from Velero, with the other file %j',
  async (alternative) => {
    const { survey } = await createBackup([current], alternative).plan({ engine: 'direct' });
    expect(survey.samples.unserved).toEqual([expect.stringContaining('does not serve example.org/v1beta1')]);
    expect(survey.excludedResources).toEqual([resource]);
  },
);

it.each([
  [1, 'update', 'same'],
  [2, 'keep', 'keep'],
  [2, 'update', 'unserved'],
] as const)('an existing object of size %i with the policy %s is %s', async (size, existing, action) => {
  const backup = createBackup([current]);
  backup.cluster.add(current, { metadata, spec: { size } });
  const { survey, actions } = await backup.plan({ existing });
  expect([actions, survey.excludedResources]).toEqual([[`${action} Widget one`], [resource]]);
});

it('the direct engine creates the object from another saved version', async () => {
  const backup = createBackup([current], { spec: { width: 1 } });
  const { list, content = '' } = (await backup.plan({ engine: 'direct' })).survey;
  await applyObjects(backup.deps, {
    ...{ ...place, lists, list, content, backup: 'nightly', namespaceMapping: {}, priorities: [] },
    ...{ restoreName: 'test', modifiers: [], existing: 'keep', keepNodePorts: false, from: 0, count: 1 },
  });
  expect(await backup.cluster.read(current, metadata)).toMatchObject({ spec: { width: 1 } });
});

it('another saved version is unserved if only Velero may create the kind', async () => {
  const backup = createBackup([current], {});
  backup.save(kinds.configMap, { metadata });
  backup.cluster.allows = (right) => right !== 'create widgets';
  const { survey } = await backup.plan({ engine: 'auto' });
  expect(survey.samples.unserved).toEqual([expect.stringContaining('permission to create widgets')]);
  expect(survey.engines).toMatchObject({ direct: 1, velero: 0, kinds: [] });
});
