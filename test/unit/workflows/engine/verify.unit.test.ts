import { ApplicationFailure, CancelledFailure } from '@temporalio/common';
import { describe, expect, it } from 'vitest';
import type { Evidence } from '../../../../contracts/recovery/result.ts';
import { approvalBecause } from '../../../../workflows/engine/build-plan.ts';
import { needsApproval } from '../../../../workflows/engine/plan-and-approve.ts';
import type { Check } from '../../../../workflows/engine/scenario.ts';
import { problemsOf, verifyAll } from '../../../../workflows/engine/verify.ts';

const about = { claim: 'ready', target: 'pod db-0' } as const;
const proved: Evidence = { ...about, outcome: 'proved', detail: 'Ready since noon', source: 'GET pods' };
const throwing = (error: Error): Check => ({ ...about, run: () => Promise.reject(error) });

describe('verification', () => {
  it('leaves a claim unknown whose check failed, and does the others', async () => {
    const failure = ApplicationFailure.create({ type: 'forbidden', message: 'may not read pods' });
    const { evidence } = await verifyAll([throwing(failure), { ...about, run: async () => proved }]);
    expect(evidence).toEqual([
      { ...about, outcome: 'unknown', detail: 'forbidden: may not read pods', source: 'none' },
      proved,
    ]);
  });

  it('does not take a cancel for an answer', async () => {
    await expect(verifyAll([throwing(new CancelledFailure('stop'))])).rejects.toBeInstanceOf(CancelledFailure);
  });

  it('makes a problem of everything that is not proved, with its own advice where it has one', () => {
    const unknown = { ...proved, outcome: 'unknown' } as const;
    const disproved = { ...proved, outcome: 'disproved', next: 'Look at its log.' } as const;
    expect(problemsOf([proved, unknown, disproved])).toEqual([
      expect.objectContaining({
        code: 'claim-unproved',
        message: expect.stringMatching(/"ready".*inconclusive: Ready since noon/),
      }),
      expect.objectContaining({
        message: expect.stringMatching(/"ready".*failed: Ready since noon/),
        next: 'Look at its log.',
      }),
    ]);
  });
});

describe('a person is asked whatever the policy says', () => {
  const draft = { summary: '', preconditions: [], warnings: [] };
  const losing = (seconds: number | null, more = {}) => ({ ...draft, recoveryPoint: { seconds, basis: 'b' }, ...more });

  it.each([
    ['more is lost than the target allows', losing(61), 60, /1 min 01 s .*RPO target of 1 min$/],
    ['it is not known how much is lost', losing(null), 60, /unknown \(b\)/],
    ['the plan wants it', losing(0, { approvalBecause: 'a member is fenced' }), null, /^a member is fenced$/],
    ['both', losing(61, { approvalBecause: 'a member is fenced' }), 60, /fenced; .*1 min 01 s/],
  ])('where %s', (_when, plan, target, because) => {
    expect(approvalBecause(plan, target)).toMatch(because);
  });

  it.each([
    ['the loss is within the target', losing(60), 60],
    ['there is no target', losing(null), null],
    [
      'a backup tells what a loss would cost now',
      { ...draft, recoveryPoint: { seconds: 99, basis: 'b', ifLostNow: true } } as const,
      60,
    ],
  ])('but not where %s', (_when, plan, target) => {
    expect(approvalBecause(plan, target)).toBeNull();
  });
});

describe('who decides about an approval', () => {
  const draft = { summary: '', preconditions: [], warnings: [], recoveryPoint: { seconds: 0, basis: '' } };
  const asked = { ...draft, approvalBecause: 'a member is fenced' };

  it.each([
    ['the policy asks', 'required', draft, false, true],
    ['the policy does not ask', 'automatic', draft, false, false],
    ['the plan asks under an automatic policy', 'automatic', asked, false, true],
    ['it is a part of a plan that was agreed to', 'required', draft, true, false],
    ['a part asks by itself', 'automatic', asked, true, true],
  ] as const)('%s', (_when, approval, plan, partOfPlan, must) => {
    const input = { cluster: 'prod', dryRun: false, approval };
    expect(needsApproval({ input }, plan, approvalBecause(plan, null), partOfPlan)).toBe(must);
  });
});
