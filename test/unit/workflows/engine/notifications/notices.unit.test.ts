import { describe, expect, it } from 'vitest';
import { isSubscribed } from '../../../../../contracts/notifications/contract.ts';
import type { Plan } from '../../../../../contracts/recovery/plan.ts';
import type { RecoveryResult } from '../../../../../contracts/recovery/result.ts';
import { approvalNotice, endNotice } from '../../../../../workflows/engine/notifications/announcements.ts';

const step = { id: 's', undo: null, expectedSeconds: 1, pointOfNoReturn: null };
const plan: Plan = {
  hash: 'a'.repeat(64),
  problem: 'vol-1 was deleted',
  summary: 'bind a new volume',
  recoveryPoint: { seconds: 60, basis: 'snap-1 of 02:00', losses: ['order 7'] },
  preconditions: [],
  warnings: ['the old volume is kept'],
  recoveryTimeSeconds: 60,
  steps: [
    { ...step, title: 'Delete the claim', target: 'claim shop/data', effect: 'delete' },
    { ...step, title: 'Look', target: 'volume', effect: 'read' },
  ],
};

it('a question names what the plan destroys and loses, and how to answer', () => {
  expect(approvalNotice('volume-rebind/prod/shop/data', plan, 3_600).lines).toEqual([
    'What is broken: vol-1 was deleted',
    'What will be done: bind a new volume',
    'Data loss: 1 min, snap-1 of 02:00',
    'Expected downtime: About 1 min for the affected workloads',
    'What is deleted: Delete the claim: claim shop/data',
    'What cannot be rolled back: Delete the claim: claim shop/data',
    'Loses: order 7',
    'Warning: the old volume is kept',
    `Approve within 60 min, or the run is refused: rekindle approve volume-rebind/prod/shop/data --plan ${plan.hash}`,
  ]);
});

it('a plan with hundreds of losses fits on a phone, and says how to answer all the same', () => {
  const losses = Array.from({ length: 300 }, (_, index) => `object ${index}`);
  const { lines } = approvalNotice('x', { ...plan, recoveryPoint: { ...plan.recoveryPoint, losses } }, 60);
  expect(lines).toHaveLength(12);
  expect(lines.at(-2)).toMatch(/^and \d+ more$/);
  expect(lines.at(-1)).toContain('rekindle approve x');
});

const next = 'x';
describe('somebody must act', () => {
  it.each<[boolean, RecoveryResult | null]>([
    [false, { status: 'recovered', summary: '' }],
    [false, { status: 'nothing-to-do', reason: 'volume-not-lost', message: '', next }],
    [false, { status: 'refused', reason: 'approval-rejected', message: '', next }],
    [true, { status: 'refused', reason: 'approval-timed-out', message: '', next }],
    [true, { status: 'partial', problems: [] }],
    [false, { status: 'cancelled', reason: '', undone: [], left: [] }],
    [true, { status: 'cancelled', reason: '', undone: [], left: ['a volume'] }],
    [true, null],
  ])('%s after %o', (urgent, result) => {
    expect(endNotice(result, 'internal').urgent).toBe(urgent);
  });
});

it('a channel gets what it asked for', () => {
  const ended = (urgent: boolean) => ({ kind: 'ended', urgent }) as const;
  expect(isSubscribed({ name: 'a', on: ['problem'] }, ended(true))).toBe(true);
  expect(isSubscribed({ name: 'a', on: ['problem'] }, ended(false))).toBe(false);
  expect(isSubscribed({ name: 'a', on: ['ended'] }, ended(false))).toBe(true);
  expect(isSubscribed({ name: 'a', on: ['ended'] }, { kind: 'approval', urgent: true })).toBe(false);
});
