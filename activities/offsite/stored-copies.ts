/** Reads what a destination holds. Nothing here calls the source's region or account. */
import pLimit from 'p-limit';
import { type CopyDestination, getDefaultCopyBucket, getManifestFolder } from '../../config/copy-destinations.ts';
import { checkFormat } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Ec2Snapshot } from '../aws/ec2/port.ts';
import { folderOf, s3Uri } from '../aws/s3/keys.ts';
import { manifestSchema, type OffsiteCopy, type OffsiteLocation, type OffsiteManifest } from './contract.ts';
import type { Site, SiteBucket, SiteOpener } from './port.ts';

/** Tags of a snapshot copy. EC2 copies no tags, and gives a copy a new start time and a meaningless volume ID. */
export const offsiteTags = {
  cluster: 'rekindle.io/offsite-cluster',
  policy: 'rekindle.io/backup-policy',
  backup: 'rekindle.io/offsite-backup',
  destination: 'rekindle.io/offsite-destination',
  run: 'rekindle.io/copied-by',
  source: 'rekindle.io/source-snapshot',
  claim: 'rekindle.io/source-pvc',
  takenAt: 'rekindle.io/taken-at',
} as const;

/** Concurrent AWS calls of one activity. */
export const callsAtOnce = 8;

export interface Destination {
  readonly settings: CopyDestination;
  readonly site: Site;
  readonly bucket: SiteBucket;
  readonly location: OffsiteLocation;
}

export async function openDestination(openSite: SiteOpener, settings: CopyDestination): Promise<Destination> {
  const { id, region, role, prefix } = settings;
  const site = await openSite({ region, role });
  const { accountId } = site;
  const bucket = settings.bucket ?? getDefaultCopyBucket(accountId, region);
  const location = { destination: id, accountId, region, bucket, prefix };
  return { settings, site, bucket: site.openBucket(bucket), location };
}

export function getManifestKey({ settings }: Destination, backup: string): string {
  return `${getManifestFolder(settings.cluster)}${backup}.json`;
}

export function getBackupFolder(store: { readonly prefix?: string }, backup: string): string {
  return `${folderOf(store, 'backups')}${backup}/`;
}

/** Null if the copy is unfinished or does not exist. @throws RekindleError `velero-file-damaged`, `format-unsupported` */
export async function readManifest(to: Destination, backup: string): Promise<OffsiteManifest | null> {
  const key = getManifestKey(to, backup);
  const text = await to.bucket.objects.getText(to.location.bucket, key);
  if (text === null) return null;
  const uri = s3Uri(to.location.bucket, key);
  let document: unknown = null;
  try {
    document = JSON.parse(text);
  } catch {
    // The schema rejects null.
  }
  checkFormat('offsite-manifest', uri, document);
  const { data } = manifestSchema.safeParse(document);
  if (data?.backup === backup && data.cluster === to.settings.cluster) return data;
  throw new RekindleError('velero-file-damaged', `${uri} is not a valid manifest of an off-site copy`);
}

/** The backups that have a manifest. The default bucket does not exist before the first copy. */
export async function listCopiedBackups({ bucket, location, settings }: Destination): Promise<string[]> {
  const folder = getManifestFolder(settings.cluster);
  try {
    const found = await bucket.objects.list(location.bucket, folder);
    return found.flatMap(({ key }) => /^([^/]+)\.json$/.exec(key.slice(folder.length))?.[1] ?? []);
  } catch (error) {
    if (settings.bucket === null && error instanceof RekindleError && error.code === 'bucket-missing') return [];
    throw error;
  }
}

export function describeCopy(sourceSnapshotId: string): string {
  return `Rekindle off-site copy of ${sourceSnapshotId}`;
}

/**
 * The cluster's snapshot copies in `site`, of one backup or of all. Velero passes tags on to restored volumes and their
 * snapshots, so only the description identifies a copy.
 */
export async function listCopiedSnapshots(
  site: Site,
  { settings }: Destination,
  backup?: string,
): Promise<Ec2Snapshot[]> {
  const filters = {
    [`tag:${offsiteTags.cluster}`]: [settings.cluster],
    ...(backup !== undefined && { [`tag:${offsiteTags.backup}`]: [backup] }),
  };
  const tagged = await site.ec2.snapshots({ owner: 'self', filters });
  return tagged.filter(({ description, tags }) => description.endsWith(describeCopy(tags[offsiteTags.source] ?? '')));
}

/** Reads the manifests, and compares each with the files and snapshots that exist now. Newest data first. */
export async function readCopies(
  to: Destination,
  backup?: string,
): Promise<{ copies: OffsiteCopy[]; unread: { backup: string; message: string }[] }> {
  const { location } = to;
  const names = backup === undefined ? await listCopiedBackups(to) : [backup];
  const unread: { backup: string; message: string }[] = [];
  if (names.length === 0) return { copies: [], unread };
  const manifests = await pLimit(callsAtOnce).map(names, (name) =>
    readManifest(to, name).catch((error: unknown) => {
      if (!(error instanceof RekindleError) || error.retryable || backup !== undefined) throw error;
      unread.push({ backup: name, message: error.message });
      return null;
    }),
  );
  const folder = backup === undefined ? folderOf(location, 'backups') : getBackupFolder(location, backup);
  const [files, snapshots] = await Promise.all([
    to.bucket.objects.list(location.bucket, folder),
    listCopiedSnapshots(to.site, to, backup),
  ]);
  const sizes = new Map(files.map(({ key, bytes }) => [key, bytes]));
  const byId = new Map(snapshots.map((snapshot) => [snapshot.snapshotId, snapshot]));
  const copies = manifests
    .filter((manifest) => manifest !== null)
    .map((manifest) => ({
      ...manifest,
      location,
      damage: [
        ...manifest.files
          .filter(({ name, bytes }) => sizes.get(`${getBackupFolder(location, manifest.backup)}${name}`) !== bytes)
          .map(({ name }) => `file ${name} is missing or was changed`),
        ...manifest.volumes.flatMap(({ snapshotId, namespace, claim }) => {
          const { state = 'missing', storageTier } = byId.get(snapshotId) ?? {};
          if (state === 'completed' && storageTier !== 'archive') return [];
          return `snapshot ${snapshotId} of ${namespace}/${claim} is ${state === 'completed' ? 'archived' : state}`;
        }),
      ],
    }));
  return { copies: copies.sort(newestFirst), unread };
}

export function newestFirst(left: Pick<OffsiteCopy, 'takenAt' | 'backup'>, right: typeof left): number {
  return Date.parse(right.takenAt) - Date.parse(left.takenAt) || right.backup.localeCompare(left.backup);
}
