/** What the plans of a configuration backup and of the way back say. */
import { describe, expect, it } from 'vitest';
import { decide } from '../../../../../workflows/scenarios/config-backup/decide.ts';
import type { ConfigFacts } from '../../../../../workflows/scenarios/config-backup/model.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const now = Date.parse('2026-01-02T00:00:00Z');
const input = { cluster: 'prod', dryRun: false, approval: 'automatic' } as const;
const archiveOf = (key: string, takenAt: string) => ({
  ...{ key, takenAt, digest: 'd', keyId: 'k', bytes: 1, counts: {}, skipped: [] },
  authenticity: 'authentic' as const,
});
const archives = [archiveOf('new', '2026-01-01T12:00:00Z'), archiveOf('old', '2025-12-31T00:00:00Z')];
const survey = { counts: { Role: 2, Secret: 3 }, skipped: [], archives, distrusted: [] };
const facts: ConfigFacts = {
  settings: { recipients: ['age1x', 'age1y'], canOpen: true, keepCount: 30 },
  survey,
  restore: null,
};

function draftOf(change: Partial<ConfigFacts>, asked: Parameters<typeof decide>[0]['input'] = input) {
  const found = decide({ input: asked, settings: runSettings }, { ...facts, ...change }, now);
  if (found.kind !== 'proceed') throw new Error(`${found.code}: ${found.message}`);
  return found.draft;
}

describe('a backup of the configuration tells', () => {
  it('how much it saves, for how many who can open it', () => {
    expect(draftOf({}).summary).toMatch(/ 5 configuration objects .* 2 recipients/);
    expect(draftOf({}).warnings).toEqual([]);
    const first = draftOf({ survey: { ...survey, archives: [] } });
    expect(first.recoveryPoint).toMatchObject({ seconds: null, basis: 'there is no archive yet' });
  });

  it('that nobody here can prove that it opens, and which archives are not used', () => {
    const distrusted = ['a', 'b', 'c', 'd', 'e', 'f'];
    const settings = { ...facts.settings, canOpen: false };
    expect(draftOf({ settings, survey: { ...survey, distrusted } }).warnings).toEqual([
      expect.stringContaining('has no identity'),
      expect.stringMatching(/^Ignored .*: a, b, c, d, e\.$/),
    ]);
  });
});

describe('the way back from an archive tells', () => {
  const restoring = { ...input, restore: { archive: 'old' } };
  const planOf = (create: number, change: number, samples: readonly string[], refused: readonly string[] = []) => ({
    archive: 'old',
    plan: {
      ...{ counts: { create, change, same: 3, refused: refused.length }, samples, refused },
      ...{ sha256: 's', content: 'c', authenticity: 'authentic' as const },
    },
  });

  it('what is written, how much of it is not shown, and how old that archive is', () => {
    const draft = draftOf({ restore: planOf(1, 2, ['Role a/b'], ['Role a/c: denied']) }, restoring);
    expect(draft.summary).toMatch(/^Create 1 object and overwrite 2 /);
    expect(draft.recoveryPoint).toEqual({ seconds: 2 * 86_400, basis: expect.stringContaining('2025-12-31') });
    expect(draft.warnings.slice(0, 2)).toEqual([
      'Objects to write: Role a/b, ...',
      'Cannot be written: Role a/c: denied',
    ]);
    const whole = draftOf({ restore: planOf(1, 1, ['Role a/b', 'Role a/c']) }, restoring);
    expect(whole.warnings[0]).toBe('Objects to write: Role a/b, Role a/c');
    expect(whole.approvalBecause).toBeUndefined();
  });

  it('that its age is not known where its record is not among the newest', () => {
    const forgotten = { survey: { ...survey, archives: archives.slice(0, 1) }, restore: planOf(1, 0, []) };
    expect(draftOf(forgotten, restoring).recoveryPoint.seconds).toBeNull();
  });

  it('why nothing can be written, by the first three', () => {
    const refused = ['a', 'b', 'c', 'd'];
    const ended = (restore: ReturnType<typeof planOf>) =>
      decide({ input: restoring, settings: runSettings }, { ...facts, restore }, now);
    expect(ended(planOf(0, 0, [], refused))).toMatchObject({
      code: 'nothing-restorable',
      message: expect.stringMatching(/; 4 cannot be applied: a; b; c$/),
    });
    expect(ended(planOf(0, 0, []))).toMatchObject({ message: '3 objects match old' });
  });
});
