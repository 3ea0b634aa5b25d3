import { createHash } from 'node:crypto';
import { finished, type Readable, Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { SavedFiles } from '../core/saved-objects.ts';
import { MemberReader } from './member-reader.ts';
import type { Archives } from './port.ts';
import { Spool } from './spool.ts';

/** Limits the disk and memory that one backup can use: three times a cluster of 100,000 objects. */
export const backupLimits = { unpackedBytes: 6 * 1024 ** 3, objects: 300_000 };

const partBytes = 256 * 1024;

export interface TarballContents extends SavedFiles {
  /** SHA-256 of the tarball as it is stored. */
  readonly content: string;
}

export interface Tarball {
  /** The name for messages, such as `nightly.tar.gz`. */
  readonly file: string;
  readonly packed: Readable;
}

export interface TarballLimits {
  /** Where the objects are spooled. */
  readonly directory: string;
  readonly largest?: typeof backupLimits;
}

/**
 * Reads a backup tarball in one pass and spools its objects to disk. Invariants:
 * 1. Nothing is returned until the gzip checksum and the tar trailer are verified.
 * 2. Each path appears once and matches its object, because the plan shows the path and Velero creates the content.
 * 3. Memory does not grow with the content, disk use is bounded, and a rejected tarball frees its disk space.
 * @throws RekindleError `backup-unreadable` if an invariant is violated. Errors of `packed` pass through.
 */
export async function readTarball(
  archives: Archives,
  { file, packed }: Tarball,
  { directory, largest = backupLimits }: TarballLimits,
): Promise<TarballContents> {
  const digest = createHash('sha256');
  const spool = new Spool(directory);
  const reader = new MemberReader(spool, largest.objects);
  const end = new TarEnd(largest.unpackedBytes);
  const members = archives.members((member) => reader.open(member));
  const received = tapStream((part) => digest.update(part));
  let broken: Error | null = null;
  // Outside the pipeline, which would propagate a validation error to `packed` and make it look like a failed
  // download.
  finished(packed, { writable: false }, (error) => {
    if (!error) return;
    broken = error;
    received.destroy(error);
  });
  packed.pipe(received);
  try {
    await pipeline(
      received,
      createGunzip({ chunkSize: partBytes }),
      tapStream((part) => end.pass(part)),
      members,
    );
    end.demand();
    return { content: digest.digest('hex'), ...reader.end() };
  } catch (error) {
    spool.discard();
    packed.destroy();
    if (broken !== null) throw broken;
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOSPC') {
      const full = `no space is left in ${directory} for the objects of ${file}`;
      throw new RekindleError('precondition-unmet', full, {
        cause: error,
        advice: `Free up space in ${directory} on the worker, or give it a larger volume, then start again.`,
      });
    }
    const why = `${file} cannot be read: ${vendorMessage(message)}`;
    throw new RekindleError('backup-unreadable', why, { cause: error, details: { file } });
  }
}

function tapStream(look: (part: Buffer) => void): Transform {
  return new Transform({
    transform(part: Buffer, _encoding, done) {
      try {
        look(part);
        done(null, part);
      } catch (error) {
        done(error as Error);
      }
    },
  });
}

/** A tar ends with two blocks of zeros. One that is truncated between entries lacks them. */
class TarEnd {
  readonly #most: number;
  #bytes = 0;
  #last: Buffer = Buffer.alloc(0);

  constructor(most: number) {
    this.#most = most;
  }

  pass(part: Buffer): void {
    this.#bytes += part.length;
    if (this.#bytes > this.#most) {
      throw new Error(`its uncompressed size exceeds the limit of ${Math.floor(this.#most / 1024 ** 2)} MiB`);
    }
    this.#last = part.length >= 1024 ? part.subarray(-1024) : Buffer.concat([this.#last, part]).subarray(-1024);
  }

  demand(): void {
    if (this.#last.length < 1024 || this.#last.some((byte) => byte !== 0)) throw new Error('it is truncated');
  }
}

export interface OpenedFile {
  readonly body: Readable;
  /** Changes whenever the stored bytes change. Null if the store does not report one. */
  readonly version: string | null;
}

/** The number of backups cached on disk. An evicted one is freed once no activity reads it. */
const maxCached = 3;

/**
 * Caches backup contents, so that planning, applying and verifying on one worker read a tarball once. Entries are
 * keyed by digest or by S3 version, and each version has one read in flight.
 */
export class BackupContentCache {
  readonly #archives: Archives;
  readonly #limits: TarballLimits;
  /** By digest, least recently used first. */
  readonly #kept = new Map<string, TarballContents>();
  readonly #digests = new Map<string, string>();
  readonly #underWay = new Map<string, Promise<TarballContents>>();

  constructor(archives: Archives, limits: TarballLimits) {
    this.#archives = archives;
    this.#limits = limits;
  }

  find(digest: string): TarballContents | null {
    const found = this.#kept.get(digest);
    if (found === undefined) return null;
    this.#kept.delete(digest);
    this.#kept.set(digest, found);
    return found;
  }

  /** @throws RekindleError see `readTarball` */
  async read(file: string, { body, version }: OpenedFile): Promise<TarballContents> {
    const known = version === null ? null : this.find(this.#digests.get(version) ?? '');
    const underWay = version === null ? undefined : this.#underWay.get(version);
    if (known !== null || underWay !== undefined) body.destroy();
    if (known !== null) return known;
    if (underWay !== undefined) return underWay.catch(() => Promise.reject(buildSharedReadError(file)));
    const reading = readTarball(this.#archives, { file, packed: body }, this.#limits);
    if (version === null) return this.#keep(await reading, null);
    this.#underWay.set(version, reading);
    try {
      return this.#keep(await reading, version);
    } finally {
      this.#underWay.delete(version);
    }
  }

  #keep(contents: TarballContents, version: string | null): TarballContents {
    const kept = this.find(contents.content) ?? contents;
    this.#kept.set(kept.content, kept);
    if (version !== null) this.#digests.set(version, kept.content);
    for (const digest of [...this.#kept.keys()].slice(0, -maxCached)) this.#kept.delete(digest);
    for (const [one, digest] of this.#digests) if (!this.#kept.has(digest)) this.#digests.delete(one);
    return kept;
  }
}

/** The activity that started the shared read failed or was cancelled. The retry reads the tarball itself. */
function buildSharedReadError(file: string): RekindleError {
  return new RekindleError('unavailable', `${file}: a download shared with another activity failed or was cancelled`);
}
