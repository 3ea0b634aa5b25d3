import { RekindleError } from '../../errors/rekindle-error.ts';
import { forEachLimited } from '../../lib/concurrency.ts';
import { groupBy } from '../../lib/objects.ts';
import type { Ec2Snapshot } from '../aws/ec2/port.ts';
import { folderOf } from '../aws/s3/keys.ts';
import type { Expiry, OffsiteCopy } from './contract.ts';
import { callsAtOnce, type Destination, getBackupFolder } from './destination.ts';
import { getManifestKey, Manifests } from './manifests.ts';
import { listCopiedSnapshots, newestFirst, offsiteTags, readCopies } from './stored-copies.ts';

const hourMs = 3_600_000;
/** Longer than any run, so that the leftovers of a copy are not those of a running one. */
const leftoverHours = 7 * 24;
const maxNamed = 20;

type Judged = Pick<OffsiteCopy, 'backup' | 'phase' | 'takenAt' | 'lockedUntil' | 'volumes' | 'omitted' | 'damage'>;

/**
 * Divides the copies that are older than `ttlHours`. It keeps locked ones, the newest intact one, the newest that is also
 * complete, and for each PVC of the latest copy the newest intact one with its data. Pure.
 */
export function selectExpired<Copy extends Judged>(copies: readonly Copy[], ttlHours: number, now: number) {
  const sorted = copies.toSorted(newestFirst);
  const intact = sorted.filter(({ damage }) => damage.length === 0);
  const pathOf = ({ namespace, claim }: { namespace: string; claim: string }) => `${namespace}/${claim}`;
  const newestWith = new Map(
    intact.toReversed().flatMap((copy) => copy.volumes.map((one) => [pathOf(one), copy] as const)),
  );
  const [latest] = sorted;
  const needed = new Set([
    intact[0],
    intact.find(({ phase, omitted }) => phase === 'Completed' && omitted.every((one) => one.notBackedUp)),
    ...[...(latest?.volumes ?? []), ...(latest?.omitted ?? [])].map((one) => newestWith.get(pathOf(one))),
  ]);
  const expired: Copy[] = [];
  const kept: string[] = [];
  for (const copy of sorted.filter(({ takenAt }) => now - Date.parse(takenAt) > ttlHours * hourMs)) {
    // Without an intact copy, a damaged one may be all that is left.
    if (needed.has(copy) || intact.length === 0) kept.push(`${copy.backup} (last good copy)`);
    else if (Date.parse(copy.lockedUntil ?? '') > now) kept.push(`${copy.backup} (locked)`);
    else expired.push(copy);
  }
  return { expired, kept };
}

/** Deletes the policy's expired copies, and what interrupted runs left behind. */
export async function expireCopies(to: Destination, now: number): Promise<Expiry> {
  const { policy, ttlHours, id } = to.settings;
  const { copies, unread } = await readCopies(to);
  const own = copies.filter((copy) => copy.policy === policy);
  const { expired, kept } = selectExpired(own, ttlHours, now);
  const snapshots = groupBy(await listCopiedSnapshots(to.site, to), ({ tags }) => tags[offsiteTags.backup] ?? '');
  const known = new Set([...copies, ...unread].map(({ backup }) => backup));
  const folder = folderOf(to.location, 'backups');
  const files = groupBy(
    await to.bucket.objects.list(to.location.bucket, folder),
    ({ key }) => key.slice(folder.length).split('/')[0] ?? '',
  );
  const isOld = (time: string | null) => now - Date.parse(time ?? '') > Math.max(ttlHours, leftoverHours) * hourMs;
  const isLeftover = (backup: string) =>
    !known.has(backup) &&
    backup.startsWith(`rekindle-${policy}-`) &&
    (files.get(backup) ?? []).every(({ storedAt }) => isOld(storedAt)) &&
    (snapshots.get(backup) ?? []).every(
      ({ tags, startedAt }) =>
        tags[offsiteTags.destination] === id && tags[offsiteTags.policy] === policy && isOld(startedAt),
    );
  const hasIntactCopy = own.some(({ damage }) => damage.length === 0);
  const leftovers = hasIntactCopy ? [...new Set([...snapshots.keys(), ...files.keys()])].filter(isLeftover) : [];
  const deleted: string[] = [];
  for (const backup of [...expired.map((copy) => copy.backup), ...leftovers]) {
    const obstacle = await deleteCopy(to, backup, snapshots.get(backup) ?? []);
    if (obstacle === null) deleted.push(backup);
    else kept.push(`${backup} (${obstacle})`);
  }
  return { deleted: deleted.length, kept: kept.slice(0, maxNamed) };
}

/** Deletes the unfinished copies that a run started. */
export async function discardCopies(to: Destination, recoveryId: string): Promise<Expiry> {
  const snapshots = groupBy(await listCopiedSnapshots(to.site, to), ({ tags }) => tags[offsiteTags.backup] ?? '');
  const result = { deleted: 0, kept: [] as string[] };
  for (const [backup, copies] of snapshots) {
    const isOwn = copies.some(({ tags }) => tags[offsiteTags.run] === recoveryId);
    if (!isOwn || (await new Manifests(to).read(backup)) !== null) continue;
    const obstacle = await deleteCopy(to, backup, copies);
    if (obstacle === null) result.deleted += 1;
    else result.kept.push(`${backup} (${obstacle})`);
  }
  return result;
}

/** The manifest goes first, so that no restore chooses a half-deleted copy. Returns why the copy remains, or null. */
export async function deleteCopy(
  to: Destination,
  backup: string,
  snapshots: readonly Ec2Snapshot[],
): Promise<string | null> {
  const { bucket, site, location } = to;
  const ids = snapshots.map(({ snapshotId }) => snapshotId);
  if ((await site.listLocks(ids)).size > 0) return 'locked';
  const manifestKey = getManifestKey(to, backup);
  try {
    for (const version of await bucket.listVersions(manifestKey))
      if (version.key === manifestKey) await bucket.deleteVersion(version);
    await forEachLimited(ids, callsAtOnce, (id) => site.ec2.deleteSnapshot(id));
    await forEachLimited(
      await bucket.listVersions(getBackupFolder(location, backup)),
      callsAtOnce,
      bucket.deleteVersion,
    );
    return null;
  } catch (error) {
    // S3 reports a locked version as AccessDenied.
    if (error instanceof RekindleError && error.code === 'forbidden')
      return `locked, or not permitted: ${error.message}`;
    throw error;
  }
}
