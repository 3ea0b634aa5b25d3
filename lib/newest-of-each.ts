import { RekindleError } from '../errors/rekindle-error.ts';
import { grouped } from './objects.ts';

export interface Keeping<T> {
  /** What belongs together: the snapshots of one volume. */
  groupOf(item: T): string;
  /** ISO 8601; null sorts last. */
  takenAt(item: T): string | null;
  /** The newest of these is kept in any case: what can be used must not be hidden by what is newer. */
  isGood(item: T): boolean;
  /** Of each group. */
  readonly most: number;
}

export interface Kept<T> {
  /** Newest first. */
  readonly kept: readonly T[];
  readonly omitted: number;
}

/** Of the 2 MiB of one message of Temporal, with room for what comes along. */
const mostBytes = 1_500_000;

/**
 * The newest of each group, so that a volume with a thousand snapshots hides no other one. Where not all of them fit into one answer, each group has
 * its best at least. Pure.
 * @throws RekindleError `answer-too-large` where not even these fit: an answer that leaves groups out would say that they have nothing
 */
export function newestOfEach<T>(items: readonly T[], { groupOf, takenAt, isGood, most }: Keeping<T>): Kept<T> {
  const newestFirst = (left: T, right: T) => (takenAt(right) ?? '').localeCompare(takenAt(left) ?? '');
  const groups = [...grouped(items, groupOf).values()].map((group) => {
    const sorted = group.toSorted(newestFirst);
    const best = sorted.find(isGood) ?? sorted[0];
    return [best as T, ...sorted.slice(0, most).filter((item) => item !== best)];
  });
  const kept: T[] = [];
  let bytes = 0;
  for (let turn = 0; turn <= most; turn += 1) {
    for (const item of groups.flatMap((group) => group.slice(turn, turn + 1)).toSorted(newestFirst)) {
      bytes += Buffer.byteLength(JSON.stringify(item));
      if (bytes <= mostBytes) kept.push(item);
    }
  }
  if (kept.length < groups.length) {
    throw new RekindleError(
      'answer-too-large',
      `one copy of each of ${groups.length} volumes is more than fits into an answer`,
    );
  }
  return { kept: kept.toSorted(newestFirst), omitted: items.length - kept.length };
}
