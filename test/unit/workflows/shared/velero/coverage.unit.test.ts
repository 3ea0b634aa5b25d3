import { expect, it } from 'vitest';
import type { SavedVolume, ScheduleFacts } from '../../../../../activities/velero/backup/contract.ts';
import { computeCoverage, describeCoverage, formatAge } from '../../../../../workflows/shared/velero/coverage.ts';
import { backup, claim, standing } from '../../scenarios/cluster-backup/facts.ts';

const now = Date.parse('2026-01-01T05:17:00Z');
const schedule: ScheduleFacts = {
  name: 'nightly',
  cron: '17 2 * * *',
  paused: false,
  phase: 'Enabled',
  namespaces: { included: [], excluded: [] },
  narrowedTo: null,
  lastCompletedAt: null,
  overdueSince: null,
};
const saved = (name: string, changes: Partial<SavedVolume> = {}): SavedVolume => ({
  namespace: 'production',
  claim: name,
  volume: 'pv',
  method: 'native-snapshot',
  handle: 'snap-1',
  succeeded: true,
  reason: null,
  ...changes,
});

const production = (
  changes: Partial<typeof standing>,
  volumes: readonly SavedVolume[] | null = [],
  completed = ['snap-1'],
) => {
  const sources = { standing: { ...standing, ...changes }, saved: { new: volumes }, completedSnapshots: completed };
  const found = computeCoverage(sources, now).find(({ namespace }) => namespace === 'production');
  if (found === undefined) throw new Error('no production');
  return found;
};

it('names a claim without any snapshot, with the age of the backup against its schedule', () => {
  const found = production({ backups: [backup('new')], schedules: [schedule] }, [saved('data')]);
  expect(found).toMatchObject({ backup: 'new', ageSeconds: 10_800, overdueSince: null, claims: 2 });
  expect(found.unprotected).toEqual([{ claim: 'scratch', why: 'new does not contain its volume' }]);
  expect(describeCoverage(found)).toBe(
    'backup new, 3 h 0 min old; schedule nightly (17 2 * * *), on time; 2 PVCs, 1 unprotected: scratch (new does not contain its volume)',
  );
});

it.each<[string, readonly SavedVolume[] | null, string[], RegExp]>([
  ['a snapshot that EC2 lacks', [saved('data')], [], /snapshot snap-1, which is missing/],
  ['a snapshot that failed', [saved('data', { succeeded: false, reason: 'limit' })], [], /no snapshot in new: limit/],
  ['an account that cannot be read', null, [], /could not be read/],
])('does not take %s for a copy', (_title, volumes, completed, why) => {
  const { unprotected } = production({ backups: [backup('new')], claims: [claim('data')] }, volumes, completed);
  expect(unprotected).toEqual([{ claim: 'data', why: expect.stringMatching(why) }]);
});

it.each([
  ['that failed', backup('new', { phase: 'Failed' })],
  ['that is narrowed', backup('new', { narrowedTo: 'the kinds secrets' })],
  ['of other namespaces', backup('new', { namespaces: { included: ['staging'], excluded: [] } })],
  ['that leaves it out', backup('new', { namespaces: { included: ['*'], excluded: ['production'] } })],
])('does not count a backup %s', (_title, found) => {
  expect(production({ backups: [found] })).toMatchObject({ backup: null, ageSeconds: null });
  expect(describeCoverage(production({ backups: [found] }))).toMatch(
    /no completed backup, so the whole namespace would be lost/,
  );
});

it('says since when a backup is overdue, and counts no paused schedule', () => {
  const late = { ...schedule, overdueSince: '2026-01-01T02:17:00.000Z' };
  expect(describeCoverage(production({ schedules: [late] }))).toMatch(/overdue since 2026-01-01 02:17/);
  expect(describeCoverage(production({ schedules: [{ ...late, paused: true }] }))).toMatch(/no schedule/);
});

it.each([
  [59, '59 s'],
  [60, '1 min'],
  [3_600, '1 h 0 min'],
  [172_800, '2 days'],
  [3_599, '59 min'],
  [11_100, '3 h 5 min'],
  [259_200, '3 days'],
])('calls %s seconds %s', (seconds, words) => expect(formatAge(seconds)).toBe(words));

it('takes a snapshot of another driver at the word of Velero: EC2 knows nothing of it', () => {
  const volumes = [saved('data', { handle: 'ceph-1' })];
  expect(production({ backups: [backup('new')], claims: [claim('data')] }, volumes, []).unprotected).toEqual([]);
});

it('is overdue since the first of its schedules was', () => {
  const late = (overdueSince: string) => ({ ...schedule, overdueSince });
  const schedules = [late('2026-01-01T02:17:00.000Z'), schedule, late('2026-01-01T01:17:00.000Z')];
  expect(production({ schedules }).overdueSince).toBe('2026-01-01T01:17:00.000Z');
});

it('says of a namespace without claims, or with all of them saved, no more than that', () => {
  const line = (claims: (typeof standing)['claims']) =>
    describeCoverage(production({ backups: [backup('new')], claims }, [saved('data')]));
  expect(line([])).toMatch(/; no schedule; no PVCs$/);
  expect(line([claim('data')])).toMatch(/; 1 PVC, 0 unprotected$/);
});

it('a claim of the same name in another namespace is no copy', () => {
  const claims = [claim('data'), claim('data', { namespace: 'staging' })];
  const sources = {
    standing: { ...standing, backups: [backup('new')], claims },
    saved: { new: [saved('data', { namespace: 'staging' })] },
    completedSnapshots: ['snap-1'],
  };
  const found = computeCoverage(sources, now).map(({ namespace, unprotected }) => [namespace, unprotected.length]);
  expect(found).toEqual([
    ['production', 1],
    ['staging', 0],
  ]);
});

it('a schedule covers what it takes whole: not other namespaces, and not a part of the kinds', () => {
  const of = (name: string, changes: Partial<ScheduleFacts>) => ({ ...schedule, name, ...changes });
  const schedules = [
    of('own', { namespaces: { included: ['prod*'], excluded: [] } }),
    of('other', { namespaces: { included: ['staging'], excluded: [] } }),
    of('hourly', { narrowedTo: 'only the kinds configmaps' }),
  ];
  expect(production({ schedules }).schedules).toEqual(['own (17 2 * * *)']);
});
