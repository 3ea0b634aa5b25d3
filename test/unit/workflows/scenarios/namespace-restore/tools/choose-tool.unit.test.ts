import { ApplicationFailure } from '@temporalio/workflow';
import { describe, expect, it } from 'vitest';
import type { KastenSurvey, SkippedPoint } from '../../../../../../activities/kasten/contract.ts';
import type { RestoreSurvey } from '../../../../../../activities/restore/core/contract.ts';
import { chooseBackup } from '../../../../../../activities/restore/velero/find-backup.ts';
import { kastenKey } from '../../../../../../contracts/restore-point-key.ts';
import type { RefusalCode } from '../../../../../../errors/codes.ts';
import type { RestoreFacts, ToolFacts } from '../../../../../../workflows/scenarios/namespace-restore/model.ts';
import { chooseTool } from '../../../../../../workflows/scenarios/namespace-restore/tools/choose.ts';
import { scenario } from '../../../../../../workflows/scenarios/namespace-restore/workflow.ts';
import { surveyBestBackup } from '../../../../../../workflows/shared/velero/find-backup.ts';
import { withActivities } from '../../../../../adapters/workflow-context.ts';
import { nightlyBackup } from '../../../../../worlds/restores/nightly-backup.ts';
import { surveyOf } from '../../../../../worlds/restores/restore-survey.ts';
import { runSettings as settings } from '../../../../../worlds/run-settings.ts';

/** Than the backup of Velero. */
const [older, newer] = ['2025-12-31T00:00:00Z', '2026-01-01T12:00:00Z'];

const veleroWith = (more: Partial<RestoreSurvey> = {}, create = 3): RestoreFacts => ({
  velero: { veleroNamespace: 'velero', criticalNamespaces: [] },
  health: { kind: 'well' } as RestoreFacts['health'],
  found: { backup: nightlyBackup, others: [] },
  survey: surveyOf({ create, same: 1 }, more),
});
const velero = veleroWith();
const empty = { ...velero, found: { backup: null, others: [] }, survey: null };
const ill = (code: 'velero-down' | 'velero-not-installed'): RestoreFacts => ({
  ...empty,
  health: { kind: 'ill', code, message: code },
});
const withoutData = veleroWith({ claims: [{ claim: 'production/data', code: 'no-data', detail: '' }] });

function point(takenAt: string, passedOver: SkippedPoint[] = [], create = 3): KastenSurvey {
  const chosen = {
    from: 'production',
    target: 'production',
    name: 'p',
    content: 'c',
    digest: '',
    takenAt,
    profile: null,
  };
  return { ...surveyOf({ create }), kind: 'planned', points: [chosen], passedOver };
}
const none = (code: RefusalCode, passedOver: SkippedPoint[] = []): KastenSurvey => ({
  kind: 'refused',
  code,
  message: code,
  passedOver,
});
const broken = (takenAt: string): SkippedPoint[] => [
  { name: 'b', takenAt, code: 'kasten-profile-unusable', why: 'no profile' },
];

function judged(facts: ToolFacts, more: object = {}) {
  const input = {
    cluster: 'prod',
    backup: 'latest',
    namespaces: ['production'],
    dryRun: false,
    approval: 'automatic' as const,
    ...more,
  };
  const verdict = chooseTool({ input, settings }, facts, Date.parse('2026-01-02T00:00:00Z'));
  if (verdict.kind !== 'proceed') return { choice: verdict.code, words: verdict.message };
  const { approvalBecause, warnings } = verdict.draft;
  return {
    choice: `${'points' in verdict.work ? 'K10' : 'Velero'}${approvalBecause ? ', asked' : ''}`,
    words: warnings.join('\n'),
  };
}

it.each([
  [{}, [kastenKey('c')]],
  [{ resources: ['secrets'] }, []],
  [{ selector: 'app=web' }, []],
])('a K10 restore with %j proves the points %j', (more, keys) => {
  const input = { cluster: 'prod', backup: 'p', dryRun: false, approval: 'automatic' as const, ...more };
  const verdict = chooseTool({ input, settings }, { kasten: point(newer) }, Date.parse(newer));
  if (verdict.kind !== 'proceed') throw new Error(verdict.message);
  expect(scenario.restoredFrom?.(verdict.work, scenario.memory(verdict.work))).toEqual(keys);
});

describe('latest over both tools', () => {
  it.each<[string, string, ToolFacts]>([
    ['K10 is newer', 'K10', { velero, kasten: point(newer) }],
    ['Velero is newer', 'Velero', { velero, kasten: point(older) }],
    ['there is no K10', 'Velero', { velero, kasten: none('kasten-not-installed') }],
    ['there is no Velero', 'K10', { velero: ill('velero-not-installed'), kasten: point(older) }],
    ['K10 is down', 'Velero, asked', { velero, kasten: none('kasten-down') }],
    ['Velero is down', 'K10, asked', { velero: ill('velero-down'), kasten: point(older) }],
    ['Velero could not be assessed', 'K10, asked', { veleroFailure: 'forbidden', kasten: point(older) }],
    ['a newer point is broken', 'Velero, asked', { velero, kasten: point(older, broken(newer)) }],
    ['an older point is broken', 'Velero', { velero, kasten: none('kasten-profile-unusable', broken(older)) }],
    ['only the export of the snapshot is broken', 'K10', { velero, kasten: point(newer, broken(newer)) }],
    ['a newer backup is unreadable', 'Velero, asked', { velero: { ...velero, unreadable: ['b'] } }],
    ['the newer backup has no data', 'K10, asked', { velero: withoutData, kasten: point(older) }],
    [
      'the newer point has fewer claims',
      'K10, asked',
      { velero: veleroWith({ claimsWithData: 2 }), kasten: point(newer) },
    ],
    ['only the older misses something', 'Velero, asked', { velero, kasten: point(newer, [], 0) }],
    ['neither misses anything', 'nothing-to-restore', { velero: veleroWith({}, 0), kasten: point(newer, [], 0) }],
    [
      'Velero misses nothing and K10 is down',
      'backup-not-usable',
      { velero: veleroWith({}, 0), kasten: none('kasten-down') },
    ],
    ['the only tool with backups is down', 'kasten-down', { velero: empty, kasten: none('kasten-down') }],
    ['neither has any', 'no-backup', { velero: ill('velero-not-installed'), kasten: none('no-backup') }],
  ])('when %s: %s', (_when, choice, facts) => {
    expect(judged(facts).choice).toBe(choice);
  });

  it('names the option that a newer point is passed over for, and ignores none', () => {
    const existing = 'update';
    expect(judged({ velero, kasten: point(newer) }, { existing })).toEqual({
      choice: 'Velero',
      words: expect.stringContaining(
        `K10 restore point p (2026-01-01 12:00:00 UTC): \`existing: update\` needs Velero`,
      ),
    });
    expect(judged({ velero: empty, kasten: point(newer) }, { existing }).choice).toBe('option-not-supported');
    expect(judged({}, { existing, profile: 's3' }).words).toBe(
      '`profile` needs K10, and `existing: update` needs Velero',
    );
  });
});

describe('a backup of Velero that cannot be read', () => {
  const backups = Object.entries({ older, newer }).map(([name, startTimestamp]) => ({
    metadata: { name },
    spec: {},
    status: { phase: 'Completed', startTimestamp },
  }));
  const looked = (backup: string, damaged: readonly string[]) =>
    withActivities({ answer: async () => null }, () =>
      surveyBestBackup(
        { backup },
        async (passed) => chooseBackup(backups, { backup, namespaces: null, ...passed }),
        async ({ backup: found }) => {
          if (found === null) return null;
          if (damaged.includes(found.name))
            throw ApplicationFailure.nonRetryable(`${found.name} is cut off`, 'backup-unreadable');
          return surveyOf({ create: 1 });
        },
      ),
    );

  it('is passed over by `latest`, with the reason', async () => {
    expect(await looked('latest', ['newer'])).toMatchObject({
      found: { backup: { name: 'older' }, others: ['newer: newer is cut off'] },
      unreadable: ['newer'],
    });
  });

  it('is refused when it was named, or no other is left', async () => {
    await expect(looked('newer', ['newer'])).rejects.toThrow('newer is cut off');
    await expect(looked('latest', ['newer', 'older'])).rejects.toThrow('newer is cut off');
  });
});
