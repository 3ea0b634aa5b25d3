import { expect, it } from 'vitest';
import { getSubject } from '../../../../../contracts/migration.ts';
import { Migration } from '../../../../../workflows/engine/migration/migration.ts';

const call = (name, input = {}, digest = undefined) => ({ kind: 'activity', name, subject: getSubject(input), digest });

/** Each argument has the calls of one workflow task. The migration is in the first. */
function createMigration(...tasks) {
  const migration = new Migration({
    tasks: tasks.map((_calls, index) => ({ task: index + 1, commands: [] })),
    calls: tasks.flatMap((calls, index) => calls.map((one) => ({ ...one, task: index + 1 }))),
    milestones: [{ kind: 'executed', task: 1 }],
  });
  migration.advance(1);
  return migration;
}

it.each([
  ['other wording, limits and fields', { volumeIds: ['vol-1'], reason: 'b', limitSeconds: 9, zone: 'a' }, true],
  ['another volume', { volumeIds: ['vol-2'] }, false],
])('a call with %s', (_title, input, matches) => {
  const migration = createMigration([call('moveVolumes', { volumeIds: ['vol-1'], reason: 'a', limitSeconds: 5 })]);
  expect(migration.takeDue(call('moveVolumes', input)) !== undefined).toBe(matches);
  expect(migration.findUnknownChange() === undefined).toBe(matches);
});

it('prefers the call with the same input, and gives each call out once', () => {
  const migration = createMigration([call('apply', {}, 'a'), call('apply', {}, 'b')]);
  expect([1, 2, 3].map(() => migration.takeDue(call('apply', {}, 'b'))?.digest)).toEqual(['b', 'a', undefined]);
});

it('does not answer a read from a later assessment, and needs no step for it', () => {
  const migration = createMigration([], [call('readVolume')]);
  expect(migration.takeRead(call('readVolume'), 1, 2)).toBeUndefined();
  expect(migration.findUnknownChange()).toBeUndefined();
});

it('repeats a successful result once, and only where the earlier release went on without the call', () => {
  const hold = call('holdWorkload');
  const migration = createMigration([hold], [], [call('swapPersistentVolume')]);
  const first = migration.takeDue(hold);
  migration.advance(2);
  const takeAgain = (hasSucceeded) => {
    migration.noteOutcome(first.seq, hasSucceeded);
    return migration.takeAgain(hold);
  };
  expect(takeAgain(true)).toBeUndefined();
  migration.advance(3);
  expect([false, true, true].map(takeAgain)).toEqual([undefined, first, undefined]);
});
