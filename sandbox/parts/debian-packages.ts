/**
 * Programs from the machine's own Debian packages, unpacked into the cache: nothing is installed, no service is started, and no rights are
 * needed. Packages that the machine has already are not fetched again.
 */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findOnPath } from './installed-program.ts';
import type { Report } from './recipe.ts';
import { InstallTimeout, runInstaller } from './run-tool.ts';

export interface DebianRequest {
  /** As apt takes them, with the wanted version: `redis-tools=5:7.0*`. */
  readonly packages: readonly string[];
  readonly task: string;
  /** What a person without these packages does. */
  readonly advice: string;
}

/** Unpacks the packages, and those they need, below `directory`, which then has their `usr`. */
export async function unpackDebianPackages(directory: string, request: DebianRequest, report: Report): Promise<void> {
  const { packages, task, advice } = request;
  if (!findOnPath('apt-get') || !findOnPath('dpkg-deb'))
    throw new Error(`${task}: this machine has no apt-get. ${advice}`);
  const scratch = join(directory, 'packages');
  mkdirSync(join(scratch, 'archives', 'partial'), { recursive: true });
  const settings = {
    'Debug::NoLocking': '1',
    'APT::Sandbox::User': 'root',
    'Dir::Cache::archives': join(scratch, 'archives'),
  };
  const apt = (own: Readonly<Record<string, string>>, args: readonly string[]) => {
    const options = Object.entries({ ...settings, ...own }).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
    return runInstaller('apt-get', [...options, ...args], { task, report });
  };
  const download = ['--download-only', '--no-install-recommends', '--yes', 'install', ...packages];
  try {
    await apt({}, download).catch(async (error: unknown) => {
      if (error instanceof InstallTimeout) throw error;
      // The machine's own lists may be missing or name packages that were replaced since: fresh ones, beside them.
      const lists = join(scratch, 'lists');
      mkdirSync(join(lists, 'partial'), { recursive: true });
      const fresh = { 'Dir::State::lists': lists, 'Dir::Cache::pkgcache': '', 'Dir::Cache::srcpkgcache': '' };
      await apt(fresh, ['update']);
      await apt(fresh, download);
    });
  } catch (error) {
    if (error instanceof InstallTimeout) throw error;
    throw new Error(`${task}: apt-get has none of ${packages.join(', ')}. ${advice}`, { cause: error });
  }
  const archives = join(scratch, 'archives');
  for (const file of readdirSync(archives).filter((name) => name.endsWith('.deb')))
    await runInstaller('dpkg-deb', ['--extract', join(archives, file), directory]);
  rmSync(scratch, { recursive: true, force: true });
}
