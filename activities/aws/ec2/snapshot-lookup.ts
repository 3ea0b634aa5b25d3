/**
 * Finds snapshots of any owner by ID. A `snapshot-id` filter without an owner may page through all public snapshots,
 * and a request with `SnapshotIds` fails entirely if one ID does not exist.
 */
import { BatchedReads } from '../../../lib/shared-reads.ts';
import type { Ec2Snapshot } from './port.ts';
import { chunks } from './snapshot-search.ts';

export interface SnapshotReads {
  /** Sends `SnapshotIds`. Null if EC2 rejects one of them. */
  getAll(ids: readonly string[], signal?: AbortSignal): Promise<readonly Ec2Snapshot[] | null>;
  /** Sends a filter, for the snapshots that the account owns or that are also shared with it. */
  list(ids: readonly string[], scope: 'owned' | 'restorable'): Promise<readonly Ec2Snapshot[]>;
}

/** Null: EC2 says that the ID does not exist. No entry: the snapshot is deleted or public. */
type Found = ReadonlyMap<string, Ec2Snapshot | null>;

/** Telling a deleted snapshot from another account's public one takes a request each, and old backups can name thousands. */
const maxSingleRequests = 5;

export class SnapshotLookup {
  readonly #reads: SnapshotReads;
  /** A restore looks up hundreds of snapshots at once. Each key is one caller's IDs, joined by commas. */
  readonly #batches = new BatchedReads<Found>(async (keys) => {
    const found = await this.#readBatch([...new Set(keys.flatMap((key) => key.split(',')))]);
    return new Map(keys.map((key) => [key, found]));
  });

  constructor(reads: SnapshotReads) {
    this.#reads = reads;
  }

  async find(snapshotIds: readonly string[], signal?: AbortSignal): Promise<readonly Ec2Snapshot[]> {
    // The handles of other CSI drivers would fail the whole batch.
    const ids = [...new Set(snapshotIds)].filter((id) => /^snap-\w+$/.test(id));
    if (ids.length === 0) return [];
    const found = await this.#batches.read(ids.join(','), signal);
    const snapshots = ids.flatMap((id) => found.get(id) ?? []);
    for (const id of ids.filter((one) => !found.has(one)).slice(0, maxSingleRequests))
      snapshots.push(...((await this.#reads.getAll([id], signal)) ?? []));
    return snapshots;
  }

  async #readBatch(ids: readonly string[]): Promise<Found> {
    const found = new Map<string, Ec2Snapshot | null>();
    const readChunk = async (chunk: readonly string[]) => {
      const all = await this.#reads.getAll(chunk);
      if (all === null && chunk.length === 1) for (const id of chunk) found.set(id, null);
      for (const snapshot of all ?? []) found.set(snapshot.snapshotId, snapshot);
      for (const scope of ['owned', 'restorable'] as const) {
        const rest = chunk.filter((id) => !found.has(id));
        if (rest.length === 0) return;
        for (const snapshot of await this.#reads.list(rest, scope)) found.set(snapshot.snapshotId, snapshot);
      }
    };
    await Promise.all(chunks(ids).map(readChunk));
    return found;
  }
}
