/**
 * Resolves etcd's `--data-dir` and `--wal-dir` to host paths. Directories are swapped by rename, which does not move
 * symbolic link targets or mount points, so those layouts are refused before anything is stopped.
 */
import { accessSync, constants, existsSync, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { Host } from './host.ts';
import { mountOf, onHost } from './host-paths.ts';
import { allManifests, findManifest, findManifestProblem } from './manifests.ts';
import type { StaticPodFacts } from './static-pod.ts';

export interface MemberPaths {
  /** The data directory; `member/` is below it. */
  readonly data: string;
  /** A separate `--wal-dir`. Null for the default, `member/wal`. */
  readonly log: string | null;
}

/** Throws `host-not-ready` for an unsupported layout. */
export function getMemberPaths(host: Host): MemberPaths {
  const seen = resolveMemberPaths(host);
  if (typeof seen !== 'string') return seen;
  throw new RekindleError('host-not-ready', `${host.settings.host}: ${seen}`);
}

/** The directories, or the reason why the data cannot be moved. */
export function resolveMemberPaths(host: Host): MemberPaths | string {
  const doubt = findManifestProblem(host, 'etcd');
  const pod = findManifest(host, 'etcd')?.pod;
  if (doubt !== null || pod === undefined) return doubt ?? 'the etcd manifest is missing';
  const places = placesOf(pod);
  if (typeof places === 'string') return places;
  const other = allManifests(host).find(
    (one) => one.pod.name !== 'etcd' && onHost(one.pod.mounts, one.pod.flags['data-dir'] ?? '') === places.data,
  );
  if (other !== undefined) return `static pod ${other.pod.name} in ${other.file} also uses the etcd data directory`;
  const resolved = { ...places, data: withoutLinks(places.data) };
  const { data, log } = resolved;
  const moved = [
    join(data, 'member'),
    join(data, 'member', 'snap'),
    join(data, 'member', 'snap', 'db'),
    log ?? join(data, 'member', 'wal'),
  ];
  for (const path of moved) {
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found?.isSymbolicLink()) return `${path} is a symbolic link: its target would not move with the data`;
    if (found !== undefined && isMountPoint(path)) return `${path} is a mount point and cannot be renamed`;
  }
  return resolved;
}

/** Uses only the manifest. */
function placesOf({ flags, mounts }: StaticPodFacts): MemberPaths | string {
  const inContainer = flags['data-dir'] ?? '';
  if (!inContainer.startsWith('/')) return 'the etcd manifest has no absolute --data-dir';
  const data = onHost(mounts, inContainer);
  if (data === null) return `etcd's --data-dir=${inContainer} is not in a hostPath volume`;
  const log = flags['wal-dir'];
  if (!log || posix.resolve('/', log) === posix.join(inContainer, 'member', 'wal')) return { data, log: null };
  const logOnHost = log.startsWith('/') ? onHost(mounts, log) : null;
  if (logOnHost === null) return `etcd's --wal-dir=${log} is not in a hostPath volume`;
  // etcd creates a WAL directory by renaming a temporary one, which fails on a mount point.
  if (mountOf(mounts, log)?.inContainer === posix.resolve('/', log))
    return `etcd's --wal-dir=${log} is a mount point of its pod: use a subdirectory of it`;
  return { data, log: logOnHost };
}

/** The kubelet follows links when it mounts a folder. */
function withoutLinks(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

/** Also detects bind mounts from the same file system, which only the mount table shows. */
function isMountPoint(path: string): boolean {
  if (lstatSync(path).dev !== lstatSync(dirname(path)).dev) return true;
  try {
    return readFileSync('/proc/self/mountinfo', 'utf8')
      .split('\n')
      .some((line) => line.split(' ')[4] === path);
  } catch {
    return false;
  }
}

/** The path itself, or the ancestor in which it would be created. */
export function nearestExisting(path: string): string {
  return existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));
}

/** The first directory that the agent can neither write to nor create, with the cause and the fix. Null when all are writable. */
export function findUnwritable({ settings }: Host, { data, log }: MemberPaths): string | null {
  const directories = [
    data,
    ...(log === null ? [] : [dirname(log)]),
    settings.manifests,
    settings.parked,
    settings.scratch,
  ];
  for (const directory of directories) {
    const cause = findCause(nearestExisting(directory));
    if (cause === null) continue;
    const fix =
      settings.daemonSet === undefined
        ? `install the current rekindle-agent.service (ReadWritePaths must cover ${dirname(directory)}), then run ` +
          '`systemctl daemon-reload && systemctl restart rekindle-agent`'
        : `mount ${dirname(directory)} into the pods of DaemonSet ${settings.daemonSet}, then restart the agent's container`;
    return `the agent cannot write to ${directory}: ${cause}. If the directory is writable on the host, ${fix}`;
  }
  return null;
}

function findCause(existing: string): string | null {
  try {
    const stats = statSync(existing);
    if (!stats.isDirectory()) return `${existing} is not a directory`;
    // A bind mount outlives its source, and nothing can be created in it.
    if (stats.nlink === 0) return `${existing} is a mount of a deleted directory`;
    accessSync(existing, constants.W_OK | constants.X_OK);
    return null;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'EROFS' ? `${existing} is mounted read-only` : `access to ${existing} fails with ${code}`;
  }
}
