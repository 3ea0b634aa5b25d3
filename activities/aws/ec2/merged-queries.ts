/** Merges concurrent Describe calls that have the same filter names, because EC2 limits the request rate per account. */
import { ownValue } from '../../../lib/objects.ts';
import { BatchedReads } from '../../../lib/shared-reads.ts';
import type { VolumeQuery } from './port.ts';

interface Resource {
  readonly volumeId: string | null;
  readonly tags: Readonly<Record<string, string>>;
}

/** Together they stay within EC2's 200 filter values per call. */
const [valuesPerQuery, queriesPerCall] = [4, 50];

export class MergedQueries<Found extends Resource> {
  readonly #list: (filters: VolumeQuery, signal?: AbortSignal) => Promise<readonly Found[]>;
  readonly #batches = new Map<string, BatchedReads<readonly Found[]>>();

  constructor(list: (filters: VolumeQuery, signal?: AbortSignal) => Promise<readonly Found[]>) {
    this.#list = list;
  }

  /** Returns what a call of its own would. */
  read(filters: VolumeQuery, signal?: AbortSignal): Promise<readonly Found[]> {
    const names = Object.keys(filters).sort();
    const isSmall =
      Object.values(filters).every(({ length }) => length > 0) &&
      Object.values(filters).flat().length <= valuesPerQuery;
    if (!isSmall || !names.every((name) => /^(volume-id$|tag-value$|tag:)/.test(name)))
      return this.#list(filters, signal);
    // EC2 takes these as wildcards, which `matches` does not.
    if (Object.values(filters).some((values) => values.some((value) => /[*?\\]/.test(value))))
      return this.#list(filters, signal);
    const shape = JSON.stringify(names);
    const batches = this.#batches.get(shape) ?? new BatchedReads((keys) => this.#readAll(names, keys));
    this.#batches.set(shape, batches);
    return batches.read(JSON.stringify(filters), signal);
  }

  async #readAll(names: readonly string[], keys: readonly string[]): Promise<ReadonlyMap<string, readonly Found[]>> {
    const answers = new Map<string, readonly Found[]>();
    for (let from = 0; from < keys.length; from += queriesPerCall) {
      const queries = keys
        .slice(from, from + queriesPerCall)
        .map((key): [string, VolumeQuery] => [key, JSON.parse(key)]);
      const listValues = (name: string): string[] => [...new Set(queries.flatMap(([, query]) => query[name] ?? []))];
      const found = await this.#list(Object.fromEntries(names.map((name) => [name, listValues(name)])));
      for (const [key, query] of queries)
        answers.set(key, queries.length === 1 ? found : found.filter((one) => matches(one, query)));
    }
    return answers;
  }
}

function matches({ volumeId, tags }: Resource, query: VolumeQuery): boolean {
  return Object.entries(query).every(([name, wanted]) => {
    if (name === 'tag-value') return Object.values(tags).some((value) => wanted.includes(value));
    const value = name === 'volume-id' ? volumeId : ownValue(tags, name.slice('tag:'.length));
    return typeof value === 'string' && wanted.includes(value);
  });
}
