import { execFile } from 'node:child_process';
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const run = promisify(execFile);
const repository = fileURLToPath(new URL('../..', import.meta.url));

/** Packs Rekindle into `folder` and returns the tarball. */
export async function pack(folder: string): Promise<string> {
  const { stdout } = await run('npm', ['pack', '--silent', '--pack-destination', folder], { cwd: repository });
  return join(folder, stdout.trim());
}

/**
 * Packs Rekindle as it would be published, and installs it into `folder/node_modules` beside the dependencies that it names, which are those
 * of the repository. Returns the package's folder.
 */
export async function installPacked(folder: string): Promise<string> {
  const modules = join(folder, 'node_modules');
  const installed = join(modules, 'rekindle');
  await mkdir(installed, { recursive: true });
  await run('tar', ['-xzf', await pack(folder), '-C', installed, '--strip-components=1']);
  const { dependencies, bundleDependencies } = JSON.parse(await readFile(join(installed, 'package.json'), 'utf8'));
  for (const name of Object.keys(dependencies).filter((one) => !bundleDependencies.includes(one))) {
    await mkdir(dirname(join(modules, name)), { recursive: true });
    await symlink(join(repository, 'node_modules', name), join(modules, name));
  }
  return installed;
}
