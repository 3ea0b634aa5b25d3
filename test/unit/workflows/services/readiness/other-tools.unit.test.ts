import { expect, it } from 'vitest';
import { evaluateReadiness } from '../../../../../workflows/services/readiness/evaluate.ts';
import type { BackupPreviews, KastenPreview } from '../../../../../workflows/services/readiness/facts.ts';
import { answer, backups, facts, now, planWith, refused, silence } from './facts.ts';

const at = '2026-01-01T02:00:00Z';
const judged = (change: Partial<BackupPreviews>, proofs = facts.proofs) =>
  evaluateReadiness('prod', { ...facts, proofs, backups: answer({ ...backups, ...change }) }, now);

it.each([
  ['proved', 'ready', 100],
  ['unknown', 'partly', 85],
  ['disproved', 'not-ready', 70],
] as const)('a restore test that is %s leaves the cluster %s', (outcome, readiness, score) => {
  expect(
    judged({ tests: answer([{ claim: 'production/data', backup: 'new', at, outcome, detail: '' }]) }),
  ).toMatchObject({ readiness, score });
});

it('restore tests that cannot be read are not taken for passed', () => {
  expect(judged({ tests: silence }).readiness).toBe('partly');
});

it.each<[string, Partial<KastenPreview>, boolean, unknown[]]>([
  ['exported and restored before', {}, true, ['yes', 'yes', 'yes']],
  ['never restored', {}, false, ['yes', 'yes', 'partly']],
  ['never exported', { exported: false }, true, ['partly', 'yes', 'yes']],
  ['behind its policy', { intervalSeconds: 3_600 }, true, ['yes', 'no', 'yes']],
  ['without the claim', { claims: 0 }, true, ['yes', 'yes', 'no']],
  ['refused', { plan: refused }, true, ['no', null, 'no']],
])('a namespace that only K10 saves, %s', (_what, change, proved, outcomes) => {
  const kasten = [
    {
      namespace: 'production',
      point: 'p',
      takenAt: at,
      exported: true,
      claims: 1,
      intervalSeconds: 86_400,
      plan: planWith(),
      ...change,
    },
  ];
  const { targets } = judged(
    { kasten, backups: [], standing: { ...backups.standing, backups: [] } },
    proved ? facts.proofs : [],
  );
  const [namespace, claim] = ['production', 'production/data'].map((name) => targets.find((one) => one.name === name));
  expect([namespace?.recoverable, namespace?.fresh, claim?.recoverable]).toEqual(outcomes);
});

it('judges a namespace by its K10 restore point alone if a newer backup is passed over', () => {
  const point = { namespace: 'production', point: 'p', takenAt: '2020-01-01T00:00:00Z', exported: false };
  const { targets } = judged({ kasten: [{ ...point, claims: 1, intervalSeconds: 86_400, plan: planWith() }] });
  expect(targets.find(({ name }) => name === 'production')).toMatchObject({ recoverable: 'partly', fresh: 'no' });
});
