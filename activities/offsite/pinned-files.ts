/** Gives restores the versions of Velero's files that the manifests pin, whatever has hidden or overwritten them. */
import type { Readable } from 'node:stream';
import { findBucketDestination } from '../../config/copy-destinations.ts';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import type { Inventory } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { folderOf } from '../aws/s3/keys.ts';
import type { S3Region, S3Regions } from '../aws/s3/port.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { type Destination, openDestination } from './destination.ts';
import type { SiteOpener } from './port.ts';
import { readPinnedCopies } from './stored-copies.ts';
import { computeDigest, openVersion, type PinnedVersion, readVersionText } from './versions.ts';

export interface PinnedFileDependencies {
  readonly inventory: Inventory;
  readonly openSite: SiteOpener;
  readonly keys: () => KeyRing | null;
}

/** In the backup folders of off-site destinations, only the files of trusted manifests exist. Other keys are read as they are. */
export function withPinnedFiles(regions: S3Regions, { inventory, openSite, keys }: PinnedFileDependencies): S3Regions {
  /** By bucket and key, from the last listing, whose caller then reads a file of every backup. A pin never changes. */
  let listed = new Map<string, PinnedVersion>();

  async function findDestination(bucket: string, key: string): Promise<Destination | null> {
    const settings = findBucketDestination(inventory, bucket, key);
    return settings && key.startsWith(folderOf(settings, 'backups'))
      ? openDestination(openSite, settings, keys())
      : null;
  }

  async function listPinned(to: Destination, prefix: string): Promise<PinnedVersion[]> {
    const [, backup] = /^([^/]+)\//.exec(prefix.slice(folderOf(to.location, 'backups').length)) ?? [];
    const { pinned } = await readPinnedCopies(to, backup);
    return pinned.flatMap(({ files }) => [...files.values()]).filter(({ key }) => key.startsWith(prefix));
  }

  async function findPinned(to: Destination, key: string): Promise<PinnedVersion | undefined> {
    return listed.get(`${to.location.bucket}/${key}`) ?? (await listPinned(to, key)).find((one) => one.key === key);
  }

  return {
    region(name): S3Region {
      const real = regions.region(name);
      const get: S3Region['get'] = async (bucket, key, signal) => {
        const to = await findDestination(bucket, key);
        if (to === null) return real.get(bucket, key, signal);
        const version = await findPinned(to, key);
        const body = version && (await readVersionText(to, version));
        return version && body ? { body, storedAt: version.storedAt, metadata: {} } : null;
      };
      return {
        get,
        getText: async (...args) => (await get(...args))?.body ?? null,
        async download(bucket, key, signal, versionId) {
          const to = await findDestination(bucket, key);
          if (to === null) return real.download(bucket, key, signal, versionId);
          const version = await findPinned(to, key);
          return version === undefined ? null : openVersion(to, version, signal);
        },
        async list(bucket, prefix, signal) {
          const to = await findDestination(bucket, prefix);
          if (to === null) return real.list(bucket, prefix, signal);
          const versions = await listPinned(to, prefix);
          listed = new Map(versions.map((one) => [`${bucket}/${one.key}`, one]));
          return versions.sort((one, other) => (one.key < other.key ? -1 : 1));
        },
        put: (...args) => real.put(...args),
        putIfAbsent: (...args) => real.putIfAbsent(...args),
        upload: (...args) => real.upload(...args),
        remove: (...args) => real.remove(...args),
        findRegion: (...args) => real.findRegion(...args),
        protection: (...args) => real.protection(...args),
        encryptsWithKms: (...args) => real.encryptsWithKms(...args),
        findKmsKey: (...args) => real.findKmsKey(...args),
      };
    },
  };
}

/** Writes a new version, because the one that hides a file may be locked too, and is evidence. Returns the number of files written. */
export async function reinstateFiles(to: Destination, backup: string, pace: ActivityRuntime): Promise<number> {
  const { objects } = to.bucket;
  const { bucket } = to.location;
  const [copy] = (await readPinnedCopies(to, backup)).pinned;
  if (copy === undefined) throw new RekindleError('not-found', `s3://${bucket} has no finished copy of ${backup}`);
  const open = async (version: PinnedVersion): Promise<Readable> => {
    const file = await openVersion(to, version, pace.signal());
    if (file === null) throw new RekindleError('velero-file-missing', `s3://${bucket}/${version.key} was deleted`);
    return file.body;
  };
  let written = 0;
  for (const version of [...copy.files.values()].filter(({ tampering }) => tampering !== null)) {
    const { key, sha256 = await computeDigest(await open(version)) } = version;
    const current = await objects.download(bucket, key, pace.signal());
    if (current !== null && (await computeDigest(current.body)) === sha256) continue;
    pace.report(`writing ${key} again`);
    const body = await open(version);
    const object = { bucket, key, body, contentType: 'application/octet-stream', metadata: {} };
    await objects.upload(object, pace.signal()).finally(() => body.destroy());
    written += 1;
  }
  return written;
}
