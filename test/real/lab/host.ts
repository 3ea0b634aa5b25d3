/** A test host: systemd as PID 1 in its own network, mount, PID, UTS, IPC and cgroup namespaces, linked to the lab's bridge. */
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ensureProcess, runningProcess } from '../../../sandbox/processes/detached-process.ts';
import { waitFor } from '../../../sandbox/processes/wait-for.ts';
import { createHostCgroups, removeCgroups } from './cgroups.ts';
import { linkFiles } from './image-archive.ts';
import { cluster, gateway, lab, labSource, partPath, partsFact, serviceSubnet } from './layout.ts';
import { productDirectory } from './product.ts';
import { type RunOptions, run } from './run.ts';

/** Units that would act on the machine's kernel, clock or disks. */
const maskedUnits = [
  ...['systemd-sysctl', 'systemd-modules-load', 'systemd-binfmt', 'systemd-random-seed', 'systemd-pstore'],
  ...['systemd-remount-fs', 'systemd-logind', 'modprobe@', 'console-getty', 'e2scrub_reap'],
]
  .map((name) => `${name}.service`)
  .concat(['sys-kernel-debug.mount', 'sys-kernel-tracing.mount', 'sys-kernel-config.mount', 'dev-hugepages.mount'])
  .concat(['sys-fs-fuse-connections.mount', 'proc-sys-fs-binfmt_misc.mount', 'proc-sys-fs-binfmt_misc.automount'])
  .concat(['systemd-journald-audit.socket', 'getty.target', 'timers.target']);

/** Only the Compose test unmasks these: Docker's firewall rules would drop the traffic of pods. */
export const dockerUnits = ['docker.service', 'docker.socket'];

const programsLayer = lab.path('programs');

/** The programs that only some tests use, by their path on a host. */
async function listTestTools(): Promise<Record<string, string>> {
  const fetched = lab.state.fact(partsFact)?.split(' ') ?? [];
  const tools: Record<string, string> = {};
  for (const name of ['crictl', 'etcdctl', 'etcdutl', 'docker-compose'] as const)
    if (fetched.includes(name)) tools[`/usr/local/bin/${name}`] = await partPath(name);
  return tools;
}

/** Creates the bridge, and the layer of programs and configuration that all hosts share. */
export async function prepareHosts(): Promise<void> {
  await ip([], 'link set lo up', 'link add br0 type bridge', `addr add ${gateway}/24 dev br0`, 'link set br0 up');
  await linkFiles(programsLayer, {
    '/etc': labSource('host-files/etc'),
    '/usr/bin/kubelet': await partPath('kubeadm', 'bin/kubelet'),
    '/usr/bin/kubeadm': await partPath('kubeadm', 'bin/kubeadm'),
    ...(await listTestTools()),
    '/opt/node': await partPath('nodejs'),
    '/opt/rekindle': join(productDirectory, 'installed'),
  });
  symlinkSync('/opt/node/bin/node', join(programsLayer, 'usr/bin/node'));
  for (const unit of [...maskedUnits, ...dockerUnits])
    symlinkSync('/dev/null', join(programsLayer, 'etc/systemd/system', unit));
}

function ip(options: readonly string[], ...commands: string[]): Promise<string> {
  return run(['ip', ...options, '-batch', '-'], { input: `${commands.join('\n')}\n` });
}

export class Host {
  readonly name: string;
  readonly address: string;
  readonly podSubnet: string;

  constructor(name: string, index: number) {
    this.name = name;
    this.address = `10.77.0.1${index}`;
    this.podSubnet = `10.244.${index}.0/24`;
  }

  /** The pid of the host's systemd; undefined while the host is powered off. */
  get pid(): number | undefined {
    const launcher = runningProcess(lab, this.name)?.pid;
    if (launcher === undefined) return undefined;
    return Number(readFileSync(`/proc/${launcher}/task/${launcher}/children`, 'utf8')) || undefined;
  }

  /** Where the lab finds a file of the running host. */
  path(path: string): string {
    return `/proc/${this.pid}/root${path}`;
  }

  exec(command: readonly string[], options: RunOptions = {}): Promise<string> {
    const env = { PATH: '/usr/local/bin:/usr/sbin:/usr/bin', HOME: '/tmp', TMPDIR: '/tmp', ...options.env };
    return run(['nsenter', '--all', '--root', '--wd', `--target=${this.pid}`, ...command], { ...options, env });
  }

  sh(script: string, options: RunOptions = {}): Promise<string> {
    return this.exec(['sh', '-ec', script], options);
  }

  async writeFile(path: string, content: string): Promise<void> {
    await this.exec(['install', '-D', '--mode=600', '/dev/null', path]);
    await this.exec(['dd', `of=${path}`], { input: content });
  }

  async powerOn(): Promise<void> {
    await this.connect();
    const dir = lab.path('hosts', this.name);
    mkdirSync(dir, { recursive: true });
    const layers = [programsLayer, await partPath('debian-host'), await partPath('debian-base')].join(':');
    const joinCgroups = 'for path in $CGROUPS; do echo $$ > "$path/cgroup.procs"; done; exec "$@"';
    await ensureProcess(lab, {
      name: this.name,
      command: 'sh',
      env: { CGROUPS: createHostCgroups(this.name).join(' ') },
      args: [
        ...['-ec', joinCgroups, 'sh', 'nsenter', `--net=/run/netns/${this.name}`],
        ...['unshare', '--mount', '--pid', '--uts', '--ipc', '--cgroup', '--fork', '--kill-child'],
        ...['sh', labSource('boot-host.sh'), this.name, dir, layers, lab.path('share')],
      ],
    });
    const giveUp = (): string | undefined =>
      runningProcess(lab, this.name) ? undefined : readFileSync(lab.path('logs', `${this.name}.log`), 'utf8');
    await waitFor(`${this.name} to boot`, () => this.isBooted(), { timeoutMs: 120_000, giveUp });
  }

  async isBooted(): Promise<boolean> {
    // Until the script has become systemd, a command would run on the machine's file system.
    if (this.pid === undefined || readFileSync(`/proc/${this.pid}/comm`, 'utf8') !== 'systemd\n') return false;
    return (await this.exec(['systemctl', 'is-active', 'containerd'])) === 'active';
  }

  /** Kills every process of the host at once. Its root disk keeps its data. */
  async powerOff(): Promise<void> {
    const { pid } = this;
    if (pid !== undefined) process.kill(pid, 'SIGKILL');
    await removeCgroups(this.name);
    await ip([], `link del ${this.name}`, `netns del ${this.name}`);
  }

  /** Routes lead to pods and Services only; there is no default route. */
  private async connect(): Promise<void> {
    const { name, address } = this;
    await ip(
      [],
      `netns add ${name}`,
      `link add ${name} type veth peer name eth0 netns ${name}`,
      `link set ${name} master br0 up`,
      `route replace ${this.podSubnet} via ${address}`,
    );
    const peers = hosts.filter((host) => host.name !== name);
    await ip(
      ['-n', name],
      ...['link set lo up', `addr add ${address}/24 dev eth0`, 'link set eth0 up'],
      `route add ${serviceSubnet} dev eth0`,
      ...peers.map((peer) => `route add ${peer.podSubnet} via ${peer.address}`),
    );
    await run(['nsenter', `--net=/run/netns/${name}`, 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward']);
  }
}

/** The control-plane hosts, which also run the workloads. */
export const hosts: readonly [Host, Host, Host] = [
  new Host(`${cluster}-1`, 1),
  new Host(`${cluster}-2`, 2),
  new Host(`${cluster}-3`, 3),
];

/** The only host of the drill cluster. It boots once a test has launched its instance. */
export const drillHost: Host = new Host('dr-1', 5);
