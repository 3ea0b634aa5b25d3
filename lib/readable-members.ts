/** What a list holds, without the members that cannot be read. */
export interface ReadableMembers<Value> {
  readonly values: readonly Value[];
  /** Which members were left out, and why; one line each, for people. */
  readonly skipped: readonly string[];
}

/** Longest reason, and the most members, that are reported. */
const longestReason = 200;
const mostTold = 10;

/** Reads each member of a list by itself: a broken one is left out by name and hides none of the others. */
export function readableMembers<Item, Value>(
  items: readonly Item[],
  read: (item: Item) => Value,
  nameOf: (item: Item) => string,
): ReadableMembers<Value> {
  const values: Value[] = [];
  const skipped: string[] = [];
  for (const item of items) {
    try {
      values.push(read(item));
    } catch (error) {
      const [reason = ''] = String(error instanceof Error ? error.message : error).split('\n');
      skipped.push(`${nameOf(item)}: ${reason.slice(0, longestReason)}`);
    }
  }
  const more = skipped.length - mostTold;
  return { values, skipped: more > 0 ? [...skipped.slice(0, mostTold), `and ${more} more`] : skipped };
}
