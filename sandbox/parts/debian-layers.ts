/**
 * Debian root file systems for the hosts and container images of `npm run test:real`: one base tree, and layers that each hold what
 * installing some packages adds to it. Needs root. Installs nothing on the machine.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unpackDebianPackages } from './debian-packages.ts';
import type { Report } from './recipe.ts';
import { runTool } from './run-tool.ts';

/** Mounts made by the command disappear when it exits. */
const inPrivateNamespaces = ['--mount', '--pid', '--fork', '--kill-child'];

function removeAptCaches(tree: string): void {
  for (const path of ['var/cache/apt', 'var/lib/apt/lists', 'usr/share/doc', 'usr/share/man', 'usr/share/locale'])
    rmSync(join(tree, path), { recursive: true, force: true });
}

/** Creates `directory/tree`. */
export async function createDebianBase(directory: string, suite: string, report: Report): Promise<void> {
  const task = `Debian ${suite}: bootstrapping`;
  const [tool, tree] = [join(directory, 'tool'), join(directory, 'tree')];
  const advice = 'Run the command on Debian or Ubuntu.';
  // With `--reinstall` apt also downloads a package that is already installed.
  await unpackDebianPackages(tool, { packages: ['--reinstall', 'debootstrap'], task, advice }, report);
  const env = { DEBOOTSTRAP_DIR: join(tool, 'usr/share/debootstrap') };
  const debootstrap = [join(tool, 'usr/sbin/debootstrap'), '--variant=minbase', suite, tree];
  await runTool('unshare', [...inPrivateNamespaces, ...debootstrap], { env, task, report });
  writeFileSync(join(tree, 'usr/sbin/policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  writeFileSync(join(tree, 'etc/dpkg/dpkg.cfg.d/no-fsync'), 'force-unsafe-io\n');
  removeAptCaches(tree);
  rmSync(tool, { recursive: true });
}

const installOnOverlay = `
  base=$1 directory=$2; shift 2
  mount -t overlay overlay -o "lowerdir=$base,upperdir=$directory/tree,workdir=$directory/work" "$directory/merged"
  mount -t proc -o ro proc "$directory/merged/proc"
  mount --bind -o ro /etc/resolv.conf "$directory/merged/etc/resolv.conf"
  export DEBIAN_FRONTEND=noninteractive LC_ALL=C
  chroot "$directory/merged" mkdir -p /var/cache/apt/archives/partial /var/lib/apt/lists/partial /usr/share/man/man1 /usr/share/man/man7
  chroot "$directory/merged" apt-get update
  chroot "$directory/merged" apt-get install --yes --no-install-recommends "$@"`;

/** Creates `directory/tree`, an overlayfs layer on top of `base`. */
export async function createDebianLayer(
  directory: string,
  base: string,
  packages: readonly string[],
  report: Report,
): Promise<void> {
  for (const name of ['tree', 'work', 'merged']) mkdirSync(join(directory, name));
  const script = ['sh', '-ec', installOnOverlay, 'sh', base, directory, ...packages];
  await runTool('unshare', [...inPrivateNamespaces, ...script], { task: `installing ${packages.join(' ')}`, report });
  for (const name of ['work', 'merged']) rmSync(join(directory, name), { recursive: true });
  removeAptCaches(join(directory, 'tree'));
}
