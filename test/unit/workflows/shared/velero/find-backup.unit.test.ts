import { expect, it } from 'vitest';
import type { RestoreSurvey } from '../../../../../activities/restore/core/contract.ts';
import { chooseBackup } from '../../../../../activities/restore/velero/find-backup.ts';
import { surveyBestBackup } from '../../../../../workflows/shared/velero/find-backup.ts';
import { surveyOf } from '../../../../worlds/restores/restore-survey.ts';

const contents = {
  whole: { phase: 'Completed' },
  'without the namespace': { phase: 'Completed', emptyNamespaces: ['shop'] },
  'failed elsewhere': { phase: 'PartiallyFailed' },
  'failed in the namespace': { phase: 'PartiallyFailed', backupErrors: ['shop: a hook failed'] },
};
type Content = keyof typeof contents;

/** Backup `day-0` is the newest. */
async function choose(backup: string, days: readonly Content[], asOf?: string) {
  const surveyed: string[] = [];
  const backups = days.map((content, age) => ({
    metadata: { name: `day-${age}` },
    spec: {},
    status: { phase: contents[content].phase, startTimestamp: new Date(Date.UTC(2026, 5, 1 - age)).toISOString() },
  }));
  const { found, flawed } = await surveyBestBackup(
    { backup, asOf },
    async (skipped) => chooseBackup(backups, { backup, namespaces: ['shop'], ...skipped }),
    async ({ backup: chosen }) => {
      if (chosen === null) return null;
      surveyed.push(chosen.name);
      const content = contents[days[Number(chosen.name.slice(4))] as Content];
      return { ...surveyOf({ create: 1 }), ...content, backup: chosen } as RestoreSurvey;
    },
  );
  return { name: found.backup?.name, flawed, surveyed, next: found.neighbours?.[0]?.name };
}

it.each<[Content[], string, string[] | undefined]>([
  [['without the namespace', 'without the namespace', 'whole', 'whole'], 'day-2', undefined],
  [['failed elsewhere', 'whole'], 'day-0', undefined],
  [['failed in the namespace', 'failed elsewhere', 'whole'], 'day-1', ['day-0']],
  [['without the namespace', 'failed in the namespace', 'failed in the namespace'], 'day-1', undefined],
  [['without the namespace', 'without the namespace'], 'day-0', undefined],
])('of %j, `latest` is %s', async (days, name, flawed) => {
  expect(await choose('latest', days)).toMatchObject({ name, flawed });
});

it.each<Content>(['without the namespace', 'failed in the namespace'])('a named backup %s is kept', async (content) => {
  expect(await choose('day-0', [content, 'whole'])).toMatchObject({ name: 'day-0', surveyed: ['day-0'] });
});

it('reads at most five backups that lack the namespace', async () => {
  const { name, surveyed } = await choose('latest', Array(30).fill('without the namespace'));
  expect([name, surveyed.length]).toEqual(['day-0', 5]);
});

it.each([
  [['whole', 'whole'], 'day-1'],
  [['whole', 'whole', 'without the namespace', 'without the namespace'], 'day-1'],
  [['without the namespace'], undefined],
  [['whole', ...Array(9).fill('without the namespace')], undefined],
])('of %j, the backup to advise for an earlier time is %s', async (days, next) => {
  expect(await choose('latest', days, '2020-01-01T00:00:00Z')).toMatchObject({ name: undefined, next });
});
