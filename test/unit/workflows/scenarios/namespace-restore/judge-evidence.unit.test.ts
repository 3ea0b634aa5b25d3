import { describe, expect, it } from 'vitest';
import type { VerificationResult } from '../../../../../activities/restore/core/contract.ts';
import {
  evaluateBound,
  evaluateObjects,
  evaluateReady,
} from '../../../../../workflows/scenarios/namespace-restore/evaluate-evidence.ts';

const judgement: VerificationResult = {
  ...{ restored: 2, asSaved: 1, left: 1, failed: 0, failures: [], otherMessages: [], list: null },
};
const workloads = (ready: number, missing: string[] = [], idle: string[] = []) => ({
  ...{ ready, missing, idle, idleCount: idle.length },
});

/** Every claim of a restore, with nothing to ask, a question that failed, a partial answer, a "no", and a whole answer. */
describe.each([
  [
    'restored',
    {
      nothing: evaluateObjects({ ...judgement, restored: 0, asSaved: 0, left: 4 }, 4),
      failed: evaluateObjects(null, 4),
      partial: evaluateObjects(judgement, 9),
      no: evaluateObjects({ ...judgement, failed: 1 }, 5),
      whole: evaluateObjects(judgement, 4),
    },
  ],
  [
    'bound',
    {
      nothing: evaluateBound({ bound: 0, missing: [] }, 0),
      failed: evaluateBound({ bound: 0, missing: [] }, 2),
      partial: evaluateBound({ bound: 1, missing: [] }, 2),
      no: evaluateBound({ bound: 1, missing: ['data is Pending'] }, 2),
      whole: evaluateBound({ bound: 2, missing: [] }, 2),
    },
  ],
  [
    'ready',
    {
      nothing: evaluateReady(workloads(0), 0),
      failed: evaluateReady(workloads(0), 2),
      partial: evaluateReady(workloads(1), 2),
      no: evaluateReady(workloads(1, ['web: absent']), 2),
      whole: evaluateReady(workloads(1, [], ['job: it has no replicas']), 2),
    },
  ],
])('the claim "%s"', (_claim, { nothing, failed, partial, no, whole }) => {
  it('is proved by a whole answer alone', () => {
    expect([nothing, failed, partial, no, whole].map(({ outcome }) => outcome)).toEqual([
      ...['unknown', 'unknown', 'unknown', 'disproved', 'proved'],
    ]);
    expect([nothing, failed, partial, no, whole].every(({ detail }) => detail !== '')).toBe(true);
  });
});

it('says what was not compared', () => {
  const { outcome, detail } = evaluateObjects(
    { ...judgement, notCompared: ['2 PersistentVolume looked for alone'] },
    4,
  );
  expect([outcome, detail]).toEqual(['proved', expect.stringContaining('not compared with the backup: 2 Persistent')]);
});
