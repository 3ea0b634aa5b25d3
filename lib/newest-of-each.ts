import { RekindleError } from '../errors/rekindle-error.ts';
import { groupBy } from './objects.ts';

export interface NewestOptions<T> {
  /** For example, the volume of a snapshot. */
  groupOf(item: T): string;
  /** ISO 8601; null sorts last. */
  takenAt(item: T): string | null;
  /** The newest good item is always kept, so that newer unusable ones cannot hide it. */
  isGood(item: T): boolean;
  /** Maximum per group. */
  readonly most: number;
}

export interface NewestResult<T> {
  /** Newest first. */
  readonly kept: readonly T[];
  readonly omitted: number;
}

/** Keeps the workflow history small. */
const maxBytes = 1_500_000;
/** For the best item of each group. Compressed, this leaves a margin below Temporal's 2 MiB payload limit. */
const maxRequiredBytes = 8_000_000;

/**
 * Keeps the newest items of each group, so that one large group cannot crowd out the others. Each group keeps at least
 * its best item.
 * @throws RekindleError `answer-too-large` if even those do not fit, because an omitted group would look empty
 */
export function newestOfEach<T>(
  items: readonly T[],
  { groupOf, takenAt, isGood, most }: NewestOptions<T>,
): NewestResult<T> {
  const newestFirst = (left: T, right: T) => (takenAt(right) ?? '').localeCompare(takenAt(left) ?? '');
  const groups = [...groupBy(items, groupOf).values()].map((group) => {
    const sorted = group.toSorted(newestFirst);
    const best = sorted.find(isGood) ?? sorted[0];
    return [best as T, ...sorted.slice(0, most).filter((item) => item !== best)];
  });
  const kept: T[] = [];
  let bytes = 0;
  for (let turn = 0; turn <= most; turn += 1) {
    for (const item of groups.flatMap((group) => group.slice(turn, turn + 1)).toSorted(newestFirst)) {
      bytes += Buffer.byteLength(JSON.stringify(item));
      if (bytes <= (turn === 0 ? maxRequiredBytes : maxBytes)) kept.push(item);
    }
  }
  if (kept.length < groups.length) {
    throw new RekindleError(
      'answer-too-large',
      `the result is too large for Temporal, even with only one snapshot for each of ${groups.length} volumes`,
    );
  }
  return { kept: kept.toSorted(newestFirst), omitted: items.length - kept.length };
}
