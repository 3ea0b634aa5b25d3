/** Where on the host a path of a container lies. Pure. */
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

/** A folder or file that a container sees. */
export interface Mount {
  readonly inContainer: string;
  /** Null: it is no folder of the host that can be named. */
  readonly onHost: string | null;
}

export function mountsOf(volumes: readonly VolumeSpec[] = [], mounts: readonly MountSpec[] = []): readonly Mount[] {
  return mounts.map(({ name, mountPath, subPath = '', subPathExpr }) => {
    const root = volumes.find((volume) => volume.name === name)?.hostPath?.path;
    const known = root?.startsWith('/') && subPathExpr === undefined;
    return { inContainer: posix.resolve('/', mountPath), onHost: known ? posix.join(root ?? '', subPath) : null };
  });
}

/** The mount through which a container sees the path: the innermost one. */
export function mountOf(mounts: readonly Mount[], path: string): Mount | null {
  const wanted = posix.resolve('/', path);
  const holding = mounts.filter(({ inContainer }) => isBelow(wanted, inContainer));
  return holding.sort((left, right) => right.inContainer.length - left.inContainer.length)[0] ?? null;
}

/** Null where the container's path is in no folder of the host: what is there goes with the container. */
export function onHost(mounts: readonly Mount[], path: string): string | null {
  const mount = mountOf(mounts, path);
  if (mount === null || mount.onHost === null || !path.startsWith('/')) return null;
  return posix.join(mount.onHost, posix.relative(mount.inContainer, posix.resolve('/', path)));
}

function isBelow(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder === '/' ? '/' : `${folder}/`);
}
