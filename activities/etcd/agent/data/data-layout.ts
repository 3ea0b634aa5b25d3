/**
 * The directories for a member's old and restored data, and the renames between them. Data never changes file system.
 * - `<data dir>/member`: the live data
 * - `<data dir>/rekindle-<recovery>/restored/member`: restored from the snapshot, not yet in use
 * - `<data dir>/rekindle-<recovery>/before-<time>/member`: the old data
 * A separate `--wal-dir` is swapped too, through `<wal dir>/../rekindle-<recovery>-log/{restored,before}`, because
 * etcd would replay an old WAL onto the restored data.
 */
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { ActivityRuntime } from '../../../runtime/activity-runtime.ts';
import type { Host } from '../host/host.ts';
import { joinWithin } from '../host/host.ts';
import { getMemberPaths } from '../host/member-paths.ts';

/** A live etcd directory, and the staging path of its restored replacement. */
export interface SwapPaths {
  readonly live: string;
  readonly restored: string;
}

export interface WalSwapPaths extends SwapPaths {
  readonly folder: string;
  readonly before: string;
}

export interface Layout {
  readonly folder: string;
  readonly member: SwapPaths;
  /** Null if the WAL is inside `member`. */
  readonly log: WalSwapPaths | null;
  readonly marker: string;
}

export function layoutOf(host: Host, recoveryId: string): Layout {
  const { data, log } = getMemberPaths(host);
  mkdirSync(data, { recursive: true, mode: 0o700 });
  const folder = joinWithin(data, `rekindle-${recoveryId}`);
  return {
    folder,
    member: { live: join(data, 'member'), restored: join(folder, 'restored', 'member') },
    log: log === null ? null : logPart(log, recoveryId),
    marker: join(folder, 'prepared.json'),
  };
}

function logPart(live: string, recoveryId: string): WalSwapPaths {
  mkdirSync(dirname(live), { recursive: true, mode: 0o700 });
  const folder = joinWithin(dirname(live), `rekindle-${recoveryId}-log`);
  return { live, folder, restored: join(folder, 'restored'), before: join(folder, 'before') };
}

/** The folder that holds the old data, once a swap has begun. */
export function findOldDataFolder({ folder }: Pick<Layout, 'folder'>): string | null {
  if (!existsSync(folder)) return null;
  const found = readdirSync(folder).find((name) => name.startsWith('before-'));
  return found === undefined ? null : join(folder, found);
}

/** Created before the first rename. If it exists, data may have been moved. */
export function createOldDataFolder({ folder, log }: Layout, pace: ActivityRuntime): string {
  const before = join(folder, `before-${new Date(pace.now()).toISOString().replaceAll(':', '-')}`);
  mkdirSync(before, { recursive: true, mode: 0o700 });
  if (log !== null) mkdirSync(log.folder, { recursive: true, mode: 0o700 });
  return before;
}

/** Whether all restored directories are staged. */
export function isPrepared({ member, log }: Layout): boolean {
  return existsSync(member.restored) && (log === null || existsSync(log.restored));
}

/** Whether any restored directory is still staged. */
export function hasStagedData({ member, log }: Layout): boolean {
  return existsSync(member.restored) || (log !== null && existsSync(log.restored));
}

export function dropRestored({ member, log }: Layout): void {
  rmSync(dirname(member.restored), { recursive: true, force: true });
  if (log !== null) rmSync(log.restored, { recursive: true, force: true });
}

/** Moves the live directory to `aside`. Idempotent. */
export function moveAside({ live }: SwapPaths, aside: string): void {
  if (existsSync(live) && !existsSync(aside)) renameSync(live, aside);
}

/** Moves the live directory aside and the restored one into its place. Does nothing if none is staged. */
export function exchange(part: SwapPaths, aside: string): void {
  if (!existsSync(part.restored)) return;
  moveAside(part, aside);
  renameSync(part.restored, part.live);
}

/**
 * Reverts a swap: moves the restored directory back to staging and the old one into place. `madeHere` means that this
 * recovery restored data, so a host that had no data ends up with none again.
 */
export function revertSwap({ live, restored }: SwapPaths, aside: string, madeHere: boolean): void {
  const inUse = !existsSync(restored);
  const hadOne = existsSync(aside);
  if (inUse && existsSync(live) && (hadOne || madeHere)) {
    mkdirSync(dirname(restored), { recursive: true, mode: 0o700 });
    renameSync(live, restored);
  }
  if (hadOne) renameSync(aside, live);
}

/** A rename survives a power loss only after its parent directory is synced. */
export function syncFolders(paths: readonly string[]): void {
  for (const path of paths) {
    const handle = openSync(path, 'r');
    try {
      fsyncSync(handle);
    } finally {
      closeSync(handle);
    }
  }
}

/** The directories in which this recovery renames entries. */
export function listRenameParents({ folder, member, log }: Layout): readonly string[] {
  return [folder, dirname(member.live), ...(log === null ? [] : [log.folder, dirname(log.live)])].filter((path) =>
    existsSync(path),
  );
}

/** Whether a file system call failed because the disk or the quota is full. */
export function isDiskFull(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException | null)?.code;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

/** Whether the stderr of etcdutl reports a full disk or quota. */
export function reportsDiskFull(stderr: string): boolean {
  return /no space left on device|disk quota exceeded/i.test(stderr);
}

/** `restore-failed` with advice that names the disk. `directory` is the directory that could not be written. */
export function diskFullError(operation: string, directory: string, cause?: unknown): RekindleError {
  return new RekindleError('restore-failed', `${operation}: the disk that holds ${directory} is full`, {
    cause,
    advice: `Free space on the host's disk that holds ${directory} (check \`df -h\` and \`df -i\`) or enlarge it, then decide \`retry\`.`,
  });
}

/** Translates a full disk in any file system call of a restore, which would otherwise be reported as `internal`. */
export function translateDiskFull(host: string, error: unknown): unknown {
  if (!isDiskFull(error)) return error;
  // A failed write to an open file has no path.
  const { path } = error as NodeJS.ErrnoException;
  const directory = path === undefined ? 'the etcd data directory or the static pod manifests' : dirname(path);
  return diskFullError(`${host}: a write failed`, directory, error);
}

/** Translates any failed file system call of a restore: it is a fault of the host, not a defect of Rekindle. */
export function translateFileError(host: string, error: unknown): unknown {
  if (isDiskFull(error)) return translateDiskFull(host, error);
  const { code, syscall, path } = (error ?? {}) as NodeJS.ErrnoException;
  if (syscall === undefined || path === undefined) return error;
  return new RekindleError('restore-failed', `${host}: ${syscall} ${path} failed with ${code}`, {
    cause: error,
    advice: `Make ${dirname(path)} writable for the agent on ${host}, restart the agent if that directory was replaced, then decide \`retry\`.`,
  });
}
