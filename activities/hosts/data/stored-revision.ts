import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { maxPlausibleRevision } from '../../../contracts/etcd-snapshots.ts';
import { newestRevision } from './bolt-keys.ts';

/** Each restore leaves one directory, and each costs a few page reads. */
const maxDirectories = 200;

/**
 * Highest revision in the db files under an etcd data directory: the member's own, and the old data that earlier restores moved aside.
 * Null when none can be read. The file of a running member changes while it is read, so it is skipped.
 */
export async function readStoredRevision(data: string, memberRuns: boolean): Promise<number | null> {
  const oldData = [
    ...subdirectories(data, 'by-hand-'),
    ...subdirectories(data, 'rekindle-').flatMap((recovery) => subdirectories(recovery, 'before-')),
  ];
  let highest: number | null = null;
  for (const directory of [...(memberRuns ? [] : [data]), ...oldData.slice(0, maxDirectories)]) {
    const revision = await newestRevision(join(directory, 'member', 'snap', 'db')).catch(() => null);
    // A damaged page can hold any number.
    if (revision !== null && revision < maxPlausibleRevision) highest = Math.max(highest ?? 0, revision);
  }
  return highest;
}

function subdirectories(parent: string, prefix: string): string[] {
  try {
    return readdirSync(parent)
      .filter((name) => name.startsWith(prefix))
      .map((name) => join(parent, name));
  } catch {
    return [];
  }
}
