/** The cgroups of the hosts. They are the only kernel objects of a run that do not disappear with its namespaces. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { lab } from './layout.ts';

/** Written before the cgroups exist, so that the next run can remove those of a run that was killed. */
const recordFile = lab.path('cgroups.json');

/** The caller's cgroup in each hierarchy, so that its limits also apply to the hosts. */
function listParents(): string[] {
  // With cgroup v2 alone, a cgroup that has processes cannot delegate controllers.
  if (existsSync('/sys/fs/cgroup/cgroup.controllers')) return ['/sys/fs/cgroup'];
  const lines = readFileSync('/proc/self/cgroup', 'utf8').trim().split('\n');
  return lines
    .map((line) => line.split(':'))
    .map(([, name = '', path = '']) => join('/sys/fs/cgroup', name.replace('name=', '') || 'unified', path))
    .filter((path) => existsSync(path));
}

function create(path: string): string {
  mkdirSync(path, { recursive: true });
  // A new cpuset of cgroup v1 has no CPU and accepts no process.
  if (path.startsWith('/sys/fs/cgroup/cpuset/')) {
    for (const file of ['cpuset.cpus', 'cpuset.mems'])
      writeFileSync(join(path, file), readFileSync(join(dirname(path), file)));
  }
  return path;
}

function listRecorded(): string[] {
  return existsSync(recordFile) ? (JSON.parse(readFileSync(recordFile, 'utf8')) as string[]) : [];
}

export function createLabCgroups(): void {
  const paths = listParents().map((parent) => join(parent, `rekindle-lab-${process.pid}`));
  writeFileSync(recordFile, JSON.stringify(paths));
  for (const path of paths.map(create)) {
    // The hosts run dozens of processes, and would together get the CPU share of one.
    if (existsSync(join(path, 'cpu.shares'))) writeFileSync(join(path, 'cpu.shares'), '8192');
    if (path !== `/sys/fs/cgroup/rekindle-lab-${process.pid}`) continue;
    const controllers = readFileSync(join(path, 'cgroup.controllers'), 'utf8').trim().split(' ');
    writeFileSync(join(path, 'cgroup.subtree_control'), controllers.map((name) => `+${name}`).join(' '));
  }
}

/** Returns the host's cgroup in each hierarchy. */
export function createHostCgroups(host: string): string[] {
  return listRecorded().map((parent) => create(join(parent, host)));
}

/** Limits the reads of a pod's containers from a device, given as `major:minor`. 0 removes the limit. Returns how many cgroups it found. */
export function throttlePod(uid: string, device: string, bytesPerSecond: number): number {
  const root = listRecorded().find((path) => path.includes('/blkio/'));
  if (root === undefined) throw new Error('Throttling needs the blkio controller of cgroup v1.');
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.replaceAll('_', '-').includes(uid) && path.endsWith('blkio.throttle.read_bps_device'),
  );
  for (const file of files) writeFileSync(join(root, file), `${device} ${bytesPerSecond}`);
  return files.length;
}

function removeTree(path: string): void {
  if (!existsSync(path)) return;
  for (const entry of readdirSync(path, { withFileTypes: true }))
    if (entry.isDirectory()) removeTree(join(path, entry.name));
  rmdirSync(path);
}

/** Waits until their processes have exited. Without `host`, removes the cgroups of the whole run. */
export async function removeCgroups(host = ''): Promise<void> {
  const removeAll = (): true => {
    for (const parent of listRecorded()) removeTree(join(parent, host));
    return true;
  };
  await waitFor("the removal of the lab's cgroups", removeAll, { timeoutMs: 120_000 });
}
