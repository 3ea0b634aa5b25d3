/** What must hold before the plan is carried out. */
import { describe, expect, it } from 'vitest';
import {
  computeRecoveryPoint,
  type DraftParts,
  draftPlan,
  dryRunConditions,
} from '../../../../../workflows/scenarios/volume-rebind/draft.ts';
import { consumer } from './rebind-facts.ts';

const parts: DraftParts = {
  summary: '',
  recoveryPoint: { seconds: 900, basis: '' },
  targetSeconds: 900,
  workloads: [],
  consumers: [],
  driver: null,
  dryRun: undefined,
  deleted: { volume: null, claim: null },
  formerPolicy: null,
  warnings: [],
  doubts: [],
};
const conditions = (change: Partial<DraftParts>) => draftPlan({ ...parts, ...change }).preconditions;

describe('the age of the data is within the target', () => {
  it.each<[string, number | null, number | null, boolean, string]>([
    ['when it is no older', 900, 900, true, '15 min (target: 15 min)'],
    ['not when it is older', 901, 900, false, '15 min 01 s (target: 15 min)'],
    ['not when nothing tells how old it is', null, 900, false, 'unknown (target: 15 min)'],
    ['when there is no target', null, null, true, 'the inventory sets no RPO target'],
  ])('%s', (_when, seconds, targetSeconds, met, detail) => {
    const [age] = conditions({ recoveryPoint: { seconds, basis: '' }, targetSeconds });
    expect(age).toMatchObject({ name: 'data loss is within the RPO target', blocking: false, met, detail });
  });

  it('is never that of a clock that goes wrong', () => {
    const now = Date.parse('2026-01-01T00:00:00Z');
    expect(computeRecoveryPoint('snap-1', '2026-01-01T00:00:09Z', now).seconds).toBe(0);
    expect(computeRecoveryPoint('snap-1', null, now)).toMatchObject({ seconds: null });
  });
});

it('a missing driver blocks nothing: it may come before the pods do', () => {
  const [, driver] = conditions({ driver: { name: 'x.csi', installed: false } });
  expect(driver).toMatchObject({ name: 'CSI driver x.csi is registered', blocking: false, met: false });
});

it('nothing is begun where EC2 refuses to make the volume, and the plan says what to do', () => {
  const [, accepted] = conditions({ rehearsal: { outcome: 'accepted' } });
  expect(accepted).toMatchObject({ name: 'EC2 allows creating the volume', blocking: true, met: true });
  const [, refused] = conditions({ rehearsal: { outcome: 'refused', code: 'forbidden', message: 'no right' } });
  expect(refused).toMatchObject({
    blocking: true,
    met: false,
    detail: 'forbidden: no right. Grant the permission that the message names.',
  });
});

it('other recoveries that hold a workload are named, and those workloads alone', () => {
  const last = (...consumers: DraftParts['consumers']) => conditions({ consumers }).at(-1);
  const name = 'no other recovery has stopped the workload';
  expect(last(consumer)).toMatchObject({ name, blocking: false, met: true, detail: 'none found' });
  expect(last({ ...consumer, name: 'web' }, { ...consumer, heldBy: ['a', 'b'] })).toMatchObject({
    blocking: false,
    met: false,
    detail: expect.stringMatching(/StatefulSet db: a, b; it starts/),
  });
});

describe('what the cluster refuses is told', () => {
  const refusal = (change: string, message: string) => ({ change, code: 'forbidden', message }) as const;
  const told = (...refused: ReturnType<typeof refusal>[]) =>
    dryRunConditions({ asked: 5, refused, unanswered: [] })[0]?.detail;
  const advice = 'Grant the permission that the message names.';

  it('with the changes that each reason is about', () => {
    expect(told(refusal('create a', 'no'), refusal('delete b', 'never'))).toBe(
      `create a: no. ${advice}; delete b: never. ${advice}`,
    );
  });

  it('by the first three reasons', () => {
    const many = ['1', '2', '3', '4'].map((reason) => refusal(`create ${reason}`, `no ${reason}`));
    expect(told(...many.slice(0, 3))).toMatch(/create 3: no 3\. [^;]*$/);
    expect(told(...many)).toMatch(/create 3: no 3\. [^;]*; and 1 more reason$/);
  });
});
