import { closeSync, mkdirSync, openSync, readdirSync, rmdirSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { HostFile } from './archive.ts';

/**
 * Writes each file below `directory` under its path on the host. Files get mode 0600 and directories 0700. The directory must be new or
 * empty, and every entry is created exclusively, so nothing is overwritten and no symbolic link is followed. After a failure, everything
 * that was created is removed.
 *
 * @throws RekindleError `precondition-unmet`
 */
export function extractFiles(files: readonly HostFile[], directory: string): void {
  const directories = new Set<string>();
  const written: string[] = [];
  const createDirectory = (path: string): void => {
    if (directories.has(path)) return;
    mkdirSync(path, { mode: 0o700 });
    directories.add(path);
  };
  try {
    if (!checkEmptyDirectory(directory)) createDirectory(directory);
    for (const { path, content } of files) {
      const segments = path.split('/').slice(1);
      for (let depth = 1; depth < segments.length; depth += 1)
        createDirectory(join(directory, ...segments.slice(0, depth)));
      const file = join(directory, path);
      const descriptor = openSync(file, 'wx', 0o600);
      written.push(file);
      try {
        writeFileSync(descriptor, content);
      } finally {
        closeSync(descriptor);
      }
    }
  } catch (cause) {
    for (const file of written) unlinkSync(file);
    for (const path of [...directories].reverse()) rmdirSync(path);
    throw new RekindleError('precondition-unmet', `cannot extract into ${directory}: ${(cause as Error).message}`, {
      cause,
      advice:
        'No file was extracted. Pass --to with a new or empty directory whose parent exists, is writable and has free space.',
    });
  }
}

/** True for an empty directory and false when the path does not exist. Throws for anything else. */
function checkEmptyDirectory(directory: string): boolean {
  try {
    if (readdirSync(directory).length === 0) return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
  throw new Error('the directory is not empty');
}
