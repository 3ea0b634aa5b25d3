/** The judgement of what this recovery created itself. */

import { beforeEach, expect, it } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { PlannedObject, VerifyRestoreInput } from '../../../../../activities/restore/core/contract.ts';
import { resourceOf } from '../../../../../activities/restore/core/live-kinds.ts';
import { judgeRestored } from '../../../../../activities/restore/verify/verify-restore.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';
import { objectOf, plannedAs } from '../apply/objects-of.ts';

let world: SavedBackup;
beforeEach(() => {
  world = new SavedBackup();
});

async function judged(planned: readonly PlannedObject[], change: Partial<VerifyRestoreInput> = {}) {
  return judgeRestored(world.deps, {
    ...place,
    lists,
    list: await world.list(planned),
    backup: 'nightly',
    restores: [],
    modifiers: [],
    ...change,
  });
}

it('what the API said of an object is the reason for that object alone, and an incomplete one is not restored', async () => {
  const ends = {
    whole: { outcome: 'created' },
    met: { outcome: 'left', why: 'it was there' },
    half: { outcome: 'created', why: 'no status' },
    none: { outcome: 'failed', why: 'quota' },
  };
  const applied = Object.entries(ends).map(([name, end]) => ({ ...plannedAs('configmaps', name), ...end }));
  for (const { name } of applied) world.save(kinds.configMap, objectOf(name), name === 'none' ? null : {});
  expect(await judged(applied, { applied: [await world.list(applied)], content: world.content })).toMatchObject({
    restored: 2,
    otherMessages: [],
    failures: [
      { reason: expect.stringMatching(/partly.*shop\/half: no status/) },
      { reason: expect.stringMatching(/does not exist.*shop\/none: quota/) },
    ],
  });
});

it.each([
  ['create', 0],
  ['recreate', 0],
  ['update', 1],
] as const)('after %s an added field makes %i failures', async (action, failed) => {
  world.save(kinds.configMap, objectOf('a'), { data: { added: '1' } });
  expect(await judged([plannedAs('configmaps', 'a', { action })])).toMatchObject({ failed });
});

it('the subjects of a binding are expected in the namespace of the mapping', async () => {
  const binding = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    plural: 'rolebindings',
    namespaced: true,
  };
  const inNamespace = (namespace: string) => objectOf('a', { subjects: [{ namespace }] }, { namespace });
  world.save(binding, inNamespace('shop'), inNamespace('copy'));
  expect(await judged([plannedAs(resourceOf(binding), 'a', { namespace: 'copy' })])).toMatchObject({ restored: 1 });
});

it('the answer is bounded, and the stored list has every failure', async () => {
  const numbers = Array.from({ length: 51 }, (_, index) => index);
  world.results = JSON.stringify({ errors: { velero: numbers.map((index) => `error ${index}`) } });
  const { failures, otherMessages, list } = await judged(
    numbers.map((index) => plannedAs('configmaps', `c${index}`)),
    { restores: ['run'] },
  );
  expect([failures.length, otherMessages.length, list?.objects]).toEqual([50, 20, 51]);
});

it('nothing is judged by a backup that was swapped since its approval', async () => {
  await expect(judged([], { content: 'a'.repeat(64) })).rejects.toMatchObject({ code: 'artefact-changed' });
});
