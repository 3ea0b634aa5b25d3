export interface ReadableMembers<Value> {
  readonly values: readonly Value[];
  /** One line per skipped item, with the reason. */
  readonly skipped: readonly string[];
}

const longestReason = 200;
const maxReported = 10;

/** Converts each item separately, so that a malformed one is reported and does not hide the others. */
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
  const more = skipped.length - maxReported;
  return { values, skipped: more > 0 ? [...skipped.slice(0, maxReported), `and ${more} more`] : skipped };
}
