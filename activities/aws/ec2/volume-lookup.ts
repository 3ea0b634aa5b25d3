/**
 * Finds volumes by ID. Absence from a filtered list proves nothing, and only a request for one ID returns an explicit NotFound. EC2 allows
 * 20 requests a second, so confirming 1,000 deleted volumes takes most of a minute, and is not repeated while the list still omits them.
 */
import { forEachLimited } from '../../../lib/concurrency.ts';
import { BatchedReads } from '../../../lib/shared-reads.ts';
import type { Ec2Region, Ec2Volume } from './port.ts';
import { chunks } from './snapshot-search.ts';

export type VolumeAnswer = Awaited<ReturnType<Ec2Region['volume']>>;

export interface VolumeReads {
  /** Sends `VolumeIds`. */
  get(id: string): Promise<VolumeAnswer>;
  /** Sends a filter. */
  list(ids: readonly string[]): Promise<readonly Ec2Volume[]>;
}

/** Long enough to plan, approve and run one recovery. A volume that leaves the Recycle Bin is listed again at once. */
const notFoundTtlMs = 3_600_000;
const concurrentRequests = 16;

export class VolumeLookup {
  readonly #reads: VolumeReads;
  readonly #batches = new BatchedReads<VolumeAnswer>((ids) => this.#readBatch(ids));
  readonly #notFound = new Map<string, { readonly answer: VolumeAnswer; readonly at: number }>();

  constructor(reads: VolumeReads) {
    this.#reads = reads;
  }

  /** Concurrent callers share requests, because EC2 limits the request rate per account. */
  find(id: string, signal?: AbortSignal): Promise<VolumeAnswer> {
    return this.#batches.read(id, signal);
  }

  async #readBatch(ids: readonly string[]): Promise<ReadonlyMap<string, VolumeAnswer>> {
    for (const [id, { at }] of this.#notFound) if (Date.now() - at >= notFoundTtlMs) this.#notFound.delete(id);
    const found = new Map<string, VolumeAnswer>();
    const record = (id: string, answer: VolumeAnswer): void => {
      found.set(id, answer);
      if ('notFound' in answer) this.#notFound.set(id, { answer, at: Date.now() });
      else this.#notFound.delete(id);
    };
    for (const chunk of ids.length > 1 ? chunks(ids) : []) {
      for (const volume of await this.#reads.list(chunk)) record(volume.volumeId, volume);
      for (const id of chunk) {
        const earlier = this.#notFound.get(id);
        if (earlier !== undefined) found.set(id, earlier.answer);
      }
    }
    const rest = ids.filter((id) => !found.has(id));
    await forEachLimited(rest, concurrentRequests, async (id) => record(id, await this.#reads.get(id)));
    return found;
  }
}
