/** Reads what a destination holds. Nothing here calls the source's region or account. */
import pLimit from 'p-limit';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Ec2Snapshot } from '../aws/ec2/port.ts';
import { folderOf } from '../aws/s3/keys.ts';
import type { OffsiteCopy } from './contract.ts';
import { callsAtOnce, type Destination, getBackupFolder } from './destination.ts';
import { Manifests, pinFiles, type StoredManifest } from './manifests.ts';
import type { Site } from './port.ts';
import { listVersionsByKey, type PinnedVersion } from './versions.ts';

export { openDestination } from './destination.ts';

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

export interface UnreadManifest {
  readonly backup: string;
  readonly message: string;
  readonly isForged?: true;
}

export interface PinnedCopy extends StoredManifest {
  readonly files: ReadonlyMap<string, PinnedVersion>;
}

/** The trusted manifests, of one backup or of all, with the versions of their files. For one backup, an unreadable manifest throws. */
export async function readPinnedCopies(
  to: Destination,
  backup?: string,
): Promise<{ pinned: PinnedCopy[]; unread: UnreadManifest[] }> {
  const manifests = new Manifests(to);
  const unread: UnreadManifest[] = [];
  const read = await pLimit(callsAtOnce).map(backup === undefined ? await manifests.listBackups() : [backup], (name) =>
    manifests.read(name).catch((error: unknown) => {
      if (!(error instanceof RekindleError) || error.retryable || backup !== undefined) throw error;
      unread.push({
        backup: name,
        message: error.message,
        ...(error.code === 'artefact-forged' && { isForged: true }),
      });
      return null;
    }),
  );
  const found = read.filter((one) => one !== null);
  if (found.length === 0) return { pinned: [], unread };
  const folder = backup === undefined ? folderOf(to.location, 'backups') : getBackupFolder(to.location, backup);
  const versions = await listVersionsByKey(to, folder);
  return { pinned: found.map((one) => ({ ...one, files: pinFiles(to, one, versions) })), unread };
}

/** Compares each manifest with the files and snapshots that exist now. Newest data first. */
export async function readCopies(
  to: Destination,
  backup?: string,
): Promise<{ copies: OffsiteCopy[]; unread: UnreadManifest[] }> {
  const { pinned, unread } = await readPinnedCopies(to, backup);
  if (pinned.length === 0) return { copies: [], unread };
  const snapshots = await listCopiedSnapshots(to.site, to, backup);
  const byId = new Map(snapshots.map((snapshot) => [snapshot.snapshotId, snapshot]));
  const copies = pinned.map((copy): OffsiteCopy => {
    const tampering = [copy.version, ...copy.files.values()].flatMap((one) => one.tampering ?? []);
    return {
      ...copy.manifest,
      location: to.location,
      damage: listDamage(copy, byId),
      ...(tampering.length > 0 && { tampering }),
    };
  });
  return { copies: copies.sort(newestFirst), unread };
}

function listDamage({ manifest, files }: PinnedCopy, snapshots: ReadonlyMap<string, Ec2Snapshot>): string[] {
  return [
    ...manifest.files.flatMap(({ name }) => (files.has(name) ? [] : `file ${name} is missing or was changed`)),
    ...manifest.volumes.flatMap(({ snapshotId, namespace, claim }) => {
      const { state = 'missing', storageTier } = snapshots.get(snapshotId) ?? {};
      if (state === 'completed' && storageTier !== 'archive') return [];
      return `snapshot ${snapshotId} of ${namespace}/${claim} is ${state === 'completed' ? 'archived' : state}`;
    }),
  ];
}

export function newestFirst(left: Pick<OffsiteCopy, 'takenAt' | 'backup'>, right: typeof left): number {
  return Date.parse(right.takenAt) - Date.parse(left.takenAt) || right.backup.localeCompare(left.backup);
}
