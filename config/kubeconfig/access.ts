/** Resolves a context to an endpoint and an identity, by the rules of client-go's `tools/clientcmd/client_config.go` and `validation.go`. */
import { X509Certificate } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import type { z } from 'zod';
import { closestName } from '../closest-name.ts';
import { ConfigError } from '../config-error.ts';
import { readTextFile } from '../files/text-file.ts';
import { warnOnce } from '../warnings.ts';
import { type Entry, type Kubeconfig, parseFields } from './load.ts';
import { type ClusterFields, clusterSchema, contextSchema, execSchema, type UserFields, userSchema } from './schema.ts';

/** Where an API server is, and how its certificate is verified. */
export interface Endpoint {
  /** Scheme, host and path prefix, without a trailing slash. */
  readonly server: string;
  /** PEM. Null: the system's certificate authorities. */
  readonly authority: string | null;
  readonly serverName: string | null;
  readonly skipVerify: boolean;
  /** May hold a password: never logged. */
  readonly proxy: URL | null;
}

/** PEM text, or the absolute path of a file that may be rotated. */
export type PemSource = { readonly data: string } | { readonly file: string };

/** Credentials in the kubeconfig, or in files that it names. An empty string means "not set". */
export interface StoredLogin {
  readonly kind: 'stored';
  readonly token: string;
  readonly tokenFile: string;
  readonly username: string;
  readonly password: string;
  readonly certificate: { readonly cert: PemSource; readonly key: PemSource } | null;
}

export interface ExecLogin {
  readonly kind: 'exec';
  readonly apiVersion: string;
  /** An absolute path, or a name to find in PATH. */
  readonly command: string;
  readonly args: readonly string[];
  /** The variables that the kubeconfig sets. */
  readonly configuredEnv: Readonly<Record<string, string>>;
  /** The plugin's whole environment. */
  readonly env: NodeJS.ProcessEnv;
  readonly installHint: string;
}

export interface Impersonation {
  readonly user: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

export interface ClusterAccess {
  readonly endpoint: Endpoint;
  readonly login: StoredLogin | ExecLogin;
  readonly impersonation: Impersonation | null;
}

const anonymous: StoredLogin = {
  kind: 'stored',
  token: '',
  tokenFile: '',
  username: '',
  password: '',
  certificate: null,
};
const execV1 = 'client.authentication.k8s.io/v1';
const execV1beta1 = 'client.authentication.k8s.io/v1beta1';

/** Throws ConfigError for a context that kubectl refuses, or that Rekindle cannot honour. No message quotes a credential. */
export function resolveAccess(
  kubeconfig: Kubeconfig,
  contextName: string,
  variables: NodeJS.ProcessEnv = process.env,
): ClusterAccess {
  const contextEntry = getEntry(kubeconfig, 'context', contextName);
  const context = parseEntry(contextSchema, contextEntry);
  if (context.cluster === '') throw invalid(contextEntry, 'cluster is not set');
  const clusterEntry = getEntry(kubeconfig, 'cluster', context.cluster);
  const cluster = parseEntry(clusterSchema, clusterEntry);
  const endpoint = resolveEndpoint(clusterEntry, cluster);
  const isPlainHttp = endpoint.server.startsWith('http:');
  if (isPlainHttp && !kubeconfig.users.has(context.user)) return { endpoint, login: anonymous, impersonation: null };
  if (context.user === '') throw invalid(contextEntry, 'user is not set');
  const userEntry = getEntry(kubeconfig, 'user', context.user);
  const user = parseEntry(userSchema, userEntry);
  const impersonation = resolveImpersonation(userEntry, user);
  const stored = resolveStoredLogin(userEntry, user);
  if (isPlainHttp) {
    if (stored !== null || user.exec != null || user['auth-provider'] != null) {
      warnOnce({
        file: clusterEntry.file,
        problem: `${clusterEntry.label} uses plain HTTP, so the credentials of ${userEntry.label} are not sent, as with kubectl`,
        fix: 'To authenticate, start the server URL with https://.',
      });
    }
    return { endpoint, login: anonymous, impersonation };
  }
  if (user['auth-provider'] != null) {
    const name = JSON.stringify(user['auth-provider'].name);
    throw invalid(userEntry, `auth-provider ${name} is not supported. Use an exec plugin (for OIDC, kubelogin)`);
  }
  // Stored credentials take precedence: the plugin is then never run.
  if (stored !== null) return { endpoint, login: stored, impersonation };
  if (user.exec == null) {
    throw invalid(userEntry, 'no credentials. Set token, tokenFile, client-certificate, username or exec');
  }
  const execEntry = { ...userEntry, label: `${userEntry.label}: exec`, fields: user.exec };
  return { endpoint, login: resolveExecLogin(execEntry, cluster, endpoint, variables), impersonation };
}

function invalid({ file, label }: Entry, problem: string): ConfigError {
  return new ConfigError(file, `${label}: ${problem}`);
}

function getEntry(kubeconfig: Kubeconfig, kind: 'cluster' | 'user' | 'context', name: string): Entry {
  const entries = kubeconfig[`${kind}s`];
  const entry = entries.get(name);
  if (entry !== undefined) return entry;
  const names = [...entries.keys()];
  const listed = `${names.slice(0, 20).join(', ') || 'none'}${names.length > 20 ? ', ...' : ''}`;
  throw new ConfigError(kubeconfig.source, `has no ${kind} ${name}; it has: ${listed}`);
}

/** kubectl skips unknown fields silently. A misspelt `as` would then change who acts, so each gets a warning. */
function parseEntry<Schema extends z.ZodType & { readonly out: { readonly shape: object } }>(
  schema: Schema,
  entry: Entry,
): z.output<Schema> {
  const parsed = parseFields(schema, entry);
  const known = Object.keys(schema.out.shape);
  for (const name of Object.keys(entry.fields ?? {}).filter((field) => !known.includes(field))) {
    const closest = closestName(name, known);
    // A missing space, as in `{token:abc}`, makes a credential part of the name.
    const shown = /^[a-z][a-z_-]{0,29}$/i.test(name) ? `the unknown field ${name}` : 'an unknown field';
    warnOnce({
      file: entry.file,
      problem: `${entry.label} has ${shown}, which has no effect`,
      fix: closest === null ? 'Delete it.' : `Did you mean ${closest}?`,
    });
  }
  return parsed;
}

function resolvePath({ file }: Entry, path: string): string {
  return path === '' ? '' : resolve(dirname(file), path);
}

function findPem(entry: Entry, field: string, file: string, data: string): PemSource | null {
  if (file !== '' && data !== '') throw invalid(entry, `${field} and ${field}-data are both set. Delete one`);
  if (file !== '') return { file: resolvePath(entry, file) };
  return data === '' ? null : { data };
}

function resolveEndpoint(entry: Entry, cluster: ClusterFields): Endpoint {
  const server = parseServer(entry, cluster.server);
  const proxy = parseProxy(entry, cluster['proxy-url']);
  const { 'certificate-authority': file, 'certificate-authority-data': data } = cluster;
  const source = findPem(entry, 'certificate-authority', file, data);
  if (server.startsWith('http:')) return { server, proxy, authority: null, serverName: null, skipVerify: false };
  const skipVerify = cluster['insecure-skip-tls-verify'];
  if (source !== null && skipVerify) {
    throw invalid(entry, 'insecure-skip-tls-verify cannot be combined with certificate-authority. Delete one');
  }
  const authority = source && readAuthority(entry, source);
  return { server, proxy, authority, serverName: cluster['tls-server-name'] || null, skipVerify };
}

/** kubectl uses plain HTTP for `host:port`, even if the cluster has a certificate authority. */
function parseServer(entry: Entry, server: string): string {
  if (server === '') throw invalid(entry, 'server is not set');
  const hasScheme = server.includes('://');
  const url = /\s/.test(server) ? null : URL.parse(hasScheme ? server : `http://${server}`);
  if (url === null || !/^https?:$/.test(url.protocol) || (!hasScheme && url.pathname !== '/')) {
    throw invalid(entry, 'server: expected https://host[:port][/path]');
  }
  if (url.username !== '' || url.password !== '') {
    throw invalid(entry, 'server: credentials in the URL are not supported. Set username and password of the user');
  }
  return `${url.origin}${url.pathname.replace(/\/+/g, '/').replace(/\/$/, '')}`;
}

function parseProxy(entry: Entry, proxy: string): URL | null {
  if (proxy === '') return null;
  const url = URL.parse(proxy);
  if (url !== null && /^(https?|socks5):$/.test(url.protocol) && url.hostname !== '') return url;
  throw invalid(entry, 'proxy-url: expected a URL that starts with http://, https:// or socks5://');
}

function readAuthority(entry: Entry, source: PemSource): string {
  const pem = 'data' in source ? source.data : readTextFile(source.file);
  try {
    new X509Certificate(pem);
    return pem;
  } catch {
    const field = 'data' in source ? 'certificate-authority-data' : `certificate-authority ${source.file}`;
    throw invalid(entry, `${field} holds no PEM certificate`);
  }
}

function resolveImpersonation(entry: Entry, user: UserFields): Impersonation | null {
  const { as, 'as-uid': uid, 'as-groups': groups, 'as-user-extra': extra } = user;
  if (as !== '') return { user: as, uid, groups, extra };
  if (uid === '' && groups.length === 0 && Object.keys(extra).length === 0) return null;
  throw invalid(entry, 'as-uid, as-groups and as-user-extra require a user to impersonate. Set as');
}

function resolveStoredLogin(entry: Entry, user: UserFields): StoredLogin | null {
  const { token, username, password } = user;
  const tokenFile = resolvePath(entry, user.tokenFile);
  if ((token !== '' && password !== '') || ((token !== '' || tokenFile !== '') && username !== '')) {
    throw invalid(entry, 'a token cannot be combined with username and password. Delete one');
  }
  const cert = findPem(entry, 'client-certificate', user['client-certificate'], user['client-certificate-data']);
  const key = cert && findPem(entry, 'client-key', user['client-key'], user['client-key-data']);
  if (cert !== null && key === null) throw invalid(entry, 'client-certificate requires client-key or client-key-data');
  if (token === '' && tokenFile === '' && username === '' && cert === null) return null;
  return { kind: 'stored', token, tokenFile, username, password, certificate: cert && key && { cert, key } };
}

function resolveExecLogin(
  entry: Entry,
  cluster: ClusterFields,
  endpoint: Endpoint,
  variables: NodeJS.ProcessEnv,
): ExecLogin {
  const exec = parseEntry(execSchema, entry);
  const { apiVersion, args, installHint } = exec;
  if (exec.command === '') throw invalid(entry, 'command is not set');
  if (apiVersion !== execV1 && apiVersion !== execV1beta1) {
    const given = JSON.stringify(apiVersion);
    throw invalid(
      entry,
      `apiVersion ${given} is not supported. Use ${execV1beta1} or ${execV1} (for EKS, run \`aws eks update-kubeconfig\` with a current AWS CLI)`,
    );
  }
  const mode = exec.interactiveMode || (apiVersion === execV1beta1 ? 'IfAvailable' : '');
  if (mode !== 'Never' && mode !== 'IfAvailable') {
    const problem =
      mode === 'Always' ? 'Always is not supported, because a worker has no terminal' : 'is missing or invalid';
    throw invalid(entry, `interactiveMode ${problem}. Set it to Never or IfAvailable`);
  }
  const spec = { ...(exec.provideClusterInfo && { cluster: describeCluster(cluster, endpoint) }), interactive: false };
  const configuredEnv = Object.fromEntries(exec.env.map(({ name, value }) => [name, value]));
  const KUBERNETES_EXEC_INFO = JSON.stringify({ kind: 'ExecCredential', apiVersion, spec });
  return {
    kind: 'exec',
    apiVersion,
    command: exec.command.includes('/') ? resolvePath(entry, exec.command) : exec.command,
    args,
    configuredEnv,
    env: { ...variables, ...configuredEnv, KUBERNETES_EXEC_INFO },
    installHint,
  };
}

/** `spec.cluster` of an ExecCredential, for `provideClusterInfo`. */
function describeCluster(cluster: ClusterFields, { authority, serverName, skipVerify }: Endpoint): object {
  const config = cluster.extensions.find(({ name }) => name === 'client.authentication.k8s.io/exec')?.extension;
  return {
    server: cluster.server,
    ...(serverName !== null && { 'tls-server-name': serverName }),
    ...(skipVerify && { 'insecure-skip-tls-verify': true }),
    ...(authority !== null && { 'certificate-authority-data': Buffer.from(authority).toString('base64') }),
    ...(cluster['proxy-url'] !== '' && { 'proxy-url': cluster['proxy-url'] }),
    ...(cluster['disable-compression'] && { 'disable-compression': true }),
    config: config ?? null,
  };
}
