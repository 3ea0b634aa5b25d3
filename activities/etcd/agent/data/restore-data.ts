/**
 * Prepares, swaps and reverts a member's data. Invariants:
 * 1. Old data is renamed, never deleted, and stays on its file system.
 * 2. Nothing is renamed unless etcd has just been verified as stopped on this host.
 * 3. Each function resumes from the state of the directories, so it can be killed at any point.
 * 4. The cluster token goes only from the bucket to etcdutl. Results contain its digest.
 */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { checkFormat, checkFormatPrefix, formats, isUnsupportedFormat } from '../../../../errors/formats.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { s3Uri } from '../../../aws/s3/keys.ts';
import type { S3Region } from '../../../aws/s3/port.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import { confirmAttempt } from '../../../runtime/attempt-fence.ts';
import type { DataFolder, PrepareDataInput, PreparedData, SwappedData } from '../host/contract.ts';
import { etcdutl, firstUrl, type Host } from '../host/host.ts';
import { manifestOf } from '../host/manifests.ts';
import { proveStopped } from '../host/pods.ts';
import {
  createOldDataFolder,
  diskFullError,
  dropRestored,
  exchange,
  findOldDataFolder,
  hasStagedData,
  isPrepared,
  layoutOf,
  listRenameParents,
  moveAside,
  reportsDiskFull,
  revertSwap,
  syncFolders,
} from './data-layout.ts';
import { downloadSnapshot, dropKeptSnapshots, findKeptSnapshot } from './snapshot-files.ts';

const restoreLimitSeconds = 900;
const tokenAdvice =
  'Check who deletes or changes objects in the etcd bucket, then decide `abort` and start the restore again.';

/** The `member` directory that a recovery moved aside on this host, or null. No process writes to it. */
export function findOldMemberFolder(host: Host, recoveryId: string): string | null {
  const before = findOldDataFolder(layoutOf(host, recoveryId));
  return before === null ? null : join(before, 'member');
}

export async function prepareData(
  host: Host,
  store: S3Region,
  input: PrepareDataInput,
  pace: ActivityRuntime,
): Promise<PreparedData> {
  const layout = checkedLayout(host, input.recoveryId);
  const began = pace.now();
  const stored = await store.getText(input.snapshot.bucket, input.tokenKey, pace.signal());
  if (stored === null)
    throw new RekindleError('restore-failed', 'the cluster token for this attempt is not in the bucket', {
      advice: tokenAdvice,
    });
  const token = checkFormatPrefix('restore-token', s3Uri(input.snapshot.bucket, input.tokenKey), stored);
  // The token becomes a command-line argument.
  if (!/^[\w-]{8,128}$/.test(token.trim()))
    throw new RekindleError('restore-failed', `${input.tokenKey} is not a valid cluster token`, {
      advice: tokenAdvice,
    });
  const tokenDigest = createHash('sha256').update(stored).digest('hex').slice(0, 16);
  const wanted = { sha256: input.sha256, tokenDigest, bumpRevision: input.bumpRevision };
  const known = readMarker(layout.marker);
  const isDamaged = known === null && existsSync(layout.marker);
  const damage = `${host.settings.host}: ${layout.marker} is damaged`;
  if (isDamaged && findOldDataFolder(layout) !== null) {
    throw new RekindleError('restore-failed', `${damage}, and the previous data has already been moved aside`, {
      advice: 'Decide `abort` to restore the previous data, then start the restore again.',
    });
  }
  if (known !== null && known.sha256 === input.sha256 && known.tokenDigest === tokenDigest) {
    if ((isPrepared(layout) && known.bumpRevision === input.bumpRevision) || findOldDataFolder(layout) !== null) {
      return { bytes: known.bytes, tokenDigest, seconds: 0 };
    }
  }
  await confirmAttempt();
  // Delete the marker first: it must never describe partly restored data.
  rmSync(layout.marker, { force: true });
  dropRestored(layout);
  mkdirSync(layout.folder, { recursive: true, mode: 0o700 });
  // Reuse the file that the check during planning kept. etcdutl verifies its embedded hash again.
  const kept = findKeptSnapshot(host, input.sha256);
  const file = kept ?? join(layout.folder, 'snapshot.db');
  if (kept === null) {
    pace.report('downloading the snapshot');
    await downloadSnapshot(store, input.snapshot, input.sha256, file, pace.signal());
  }
  const { size: bytes } = statSync(file);
  pace.report('restoring the snapshot to a staging directory');
  const { flags } = manifestOf(host, 'etcd').pod;
  const { exitCode, stderr } = await etcdutl(
    host,
    [
      ...['snapshot', 'restore', file, `--data-dir=${dirname(layout.member.restored)}`],
      ...(layout.log === null ? [] : [`--wal-dir=${layout.log.restored}`]),
      `--name=${flags.name ?? ''}`,
      `--initial-cluster=${input.initialCluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')}`,
      `--initial-cluster-token=${token.trim()}`,
      `--initial-advertise-peer-urls=${firstUrl(flags['initial-advertise-peer-urls'])}`,
      ...[`--bump-revision=${input.bumpRevision}`, '--mark-compacted'],
    ],
    restoreLimitSeconds,
    pace.signal(),
  );
  await confirmAttempt();
  if (exitCode !== 0 || !isPrepared(layout)) {
    dropRestored(layout);
    const message = `${host.settings.host}: etcdutl snapshot restore exited with code ${exitCode}`;
    if (reportsDiskFull(stderr)) {
      throw diskFullError(
        message,
        layout.log !== null && stderr.includes(layout.log.folder) ? layout.log.folder : layout.folder,
      );
    }
    throw new RekindleError('restore-failed', message, {
      advice: `Check the etcdutl version on the host, and the free space and permissions of ${layout.folder}, then decide \`retry\`.`,
    });
  }
  rmSync(file, { force: true });
  const marker = { version: formats['restore-marker'].current, ...wanted, bytes };
  writeFileSync(layout.marker, `${JSON.stringify(marker)}\n`, { mode: 0o600 });
  const seconds = (pace.now() - began) / 1000;
  return { bytes, tokenDigest, seconds, ...(isDamaged && { warning: `${damage}, so the data was prepared again` }) };
}

const markerSchema = z.object({
  sha256: z.string(),
  tokenDigest: z.string(),
  bumpRevision: z.number().optional(),
  bytes: z.number(),
});

/** Null when the file is missing or damaged. @throws RekindleError `format-unsupported` */
export function readMarker(file: string): z.infer<typeof markerSchema> | null {
  try {
    const value: unknown = JSON.parse(readFileSync(file, 'utf8'));
    checkFormat('restore-marker', file, value);
    return markerSchema.parse(value);
  } catch (error) {
    if (isUnsupportedFormat(error)) throw error;
    return null;
  }
}

/** A newer agent may lay out the directory differently, so nothing is moved or deleted in a directory that it has prepared. */
function checkedLayout(host: Host, recoveryId: string): ReturnType<typeof layoutOf> {
  const layout = layoutOf(host, recoveryId);
  readMarker(layout.marker);
  return layout;
}

/** Deletes prepared data that was never used. */
export function dropPreparedData(host: Host, recoveryId: string): string {
  const layout = checkedLayout(host, recoveryId);
  const { folder, log } = layout;
  dropKeptSnapshots(host);
  if (findOldDataFolder(layout) !== null) return `kept ${folder}, because it contains the old data`;
  for (const path of [folder, ...(log === null ? [] : [log.folder])]) rmSync(path, { recursive: true, force: true });
  return `deleted ${folder}`;
}

export async function swapData(host: Host, recoveryId: string, pace: ActivityRuntime): Promise<SwappedData> {
  const layout = checkedLayout(host, recoveryId);
  const { member, log } = layout;
  const old = findOldDataFolder(layout);
  if (old !== null && !hasStagedData(layout)) return describeSwap(member.live, old); // done before
  if (old === null && !isPrepared(layout)) {
    throw new RekindleError('restore-failed', `${host.settings.host}: no restored data in ${layout.folder}`, {
      advice:
        'The restored data was removed from the host before it was used. Decide `abort`, then start the restore again.',
    });
  }
  await proveStopped(host, ['etcd'], pace);
  await confirmAttempt();
  const before = old ?? createOldDataFolder(layout, pace);
  exchange(member, join(before, 'member'));
  if (log !== null) exchange(log, log.before);
  syncFolders([before, ...listRenameParents(layout)]);
  return describeSwap(member.live, before);
}

/** Moves the data aside with nothing in its place, for a member that rejoins. Null when the host had none. */
export async function setAsideData(host: Host, recoveryId: string, pace: ActivityRuntime): Promise<DataFolder | null> {
  const layout = checkedLayout(host, recoveryId);
  const { member, log } = layout;
  await proveStopped(host, ['etcd'], pace);
  await confirmAttempt();
  const before = findOldDataFolder(layout) ?? createOldDataFolder(layout, pace);
  const aside = join(before, 'member');
  moveAside(member, aside);
  if (log !== null) moveAside(log, log.before);
  syncFolders([before, ...listRenameParents(layout)]);
  return existsSync(aside) ? describeFolder(aside) : null;
}

function describeSwap(member: string, before: string): SwappedData {
  const old = join(before, 'member');
  return { before: existsSync(old) ? describeFolder(old) : null, now: describeFolder(member) };
}

/** Moves the old data back into place, and verifies that by its inode, which only a rename preserves. */
export async function revertData(host: Host, recoveryId: string, pace: ActivityRuntime): Promise<string> {
  const layout = checkedLayout(host, recoveryId);
  const { member, log } = layout;
  const before = findOldDataFolder(layout);
  if (before === null) return `${host.settings.host}: the data was never moved`;
  await proveStopped(host, ['etcd'], pace);
  await confirmAttempt();
  const old = join(before, 'member');
  const inode = existsSync(old) ? statSync(old).ino : null;
  const madeHere = existsSync(layout.marker);
  revertSwap(member, old, madeHere);
  if (inode !== null && statSync(member.live).ino !== inode) {
    throw new RekindleError('restore-failed', `${host.settings.host}: ${member.live} is not the old data`, {
      advice: `Keep etcd stopped on this host. Compare ${member.live} with ${old}, move the previous data into place, then decide \`retry\`.`,
    });
  }
  if (log !== null) revertSwap(log, log.before, madeHere);
  syncFolders(listRenameParents(layout));
  rmSync(before, { recursive: true, force: true });
  return existsSync(member.live)
    ? `${host.settings.host}: the old data is in place, inode ${statSync(member.live).ino}`
    : `${host.settings.host}: has no etcd data, as before the restore`;
}

function describeFolder(path: string): DataFolder {
  return { path, inode: statSync(path).ino, bytes: bytesBelow(path) };
}

function bytesBelow(path: string): number {
  return readdirSync(path, { withFileTypes: true }).reduce(
    (sum, entry) =>
      sum + (entry.isDirectory() ? bytesBelow(join(path, entry.name)) : statSync(join(path, entry.name)).size),
    0,
  );
}
