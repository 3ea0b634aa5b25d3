/** Reads the archives that the etcd agent saves. They are untrusted: any writer to the bucket may have created one. */

import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { S3Region } from '../../activities/aws/s3/port.ts';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import { unsealed } from '../../config/keys/sealed-document.ts';
import { objectKey, s3Location } from '../../contracts/names.ts';
import { checkFormat, isUnsupportedFormat } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { fieldsOf } from '../../lib/objects.ts';
import { maxUnpackedBytes, unpack } from '../../lib/streams.ts';

/** The files that one recovery saved from one host. */
export interface ArchiveAddress {
  readonly uri: string;
  readonly bucket: string;
  readonly key: string;
  readonly cluster: string;
  readonly host: string;
  readonly recoveryId: string;
}

export interface ListedArchive extends ArchiveAddress {
  readonly savedAt: string;
  readonly bytes: number;
}

export interface HostFile {
  /** The absolute path on the host. It has no empty, `.` or `..` segment. */
  readonly path: string;
  readonly content: Buffer;
}

export interface Archive {
  /** SHA-256 of the S3 object. */
  readonly sha256: string;
  /** The codec key that encrypted it. Null for an archive that was saved without keys, which is not authenticated. */
  readonly keyId: string | null;
  readonly files: readonly HostFile[];
}

/** A kubeadm host has about 30 files. The limit keeps a forged archive from using up the inodes of a disk. */
const maxFiles = 10_000;

const envelopeSchema = z.union([
  z.looseObject({ keyId: z.string().max(1_000) }),
  z.strictObject({ version: z.literal(1).optional(), packed: z.string() }),
]);
const contentSchema = z.object({
  host: z.string(),
  files: z.array(z.object({ path: z.string(), content: z.base64() })).max(maxFiles),
});

/** Null unless the URI is `s3://BUCKET/hosts/CLUSTER/HOST/RECOVERY_ID.json`. */
export function parseArchiveUri(uri: string): ArchiveAddress | null {
  const location = s3Location(uri);
  const [, cluster, host, recoveryId] = /^hosts\/([^/]+)\/([^/]+)\/([^/]+)\.json$/.exec(location?.key ?? '') ?? [];
  if (location === null || cluster === undefined || host === undefined || recoveryId === undefined) return null;
  return { uri, ...location, cluster, host, recoveryId };
}

/** Newest first. Without a cluster, the archives of all clusters in the bucket. */
export async function listArchives(store: S3Region, bucket: string, cluster?: string): Promise<ListedArchive[]> {
  const objects = await store.list(bucket, cluster === undefined ? 'hosts/' : `hosts/${cluster}/`);
  return objects
    .flatMap(({ key, bytes, storedAt }) => {
      const address = parseArchiveUri(`s3://${bucket}/${key}`);
      return address === null ? [] : [{ ...address, savedAt: storedAt, bytes }];
    })
    .sort((left, right) => right.savedAt.localeCompare(left.savedAt));
}

/**
 * Downloads, decrypts and validates an archive. No error quotes the content of a file.
 *
 * @throws RekindleError `not-found`, `object-too-large`, `format-unsupported`, `codec-key-missing`, `host-files-unreadable`
 */
export async function readArchive(store: S3Region, keys: KeyRing | null, address: ArchiveAddress): Promise<Archive> {
  const { uri, bucket, key } = address;
  const text = await store.getText(bucket, key);
  if (text === null) {
    throw new RekindleError('not-found', `${uri} does not exist`, {
      advice: 'Run `rekindle host-files list` to see the archives.',
    });
  }
  const envelope = parseJson(envelopeSchema, text, uri);
  const keyId = 'keyId' in envelope ? envelope.keyId : null;
  const packed = 'keyId' in envelope ? decrypt(keys, address, envelope) : Buffer.from(envelope.packed, 'base64');
  const { host, files } = parseJson(contentSchema, decompress(packed, uri), uri);
  // Encryption of version 1 is not bound to the object key, so only this field shows that an archive was copied from another host.
  if (host !== address.host) throw damagedError(uri, `it holds the files of the host ${quote(host)}`);
  return { sha256: createHash('sha256').update(text).digest('hex'), keyId, files: checkFiles(files, uri) };
}

function decrypt(keys: KeyRing | null, { uri, key }: ArchiveAddress, envelope: { readonly keyId: string }): Buffer {
  const encrypted = `${uri} is encrypted with the codec key ${quote(envelope.keyId)}`;
  if (keys === null || keys.get(envelope.keyId) === null) {
    const found = keys === null ? 'no key file is configured' : `the key file holds only ${keys.ids.join(', ')}`;
    throw new RekindleError('codec-key-missing', `${encrypted}, but ${found}`, {
      advice: 'Set REKINDLE_CODEC_KEYS to a key file that holds this key.',
    });
  }
  try {
    return unsealed(keys, key, envelope);
  } catch (cause) {
    throw new RekindleError('host-files-unreadable', `${encrypted}, but decryption failed`, {
      cause,
      advice:
        'Check that the key file holds the key that the agent used. If it does, the object was modified or renamed: restore its original version and object key.',
    });
  }
}

function decompress(packed: Buffer, uri: string): string {
  try {
    return unpack(packed, maxUnpackedBytes.saved).toString('utf8');
  } catch (cause) {
    throw damagedError(uri, `decompression failed (${(cause as Error).message})`);
  }
}

function parseJson<T>(schema: z.ZodType<T>, text: string, uri: string): T {
  try {
    const value: unknown = JSON.parse(text);
    checkFormat('keyId' in fieldsOf(value) ? 'sealed-document' : 'host-files', uri, value);
    return schema.parse(value);
  } catch (error) {
    if (isUnsupportedFormat(error)) throw error;
    // The parser's own message would quote the content.
    throw damagedError(
      uri,
      `it is not an archive of at most ${maxFiles} host files in a format that this release reads`,
    );
  }
}

function checkFiles(files: z.infer<typeof contentSchema>['files'], uri: string): HostFile[] {
  const contents = new Map<string, string>();
  for (const { path, content } of files) {
    if (!path.startsWith('/') || !objectKey.accepts(path.slice(1)))
      throw damagedError(uri, `it holds the unsafe path ${quote(path)}`);
    // An agent whose directories are nested saves a file twice.
    if ((contents.get(path) ?? content) !== content) throw damagedError(uri, `it holds two versions of ${quote(path)}`);
    contents.set(path, content);
  }
  return [...contents].map(([path, content]) => ({ path, content: Buffer.from(content, 'base64') }));
}

function quote(text: string): string {
  return JSON.stringify(text.slice(0, 200));
}

function damagedError(uri: string, reason: string): RekindleError {
  return new RekindleError('host-files-unreadable', `${uri} cannot be read: ${reason}`, {
    advice: 'Use another archive, or restore an earlier version of the object (`aws s3api list-object-versions`).',
  });
}
