import { describe, expect, it } from 'vitest';
import type { Baseline, CheckAnswer, LocatedCheck } from '../../../../../activities/databases/contract.ts';
import { emptyDatabase } from '../../../../../activities/databases/script-output.ts';
import type { ScenarioContext } from '../../../../../workflows/engine/scenario.ts';
import type { CheckPlanData, CheckStepState } from '../../../../../workflows/scenarios/consistency-check/model.ts';
import { verify } from '../../../../../workflows/scenarios/consistency-check/verify.ts';
import { scenario } from '../../../../../workflows/scenarios/consistency-check/workflow.ts';
import { evaluateCheck } from '../../../../../workflows/shared/database-checks/evaluate.ts';
import { withActivities } from '../../../../adapters/workflow-context.ts';

type Figures = Record<string, number>;

const check: LocatedCheck = {
  ...{ name: 'orders', declared: true, kind: 'postgresql', namespace: 'shop', pod: 'db-0', container: 'db' },
  ...{ port: null, claims: ['data-db-0'], because: null, tolerancePercent: 0 },
};
const passed = { question: 'tables', outcome: 'proved', detail: 'all read', decides: true } as const;
const answer = (figures: Figures): CheckAnswer => ({ server: 'PostgreSQL 16', findings: [passed], figures });
const empty: CheckAnswer = { ...answer({}), findings: [passed, emptyDatabase('contents', 'empty')] };
const baseline = (figures: Figures): Baseline => ({
  ...{ uri: 's3://a/b', recordedAt: '2026-01-01T00:00:00Z' },
  checks: [{ namespace: 'shop', name: 'orders', figures }],
});

describe('a baseline of an earlier release', () => {
  const large = { 'database shop': 2 ** 30 };
  it.each<[string, Figures, Figures, string]>([
    ['with a temporary table', { 'rows shop.pg_temp_4.basket': 1 }, {}, 'proved'],
    ['of a database that has grown', { 'rows shop.public.a': 5 }, { ...large, 'rows shop.public.a': 9 }, 'proved'],
    ['with only the size of a large database', large, { 'rows shop.public.a': 0 }, 'unknown'],
    ['with as many keys', { 'keys db0': 9 }, { 'keys db0': 9, 'persistent-keys db0': 2 }, 'proved'],
    [
      'with more keys, which may have expired',
      { 'keys db0': 9 },
      { 'keys db0': 2, 'persistent-keys db0': 2 },
      'unknown',
    ],
  ])('%s', (_title, before, now, outcome) => {
    expect(evaluateCheck(check, answer(now), baseline(before)).outcome).toBe(outcome);
  });

  it('without row counts is as good as none for a recovery', () => {
    const options = { purpose: 'recovery', restored: true } as const;
    expect(evaluateCheck(check, answer({ 'rows shop.public.a': 3 }), baseline(large), options)).toEqual({
      outcome: 'proved',
      detail: expect.stringContaining('has no row counts for shop'),
    });
    expect(evaluateCheck(check, empty, baseline(large), options).outcome).toBe('unknown');
  });
});

describe('baseline: record', () => {
  async function record(given: CheckAnswer, previous: Baseline | null, acceptLoss = false) {
    const work: CheckPlanData = {
      ...{ cluster: 'prod', namespace: 'shop', region: 'r', artefactBucket: 'b', checks: [check], unchecked: [] },
      ...{ measure: null, record: true, ...(acceptLoss && { acceptLoss }) },
    };
    const memory: CheckStepState = { answers: { 'check-1': given }, baseline: null };
    const saved: Figures[] = [];
    const step = scenario.steps(work, memory, { recoveryId: 'r' } as ScenarioContext).at(-1);
    await withActivities(
      {
        async answer(name, [input]) {
          if (name === 'findBaseline') return { baseline: previous, skipped: [] };
          saved.push(...(input as Baseline).checks.map(({ figures }) => figures));
          return { uri: 's3://b/new' };
        },
      },
      async () => step?.run(),
    );
    return { saved, ...(await verify(work, memory)[0]?.run()) };
  }
  const before = baseline({ 'rows shop.public.orders': 1000 });
  const fewer = { 'rows shop.public.orders': 10 };

  it('records the first counts, and counts that grew', async () => {
    const more = { 'rows shop.public.orders': 1001 };
    expect(await record(answer(fewer), null)).toMatchObject({ outcome: 'proved', saved: [fewer] });
    expect(await record(answer(more), before)).toMatchObject({ outcome: 'proved', saved: [more] });
  });

  it('reports a loss and keeps the previous baseline, unless the loss is accepted', async () => {
    const detail = expect.stringContaining('orders has 10 of 1000 rows');
    const next = expect.stringContaining('acceptLoss');
    expect(await record(answer(fewer), before)).toMatchObject({ outcome: 'disproved', detail, next, saved: [] });
    expect(await record(answer(fewer), before, true)).toMatchObject({ outcome: 'proved', detail, saved: [fewer] });
  });

  it('records an empty database only with acceptLoss, after which it passes', async () => {
    expect(await record(empty, null)).toMatchObject({ outcome: 'unknown', saved: [] });
    const { saved } = await record(empty, null, true);
    expect(evaluateCheck(check, empty, baseline(saved[0] ?? {})).outcome).toBe('proved');
  });

  it('never records a damaged database', async () => {
    const damaged = { ...answer(fewer), findings: [{ ...passed, outcome: 'disproved' } as const] };
    expect(await record(damaged, before, true)).toMatchObject({ outcome: 'disproved', saved: [] });
  });
});

describe('live data', () => {
  const judge = (figure, before, now, tolerancePercent = null, more = {}) =>
    evaluateCheck({ ...check, tolerancePercent }, answer({ [figure]: now }), baseline({ [figure]: before, ...more }));

  it.each([
    ['rows shop.logins', 200, 197],
    ['rows shop.carts', 8, 5],
    ['rows shop.django_session', 200, 0],
    ['rows shop.mail_queue', 50, 0],
    ['persistent-keys db0', 1000, 950],
  ])('notes %s that fell from %i to %i, unless a tolerance forbids it', (figure, before, now) => {
    expect(judge(figure, before, now)).toMatchObject({
      outcome: 'proved',
      notes: [expect.stringContaining(`${now} of ${before}`)],
    });
    expect(judge(figure, before, now, 0).outcome).toBe('disproved');
  });

  it.each([
    ['rows shop.orders', 1000, 0],
    ['rows shop.orders', 1000, 900],
    ['rows shop.orders', 3, 0],
    ['rows cache.blocks', 200, 0],
    ['figure newest-row', 1_800_000_000, 1_799_999_999],
  ])('fails on %s that fell from %i to %i', (figure, before, now) => {
    expect(judge(figure, before, now).outcome).toBe('disproved');
  });

  it('lets a table be empty whose rows the application has replaced before', () => {
    expect(judge('rows shop.jobs', 200, 0).outcome).toBe('disproved');
    expect(judge('rows shop.jobs', 200, 0, null, { 'turnover shop.jobs': 9_000 }).outcome).toBe('proved');
    expect(judge('rows shop.orders', 200, 0, null, { 'turnover shop.orders': 9_000 }).outcome).toBe('disproved');
  });
});
