import { expect, it } from 'vitest';
import type { FoundBackup, RestoreSurvey } from '../../../../../activities/restore/core/contract.ts';
import { findNewestContaining } from '../../../../../workflows/shared/velero/find-backup.ts';

/** Backups from the newest on, with the wanted namespaces that each has nothing of. */
async function looked(backup: string, all: Readonly<Record<string, readonly string[]>>) {
  const looks: string[] = [];
  const find = async (empty: readonly string[]): Promise<FoundBackup> => {
    const name = Object.keys(all).find((one) => !empty.includes(one));
    return { backup: name === undefined ? null : ({ name } as FoundBackup['backup']), others: [...empty] };
  };
  const look = async ({ backup: chosen }: FoundBackup) => {
    if (chosen === null) return null;
    looks.push(chosen.name);
    return { backup: chosen, emptyNamespaces: all[chosen.name] } as RestoreSurvey;
  };
  const { found, survey } = await findNewestContaining(backup, find, look);
  return { looks, name: found.backup?.name, others: found.others, survey: survey?.backup.name };
}

it('goes back to the newest backup that has the namespace, past those that were taken after it was deleted', async () => {
  const all = { sunday: ['shop'], saturday: ['shop'], friday: [], thursday: [] };
  expect(await looked('latest', all)).toMatchObject({
    name: 'friday',
    survey: 'friday',
    others: ['sunday', 'saturday'],
  });
});

it('takes a backup that was named as it is', async () => {
  expect(await looked('sunday', { sunday: ['shop'], saturday: [] })).toMatchObject({
    name: 'sunday',
    looks: ['sunday'],
  });
});

it('answers with the newest where none has the namespace, after a few looks', async () => {
  expect(await looked('latest', { b: ['shop'], a: ['shop'] })).toMatchObject({ name: 'b', others: ['b', 'a'] });
  const many = Object.fromEntries(Array.from({ length: 30 }, (_, day) => [`day-${day}`, ['shop']]));
  const { looks, name } = await looked('latest', many);
  expect([looks.length, name]).toEqual([5, 'day-0']);
});
