import { expect, it } from 'vitest';
import { TokenBuckets } from '../../../sandbox/aws/front/faults.ts';
import { computeFloor } from '../../bench/rto/conditions.ts';

it.each([
  [{ volumes: 1, launchSeconds: 0 }, 18.1],
  [{ volumes: 150, launchSeconds: 0 }, 28.1],
  [{ volumes: 0, launchSeconds: 60 }, 74.1],
  [{ volumes: 10, launchSeconds: 60 }, 74.1],
])('the floor of %j is %d s', (needs, seconds) => {
  expect(computeFloor(needs)).toBeCloseTo(seconds);
});

it('throttles each action after its burst, until its bucket refills', () => {
  const buckets = new TokenBuckets();
  const rule = { id: '1', kind: 'throttle', bucket: { size: 2, refillPerSecond: 5 } } as const;
  const taken = [0, 0, 0, 100, 200, 200].map((now) => buckets.take(rule, 'CreateVolume', now));
  expect(taken).toEqual([true, true, false, false, true, false]);
  expect(buckets.take(rule, 'CreateTags', 200)).toBe(true);
});
