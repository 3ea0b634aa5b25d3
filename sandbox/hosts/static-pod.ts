import { createHash } from 'node:crypto';
import { parse } from 'yaml';

/** What the supervisor needs of a static-pod manifest. */
export interface StaticPod {
  readonly name: string;
  readonly image: string;
  /** Program and arguments; the program is a bare name, found among the sandbox's binaries. */
  readonly command: readonly string[];
  /** What the manifest puts into the environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly namespace: string;
  /** Seconds between SIGTERM and SIGKILL. */
  readonly graceSeconds: number;
  /** Changes whenever the manifest changes. */
  readonly hash: string;
}

interface PodManifest {
  metadata?: { name?: string; namespace?: string };
  spec?: {
    terminationGracePeriodSeconds?: number;
    containers?: {
      name?: string;
      image?: string;
      command?: string[];
      args?: string[];
      env?: { name: string; value?: string }[];
      volumeMounts?: { name: string; mountPath: string }[];
    }[];
    volumes?: { name: string; hostPath?: { path: string } }[];
  };
}

/** Reads a manifest of one container. Throws with what is missing when it is none. */
export function parseStaticPod(text: string): StaticPod {
  const manifest = parse(text) as PodManifest | null;
  const container = manifest?.spec?.containers?.[0];
  const name = manifest?.metadata?.name;
  if (!name) throw new Error('metadata.name is missing');
  if (!container?.command?.length) throw new Error('spec.containers[0].command is missing');
  return {
    name,
    image: container.image ?? name,
    command: [...container.command, ...(container.args ?? [])].map((word) => onHost(manifest, word)),
    env: Object.fromEntries((container.env ?? []).map(({ name: key, value = '' }) => [key, onHost(manifest, value)])),
    namespace: manifest?.metadata?.namespace ?? 'default',
    graceSeconds: manifest?.spec?.terminationGracePeriodSeconds ?? 30,
    hash: createHash('sha256').update(text).digest('hex'),
  };
}

/** A process sees the host's own folders: so a path that a volume mounts elsewhere is given to it as the host has it. */
function onHost({ spec }: PodManifest, word: string): string {
  const [, flag = '', path = ''] = /^(--[^=]+=)?(\/.*)$/s.exec(word) ?? [];
  const mounts = [...(spec?.containers?.[0]?.volumeMounts ?? [])].sort(
    (left, right) => right.mountPath.length - left.mountPath.length,
  );
  const mount = mounts.find(({ mountPath }) => path === mountPath || path.startsWith(`${mountPath}/`));
  const folder = spec?.volumes?.find(({ name }) => name === mount?.name)?.hostPath?.path;
  if (mount === undefined || folder === undefined) return word;
  return `${flag}${folder}${path.slice(mount.mountPath.length)}`;
}

/** The kubelet's longest crash back-off. */
export const maxRestartDelayMs = 300_000;

/** Milliseconds to wait before start number `attempt` (0 = first) of a pod that keeps crashing. A kubelet begins at 10 s; tests cannot wait for that. */
export function restartDelay(attempt: number): number {
  return attempt === 0 ? 0 : Math.min(maxRestartDelayMs, 250 * 2 ** (attempt - 1));
}
