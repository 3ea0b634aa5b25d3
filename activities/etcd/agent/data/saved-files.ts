import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { KeyRing } from '../../../../config/keys/key-ring.ts';
import { seal, unsealed } from '../../../../config/keys/sealed-document.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { maxUnpackedBytes, unpack } from '../../../../lib/streams.ts';
import type { S3Region } from '../../../aws/s3/port.ts';
import type { SavedHostFiles, SaveHostFilesInput } from '../host/contract.ts';
import type { Host } from '../host/host.ts';
import { findEncryptionConfiguration } from './facts.ts';

interface SavedFile {
  readonly path: string;
  readonly mode: number;
  /** Base64 */
  readonly content: string;
}

/**
 * Saves the host's certificates, keys, manifests and EncryptionConfiguration to the artefact bucket, encrypted with
 * the codec key (AES-256-GCM). Without a codec key, private keys and the EncryptionConfiguration are omitted.
 */
export async function saveHostFiles(
  host: Host,
  store: S3Region,
  sealing: KeyRing | null,
  input: SaveHostFilesInput,
): Promise<SavedHostFiles> {
  const { cluster, host: name, manifests, parked, pki } = host.settings;
  const encryption = sealing === null ? undefined : findEncryptionConfiguration(host);
  const paths = new Set([
    ...filesBelow(manifests),
    ...filesBelow(parked),
    ...filesBelow(pki).filter((path) => sealing !== null || isPublic(path)),
    // The plan reports a configured file that is missing.
    ...(encryption && existsSync(encryption) ? [normalize(encryption)] : []),
  ]);
  const files = [...paths].map(
    (path): SavedFile => ({ path, mode: 0o600, content: readFileSync(path).toString('base64') }),
  );
  const packed = gzipSync(JSON.stringify({ version: 1, host: name, files }));
  const key = `hosts/${cluster}/${name}/${input.recoveryId}.json`;
  const document = sealing === null ? { version: 1, packed: packed.toString('base64') } : seal(sealing, key, packed);
  // Never overwritten: a recovery's first save holds the state before any change.
  const text = JSON.stringify(document);
  const { uri, stored } = input.onHost ? writeOnHost(host, key, text) : await upload(store, input.bucket, key, text);
  return {
    uri,
    sha256: createHash('sha256').update(stored).digest('hex'),
    files: files.length,
    withPrivateKeys: sealing !== null,
  };
}

async function upload(store: S3Region, bucket: string, key: string, text: string) {
  const outcome = await store.putIfAbsent({ bucket, key, body: text, contentType: 'application/json', metadata: {} });
  const stored = outcome === 'stored' ? text : ((await store.getText(bucket, key)) ?? '');
  return { uri: `s3://${bucket}/${key}`, stored };
}

/** The path ends in the S3 key, to which the encryption is bound: the file can be uploaded under that key later. */
function writeOnHost({ settings }: Host, key: string, text: string) {
  const path = join(settings.scratch, key);
  if (!existsSync(path)) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(`${path}.part`, text, { mode: 0o600, flush: true });
    renameSync(`${path}.part`, path);
  }
  return { uri: `${settings.host}:${path}`, stored: readFileSync(path, 'utf8') };
}

function isPublic(path: string): boolean {
  return /\.(crt|pub)$/.test(path);
}

function filesBelow(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true, recursive: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
      .sort();
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw new RekindleError('host-files-unreadable', `${folder} cannot be read`, { cause });
  }
}

/** Decrypts saved host files, by path. Throws unless `key` is the S3 key under which they were saved. */
export function unseal(ring: KeyRing, key: string, document: unknown): Readonly<Record<string, Buffer>> {
  const packed = unsealed(ring, key, document);
  const { files } = JSON.parse(unpack(packed, maxUnpackedBytes.saved).toString('utf8')) as { files: SavedFile[] };
  return Object.fromEntries(files.map(({ path, content }) => [path, Buffer.from(content, 'base64')]));
}
