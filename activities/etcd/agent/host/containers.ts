/**
 * Containers of the host's static pods as the runtime lists them. A name alone says nothing: a tenant may call a container `etcd`. Whose one
 * is, the kubelet's labels say: namespace, pod, and a uid that only a pod of a file has.
 */
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import type { Host } from './host.ts';
import { allManifests, findManifest } from './manifests.ts';
import { runTool } from './run-tool.ts';
import type { StaticPodName } from './static-pod.ts';

export interface RuntimeContainer {
  readonly id: string;
  readonly state: string;
  readonly metadata?: { readonly name?: string };
  readonly labels?: Readonly<Record<string, string>>;
}

export interface Containers {
  readonly running: readonly string[];
  readonly exited: readonly string[];
  /** Runs under the pod's name, and nothing shows whose it is: it counts against a proof, and is never stopped. */
  readonly doubtful: readonly string[];
}

/** A static pod by what its manifest says. */
export interface PodIdentity {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string | null;
}

/** Containers of each static pod, in one question. Throws when the runtime gives no answer. */
export async function readContainers(host: Host): Promise<(name: StaticPodName) => Containers> {
  const { settings, environment } = host;
  const { exitCode, stdout } = await runTool({
    program: settings.tools.crictl,
    args: ['ps', '-a', '-o', 'json'],
    env: environment,
    limitSeconds: 45,
  });
  const all = exitCode === 0 ? containersIn(stdout) : null;
  if (all === null) {
    throw new RekindleError('unavailable', `${settings.host}: crictl ps gave no answer (exit code ${exitCode})`);
  }
  const names = allManifests(host).map(({ pod }) => pod.name);
  return (name) => {
    const pod = findManifest(host, name)?.pod ?? { name, namespace: 'kube-system', uid: null };
    return containersOf(pod, all, names);
  };
}

function containersIn(stdout: string): readonly RuntimeContainer[] | null {
  try {
    const { containers = [] } = JSON.parse(stdout) as { containers?: readonly RuntimeContainer[] };
    return Array.isArray(containers) ? containers : null;
  } catch {
    return null;
  }
}

/** `names`: those of all static pods of the host, since the name of one may begin with that of another. Pure. */
export function containersOf(
  pod: PodIdentity,
  all: readonly RuntimeContainer[],
  names: readonly string[] = [],
): Containers {
  const own = all.filter((container) => isOf(pod, container, names) === true);
  const doubtful = all.filter((container) => isOf(pod, container, names) === null && !hasExited(container));
  return {
    running: own.filter((container) => !hasExited(container)).map(({ id }) => id),
    exited: own.filter(hasExited).map(({ id }) => id),
    doubtful: doubtful.map(({ id }) => id),
  };
}

/** Created and unknown count as running: only what has exited is proved not to run. */
function hasExited({ state }: RuntimeContainer): boolean {
  return state === 'CONTAINER_EXITED';
}

/** Null: its labels do not say. */
function isOf(pod: PodIdentity, { metadata, labels = {} }: RuntimeContainer, names: readonly string[]): boolean | null {
  const [namespace, fullName, uid] = ['namespace', 'name', 'uid'].map((key) => labels[`io.kubernetes.pod.${key}`]);
  if (!namespace || !fullName || !uid) return metadata?.name === pod.name ? null : false;
  // The kubelet adds the name of the node.
  const longer = names.some((name) => name.length > pod.name.length && fullName.startsWith(`${name}-`));
  if (namespace !== pod.namespace || !fullName.startsWith(`${pod.name}-`) || longer) return false;
  return uid === pod.uid || isOfFile(uid);
}

/** The API server gives a UUID; the kubelet gives a pod of a file the digest of its manifest. */
function isOfFile(uid: string): boolean {
  return /^[0-9a-f]{32}$/.test(uid);
}
