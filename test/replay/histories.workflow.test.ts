import { DeterminismViolationError } from '@temporalio/workflow';
import { beforeAll, describe, expect, it } from 'vitest';
import { slugs } from '../../contracts/catalogue.ts';
import { replay } from './replay.ts';
import { recordedNames, recordedRun } from './stored-histories.ts';

const names = recordedNames();

describe('the workflows of today go on with', () => {
  let errors: (Error | undefined)[];
  // By one worker: its start takes longer than a replay.
  beforeAll(async () => {
    errors = await replay(names.map(recordedRun));
  }, 300_000);

  it.each(names)('the recorded run %s', (name) => {
    expect(errors[names.indexOf(name)]).toBeUndefined();
  });
});

it.each(slugs)('%s has a recording of each end', (slug) => {
  const ends = ['recovered', 'refused', 'cancelled', 'parked', 'continued'];
  expect(ends.filter((end) => !names.some((name) => name.startsWith(slug) && name.includes(`-${end}`)))).toEqual([]);
});

it('a workflow that would call another activity than the recorded one is found', async () => {
  const run = recordedRun('volume-rebind-recovered');
  const scheduled = (run.history.events ?? []).filter((event) => event.activityTaskScheduledEventAttributes);
  const changed = scheduled[2]?.activityTaskScheduledEventAttributes;
  if (!changed?.activityType) throw new Error('the recording holds no activity');
  changed.activityType.name = 'anotherActivity';
  expect(await replay([run])).toEqual([expect.any(DeterminismViolationError)]);
});
