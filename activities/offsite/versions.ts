/**
 * A lock protects one version of an object, not its key: any writer can still hide it behind a delete marker or a newer version. So a
 * destination is read by version.
 */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { groupBy } from '../../lib/objects.ts';
import { readBounded } from '../../lib/streams.ts';
import { formatTime } from '../../lib/text.ts';
import { s3Uri } from '../aws/s3/keys.ts';
import type { LargeStoredObject } from '../aws/s3/port.ts';
import type { Destination } from './destination.ts';
import type { ObjectVersion } from './port.ts';

/** A manifest of 20,000 volumes has 10 MiB. */
const maxTextBytes = 64 * 1024 * 1024;

/** The version that Rekindle wrote. */
export interface PinnedVersion extends ObjectVersion {
  readonly bytes: number;
  readonly sha256?: string | undefined;
  /** What someone else has written to its key since, or null. */
  readonly tampering: string | null;
}

export type VersionsByKey = ReadonlyMap<string, readonly ObjectVersion[]>;

export async function listVersionsByKey({ bucket }: Destination, prefix: string): Promise<VersionsByKey> {
  return groupBy(await bucket.listVersions(prefix), ({ key }) => key);
}

/** The first version with content. For an object that is written once, that is the real one. Pure. */
export function findFirstVersion(versions: readonly ObjectVersion[] = []): PinnedVersion | null {
  const first = versions.findLast(({ bytes }) => bytes !== null);
  return first === undefined ? null : pinVersion(first, versions);
}

/** `writtenUntil`: up to then, a retry may have stored the same content again. Pure. */
export function pinVersion(own: ObjectVersion, versions: readonly ObjectVersion[], writtenUntil = ''): PinnedVersion {
  const current = versions.find(({ isCurrent }) => isCurrent) ?? own;
  const isRetry = current.bytes === own.bytes && current.storedAt < writtenUntil;
  const change = `${current.bytes === null ? 'deleted' : 'overwritten'} at ${formatTime(current.storedAt || 0)}`;
  return { ...own, bytes: own.bytes ?? 0, tampering: current === own || isRetry ? null : `${own.key} was ${change}` };
}

/** Null if the version was deleted. Its body fails at its end unless it has the pinned digest. */
export async function openVersion(
  to: Destination,
  { key, versionId, isCurrent, sha256 }: PinnedVersion,
  signal?: AbortSignal,
): Promise<LargeStoredObject | null> {
  const { objects } = to.bucket;
  const { bucket } = to.location;
  // The role may lack s3:GetObjectVersion, which only a hidden version needs.
  let file = isCurrent ? await objects.download(bucket, key, signal) : null;
  if (file === null || (file.versionId ?? 'null') !== versionId) {
    file?.body.destroy();
    if (isCurrent && versionId === 'null') return null;
    file = await objects.download(bucket, key, signal, versionId).catch(explainDeniedVersion);
  }
  if (file === null || sha256 === undefined) return file;
  const body = withDigest(file.body, (found) => {
    if (found !== sha256)
      throw new RekindleError('velero-file-damaged', `${s3Uri(bucket, key)} differs from the digest in its manifest`);
  });
  return { ...file, body, version: sha256 };
}

function explainDeniedVersion(error: unknown): never {
  if (!(error instanceof RekindleError) || error.code !== 'forbidden') throw error;
  const message = `a version that was hidden or overwritten needs s3:GetObjectVersion: ${error.message}`;
  throw new RekindleError('forbidden', message, {
    advice: "Attach the current deploy/iam/offsite-destination.json to the destination's role.",
  });
}

/** @throws RekindleError `object-too-large` */
export async function readVersionText(to: Destination, version: PinnedVersion): Promise<string | null> {
  const file = await openVersion(to, version);
  if (file === null) return null;
  const bytes = await readBounded(file.body, maxTextBytes);
  if (bytes !== null) return bytes.toString();
  throw new RekindleError('object-too-large', `${s3Uri(to.location.bucket, version.key)} is larger than 64 MiB`);
}

/** Passes the bytes on, and calls `atEnd` with their SHA-256 before the result ends. Destroying the result destroys the source. */
export function withDigest(source: Readable, atEnd: (sha256: string) => void): Readable {
  async function* parts(): AsyncGenerator<Buffer> {
    const hash = createHash('sha256');
    for await (const part of source) {
      hash.update(part);
      yield part;
    }
    atEnd(hash.digest('hex'));
  }
  return Readable.from(parts(), { objectMode: false }).once('close', () => source.destroy());
}

export async function computeDigest(source: Readable): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of source) hash.update(part);
  return hash.digest('hex');
}
