/**
 * Pods whose container is a program of the sandbox, really run: Velero's node agent and its data movers. Each gets a mount namespace in which it sees this
 * machine, its claims and hostPath volumes where it mounts them, and a termination log. The processes end with this one.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { V1Container, V1Pod } from '@kubernetes/client-node';
import { processAnnotation } from '../../cluster/kwok-stages.ts';
import type { SandboxContext } from '../../context.ts';
import { binariesDirectory } from '../../parts/binaries-directory.ts';
import { ownerVariable } from '../../processes/detached-process.ts';
import type { ClusterView } from '../cluster-view.ts';
import { resources } from '../kubernetes/resource.ts';
import type { Machine } from '../nodes/node-controller.ts';
import { podsDirectory } from '../volume-roots.ts';
import { type LookAgain, WorkQueue } from '../work-queue.ts';
import { containerEnvironment } from './pod-environment.ts';
import { podStatus } from './pod-status.ts';
import { podVolumes, volumeDirectory } from './pod-volumes.ts';

/** Arguments: an empty directory, pairs of source and mount point, `--`, the command. */
const enter = `set -e
root=$1; shift
mount -t tmpfs none "$root"
mount --make-unbindable "$root"
bind() {
  if [ -d "$1" ]; then mkdir -p "$root$2"; else mkdir -p "$root\${2%/*}"; : > "$root$2"; fi
  mount --rbind "$1" "$root$2"
}
for path in /*; do if [ -d "$path" ] && [ "$path" != /dev ]; then bind "$path" "$path"; fi; done
for path in /dev/null /dev/urandom; do bind "$path" "$path"; done
while [ "$1" != -- ]; do bind "$1" "$2"; shift 2; done
shift
exec chroot "$root" setpriv --pdeathsig KILL "$@"`;

interface Running {
  readonly uid: string;
  readonly child: ChildProcess;
  readonly terminationLog: string;
}

export function createProcessPods(
  context: SandboxContext,
  view: ClusterView,
  machine: (node: string) => Machine,
): { stop(): void } {
  const running = new Map<string, Running>();
  const pods = podsDirectory(context, view.cluster);
  const queue = new WorkQueue({ name: 'process pod', workers: 4, report: view.report }, reconcile);
  view.pods.onChange((key, now, before) => {
    if ((now ?? before)?.metadata?.annotations?.[processAnnotation] !== undefined) queue.add(key);
  });
  return { stop: () => queue.stop() };

  async function reconcile(key: string): Promise<LookAgain> {
    const pod = view.pods.get(key);
    const { name = '', namespace, uid, deletionTimestamp } = pod?.metadata ?? {};
    const state = machine(pod?.spec?.nodeName ?? '');
    if (running.get(key)?.uid !== uid || deletionTimestamp || state === 'dead') {
      running.get(key)?.child.kill('SIGKILL');
      running.delete(key);
    }
    const container = pod?.spec?.containers[0];
    if (pod === undefined || container === undefined) return;
    if (state !== 'runs') return { afterMs: 1_000 };
    if (deletionTimestamp)
      return void (await view.api.delete(resources.pods, { name, namespace }, { uid, gracePeriodSeconds: 0 }));
    if (pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed') return;
    const known = running.get(key) ?? (await start(pod, container));
    if (known === undefined) return { afterMs: 500 };
    running.set(key, known);
    const report = (status: object) =>
      view.api.patch(resources.pods, { name, namespace }, { status }, { subresource: 'status' });
    const exitCode = known.child.exitCode ?? (known.child.signalCode === null ? null : 137);
    if (pod.status?.phase !== 'Running') {
      const now = new Date().toISOString();
      await report(
        podStatus(pod, {
          main: { phase: 'running', ready: true, startedAt: now },
          restarts: 0,
          now,
          hostIp: '10.0.0.1',
        }),
      );
    } else if (exitCode !== null && pod.spec?.restartPolicy === 'Never') {
      const terminated = { exitCode, message: readFileSync(known.terminationLog, 'utf8').slice(-4_096) };
      const status = { ...pod.status.containerStatuses?.[0], ready: false, started: false, state: { terminated } };
      await report({ phase: exitCode === 0 ? 'Succeeded' : 'Failed', containerStatuses: [status] });
    } else if (exitCode !== null) running.delete(key);
    return { afterMs: 1_000 };
  }

  /** Undefined while a volume is missing. */
  async function start(pod: V1Pod, container: V1Container): Promise<Running | undefined> {
    const needs = podVolumes(view, pod);
    if (needs.waitsFor !== undefined) return undefined;
    const claimed = new Map<string, string | undefined>();
    for (const volume of needs.volumes) claimed.set(volume.name, await volumeDirectory(view, pod, volume.source));
    if ([...claimed.values()].includes(undefined)) return undefined;
    const { uid = '', name } = pod.metadata ?? {};
    // The node agent does not start unless each pod of its node has a directory.
    for (const other of view.pods.list().filter(({ spec }) => spec?.nodeName === pod.spec?.nodeName)) {
      mkdirSync(join(pods, other.metadata?.uid ?? ''), { recursive: true });
    }
    const home = join(pods, uid);
    const [root, terminationLog] = [join(home, 'root'), join(home, 'termination-log')];
    mkdirSync(root, { recursive: true });
    writeFileSync(terminationLog, '');
    const mounts = (container.volumeMounts ?? []).flatMap((mount) => {
      const source =
        claimed.get(mount.name) ?? pod.spec?.volumes?.find((volume) => volume.name === mount.name)?.hostPath?.path;
      return source === undefined ? [] : [source, mount.mountPath];
    });
    const [program = '', ...args] = [...(container.command ?? []), ...(container.args ?? [])];
    const own = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', HOME: home, TMPDIR: home, [ownerVariable]: context.dir };
    const env = { ...(await containerEnvironment(view.api, pod, container)), ...own };
    const log = openSync(context.path('logs', `${view.cluster}-pod-${name}.log`), 'a');
    const line = [
      ...['--mount', ...(process.getuid?.() === 0 ? [] : ['--map-root-user']), 'sh', '-c', enter, 'sh', root],
      ...[terminationLog, '/dev/termination-log', ...mounts],
      ...['--', join(binariesDirectory(context), basename(program)), ...args],
    ];
    const child = spawn('unshare', line, { env, stdio: ['ignore', log, log] });
    child.once('error', (error) => view.report(`pod ${name} needs unshare of util-linux: ${error.message}`));
    closeSync(log);
    return { uid, child, terminationLog };
  }
}
