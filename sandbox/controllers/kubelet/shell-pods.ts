/**
 * Really runs the pods of restore tests, whose command is a shell: each in its own mount, network, PID and IPC namespaces, with its volumes
 * at their mount paths and the programs of its image. Needs root. The processes end with this one.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { V1Pod } from '@kubernetes/client-node';
import { restoreTestLabel } from '../../../contracts/restore-test.ts';
import { ensurePart } from '../../parts/ensure-part.ts';
import type { ClusterView } from '../cluster-view.ts';
import { programEnvironment } from '../servers/installed-libraries.ts';
import { publishExecTarget } from './exec-target.ts';
import { containerEnvironment } from './pod-environment.ts';
import { type PodVolume, volumeDirectory } from './pod-volumes.ts';

/** Arguments: an empty directory, pairs of source and mount point, `--`, the command. The root file system is read-only. */
const enter = `set -e
root=$1; shift
mount -t tmpfs -o mode=755 none "$root"
mount --make-unbindable "$root"
bind() { mkdir -p "$1" "$root$2"; mount --rbind "$1" "$root$2"; }
for path in /usr /etc /bin /sbin /lib /lib64 /dev /proc /sys; do [ ! -d "$path" ] || bind "$path" "$path"; done
mount -t tmpfs none "$root/dev/shm"
mount --bind "$root.passwd" "$root/etc/passwd"
while [ "$1" != -- ]; do bind "$1" "$2"; shift 2; done
shift
mkdir -p "$root/tmp"
mount -o remount,ro "$root"
ip link set lo up 2>/dev/null || true
exec chroot "$root" sh -c 'echo ready; exec "$@"' sh "$@"`;

interface Image {
  /** What the pod must see of this machine, besides its system directories. */
  readonly directories: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

export interface ShellPodOptions {
  readonly view: ClusterView;
  readonly podsDirectory: string;
  /** The directory of `postgres`. */
  readonly postgresql: string;
  /** Marks the processes as the sandbox's. */
  readonly environment: Readonly<Record<string, string>>;
}

export function isShellPod({ metadata }: V1Pod): boolean {
  return restoreTestLabel in (metadata?.labels ?? {});
}

export class ShellPods {
  readonly #options: ShellPodOptions;
  /** By pod uid. */
  readonly #running = new Map<string, ChildProcess>();

  constructor(options: ShellPodOptions) {
    this.#options = options;
    options.view.pods.onChange((_key, now, before) => {
      const { uid = '', deletionTimestamp } = (now ?? before)?.metadata ?? {};
      if (now !== undefined && !deletionTimestamp) return;
      this.#running.get(uid)?.kill('SIGKILL');
      this.#running.delete(uid);
    });
  }

  /** False while a volume is missing on the pod's node. */
  async start(pod: V1Pod, volumes: readonly PodVolume[]): Promise<boolean> {
    const { view, podsDirectory, environment } = this.#options;
    const uid = pod.metadata?.uid ?? '';
    const [container] = pod.spec?.containers ?? [];
    if (this.#running.has(uid) || container === undefined) return true;
    const home = join(podsDirectory, uid);
    const sources = await this.#prepareVolumes(pod, volumes, home);
    if (sources === undefined) return false;
    const image = await this.#openImage(container.image ?? '');
    const mounts = [
      ...image.directories.flatMap((directory) => [directory, directory]),
      ...(container.volumeMounts ?? []).flatMap(({ name, mountPath, subPath = '' }) => [
        join(sources.get(name) ?? '', subPath),
        mountPath,
      ]),
    ];
    mkdirSync(join(home, 'root'), { recursive: true });
    const { runAsUser = 0, runAsGroup = 0 } = pod.spec?.securityContext ?? {};
    // In place of the nss_wrapper with which the images of PostgreSQL name any user.
    const user = `pod:x:${runAsUser}:${runAsGroup}::/:/bin/false\n`;
    writeFileSync(join(home, 'root.passwd'), readFileSync('/etc/passwd', 'utf8') + user);
    const namespaces = ['--mount', '--net', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'];
    const line = ['--pdeathsig', 'KILL', 'unshare', ...namespaces, 'sh', '-c', enter, 'sh', join(home, 'root')];
    const child = spawn('setpriv', [...line, ...mounts, '--', ...(container.command ?? [])], {
      env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', ...environment },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    child.once('exit', () => rmSync(join(home, 'empty-dirs'), { recursive: true, force: true, maxRetries: 5 }));
    await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    if (child.exitCode !== null) throw new Error(`pod ${pod.metadata?.name} needs root, for namespaces of its own`);
    this.#running.set(uid, child);
    await publishExecTarget(view.api, pod, {
      ...image.environment,
      ...(await containerEnvironment(view.api, pod, container)),
      SANDBOX_POD_PID: readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim(),
      SANDBOX_POD_UID: `${runAsUser}`,
      SANDBOX_POD_GID: `${runAsGroup}`,
    });
    return true;
  }

  /** The directory of each volume, by its name in the pod. */
  async #prepareVolumes(
    pod: V1Pod,
    volumes: readonly PodVolume[],
    home: string,
  ): Promise<Map<string, string> | undefined> {
    const sources = new Map<string, string>();
    const { runAsUser, fsGroup } = pod.spec?.securityContext ?? {};
    for (const { name, source } of volumes) {
      const directory = await volumeDirectory(this.#options.view, pod, source);
      if (directory === undefined) return undefined;
      sources.set(name, directory);
      // The sandbox's servers ignore the pod's user, who would have written the files.
      if (runAsUser !== undefined) await promisify(execFile)('chown', ['-hR', `${runAsUser}`, directory]);
      // As the kubelet does.
      if (fsGroup !== undefined)
        await promisify(execFile)('sh', ['-c', 'chgrp -R "$0" "$1" && chmod -R g+rwX "$1"', `${fsGroup}`, directory]);
    }
    for (const { name } of pod.spec?.volumes?.filter(({ emptyDir }) => emptyDir) ?? []) {
      const directory = join(home, 'empty-dirs', name);
      mkdirSync(directory, { recursive: true });
      chmodSync(directory, 0o777);
      sources.set(name, directory);
    }
    return sources;
  }

  async #openImage(image: string): Promise<Image> {
    const { view, postgresql } = this.#options;
    const [name] = /postgres|mariadb|mysql|redis|mongo/.exec(image.replace('valkey', 'redis')) ?? [];
    const locate = async (part: 'mariadb' | 'mysql' | 'redis' | 'mongodb' | 'mongosh'): Promise<string> =>
      (await ensurePart(part, view.report)).path;
    if (name === 'mariadb' || name === 'mysql' || name === 'redis') {
      const prefix = await locate(name);
      return { directories: [prefix], environment: programEnvironment(prefix) };
    }
    if (name === 'mongo') {
      // The shell is a program of Node.js in a node_modules/.bin.
      const [prefix, shell, node] = [
        await locate('mongodb'),
        dirname(await locate('mongosh')),
        dirname(process.execPath),
      ];
      const PATH = [shell, node, programEnvironment(prefix).PATH].join(':');
      const environment = { PATH, MONGOSH_FORCE_DISABLE_TELEMETRY_FOR_TESTING: '1' };
      return { directories: [prefix, dirname(shell), node], environment };
    }
    if (name === undefined) return { directories: [], environment: { PATH: '/usr/bin:/bin' } };
    return { directories: [dirname(postgresql)], environment: { PATH: `${postgresql}:/usr/bin:/bin` } };
  }
}
