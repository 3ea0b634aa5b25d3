import { expect, it } from 'vitest';
import { addChildren, advanceClock, noAnswer } from '../../../../client/recoveries/progress-times.ts';
import type { Plan } from '../../../../contracts/recovery/plan.ts';
import { type Progress, toChildProgress } from '../../../../contracts/recovery/progress.ts';
import { progressOf, stepOf } from '../progress-of.ts';

const plan = { steps: ['one', 'two'].map((id) => ({ id, target: 'a', expectedSeconds: 60 })) } as unknown as Plan;
const running = progressOf({
  plan,
  elapsedSeconds: 6,
  etaSeconds: 114,
  steps: [stepOf('one', { state: 'running', startedAt: 0 }), stepOf('two')],
});

it('the elapsed time grows and the remaining time shrinks between two workflow tasks', () => {
  expect(advanceClock(running, 30_000)).toMatchObject({ elapsedSeconds: 30, etaSeconds: 90, lateSeconds: 0 });
  expect(advanceClock(running, 1_000)).toMatchObject({ elapsedSeconds: 6, etaSeconds: 114 });
});

it.each<[string, Partial<Progress>, number]>([
  ['far behind the plan', {}, 360_000],
  ['during the verification', { phase: 'verifying', etaSeconds: 0 }, 7_000],
  ['during a rollback', { phase: 'undoing' }, 7_000],
  ['before a step is planned', { plan: { ...plan, unplanned: [{ stepId: 'two', name: 'nodes' }] } }, 7_000],
])('the remaining time is unknown %s', (_name, over, now) => {
  expect(advanceClock({ ...running, ...over }, now).etaSeconds).toBeNull();
});

const child = (workflowId: string, endedAt: number | null) =>
  toChildProgress(
    { workflowId, stepId: 'one', status: endedAt ? 'recovered' : 'running', startedAt: 0, endedAt },
    6_000,
  );

it('only running child recoveries keep ageing', () => {
  const { children } = advanceClock({ ...running, children: [child('a', 4_000), child('b', null)] }, 30_000);
  expect(children?.map(({ elapsedSeconds }) => elapsedSeconds)).toEqual([4, 30]);
});

it('a parent needs at least as long as its slowest child, and an unknown time if one is blocked or silent', () => {
  const add = (answer: Progress | null) =>
    addChildren({ ...running, children: [child('a', null)] }, new Map([['a', answer]]));
  expect(add({ ...running, etaSeconds: 500 }).etaSeconds).toBe(500);
  expect(add(null)).toMatchObject({ etaSeconds: null, children: [{ waitingFor: [noAnswer] }] });
  expect(add({ ...running, standstill: 'awaiting-scope' })).toMatchObject({
    etaSeconds: null,
    children: [{ currentStep: 'One', waitingFor: [expect.stringContaining('another recovery')] }],
  });
});

it('a child that an earlier release did not record is listed under the running step', () => {
  expect(addChildren(running, new Map([['a', running]])).children).toMatchObject([{ workflowId: 'a', stepId: 'one' }]);
});
