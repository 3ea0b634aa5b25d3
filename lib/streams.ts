import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';

const mebibyte = 1024 * 1024;

/** The most bytes that a file from outside may unpack to: some hundred kilobytes of gzip can hold gigabytes of nothing. */
export const longestUnpacked = {
  /** Lists and results of a backup of 100,000 objects. */
  list: 256 * mebibyte,
  /** Manifests, keys and definitions that a recovery saved itself. */
  saved: 64 * mebibyte,
} as const;

/** A gzip of at most `longest` bytes unpacked. @throws Error with what was wrong: no gzip, or too long */
export function unpack(packed: Uint8Array, longest: number): Buffer {
  try {
    return gunzipSync(packed, { maxOutputLength: longest });
  } catch (cause) {
    const tooLong = (cause as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
    throw new Error(tooLong ? `unpacks to more than ${longest / mebibyte} MiB` : 'no gzip', { cause });
  }
}

/**
 * The same bytes, with errors in our words: a reply breaks off long after the call that began it has returned. Whoever gives the result up
 * gives up the source as well.
 */
export function receivedParts(source: Readable, translate: (error: unknown) => unknown): Readable {
  async function* parts() {
    try {
      yield* source;
    } catch (error) {
      throw translate(error);
    }
  }
  return Readable.from(parts(), { objectMode: false });
}

/** All of what comes in parts; null as soon as it is longer than `longest` bytes, so that no answer from outside fills the memory. */
export async function boundedBytes(
  parts: AsyncIterable<Uint8Array> | null | undefined,
  longest: number,
): Promise<Buffer | null> {
  const kept: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of parts ?? []) {
    bytes += part.byteLength;
    if (bytes > longest) return null;
    kept.push(part);
  }
  return Buffer.concat(kept);
}
