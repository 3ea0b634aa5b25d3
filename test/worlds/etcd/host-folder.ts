/** A control-plane host in a folder of its own, as an agent finds one: manifests, etcd's data, a runtime that answers what it is told. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Host } from '../../../activities/etcd/agent/host/host.ts';
import { loadAgentSettings } from '../../../config/agent.ts';

export interface HostFolder {
  readonly host: Host;
  /** A path below the folder. */
  at(...names: string[]): string;
  /** Writes a file, and its folders where they are missing. */
  write(path: string, content: string | Buffer, mode?: number): void;
  read(path: string): string;
  has(path: string): boolean;
  remove(): void;
}

/** Its `member` is `etcd/member`; `crictl`, `etcdctl` and `etcdutl` are programs that a test writes. */
export function hostFolder(): HostFolder {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-host-'));
  const at = (...names: string[]) => join(folder, ...names);
  const write = (path: string, content: string | Buffer, mode = 0o600) => {
    mkdirSync(join(at(path), '..'), { recursive: true });
    writeFileSync(at(path), content, { mode });
  };
  for (const name of ['manifests', 'parked', 'etcd', 'pki', 'scratch']) mkdirSync(at(name));
  const tools = `{crictl: ${at('crictl')}, etcdctl: ${at('etcdctl')}, etcdutl: ${at('etcdutl')}}`;
  write(
    'agent.yaml',
    `{cluster: prod, host: prod-1, manifests: manifests, parked: parked, pki: pki, scratch: scratch, tools: ${tools}}`,
  );
  return {
    host: { settings: loadAgentSettings(at('agent.yaml')), environment: { PATH: process.env.PATH ?? '' } },
    at,
    write,
    read: (path) => readFileSync(at(path), 'utf8'),
    has: (path) => existsSync(at(path)),
    remove: () => rmSync(folder, { recursive: true }),
  };
}

/** The manifest of etcd as kubeadm writes it, with the data in `etcd/` of the folder; etcd listens on a port that is closed. */
export function etcdManifest(here: HostFolder, change: ManifestChange = {}): string {
  const { flags = {}, env = [], hostPaths = {}, mountPaths = {} } = change;
  const folders: Readonly<Record<string, string>> = { data: here.at('etcd'), certs: here.at('pki/etcd'), ...hostPaths };
  const wanted = {
    name: 'prod-1',
    'data-dir': here.at('etcd'),
    'listen-client-urls': 'https://127.0.0.1:1',
    'advertise-client-urls': 'https://127.0.0.1:1',
    'initial-advertise-peer-urls': 'https://127.0.0.1:2',
    ...flags,
  };
  const command = ['etcd', ...Object.entries(wanted).map(([flag, value]) => `--${flag}=${value}`)];
  const volumeMounts = Object.entries(folders).map(([name, path]) => ({ name, mountPath: mountPaths[name] ?? path }));
  const volumes = Object.entries(folders).map(([name, path]) => ({ name, hostPath: { path } }));
  const container = { name: 'etcd', image: 'registry.k8s.io/etcd:3.6.16-0', command, env, volumeMounts };
  return JSON.stringify({
    metadata: { name: 'etcd', namespace: 'kube-system' },
    spec: { containers: [container], volumes },
  });
}

export interface ManifestChange {
  readonly flags?: Readonly<Record<string, string>>;
  readonly env?: readonly { readonly name: string; readonly value: string }[];
  /** Folders of the host by volume; `data` and `certs` are there. */
  readonly hostPaths?: Readonly<Record<string, string>>;
  /** Where the container sees a volume, if not under the host's own path. */
  readonly mountPaths?: Readonly<Record<string, string>>;
}

/** A container as `crictl ps -o json` lists it: of the static pod of that name, unless its labels say otherwise. */
export function containerOf(pod: string, state: string, labels: Readonly<Record<string, string>> = {}) {
  return {
    id: 'abcdefabcdefabcdef',
    state: `CONTAINER_${state}`,
    metadata: { name: pod },
    labels: {
      'io.kubernetes.pod.namespace': 'kube-system',
      'io.kubernetes.pod.name': `${pod}-ip-10-0-0-1.ec2.internal`,
      'io.kubernetes.pod.uid': '0123456789abcdef0123456789abcdef',
      ...labels,
    },
  };
}

/** Makes the runtime answer with these containers, and note in `asked` what it was asked. */
export function setRuntime(here: HostFolder, containers: readonly object[], exitCode = 0): void {
  const answer = JSON.stringify({ containers });
  here.write('crictl', `#!/bin/sh\necho "$*" >> ${here.at('asked')}\necho '${answer}'\nexit ${exitCode}\n`, 0o755);
}
