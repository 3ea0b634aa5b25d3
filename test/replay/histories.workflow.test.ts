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
