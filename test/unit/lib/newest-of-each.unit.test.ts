import { expect, it } from 'vitest';
import { newestOfEach } from '../../../lib/newest-of-each.ts';

/** Five snapshots of each volume, of which the oldest alone can be used. */
const snapshotsOf = (volumes: number) =>
  Array.from({ length: volumes * 5 }, (_, index) => ({
    ...{ volume: `vol-${Math.floor(index / 5)}`, takenAt: `2026-01-0${(index % 5) + 1}`, good: index % 5 === 0 },
    tags: 'x'.repeat(400),
  }));

type Snapshot = ReturnType<typeof snapshotsOf>[number];

const keeping = {
  groupOf: ({ volume }: Snapshot) => volume,
  takenAt: ({ takenAt }: Snapshot) => takenAt,
  isGood: ({ good }: Snapshot) => good,
  most: 5,
};

it('an answer fits into a message of Temporal, and has what can be used of each volume', () => {
  const all = snapshotsOf(1_300);
  const { kept, omitted } = newestOfEach(all, keeping);
  expect(JSON.stringify(kept).length).toBeLessThan(2 * 1024 ** 2);
  expect(new Set(kept.filter(({ good }) => good).map(({ volume }) => volume)).size).toBe(1_300);
  expect([kept.length > 2_600, kept.length + omitted]).toEqual([true, all.length]);
});

it('what cannot have each volume is no answer, which would say that the others have nothing', () => {
  expect(newestOfEach(snapshotsOf(5_000), keeping).kept).toHaveLength(5_000);
  expect(() => newestOfEach(snapshotsOf(20_000), keeping)).toThrow(/too large.*20000 volumes/);
});
