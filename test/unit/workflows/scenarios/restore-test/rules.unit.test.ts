import { expect, it } from 'vitest';
import { describeSkewInBackup } from '../../../../../activities/restore/volumes/choose-snapshots.ts';
import { listWithinBudget } from '../../../../../workflows/scenarios/cluster-backup/restore-test.ts';
import { evaluateFiles } from '../../../../../workflows/scenarios/restore-test/check-copies.ts';

const read = { files: 3, bytes: 100, isPartial: false, denied: 0, damaged: 0 };

it.each([
  ['readable files', {}, 'proved'],
  ['an I/O error', { damaged: 1 }, 'disproved'],
  ['a volume that was emptied', { files: 0, bytes: 0 }, 'disproved'],
  ['files that the user may not read', { denied: 3, bytes: 0 }, 'unknown'],
  ['a listing that failed', { files: null, bytes: 0 }, 'unknown'],
])('judges %s', (_title, found, outcome) => {
  expect(evaluateFiles({ ...read, ...found }, 3).outcome).toBe(outcome);
});

it('a PVC that exceeds the budget is tested alone, and uses up the following days', () => {
  const sizes = new Map(Object.entries({ 'shop/large': 250, 'shop/small': 10 }));
  const start = Date.parse('2026-03-01T02:00:00Z');
  const tests = [{ claim: 'shop/large', at: new Date(start).toISOString() }];
  const listDue = (days) => listWithinBudget(sizes, tests, 100, start + days * 86_400_000);
  expect(listWithinBudget(sizes, [], 100, start)).toEqual(['shop/large']);
  expect([1, 2, 3].map(listDue)).toEqual([[], [], ['shop/small']]);
});

it("warns if EC2 started the snapshots of one backup's pod far apart", () => {
  const pvc = (id, second) => ({
    saved: { id, time: '2026-03-01T02:00:00Z' },
    candidates: [{ id, time: `2026-03-01T02:00:${second}Z` }],
  });
  expect(describeSkewInBackup([pvc('data', '10'), pvc('wal', '12')])).toEqual([]);
  expect(describeSkewInBackup([pvc('data', '10'), pvc('wal', '40')])).toEqual([expect.stringContaining('30 s apart')]);
});
