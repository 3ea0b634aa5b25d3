/** The container of a pod with a server: its process on the volume's directory, and whether it answers. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { V1Pod } from '@kubernetes/client-node';
import { release } from '../../aws/frozen-processes.ts';
import { databaseAnnotation, primaryAnnotation } from '../../cluster/kwok-stages.ts';
import { egressFile, egressVariable, podTools } from '../../network/pod-egress.ts';
import { isRunning } from '../../processes/process-identity.ts';
import type { KubernetesApi } from '../kubernetes/kubernetes-api.ts';
import { killServer, stopServer } from '../postgres/postgres-server.ts';
import { Acceptance } from '../postgres/wire.ts';
import type { ServerKind, StartedServer } from '../servers/server-kind.ts';
import { publishExecTarget, publishPorts } from './exec-target.ts';
import { containerEnvironment, readPasswordFiles } from './pod-environment.ts';
import type { ContainerPhase } from './pod-status.ts';
import { currentWriter, recordedWriter } from './volume-writer.ts';

export interface DatabaseContainerOptions {
  readonly api: KubernetesApi;
  readonly cluster: string;
  readonly kinds: ReadonlyMap<string, ServerKind>;
  /** Where the rules of each pod for connections to the outside are kept. */
  readonly network: string;
  /** Where volumes' directories are, to find servers that an earlier process started. */
  readonly roots: readonly string[];
}

interface Server extends StartedServer {
  readonly startedAt: string;
  prepared: boolean;
  ready: boolean;
  /** Probes in a row that were not answered. */
  misses: number;
}

/** The failureThreshold of a readiness probe by default: one late answer makes no pod unready. */
const missesAllowed = 3;

export class DatabaseContainer {
  readonly #options: DatabaseContainerOptions;
  /** By directory. */
  readonly #servers = new Map<string, Server>();

  constructor(options: DatabaseContainerOptions) {
    this.#options = options;
  }

  /** The directory of the server that an earlier process started for this pod. */
  adopted(podUid: string): string | undefined {
    return this.#recorded().find((directory) => recordedWriter(directory)?.pod.uid === podUid);
  }

  /**
   * For a new process: ends the servers of this cluster whose pod is not among `living`, and lets those go on that an earlier process
   * held still for a copy below `copied`.
   */
  async takeOver(living: ReadonlySet<string>, copied: string): Promise<void> {
    for (const directory of this.#recorded()) {
      const writer = recordedWriter(directory);
      if (writer?.cluster !== this.#options.cluster) continue;
      if (!living.has(writer.pod.uid)) await killServer(directory);
      else if (directory.startsWith(`${copied}/`) && isRunning(writer)) release(writer.pid);
    }
  }

  #recorded(): string[] {
    return this.#options.roots.flatMap((root) => {
      try {
        const files = readdirSync(root).filter((name) => name.endsWith('.owner.json'));
        return files.map((name) => join(root, name.slice(0, -'.owner.json'.length)));
      } catch {
        return [];
      }
    });
  }

  runs(directory: string, podUid: string): boolean {
    return currentWriter(directory)?.pod.uid === podUid;
  }

  async stop(directory: string, podUid: string, graceMs: number): Promise<void> {
    this.#servers.delete(directory);
    // Another pod may have taken the volume over meanwhile: its server is not ours to end.
    if (recordedWriter(directory)?.pod.uid === podUid) await stopServer(directory, graceMs);
  }

  /** Starts what is missing and returns the container's state. `volumeName` is the pod volume that holds the data. */
  async run(pod: V1Pod, directory: string, volumeName: string): Promise<ContainerPhase> {
    const name = pod.metadata?.annotations?.[databaseAnnotation] ?? '';
    const kind = this.#options.kinds.get(name);
    if (kind === undefined) return { phase: 'creating', message: `no database of kind ${name} here` };
    const writer = recordedWriter(directory);
    const ours = writer?.pod.uid === pod.metadata?.uid;
    // A server that was killed with its volume's attachment is forgotten on disk: what is remembered here is no longer true.
    const known = ours ? this.#servers.get(directory) : undefined;
    if (known !== undefined && writer !== undefined && !isRunning(writer)) {
      this.#servers.delete(directory);
      const finishedAt = new Date().toISOString();
      return { phase: 'crashed', exitCode: 1, finishedAt, message: `${kind.title} ended` };
    }
    const server = known ?? (await this.#start(kind, pod, directory, volumeName));
    const running = { phase: 'running', startedAt: server.startedAt } as const;
    const acceptance = await kind.accepts(server);
    if (acceptance === Acceptance.accepting) {
      if (!server.prepared) await kind.prepare?.(server);
      server.prepared = true;
      server.misses = 0;
      server.ready = true;
    } else if (!isHeldStill(recordedWriter(directory))) {
      server.misses += 1;
      if (server.misses >= missesAllowed) server.ready = false;
    }
    return { ...running, ready: server.ready, message: server.ready ? undefined : `${kind.title} is ${acceptance}` };
  }

  async #start(kind: ServerKind, pod: V1Pod, directory: string, volumeName: string): Promise<Server> {
    const { api, cluster, network } = this.#options;
    const { name = '', namespace = '', uid = '' } = pod.metadata ?? {};
    const containers = pod.spec?.containers ?? [];
    const container =
      containers.find((entry) => entry.volumeMounts?.some((mount) => mount.name === volumeName)) ?? containers[0];
    const own = container === undefined ? {} : await containerEnvironment(api, pod, container);
    const environment = { ...(container && (await readPasswordFiles(api, pod, container, own))), ...own };
    const primary = pod.metadata?.annotations?.[primaryAnnotation];
    const started = await kind.start({ directory, cluster, environment, primary, pod: { namespace, name, uid } });
    const { PATH = '/usr/bin:/bin', ...variables } = { ...environment, ...started.environment };
    const connections = { [egressVariable]: egressFile(network, pod), PATH: `${podTools}:${PATH}` };
    await publishExecTarget(api, pod, { ...variables, ...connections });
    if (started.ports !== undefined) await publishPorts(api, pod, started.ports);
    const server = { ...started, startedAt: new Date().toISOString(), prepared: false, ready: false, misses: 0 };
    this.#servers.set(directory, server);
    return server;
  }
}

/** True while somebody copies the volume: the server answers nothing and is well. */
function isHeldStill(writer: { readonly pid: number } | undefined): boolean {
  try {
    const stat = readFileSync(`/proc/${writer?.pid}/stat`, 'utf8');
    return stat[stat.lastIndexOf(')') + 2] === 'T';
  } catch {
    return false;
  }
}
