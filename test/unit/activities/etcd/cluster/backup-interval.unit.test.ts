import { expect, it } from 'vitest';
import { longestInterval } from '../../../../../activities/etcd/cluster/activities.ts';

const friday = Date.parse('2026-01-02T12:00:00Z');
const hour = 3_600;

it.each([
  [{ every: '30m' }, hour / 2],
  [{ every: '6h' }, 6 * hour],
  [{ every: '1d' }, 24 * hour],
  [{ cron: '17 */6 * * *' }, 6 * hour],
  [{ cron: '0 2 * * 1-5' }, 72 * hour],
  [{ cron: 'never' }, null],
  [undefined, null],
])('%o makes a snapshot at least every %s seconds', (schedule, seconds) => {
  expect(longestInterval(schedule, friday)).toBe(seconds);
});
