import { resolve } from 'node:path';
import { z } from 'zod';
import { ConfigError } from './config-error.ts';
import { baseFolder, expandPath, TextFileError } from './files/text-file.ts';
import { checkFileFormat, readYamlFile } from './files/yaml-file.ts';
import type { Inventory } from './schema.ts';

const path = z.string().min(1, 'a path');

/** `agent.yaml`. The defaults are kubeadm's. It contains no secrets. */
export const agentSchema = z.strictObject({
  version: z.literal(1).exactOptional().describe('Version of this format.'),
  cluster: z.string().min(1, 'a cluster name from the inventory').describe('Name of the cluster in the inventory.'),
  host: z.string().min(1, 'a host name from the inventory').describe('Name of this host in `controlPlane.hosts`.'),
  manifests: path.default('/etc/kubernetes/manifests').describe('Static pod manifest directory.'),
  pki: path.default('/etc/kubernetes/pki').describe('Kubernetes PKI directory.'),
  parked: path
    .default('/etc/kubernetes/rekindle/parked')
    .describe('Directory for the manifests of stopped pods. It must be outside `manifests`, on the same file system.'),
  scratch: path
    .default('/var/lib/rekindle/scratch')
    .describe('Working directory for a snapshot and its test restore. Emptied after use.'),
  daemonSet: z
    .string()
    .regex(/^[a-z0-9-]{1,63}\/[a-z0-9.-]{1,253}$/, 'namespace/name')
    .exactOptional()
    .describe(
      'The agent’s DaemonSet as `namespace/name`, if it runs in the cluster that it restores. Set by the Helm chart.',
    ),
  tools: z
    .strictObject({
      crictl: path.default('crictl').describe('Path of crictl, or a name in PATH.'),
      etcdctl: path.default('etcdctl').describe('Path of etcdctl, or a name in PATH.'),
      etcdutl: path.default('etcdutl').describe('Path of etcdutl (3.5.10 or later), or a name in PATH.'),
    })
    .prefault({})
    .describe('Programs that the agent runs.'),
});

export type AgentSettings = z.infer<typeof agentSchema>;

/** Reads and validates `agent.yaml`. Throws ConfigError. Paths are relative to the file; tools are found in PATH. */
export function loadAgentSettings(file: string): AgentSettings {
  const value = readAgentFile(file);
  checkFileFormat('agent-config', file, value);
  const outcome = agentSchema.safeParse(value);
  if (!outcome.success) {
    const said = outcome.error.issues.map(({ path: at, message }) => `${at.join('.') || 'the file'}: ${message}`);
    throw new ConfigError(file, said.join('; '), []);
  }
  const base = baseFolder(file);
  const expand = (given: string) => expandPath(given, file, process.env, base);
  const { manifests, pki, parked, scratch, tools } = outcome.data;
  return {
    ...outcome.data,
    manifests: resolve(base, expand(manifests)),
    pki: resolve(base, expand(pki)),
    parked: resolve(base, expand(parked)),
    scratch: resolve(base, expand(scratch)),
    tools: { crictl: expand(tools.crictl), etcdctl: expand(tools.etcdctl), etcdutl: expand(tools.etcdutl) },
  };
}

function readAgentFile(file: string): unknown {
  try {
    // The file has a dozen lines.
    return readYamlFile(file, { maxLength: 64 * 1024 }).value;
  } catch (cause) {
    if (!(cause instanceof TextFileError) || cause.code !== 'ENOENT') throw cause;
    throw new ConfigError(file, 'there is no such file. Copy deploy/agent/agent.example.yaml.', [], { cause });
  }
}

/** The buckets that the agent may use, according to its own inventory. */
export interface AgentBuckets {
  readonly region: string;
  readonly artefactBucket: string;
  /** The bucket for this cluster's etcd snapshots, if any. */
  readonly ownSnapshotBucket: string | null;
  /** Whether that bucket must encrypt them with a KMS key. */
  readonly kmsDemanded: boolean;
  /** Buckets that snapshots may be read from: those of every cluster in the inventory. */
  readonly snapshotBuckets: readonly string[];
}

/** Uses only the agent's own inventory, never a caller's input. Throws ConfigError. */
export function getAgentBuckets({ clusters }: Pick<Inventory, 'clusters'>, cluster: string): AgentBuckets {
  const known = Object.hasOwn(clusters, cluster) ? clusters[cluster] : undefined;
  if (known === undefined) {
    throw new ConfigError('the inventory of this host', `has no cluster ${cluster}, which is set in agent.yaml`, []);
  }
  const buckets = [known, ...Object.values(clusters)].flatMap(({ buckets: { etcd } }) => etcd ?? []);
  return {
    region: known.region,
    artefactBucket: known.buckets.artefacts,
    ownSnapshotBucket: known.buckets.etcd ?? null,
    kmsDemanded: known.buckets.etcdEncryption === 'kms',
    snapshotBuckets: [...new Set(buckets)],
  };
}

/** The environment of the agent's child processes. It contains no credentials. */
export function childEnvironment(variables: NodeJS.ProcessEnv = process.env): Readonly<Record<string, string>> {
  const fallback = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  return { PATH: variables.PATH ?? fallback, HOME: variables.HOME ?? '/' };
}
