/**
 * `npm run test:real [-- VITEST ARGUMENTS | --shell]`: the tests on real kubeadm hosts.
 *
 * Everything runs in one set of new network, mount and PID namespaces. When their first process exits or is killed, the kernel
 * removes every process, mount, network link and loop device of the run; this program then removes the cgroups and the files.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { linkSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot, silenceSdkNotice } from '../../sandbox/environment.ts';
import type { PartName } from '../../sandbox/parts/catalogue.ts';
import { findOnPath } from '../../sandbox/parts/installed-program.ts';
import { withLock } from '../../sandbox/processes/exclusive-lock.ts';
import { listProcesses } from '../../sandbox/processes/process-identity.ts';
import { processTree, signal } from '../../sandbox/processes/process-tree.ts';
import { getReporterArguments, readResults, summarize } from '../tiers/results.ts';
import { createLabCgroups, removeCgroups } from './lab/cgroups.ts';
import { lab, labCache, labSource, partPath, partsFact, report } from './lab/layout.ts';
import { buildProduct, productDirectory } from './lab/product.ts';

/** The lab has no network, so all are fetched first. The lists are worked through side by side. */
const commonParts: readonly (readonly PartName[])[] = [
  ['debian-base', 'debian-host', 'debian-tools', 'debian-postgresql'],
  ['kubeadm', 'nodejs', 'helm', 'moto'],
  ['etcd', 'ebs-csi-driver', 'temporal'],
];

/** By test file. They take long to compile, so they are built only if it is selected. */
const ownParts: Readonly<Record<string, readonly PartName[]>> = {
  acceptance: ['velero', 'velero-plugin-for-aws'],
  'etcd-restore': ['etcdctl', 'etcdutl', 'crictl'],
  compose: ['docker-compose', 'temporal-server', 'temporal-server-files'],
  'cloudnative-pg': ['cloudnative-pg', 'barman-plugin', 'barman', 'coredns', 'velero', 'velero-plugin-for-aws'],
};

/** The test files that run Rekindle's image. The others need only the npm package. */
const imageUsers = ['volume-rebind', 'etcd-restore', 'compose'];

/** Options may have values, so with any option all files count as selected. */
function isSelected(file: string): boolean {
  const args = process.argv.slice(2);
  const isFiltered = args.length > 0 && !args.some((arg) => arg.startsWith('-'));
  return !isFiltered || args.some((arg) => `test/real/${file}.real.test.ts`.includes(arg));
}

function listParts(): (readonly PartName[])[] {
  return [...commonParts, ...Object.entries(ownParts).flatMap(([file, names]) => (isSelected(file) ? [names] : []))];
}

function findUnmetRequirement(): string | undefined {
  if (process.getuid?.() !== 0)
    return 'it needs root to create namespaces, cgroups and loop devices. Run it as root, on a machine that you can spare.';
  const missing = ['ip', 'unshare', 'nsenter', 'setpriv', 'losetup', 'findmnt'].filter((tool) => !findOnPath(tool));
  if (missing.length > 0) return `${missing.join(', ')} not found. Run: apt-get install iproute2 util-linux mount`;
  const trial = spawnSync('unshare', ['--net', '--mount', '--pid', '--cgroup', '--fork', 'true'], { encoding: 'utf8' });
  if (trial.status !== 0) return `this machine refuses new namespaces (${trial.stderr.trim()}). Use a virtual machine.`;
  return undefined;
}

function killChildren(): void {
  for (const row of processTree(listProcesses(), process.pid)) if (row.pid !== process.pid) signal(row, 'SIGKILL');
}

async function cleanUp(): Promise<void> {
  killChildren();
  await removeCgroups();
  // An interrupted build may have started further commands. From here on nothing is awaited, so it cannot write again.
  killChildren();
  // Several times faster than Node's rmSync. In its own session, so that a second Ctrl-C does not reach it.
  execFileSync('setsid', ['--wait', 'rm', '-rf', '--one-file-system', lab.dir]);
}

async function runInLab(command: readonly string[]): Promise<number> {
  mkdirSync(lab.path('share'), { recursive: true });
  const parts = listParts();
  lab.state.setFact(partsFact, parts.flat().join(' '));
  await Promise.all(
    parts.map(async (names) => {
      for (const name of names) await partPath(name);
    }),
  );
  const needsImage = imageUsers.some(isSelected);
  await buildProduct(needsImage);
  if (needsImage) linkSync(join(productDirectory, 'image.tar'), lab.path('share', 'rekindle.tar'));
  createLabCgroups();
  const child = spawn(
    'setpriv',
    [
      ...['--pdeathsig', 'KILL', 'unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'],
      // The shell is PID 1 and reaps orphans. A private /run keeps the names of network namespaces off the machine.
      ...['sh', '-ec', 'mount -t tmpfs tmpfs /run; "$@"; exit', 'sh'],
      ...[process.execPath, '--import', 'tsx', labSource('main.ts'), ...command],
    ],
    { cwd: repositoryRoot, stdio: 'inherit', env: { ...process.env, AWS_EC2_METADATA_DISABLED: 'true' } },
  );
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}

async function runTests(args: readonly string[]): Promise<number> {
  if (args.includes('--shell')) return runInLab(['env', `KUBECONFIG=${lab.path('admin.conf')}`, 'bash']);
  const results = lab.path('results.json');
  const reporters = ['--reporter=verbose', ...getReporterArguments(results)];
  const code = await runInLab(['vitest', 'run', '--config', 'test/real/vitest.config.ts', ...reporters, ...args]).catch(
    (error: unknown) => {
      console.error(error);
      return 1;
    },
  );
  const summary = summarize(readResults(results, code));
  console.log(summary.text);
  return summary.exitCode;
}

const unmet = findUnmetRequirement();
if (unmet !== undefined) {
  console.error(`npm run test:real cannot run: ${unmet}`);
  process.exit(1);
}
silenceSdkNotice();
mkdirSync(labCache, { recursive: true });
const onWait = (pid: number): void => report(`waiting for another run (pid ${pid})`);
const exitCode = await withLock(join(labCache, 'lock'), onWait, async () => {
  // The listeners stay, so that a second Ctrl-C does not interrupt the clean-up.
  const interrupted = new Promise<number>((resolve) => {
    for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => resolve(130));
  });
  void interrupted.then(() => report('interrupted; cleaning up'));
  await cleanUp();
  try {
    return await Promise.race([runTests(process.argv.slice(2)), interrupted]);
  } finally {
    await cleanUp();
  }
});
process.exit(exitCode);
