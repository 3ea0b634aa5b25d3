/** Reads and merges kubeconfig files by the rules of client-go's `tools/clientcmd/loader.go`. */
import { existsSync, statSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { join, resolve } from 'node:path';
import type { z } from 'zod';
import { ConfigError } from '../config-error.ts';
import { defaultKubeconfigs } from '../environment/environment.ts';
import { readPrivateFile } from '../files/private-file.ts';
import { mebibyte } from '../files/text-file.ts';
import { parseYaml } from '../files/yaml-file.ts';
import { blankYamlComments } from '../files/yaml-tokens.ts';
import { fileSchema } from './schema.ts';

/** A cluster, user or context that is not validated yet. */
export interface Entry {
  /** The file that defines it. Relative paths start in its directory. */
  readonly file: string;
  /** For messages: `user "admin"`. */
  readonly label: string;
  readonly fields: unknown;
}

export interface Kubeconfig {
  /** For messages: the files that were read, and those that are missing. */
  readonly source: string;
  readonly currentContext: string | null;
  readonly clusters: ReadonlyMap<string, Entry>;
  readonly users: ReadonlyMap<string, Entry>;
  readonly contexts: ReadonlyMap<string, Entry>;
}

/** The context that stands for the service account of the pod. */
const inClusterContext = 'inClusterContext';
const serviceAccountDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';

/** About 700 contexts with embedded certificates. */
const maxBytes = 4 * mebibyte;

/**
 * Reads `explicitFile`, which must exist, or else the default files. The first file that defines a name wins with its whole entry.
 * In a pod, the defaults end with the service account. Throws ConfigError, which never quotes a value.
 */
export function loadKubeconfig(
  explicitFile: string | null,
  variables: NodeJS.ProcessEnv = process.env,
  serviceAccount: string = serviceAccountDirectory,
): Kubeconfig {
  const files = (explicitFile === null ? defaultKubeconfigs(variables) : [explicitFile]).map((file) => resolve(file));
  const merged = {
    source:
      files.map(describeFile).join(', ') || (variables.KUBECONFIG ? 'KUBECONFIG (empty)' : '~/.kube/config (missing)'),
    currentContext: null as string | null,
    clusters: new Map<string, Entry>(),
    users: new Map<string, Entry>(),
    contexts: new Map<string, Entry>(),
  };
  const merge = (file: string, value: unknown) => {
    const document = parseFields(fileSchema, { file, label: 'not a kubeconfig', fields: value });
    merged.currentContext ??= document['current-context'] || null;
    addEntries(merged.clusters, file, 'cluster', document.clusters);
    addEntries(merged.users, file, 'user', document.users);
    addEntries(merged.contexts, file, 'context', document.contexts);
  };
  for (const file of files) {
    const state = findAbsence(file);
    if (state === null || (state === 'missing' && explicitFile !== null)) merge(file, readDocument(file));
  }
  const inCluster = explicitFile === null ? findServiceAccount(variables, serviceAccount) : null;
  if (inCluster !== null) merge(serviceAccount, inCluster);
  return merged;
}

/** Throws ConfigError with the path of the first invalid field. */
export function parseFields<Schema extends z.ZodType>(
  schema: Schema,
  { file, label, fields }: Entry,
): z.output<Schema> {
  const { data, error } = schema.safeParse(fields);
  const [issue] = error?.issues ?? [];
  if (issue === undefined) return data as z.output<Schema>;
  const path = issue.path.length === 0 ? '' : `${issue.path.join('.')}: `;
  throw new ConfigError(file, `${label}: ${path}expected ${issue.message}`);
}

function addEntries(
  merged: Map<string, Entry>,
  file: string,
  kind: 'cluster' | 'user' | 'context',
  entries: readonly ({ readonly name: string } & Partial<Record<typeof kind, unknown>>)[],
): void {
  const names = new Set<string>();
  for (const { name, [kind]: fields } of entries) {
    const label = `${kind} ${JSON.stringify(name)}`;
    if (names.has(name)) throw new ConfigError(file, `${label} is defined twice. Delete or rename one entry`);
    names.add(name);
    if (!merged.has(name)) merged.set(name, { file, label, fields });
  }
}

/** An empty file, such as /dev/null, defines nothing, so its mode does not matter. */
function findAbsence(file: string): 'missing' | 'empty' | null {
  try {
    const stats = statSync(file);
    return stats.size === 0 && (stats.isFile() || file === '/dev/null') ? 'empty' : null;
  } catch (error) {
    // Reading the file reports any other error.
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'missing' : null;
  }
}

function describeFile(file: string): string {
  const absence = findAbsence(file);
  return absence === null ? file : `${file} (${absence})`;
}

function readDocument(file: string): unknown {
  const text = readPrivateFile(file, { maxBytes, blankComments: (source) => blankYamlComments(source, file) });
  try {
    return parseYaml(text, file, { lenient: true }).value;
  } catch (error) {
    const [problem] = error instanceof ConfigError ? error.problems : [];
    if (problem === undefined) throw error;
    // A quoted problem is the YAML library's own message, which may contain a credential.
    const cause = problem.given.startsWith('"') ? '' : `: got ${problem.given}. ${problem.advice}`;
    throw new ConfigError(file, `invalid YAML at line ${problem.line}, column ${problem.column}${cause}`);
  }
}

function findServiceAccount(variables: NodeJS.ProcessEnv, directory: string): object | null {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = variables;
  const tokenFile = join(directory, 'token');
  if (!host || !port || !existsSync(tokenFile)) return null;
  const server = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  // The directory names the cluster and the user: a file's context must not pick up this token through a common name.
  return {
    'current-context': inClusterContext,
    clusters: [{ name: directory, cluster: { server, 'certificate-authority': join(directory, 'ca.crt') } }],
    users: [{ name: directory, user: { tokenFile } }],
    contexts: [{ name: inClusterContext, context: { cluster: directory, user: directory } }],
  };
}
