import { expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { surveyRestore } from '../../../../../activities/restore/survey/survey.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const hold = (before) => JSON.stringify({ version: 1, holders: [{ recoveryId: 'r', workflowId: 'w' }], before });

async function listPatches(kind, spec, record) {
  const world = new SavedBackup();
  for (const one of [kind, kinds.namespace])
    world.cluster.add(one, { metadata: { name: 'other', ...(one.namespaced && { namespace: 'other' }) }, spec: {} });
  world.save(kind, { metadata: { namespace: 'shop', name: 'web', annotations: { 'rekindle.io/hold': record } }, spec });
  const selection = { namespaces: ['shop'], resources: null, selector: null, namespaceMapping: {}, modifiers: [] };
  const { releaseRules = [] } = await surveyRestore(world.deps, {
    ...place,
    lists,
    backup: 'nightly',
    existing: 'keep',
    ...selection,
  });
  return releaseRules.map(({ mergePatches }) => JSON.parse(mergePatches[0].patchData));
}

it.each([
  ['Deployment', kinds.deployment, { replicas: 0 }, { replicas: 2 }],
  ['Kustomization', kinds.fluxKustomization, { suspend: true }, { suspend: false }],
])(
  'a %s that a recovery had stopped at the time of the backup is restored running',
  async (_name, kind, spec, before) => {
    expect(await listPatches(kind, spec, hold(before))).toMatchObject([
      { spec: before, metadata: { annotations: { 'rekindle.io/hold': null } } },
    ]);
  },
);

it('an unreadable hold does not block the restore', async () => {
  expect(await listPatches(kinds.deployment, { replicas: 0 }, '{')).toEqual([]);
});
