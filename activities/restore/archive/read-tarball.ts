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

/** What one backup may take of the disk and of the memory of a worker: three times a cluster of 100,000 objects. */
export const largestBackup = { unpackedBytes: 6 * 1024 ** 3, objects: 300_000 };

/** Of what is unpacked at a time. */
const partBytes = 256 * 1024;

export interface TarballContents extends SavedFiles {
  /** SHA-256 of the tarball as it is stored. */
  readonly content: string;
}

export interface Tarball {
  /** As messages name it: `nightly.tar.gz`. */
  readonly file: string;
  readonly packed: Readable;
}

export interface TarballLimits {
  /** Where the objects are spooled. */
  readonly directory: string;
  readonly largest?: typeof largestBackup;
}

/**
 * Reads a backup's tarball in one pass; its objects go to disk. What must hold:
 * 1. Nothing is taken for read before the tarball has ended as Velero ends one, with its checksum and its last block.
 * 2. An object is what its path says, and there is one of a path: Velero would create what is in the file, the plan names what is on the path.
 * 3. Memory does not grow with the content, and the disk only up to a limit; a tarball that is not read keeps none of it.
 * @throws RekindleError `backup-unreadable` for a tarball that breaks one of these; an error of `packed` as it is
 */
export async function readTarball(
  archives: Archives,
  { file, packed }: Tarball,
  { directory, largest = largestBackup }: TarballLimits,
): Promise<TarballContents> {
  const digest = createHash('sha256');
  const spool = new Spool(directory);
  const reader = new MemberReader(spool, largest.objects);
  const end = new TarEnd(largest.unpackedBytes);
  const members = archives.members((member) => reader.open(member));
  const received = tapped((part) => digest.update(part));
  let broken: Error | null = null;
  // Outside the pipeline, which would hand a refusal to `packed` as well: it would then pass for a download that broke off.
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
      tapped((part) => end.pass(part)),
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
    const why = `${file} is not read: ${vendorMessage(message)}`;
    throw new RekindleError('backup-unreadable', why, { cause: error, details: { file } });
  }
}

function tapped(look: (part: Buffer) => void): Transform {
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

/** A tar ends with two blocks of zeros: one that was cut between two members has none. */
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
      throw new Error(
        `it unpacks to more than ${Math.floor(this.#most / 1024 ** 2)} MiB, which no backup that is read here does`,
      );
    }
    this.#last = part.length >= 1024 ? part.subarray(-1024) : Buffer.concat([this.#last, part]).subarray(-1024);
  }

  demand(): void {
    if (this.#last.length < 1024 || this.#last.some((byte) => byte !== 0)) throw new Error('its end is missing');
  }
}

/** A file of a backup as it comes. */
export interface OpenedFile {
  readonly body: Readable;
  /** Another one as soon as other bytes are stored; null where nothing says so. */
  readonly version: string | null;
}

/** Backups whose objects are kept on disk; what is dropped goes from the disk once no activity reads it any more. */
const mostKept = 3;

/**
 * Contents of backups that activities of one worker share: planning, applying in parts and judging read one tarball once. What must hold:
 * 1. What is shared is named by the digest of its bytes, or by a version that S3 changes with them.
 * 2. One reading of a version at a time.
 */
export class KeptContents {
  readonly #archives: Archives;
  readonly #limits: TarballLimits;
  /** By digest, the one that was used last at the end. */
  readonly #kept = new Map<string, TarballContents>();
  readonly #digests = new Map<string, string>();
  readonly #underWay = new Map<string, Promise<TarballContents>>();

  constructor(archives: Archives, limits: TarballLimits) {
    this.#archives = archives;
    this.#limits = limits;
  }

  /** What was read here before and has that digest, or null. */
  find(digest: string): TarballContents | null {
    const found = this.#kept.get(digest);
    if (found === undefined) return null;
    this.#kept.delete(digest);
    this.#kept.set(digest, found);
    return found;
  }

  /** @throws RekindleError as `readTarball` */
  async read(file: string, { body, version }: OpenedFile): Promise<TarballContents> {
    const known = version === null ? null : this.find(this.#digests.get(version) ?? '');
    const underWay = version === null ? undefined : this.#underWay.get(version);
    if (known !== null || underWay !== undefined) body.destroy();
    if (known !== null) return known;
    if (underWay !== undefined) return underWay.catch(() => Promise.reject(gaveUp(file)));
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
    for (const digest of [...this.#kept.keys()].slice(0, -mostKept)) this.#kept.delete(digest);
    for (const [one, digest] of this.#digests) if (!this.#kept.has(digest)) this.#digests.delete(one);
    return kept;
  }
}

/** Another activity read it and was cancelled, or failed: this one reads for itself when it is tried again. */
function gaveUp(file: string): RekindleError {
  return new RekindleError('unavailable', `${file}: the activity that read it for this one, too, gave up`);
}
