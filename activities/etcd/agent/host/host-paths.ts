/** Maps container paths to host paths. */
import { posix } from 'node:path';

export interface VolumeSpec {
  readonly name: string;
  readonly hostPath?: { readonly path: string };
}

export interface MountSpec {
  readonly name: string;
  readonly mountPath: string;
  readonly subPath?: string;
  readonly subPathExpr?: string;
}

export interface Mount {
  readonly inContainer: string;
  /** Null unless the mount resolves to a fixed hostPath. */
  readonly onHost: string | null;
}

export function mountsOf(volumes: readonly VolumeSpec[] = [], mounts: readonly MountSpec[] = []): readonly Mount[] {
  return mounts.map(({ name, mountPath, subPath = '', subPathExpr }) => {
    const root = volumes.find((volume) => volume.name === name)?.hostPath?.path;
    const known = root?.startsWith('/') && subPathExpr === undefined;
    return { inContainer: posix.resolve('/', mountPath), onHost: known ? posix.join(root ?? '', subPath) : null };
  });
}

/** The innermost mount that contains the path. */
export function mountOf(mounts: readonly Mount[], path: string): Mount | null {
  const wanted = posix.resolve('/', path);
  const holding = mounts.filter(({ inContainer }) => isBelow(wanted, inContainer));
  return holding.sort((left, right) => right.inContainer.length - left.inContainer.length)[0] ?? null;
}

/** Null if the path is not in a hostPath volume. */
export function onHost(mounts: readonly Mount[], path: string): string | null {
  const mount = mountOf(mounts, path);
  if (mount === null || mount.onHost === null || !path.startsWith('/')) return null;
  return posix.join(mount.onHost, posix.relative(mount.inContainer, posix.resolve('/', path)));
}

function isBelow(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder === '/' ? '/' : `${folder}/`);
}
