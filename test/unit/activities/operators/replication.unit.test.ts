import { expect, it } from 'vitest';
import { createCatchUpCheck, probeInstance } from '../../../../activities/operators/cloudnative-pg/replication.ts';
import { TestPace } from '../../../adapters/test-pace.ts';

const pace = new TestPace();
const cluster = {
  metadata: { name: 'db' },
  spec: {},
  status: { systemID: '7', currentPrimary: 'db-1', targetPrimary: 'db-1' },
};
const instances = ['db-1', 'db-2', 'db-3'];

/** `lags` are the successive answers about replication. */
const answering = (state: string | null, ...lags: string[]) => ({
  exec: async ({ command }) => ({
    status: state === null ? 'failure' : 'success',
    stdout: command.at(-1).includes('pg_stat_replication') ? lags.shift() : state,
  }),
});

it.each([
  [null, 'PostgreSQL does not answer'],
  ['8|f|', 'it holds another database, by its system identifier'],
  ['7|t|1000', { isStandby: true, replayedAt: '1970-01-01T00:00:01.000Z' }],
])('an instance that answers %s is: %j', async (answer, expected) => {
  expect(await probeInstance(answering(answer), cluster, 'db-2', pace.signal())).toEqual(expected);
});

it('a standby must stream and reach the first position, although the primary keeps writing', async () => {
  const check = createCatchUpCheck(
    answering('7|f|', '100\ndb-2|100', '200\ndb-2|200\ndb-3|99', '300\ndb-2|250\ndb-3|100'),
    pace,
  );
  const behind = { missing: 'Ready, but not caught up with the primary db-1: db-3' };

  expect(await check(cluster, instances)).toEqual(behind);
  expect(await check(cluster, instances)).toEqual(behind);
  expect(await check(cluster, instances)).toHaveProperty('done');
});

it('a primary that is still in recovery does not pass', async () => {
  expect(await createCatchUpCheck(answering('7|t|f|'), pace)(cluster, instances)).toEqual({
    missing: 'db-1 is not promoted yet',
  });
});
