/**
 * Finds the containers of the host's static pods. A tenant can name a container `etcd`, so they are matched by the
 * kubelet's labels: namespace, pod name, and a UID in the format of a static pod.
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
  /** Unlabelled running containers with the pod's name. They fail the stop check, but are never stopped. */
  readonly doubtful: readonly string[];
}

/** A static pod's identity in its manifest. */
export interface PodIdentity {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string | null;
}

/** Lists the containers of all static pods in one call. Throws if the runtime does not respond. */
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
    throw new RekindleError(
      'unavailable',
      `${settings.host}: crictl ps returned no container list (exit code ${exitCode})`,
    );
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

/** `names` lists all static pods on the host, because one name may be a prefix of another. */
export function containersOf(
  pod: PodIdentity,
  all: readonly RuntimeContainer[],
  names: readonly string[] = [],
): Containers {
  const own = all.filter((container) => belongsToPod(pod, container, names) === true);
  const doubtful = all.filter((container) => belongsToPod(pod, container, names) === null && !hasExited(container));
  return {
    running: own.filter((container) => !hasExited(container)).map(({ id }) => id),
    exited: own.filter(hasExited).map(({ id }) => id),
    doubtful: doubtful.map(({ id }) => id),
  };
}

/** The states Created and Unknown count as running. */
function hasExited({ state }: RuntimeContainer): boolean {
  return state === 'CONTAINER_EXITED';
}

/** Null if the container has the pod's name but lacks the labels. */
function belongsToPod(
  pod: PodIdentity,
  { metadata, labels = {} }: RuntimeContainer,
  names: readonly string[],
): boolean | null {
  const [namespace, fullName, uid] = ['namespace', 'name', 'uid'].map((key) => labels[`io.kubernetes.pod.${key}`]);
  if (!namespace || !fullName || !uid) return metadata?.name === pod.name ? null : false;
  // The kubelet adds the name of the node.
  const longer = names.some((name) => name.length > pod.name.length && fullName.startsWith(`${name}-`));
  if (namespace !== pod.namespace || !fullName.startsWith(`${pod.name}-`) || longer) return false;
  return uid === pod.uid || isStaticPodUid(uid);
}

/** A static pod's UID is the hash of its manifest. The API server assigns UUIDs. */
function isStaticPodUid(uid: string): boolean {
  return /^[0-9a-f]{32}$/.test(uid);
}
