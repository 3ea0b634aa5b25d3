import { type CopyDestination, getDefaultCopyBucket } from '../../config/copy-destinations.ts';
import type { KeyRing } from '../../config/keys/key-ring.ts';
import { folderOf } from '../aws/s3/keys.ts';
import type { OffsiteLocation } from './contract.ts';
import type { Site, SiteBucket, SiteOpener } from './port.ts';

/** Concurrent AWS calls of one activity. */
export const callsAtOnce = 8;

export interface Destination {
  readonly settings: CopyDestination;
  readonly site: Site;
  readonly bucket: SiteBucket;
  readonly location: OffsiteLocation;
  /** They sign and verify its manifests and lineage records. */
  readonly keys: KeyRing | null;
}

export async function openDestination(
  openSite: SiteOpener,
  settings: CopyDestination,
  keys: KeyRing | null = null,
): Promise<Destination> {
  const { id, region, role, prefix } = settings;
  const site = await openSite({ region, role });
  const { accountId } = site;
  const bucket = settings.bucket ?? getDefaultCopyBucket(accountId, region);
  const location = { destination: id, accountId, region, bucket, prefix };
  return { settings, site, bucket: site.openBucket(bucket), location, keys };
}

export function getBackupFolder(store: { readonly prefix?: string }, backup: string): string {
  return `${folderOf(store, 'backups')}${backup}/`;
}

/** Null unless the destination locks what it stores. `now` is in milliseconds since the epoch. */
export function getLockEnd({ settings: { lockDays } }: Destination, now: number): Date | null {
  return lockDays ? new Date(now + lockDays * 86_400_000) : null;
}
