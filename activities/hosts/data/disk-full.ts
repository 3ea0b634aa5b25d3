import { dirname } from 'node:path';
import { RekindleError } from '../../../errors/rekindle-error.ts';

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
