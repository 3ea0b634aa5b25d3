import { parse } from 'yaml';

import { type Mount, type MountSpec, mountsOf, type VolumeSpec } from './host-paths.ts';

/** The parts of a static pod manifest that a recovery uses. */
export interface StaticPodFacts {
  readonly name: string;
  readonly namespace: string;
  /** Null: the kubelet derives it from the manifest's hash. */
  readonly uid: string | null;
  readonly image: string;
  /** The flags and environment of its program. */
  readonly flags: Readonly<Record<string, string>>;
  readonly mounts: readonly Mount[];
  /** Settings that cannot be determined, one clause each. If there are any, no data is moved. */
  readonly unclear: readonly string[];
}

interface PodManifest {
  readonly metadata?: { readonly name?: string; readonly namespace?: string; readonly uid?: string };
  readonly spec?: {
    readonly containers?: readonly (ContainerSpec & {
      readonly volumeMounts?: readonly MountSpec[];
      readonly securityContext?: { readonly runAsUser?: number };
    })[];
    readonly volumes?: readonly VolumeSpec[];
    readonly securityContext?: { readonly runAsUser?: number };
  };
}

/** Null if the text is not a pod manifest. */
export function parseStaticPod(text: string): StaticPodFacts | null {
  try {
    return readPod(parse(text, { maxAliasCount: 100 }) as PodManifest | null);
  } catch {
    return null;
  }
}

function readPod(manifest: PodManifest | null): StaticPodFacts | null {
  const { metadata, spec } = manifest ?? {};
  const container = spec?.containers?.[programContainer(spec.containers, metadata?.name)];
  if (typeof metadata?.name !== 'string' || container === undefined) return null;
  const { flags, unclear } = readCommandLine(metadata.name, container);
  const user = container.securityContext?.runAsUser ?? spec?.securityContext?.runAsUser ?? 0;
  return {
    name: metadata.name,
    namespace: metadata.namespace ?? 'default',
    uid: metadata.uid ?? null,
    image: container.image ?? '',
    flags,
    mounts: mountsOf(spec?.volumes, container.volumeMounts),
    unclear:
      user === 0 || metadata.name !== 'etcd'
        ? unclear
        : [...unclear, `it runs as user ${user}, which cannot open restored data`],
  };
}

/** Index of the main container: the one named after the pod, or else the first. */
export function programContainer(containers: readonly { readonly name?: string }[] = [], pod?: string): number {
  return Math.max(
    0,
    containers.findIndex(({ name }) => name !== undefined && name === pod),
  );
}

export const staticPods = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type StaticPodName = (typeof staticPods)[number];

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** The addresses on which a pod listens. For etcd, both the client and the peer addresses. */
export function addressesOf({ name, flags }: StaticPodFacts): ListenAddress[] {
  const urls = (flag: string) => (flags[flag] ?? '').split(',').flatMap(addressOfUrl);
  const secure = (fallback: number) => [
    { host: toConnectableHost(flags['bind-address'] ?? '0.0.0.0'), port: Number(flags['secure-port'] ?? fallback) },
  ];
  switch (name as StaticPodName) {
    case 'etcd':
      return [...urls('listen-client-urls'), ...urls('listen-peer-urls')];
    case 'kube-apiserver':
      return secure(6443);
    case 'kube-controller-manager':
      return secure(10257);
    case 'kube-scheduler':
      return secure(10259);
    default:
      return [];
  }
}

/** Empty if the text is not a URL. */
export function addressOfUrl(text: string): ListenAddress[] {
  if (!URL.canParse(text.trim())) return [];
  const { hostname, port, protocol } = new URL(text.trim());
  return [{ host: toConnectableHost(hostname), port: Number(port || (protocol === 'https:' ? 443 : 80)) }];
}

/** Maps a wildcard address to loopback. */
function toConnectableHost(host: string): string {
  const bare = host.replace(/^\[|\]$/g, '');
  if (bare === '0.0.0.0' || bare === '') return '127.0.0.1';
  return bare === '::' ? '::1' : bare;
}

export function addressText({ host, port }: ListenAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** `prod-1=https://a:2380,prod-2=https://b:2380` */
export function parseInitialCluster(text: string): { readonly name: string; readonly peerUrl: string }[] {
  return text
    .split(',')
    .map((entry) => entry.trim())
    .filter((entry) => entry.includes('='))
    .map((entry) => ({
      name: entry.slice(0, entry.indexOf('=')),
      peerUrl: entry.slice(entry.indexOf('=') + 1),
    }));
}

/** `registry.k8s.io/etcd:3.6.16-0` gives `3.6.16`. */
export function versionOfImage(image: string): string | null {
  return /:v?(\d+\.\d+\.\d+)/.exec(image)?.[1] ?? null;
}

export interface ContainerSpec {
  readonly name?: string;
  readonly image?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string; readonly valueFrom?: unknown }[];
  readonly envFrom?: readonly unknown[];
}

export interface CommandLine {
  /** Keyed by name without dashes. The last occurrence of a flag wins. */
  readonly flags: Readonly<Record<string, string>>;
  /** Why flags cannot be determined, one clause each. They are never guessed, because data is moved based on them. */
  readonly unclear: readonly string[];
}

/** Only etcd also reads its flags from the environment: `--data-dir` from ETCD_DATA_DIR. */
export function environmentName(flag: string): string {
  return `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
}

/** The only flags that must be known for programs other than etcd. */
const listenFlags = ['bind-address', 'secure-port'];

export function readCommandLine(program: string, container: ContainerSpec): CommandLine {
  const { command = [], args = [], env = [], envFrom = [] } = container;
  const unclear: string[] = [];
  const words = [...command, ...args].map((word) => expandVariables(String(word), env));
  const start = words.findIndex(
    (word) => word === program || (/^[\w./-]+$/.test(word) && word.endsWith(`/${program}`)),
  );
  if (start < 0) unclear.push(`its command does not start ${program} directly`);
  const flags = new Map<string, string>();
  if (program === 'etcd') {
    for (const { name, value } of env) {
      if (name.startsWith('ETCD_') && value) flags.set(name.slice(5).toLowerCase().replaceAll('_', '-'), value);
    }
    if (envFrom.length > 0) unclear.push('it takes settings from envFrom');
    const computed = env.find(({ name, valueFrom }) => name.startsWith('ETCD_') && valueFrom !== undefined);
    if (computed !== undefined) unclear.push(`the value of ${computed.name} is not in its manifest`);
  }
  for (const [flag, value] of flagsOf(words.slice(start + 1))) flags.set(flag, value);
  if (program === 'etcd' && flags.has('config-file')) {
    unclear.push('with --config-file, etcd ignores all flags: set its options as flags instead');
  }
  const unknown = [...flags].find(
    ([flag, value]) => value.includes('$(') && (program === 'etcd' || listenFlags.includes(flag)),
  );
  if (unknown !== undefined) unclear.push(`the value of --${unknown[0]} is not in its manifest`);
  return { flags: Object.fromEntries(flags), unclear };
}

/** `--flag=value`, `--flag value` and `--flag`, each with one dash or two. */
function flagsOf(words: readonly string[]): [string, string][] {
  return words.flatMap((word, index): [string, string][] => {
    const [, flag, value] = /^--?([A-Za-z][\w-]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (flag === undefined) return [];
    const next = words[index + 1];
    return [[flag, value ?? (next === undefined || next.startsWith('-') ? 'true' : next)]];
  });
}

/** Expands `$(NAME)` as the kubelet does. Unknown names are left unchanged. */
function expandVariables(word: string, env: NonNullable<ContainerSpec['env']>): string {
  return word.replace(
    /\$\(([\w.-]+)\)/g,
    (whole, name: string) => env.find((one) => one.name === name)?.value ?? whole,
  );
}
