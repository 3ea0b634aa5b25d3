import { describe, expect, it } from 'vitest';
import type { Judgement } from '../../../../../activities/restore/core/contract.ts';
import {
  judgeBound,
  judgeObjects,
  judgeReady,
} from '../../../../../workflows/scenarios/namespace-restore/judge-evidence.ts';

const judgement: Judgement = {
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
      nothing: judgeObjects({ ...judgement, restored: 0, asSaved: 0, left: 4 }, 4),
      failed: judgeObjects(null, 4),
      partial: judgeObjects(judgement, 9),
      no: judgeObjects({ ...judgement, failed: 1 }, 5),
      whole: judgeObjects(judgement, 4),
    },
  ],
  [
    'bound',
    {
      nothing: judgeBound({ bound: 0, missing: [] }, 0),
      failed: judgeBound({ bound: 0, missing: [] }, 2),
      partial: judgeBound({ bound: 1, missing: [] }, 2),
      no: judgeBound({ bound: 1, missing: ['data is Pending'] }, 2),
      whole: judgeBound({ bound: 2, missing: [] }, 2),
    },
  ],
  [
    'ready',
    {
      nothing: judgeReady(workloads(0), 0),
      failed: judgeReady(workloads(0), 2),
      partial: judgeReady(workloads(1), 2),
      no: judgeReady(workloads(1, ['web: absent']), 2),
      whole: judgeReady(workloads(1, [], ['job: it has no replicas']), 2),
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
  const { outcome, detail } = judgeObjects({ ...judgement, notCompared: ['2 PersistentVolume looked for alone'] }, 4);
  expect([outcome, detail]).toEqual(['proved', expect.stringContaining('not compared with the backup: 2 Persistent')]);
});
