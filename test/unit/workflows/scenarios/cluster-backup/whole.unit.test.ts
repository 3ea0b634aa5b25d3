/** A backup is whole by Velero's own account, or says what speaks against it. */
import { expect, it } from 'vitest';
import type { BackupOutcome } from '../../../../../activities/velero/backup/contract.ts';
import type { BackupPlanData, BackupStepState } from '../../../../../workflows/scenarios/cluster-backup/model.ts';
import { verify } from '../../../../../workflows/scenarios/cluster-backup/verify.ts';

const backup = { name: 'nightly', phase: 'Completed', failureReason: null, errors: 0, warnings: 0, hooksFailed: 0 };
const outcome = { backup, items: 7, errors: [], warnings: [], namespaces: ['shop', 'blog'], volumes: [] };

async function evidence(change: object | null, ofBackup: object = {}) {
  const read = change === null ? null : { ...outcome, ...change, backup: { ...backup, ...ofBackup } };
  const memory = { attempt: 1, outcome: read as unknown as BackupOutcome, completedSnapshots: [], gone: [] };
  const work = { claims: [], namespaces: ['shop'] } as unknown as BackupPlanData;
  return verify(work, memory as BackupStepState)[0]?.run();
}

it('that is whole is proved by what it holds', async () => {
  expect(await evidence({})).toMatchObject({ outcome: 'proved', detail: 'Completed: 7 items in 2 namespaces' });
  expect(await evidence(null)).toMatchObject({ outcome: 'unknown' });
});

it.each<[string, object, object, string]>([
  ['failed in part', {}, { phase: 'PartiallyFailed' }, 'phase PartiallyFailed'],
  ['says why it failed', {}, { phase: 'Failed', failureReason: 'no room' }, 'phase Failed: no room'],
  ['holds nothing', { items: 0 }, {}, 'it contains no items'],
  ['lacks a namespace', { namespaces: ['blog'] }, {}, 'it contains no objects of namespace shop'],
  ['has errors that it only counts', {}, { errors: 2 }, '2 errors'],
  ['has errors', { errors: ['a', 'b'] }, { errors: 1 }, '2 errors: a | b'],
  [
    'has more errors than a person reads',
    { errors: Array.from({ length: 25 }, (_, index) => `e${index}`) },
    {},
    `25 errors: ${Array.from({ length: 20 }, (_, index) => `e${index}`).join(' | ')}`,
  ],
  ['has warnings', { warnings: ['a'] }, {}, '1 warning: a'],
  ['could not quiesce', {}, { hooksFailed: 1 }, '1 hook failed, so the data may be inconsistent'],
])('that %s is not', async (_what, change, ofBackup, detail) => {
  expect(await evidence(change, ofBackup)).toMatchObject({ outcome: 'disproved', detail });
});
