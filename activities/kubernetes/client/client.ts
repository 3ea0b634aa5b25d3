/**
 * Implements the Kubernetes port over HTTP. This folder handles login (kubeconfig, exec plugins, EKS), connections and
 * error translation.
 */

import { Agent as HttpAgent } from 'node:http';
import { type AgentOptions, Agent as HttpsAgent } from 'node:https';
import { Duplex, PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { Exec, type KubeConfig, PortForward, type V1Status } from '@kubernetes/client-node';
import { HttpProxyAgent, HttpsProxyAgent } from 'hpagent';
import { SocksProxyAgent } from 'socks-proxy-agent';
import { type Dispatcher, Pool } from 'undici';
import { ConfigError } from '../../../config/config-error.ts';
import { type Endpoint, resolveAccess } from '../../../config/kubeconfig/access.ts';
import { type EksContext, parseEksContextName, parseEksTokenCommand } from '../../../config/kubeconfig/eks.ts';
import { loadKubeconfig } from '../../../config/kubeconfig/load.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { SharedReads } from '../../../lib/shared-reads.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { fenceAgent, fenced, getSendingFence } from '../../runtime/attempt-fence.ts';
import { discoverKinds, groupOf } from '../api/discovery.ts';
import { collectionPath, describeRef, type Kind, kinds, type ObjectRef, objectPath } from '../api/kinds.ts';
import type {
  BulkClusters,
  BulkWrites,
  Change,
  ConnectInput,
  ExecInput,
  ExecOutcome,
  KubernetesClusters,
  KubernetesObject,
  KubernetesPort,
  ListSelection,
  MergePatch,
  Precondition,
  WatchResult,
  WatchSelection,
} from '../api/port.ts';
import { ApiConnection, type ApiConnectionOptions, type TlsOptions, type Transport } from './api-connection.ts';
import { type BulkRequest, bulkLimitMs, bulkWrites } from './bulk-writes.ts';
import { isLoginFailure, storedCredentials, unusableKubeconfig } from './credentials.ts';
import { type EksAddress, eksCredentials, eksEndpoint } from './eks-login.ts';
import { execCredentials } from './exec-plugin.ts';
import { OutputBuffer, parseExecStatus } from './exec-stream.ts';
import { type HttpExchange, type HttpReply, httpExchange, retryAfterOf, traceRequest } from './http-exchange.ts';
import { MergedGets } from './merged-gets.ts';
import { retryWhileCacheWarms, ServerStartupGuard } from './server-startup.ts';
import {
  type KubernetesCall,
  statusBody,
  toEvictionResult,
  translateConnection,
  translateStatus,
} from './translate.ts';

export type ClusterAddress = KubeconfigAddress | { readonly eks: EksAddress };

interface KubeconfigAddress {
  readonly context: string;
  /** Null: KUBECONFIG, ~/.kube/config, or the pod's service account, in that order. */
  readonly kubeconfig: string | null;
}

/** The server times out earlier, so that no write takes effect after the call returns. */
const clientLimitMs = 20_000;
const serverLimit = '15s';
const pageSize = '500';
/** Many recoveries at different steps would otherwise list the same collection without a pause. */
const busyList = { callers: 3, restMs: 500 } as const;

export interface ClusterLogins {
  /** Finds the cluster's endpoint and obtains credentials, without a request to the API server. */
  login(name: string): Promise<void>;
}

/** Opens a connection for each cluster when it is first used. After a failed login, the next use reads the kubeconfig again. */
export function connectKubernetes(
  addresses: Readonly<Record<string, ClusterAddress>>,
  userAgent = 'rekindle',
  wait = sleep,
): KubernetesClusters & BulkClusters & ClusterLogins {
  const open = new Map<string, ClusterConnection>();
  const connected = (name: string): ClusterConnection => {
    const known = open.get(name);
    if (known !== undefined) return known;
    const address = Object.hasOwn(addresses, name) ? addresses[name] : undefined;
    if (address === undefined) {
      const names = Object.keys(addresses).join(', ');
      throw new RekindleError('unknown-cluster', `cluster ${name} is not in the inventory. Known clusters: ${names}`);
    }
    const api: Api = new ApiConnection({
      ...getLoginOptions(name, address),
      userAgent,
      createTransport,
      onLoginFailure: () => {
        // A native EKS login has no file to read again, and keeps its known endpoint.
        if (!('eks' in address) && open.get(name)?.api === api) open.delete(name);
      },
    });
    const fresh = connectCluster(name, api, userAgent, wait);
    open.set(name, fresh);
    return fresh;
  };
  return {
    cluster: (name) => connected(name).port,
    bulk: (name) => connected(name).bulk,
    login: async (name) => void (await connected(name).api.login()),
  };
}

function getLoginOptions(
  cluster: string,
  address: ClusterAddress,
): Pick<ApiConnectionOptions<ClusterTransport>, 'endpoint' | 'credentials' | 'impersonation'> {
  if ('eks' in address) {
    const { eks } = address;
    return { endpoint: eksEndpoint(cluster, eks), credentials: eksCredentials(cluster, eks), impersonation: null };
  }
  const { context, kubeconfig } = address;
  const { endpoint, login, impersonation } = readKubeconfig(cluster, () =>
    resolveAccess(loadKubeconfig(kubeconfig), context),
  );
  return {
    endpoint: { get: async () => endpoint },
    credentials:
      login.kind === 'exec' ? execCredentials({ cluster, context, login }) : storedCredentials(cluster, login),
    impersonation,
  };
}

interface ClusterConnection {
  readonly api: Api;
  readonly port: KubernetesPort;
  readonly bulk: BulkWrites;
}

/** The contexts of the default kubeconfig, and the current one. Throws `kubeconfig-unusable`. */
export function kubeconfigContexts(): { readonly names: readonly string[]; readonly current: string | null } {
  return readKubeconfig(null, () => {
    const { source, contexts, currentContext } = loadKubeconfig(null);
    if (contexts.size === 0) throw new ConfigError(source, 'has no context. Set KUBECONFIG');
    return { names: [...contexts.keys()], current: currentContext };
  });
}

/** The EKS cluster that a context of the default kubeconfig names, and the file that defines the context. Throws `kubeconfig-unusable`. */
export function findEksContext(context: string): (EksContext & { readonly file: string }) | null {
  return readKubeconfig(context, () => {
    const kubeconfig = loadKubeconfig(null);
    const { login } = resolveAccess(kubeconfig, context);
    const command = login.kind === 'exec' ? parseEksTokenCommand(login) : null;
    const named = parseEksContextName(context);
    const name = command?.clusterName ?? named?.name;
    const file = kubeconfig.contexts.get(context)?.file ?? '';
    return name === undefined ? null : { name, region: named?.region ?? command?.region ?? null, file };
  });
}

/** A context of the default kubeconfig for that API server, the current one first. Null if no usable context has it. */
export function findServerContext(server: string): string | null {
  const readOrNull = <T>(read: () => T): T | null => {
    try {
      return read();
    } catch (error) {
      if (error instanceof ConfigError) return null;
      throw error;
    }
  };
  const kubeconfig = readOrNull(() => loadKubeconfig(null));
  if (kubeconfig === null) return null;
  const getOrigin = (context: string): string | null =>
    readOrNull(() => new URL(resolveAccess(kubeconfig, context).endpoint.server).origin);
  const contexts = [kubeconfig.currentContext ?? [], ...kubeconfig.contexts.keys()].flat();
  return contexts.find((context) => getOrigin(context) === new URL(server).origin) ?? null;
}

function readKubeconfig<T>(cluster: string | null, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof ConfigError ? unusableKubeconfig(cluster, error) : error;
  }
}

interface ObjectPage<T> {
  readonly items?: readonly T[];
  readonly metadata?: { readonly continue?: string };
}

type CallExtra = Partial<Pick<HttpExchange, 'body' | 'contentType' | 'signal' | 'enough'>>;

/** More connections do not speed up a small control plane. */
const bulkConnections = 128;
/** Keeps connections between waves. undici's default is 4 s, and each new connection costs a handshake. */
const bulkKeepAliveMs = 60_000;

/** `stats` would visit every connection for each request, and miss one that replaces another. */
class CountingPool extends Pool {
  opened = 0;

  constructor(origin: string, options: Pool.Options) {
    super(origin, options);
    this.on('connect', () => {
      this.opened += 1;
    });
  }
}

interface ClusterTransport extends Transport {
  /** For bulk writes. Null behind a proxy. */
  readonly pool: CountingPool | null;
  /** For a WebSocket, which takes over its connection. */
  createAgent(): HttpAgent;
}

type Api = ApiConnection<ClusterTransport>;

function createTransport(endpoint: Endpoint, tls: TlsOptions): ClusterTransport {
  const agent = fenceAgent(createAgent(endpoint, { ...tls, keepAlive: true, maxSockets: 64 }));
  const pool =
    endpoint.proxy === null
      ? new CountingPool(new URL(endpoint.server).origin, {
          connections: bulkConnections,
          keepAliveTimeout: bulkKeepAliveMs,
          headersTimeout: bulkLimitMs,
          bodyTimeout: bulkLimitMs,
          connect: tls,
        })
      : null;
  return { agent, pool, createAgent: () => fenceAgent(createAgent(endpoint, tls)), close: () => void pool?.close() };
}

function createAgent({ server, proxy }: Endpoint, options: AgentOptions): HttpAgent {
  const isSecure = server.startsWith('https:');
  if (proxy === null) return isSecure ? new HttpsAgent(options) : new HttpAgent(options);
  // As with kubectl, the SOCKS proxy resolves the server's name.
  if (proxy.protocol === 'socks5:') return new SocksProxyAgent(proxy.href.replace('socks5:', 'socks5h:'), options);
  return isSecure ? new HttpsProxyAgent({ ...options, proxy }) : new HttpProxyAgent({ ...options, proxy });
}

/** Uses `dispatch`, whose `onRequestStart` runs just before the request is written to a connection. */
function poolExchange(pool: CountingPool, request: Dispatcher.DispatchOptions): Promise<HttpReply> {
  const fence = getSendingFence();
  const connections = pool.opened;
  const parts: Buffer[] = [];
  let head: Pick<HttpReply, 'status' | 'retryAfterSeconds'>;
  return new Promise((resolve, reject) => {
    pool.dispatch(request, {
      onRequestStart(controller) {
        const refusal = fence?.findRefusal();
        if (refusal) controller.abort(refusal);
      },
      onResponseStart(_controller, status, headers) {
        head = { status, retryAfterSeconds: retryAfterOf(headers['retry-after']) };
      },
      onResponseData: (_controller, part) => void parts.push(part),
      onResponseEnd() {
        const text = Buffer.concat(parts).toString('utf8');
        resolve({ ...head, text, overNewConnection: pool.opened > connections });
      },
      onResponseError: (_controller, error) => reject(error),
    });
  });
}

function connectCluster(cluster: string, api: Api, userAgent: string, wait: typeof sleep): ClusterConnection {
  const sendRequest: typeof api.send<HttpReply> = (request, signal) =>
    api.send(async (transport, headers, server) => {
      const reply = await request(transport, headers, server);
      // The caller sees only the reply to the repeated request, which reuses this connection.
      if (reply.status === 401) settled.answered(reply.overNewConnection);
      return reply;
    }, signal);

  /** `path` starts with a slash and is appended to the server's URL. */
  function exchange(method: string, path: string, extra: CallExtra): Promise<HttpReply> {
    return sendRequest(({ agent }, headers, server) => {
      const url = new URL(`${server}${path}`);
      if (method !== 'GET') url.searchParams.set('timeout', serverLimit);
      const isChange = method !== 'GET' && !url.searchParams.has('dryRun');
      const request = () =>
        httpExchange({ url, method, options: { agent, headers }, limitMs: clientLimitMs, ...extra });
      return isChange ? fenced(request) : request();
    }, extra.signal);
  }

  /** Uses undici, which takes half the time per call. Behind a proxy, uses Node.js's client and the proxy agent. */
  function send({ method, path, contentType, body }: BulkRequest): Promise<HttpReply> {
    return sendRequest(({ agent, pool }, headers, server) =>
      fenced(() => {
        const url = new URL(`${server}${path}`);
        if (pool === null) {
          const options = { agent, headers };
          return httpExchange({ url, method, options, limitMs: bulkLimitMs, body: JSON.parse(body), contentType });
        }
        return poolExchange(pool, {
          method,
          path: `${url.pathname}${url.search}`,
          body,
          headers: { ...headers, accept: 'application/json', 'content-type': contentType },
        });
      }),
    );
  }

  const rest = (milliseconds: number, signal?: AbortSignal) => wait(milliseconds, undefined, signal ? { signal } : {});
  const settled = new ServerStartupGuard({ isReady, sleep: rest });

  function call(method: string, path: string, target: string, extra: CallExtra = {}): Promise<unknown> {
    return settled.request(() => once(method, path, target, extra), method === 'GET' ? path : null, extra.signal);
  }

  async function isReady(signal?: AbortSignal): Promise<boolean> {
    try {
      return (await exchange('GET', '/readyz', { ...(signal && { signal }) })).status === 200;
    } catch (error) {
      if (signal?.aborted || isLoginFailure(error)) throw error;
      return false;
    }
  }

  async function once(method: string, path: string, target: string, extra: CallExtra): Promise<unknown> {
    const about: KubernetesCall = { cluster, method, target };
    try {
      const { status, text, overNewConnection, retryAfterSeconds } = await traceRequest(about, path, () =>
        exchange(method, path, extra),
      );
      settled.answered(overNewConnection);
      if (status >= 200 && status < 300) return JSON.parse(text);
      throw translateStatus(status, statusBody(text), about, retryAfterSeconds);
    } catch (error) {
      throw translateConnection(error, about);
    }
  }

  const shared = new SharedReads((callers) => (callers >= busyList.callers ? rest(busyList.restMs) : undefined));

  /** Concurrent identical lists share one read, which no single caller can abort. */
  async function list<T extends KubernetesObject>(kind: Kind, selection: ListSelection, signal?: AbortSignal) {
    const { namespace = '', labelSelector = '', fieldSelector = '' } = selection;
    const key = [collectionPath(kind, namespace || undefined), labelSelector, fieldSelector].join('?');
    return shared.read(key, () => listPages<T>(kind, selection), signal);
  }

  async function listPages<T extends KubernetesObject>(kind: Kind, selection: ListSelection): Promise<readonly T[]> {
    const items: T[] = [];
    await eachPage<T>(kind, selection, (page) => void items.push(...page));
    return items;
  }

  async function eachPage<T extends KubernetesObject>(
    kind: Kind,
    selection: ListSelection,
    take: (page: readonly T[]) => Promise<void> | void,
    signal?: AbortSignal,
  ): Promise<void> {
    let next = '';
    do {
      const query = new URLSearchParams({ limit: pageSize });
      if (selection.labelSelector !== undefined) query.set('labelSelector', selection.labelSelector);
      if (selection.fieldSelector !== undefined) query.set('fieldSelector', selection.fieldSelector);
      if (next !== '') query.set('continue', next);
      const path = `${collectionPath(kind, selection.namespace)}?${query}`;
      const page = (await retryWhileCacheWarms(
        () => call('GET', path, kind.plural, { ...(signal && { signal }) }),
        (milliseconds) => rest(milliseconds, signal),
      )) as ObjectPage<T>;
      // List items lack apiVersion and kind, which a saved or rewritten definition needs.
      await take((page.items ?? []).map((item) => ({ ...item, apiVersion: kind.apiVersion, kind: kind.kind })));
      next = page.metadata?.continue ?? '';
    } while (next !== '');
  }

  async function watch(kind: Kind, selection: WatchSelection, signal?: AbortSignal) {
    const { namespace, name, resourceVersion, seconds, until } = selection;
    const about: KubernetesCall = { cluster, method: 'WATCH', target: kind.plural };
    const query = new URLSearchParams({ watch: '1', resourceVersion, timeoutSeconds: String(seconds) });
    if (name !== undefined) query.set('fieldSelector', `metadata.name=${name}`);
    try {
      const { status, text } = await exchange('GET', `${collectionPath(kind, namespace || undefined)}?${query}`, {
        ...(signal && { signal }),
        ...(until !== undefined && {
          enough: (seen: string) => parseWatchEvents(wholeLines(seen)).events.includes(until),
        }),
      });
      if (status === 200 || status === 410) return parseWatchEvents(text);
      throw translateStatus(status, statusBody(text), about);
    } catch (error) {
      throw translateConnection(error, about);
    }
  }

  async function dryRun(change: Change): Promise<void> {
    const { verb, kind } = change;
    if (verb === 'create') {
      const { metadata } = change.object;
      const body = { ...change.object, apiVersion: kind.apiVersion, kind: kind.kind };
      await call('POST', `${collectionPath(kind, metadata.namespace)}?dryRun=All`, describeRef(kind, metadata), {
        body,
      });
      return;
    }
    const path = `${objectPath(kind, change.ref)}?dryRun=All`;
    const target = describeRef(kind, change.ref);
    if (verb === 'delete') await call('DELETE', path, target);
    else await call('PATCH', path, target, { body: change.body, contentType: 'application/merge-patch+json' });
  }

  const get = (kind: Kind, ref: ObjectRef, signal?: AbortSignal): Promise<KubernetesObject | null> =>
    orNull(
      () =>
        call('GET', objectPath(kind, ref), describeRef(kind, ref), {
          ...(signal && { signal }),
        }) as Promise<KubernetesObject>,
    );
  const gets = new MergedGets(get, (kind, selection = {}) => list(kind, selection));

  const port: KubernetesPort = {
    cluster,
    getServer: () => api.getServer(),
    async read<T extends KubernetesObject>(kind: Kind, ref: ObjectRef, signal?: AbortSignal) {
      return gets.read(kind, ref, signal) as Promise<T | null>;
    },
    async list<T extends KubernetesObject>(kind: Kind, selection: ListSelection = {}, signal?: AbortSignal) {
      return (await orNull(() => list<T>(kind, selection, signal))) ?? [];
    },
    pages: async (kind, selection, take, signal) => {
      await orNull(() => eachPage(kind, selection, take, signal));
    },
    watch: (kind, selection, signal) => watch(kind, selection, signal),
    async serves(kind, signal) {
      const isThere = async (path: string) =>
        (await shared.read(path, () => orNull(() => call('GET', path, kind.plural)), signal)) !== null;
      try {
        return await isThere(`${collectionPath(kind)}?limit=1`);
      } catch (error) {
        // Authorization comes first, so a nonexistent kind is also forbidden. Any user may read its API group.
        const mayBeAbsent =
          error instanceof RekindleError && error.code === 'forbidden' && groupOf(kind.apiVersion) !== '';
        if (mayBeAbsent && !(await isThere(`/apis/${kind.apiVersion}`))) return false;
        throw error;
      }
    },
    discover: async (signal) => {
      const get = (path: string) => call('GET', path, path, { ...(signal && { signal }) });
      // A server that has just started returns an incomplete group list without saying so.
      await get('/apis');
      await settled.settle('API discovery is incomplete', signal);
      // Its parallel requests open new connections, and a restore runs discovery several times.
      return discoverKinds(get).finally(() => settled.settleEarly());
    },
    readOpenApi(apiVersion, signal) {
      const path = `/openapi/v3/${groupOf(apiVersion) === '' ? 'api' : 'apis'}/${apiVersion}`;
      return orNull(() => call('GET', path, path, { ...(signal && { signal }) }));
    },
    async create<T extends KubernetesObject>(kind: Kind, object: T) {
      const path = collectionPath(kind, object.metadata.namespace);
      const body = { ...object, apiVersion: kind.apiVersion, kind: kind.kind };
      return (await call('POST', path, describeRef(kind, object.metadata), { body })) as T;
    },
    async patch<T extends KubernetesObject>(
      kind: Kind,
      ref: ObjectRef,
      body: MergePatch,
      when: Precondition = {},
      subresource?: 'status',
    ) {
      // In a merge patch, metadata.uid and metadata.resourceVersion act as preconditions.
      const guarded = { ...body, metadata: { ...(body.metadata as object | undefined), ...when } };
      const contentType = 'application/merge-patch+json';
      const path = `${objectPath(kind, ref)}${subresource === undefined ? '' : `/${subresource}`}`;
      return (await call('PATCH', path, describeRef(kind, ref), { body: guarded, contentType })) as T;
    },
    async rehearsePatch(kind, ref, body) {
      const contentType = 'application/merge-patch+json';
      try {
        await call('PATCH', `${objectPath(kind, ref)}?dryRun=All`, describeRef(kind, ref), { body, contentType });
        return null;
      } catch (error) {
        const refused = error instanceof RekindleError && /^(rejected-by-api|admission-refused)$/.test(error.code);
        if (refused) return error.message;
        throw error;
      }
    },
    dryRun: (change) => dryRun(change),
    async apply<T extends KubernetesObject>(kind: Kind, object: T, { rehearse = false } = {}) {
      const query = new URLSearchParams({ fieldManager: userAgent, force: 'true', ...(rehearse && { dryRun: 'All' }) });
      const body = { ...object, apiVersion: kind.apiVersion, kind: kind.kind };
      const contentType = 'application/apply-patch+yaml';
      const path = `${objectPath(kind, object.metadata)}?${query}`;
      return (await call('PATCH', path, describeRef(kind, object.metadata), { body, contentType })) as T;
    },
    async remove(kind, ref, when, graceSeconds) {
      const body = {
        apiVersion: 'v1',
        kind: 'DeleteOptions',
        propagationPolicy: 'Background',
        ...(graceSeconds !== undefined && { gracePeriodSeconds: graceSeconds }),
        ...(when && { preconditions: when }),
      };
      return (await orNull(() => call('DELETE', objectPath(kind, ref), describeRef(kind, ref), { body }))) !== null;
    },
    evict(ref, uid) {
      const { name, namespace } = ref;
      const body = {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name, namespace },
        deleteOptions: { preconditions: { uid } },
      };
      const target = describeRef(kinds.pod, ref);
      return toEvictionResult(() => call('POST', `${objectPath(kinds.pod, ref)}/eviction`, target, { body }));
    },
    exec: (input) => execInPod(api, cluster, input),
    connect: (input) => connectToPod(api, cluster, input),
  };
  return { api, port, bulk: bulkWrites({ cluster, send, settled }) };
}

function wholeLines(text: string): string {
  return text.slice(0, text.lastIndexOf('\n') + 1);
}

/** Parses one event per line. The server closes the watch at its timeout, so the response is complete. */
function parseWatchEvents(text: string): WatchResult {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const events = lines.map((line) => JSON.parse(line) as { type?: string; code?: number; object?: WatchedObject });
  return {
    expired: events.some(({ type, code, object }) => code === 410 || (type === 'ERROR' && object?.code === 410)),
    events: events.flatMap(({ type, object }) =>
      object?.metadata?.name === undefined ? [] : [`${type} ${object.metadata.namespace}/${object.metadata.name}`],
    ),
  };
}

interface WatchedObject {
  readonly code?: number;
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
}

async function orNull<T>(ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask();
  } catch (error) {
    if (error instanceof RekindleError && error.code === 'not-found') return null;
    throw error;
  }
}

/** Opens a WebSocket with the official client. Its handler reads only the server and the request options from a KubeConfig. */
async function openWebSocket<Socket>(
  api: Api,
  about: KubernetesCall,
  open: (config: KubeConfig) => Promise<Socket>,
  signal?: AbortSignal,
): Promise<Socket> {
  const reply = await api.send(async (transport, headers, server) => {
    const config: Pick<KubeConfig, 'getCurrentCluster' | 'applyToHTTPSOptions'> = {
      getCurrentCluster: () => ({ name: about.cluster, server, skipTLSVerify: false }),
      applyToHTTPSOptions: async (options) => {
        Object.assign(options, { agent: transport.createAgent(), headers, handshakeTimeout: clientLimitMs });
      },
    };
    try {
      return { status: 101, socket: await open(config as KubeConfig) } as const;
    } catch (error) {
      if (error instanceof RekindleError) throw error;
      const refused = error as { message?: string; error?: unknown };
      // The `ws` package reports the status of a failed handshake only in its message.
      if (refused.message === 'Unexpected server response: 401') return { status: 401 } as const;
      throw translateConnection(refused.error ?? new Error(refused.message ?? 'no connection'), about);
    }
  }, signal);
  if (reply.status === 401) throw translateStatus(401, { reason: 'Unauthorized' }, about);
  return reply.socket;
}

/** The outcome is `unknown` if the connection ends or times out without an exit status. */
async function execInPod(api: Api, cluster: string, input: ExecInput): Promise<ExecOutcome> {
  const stdout = new OutputBuffer();
  const stderr = new OutputBuffer();
  const stdin = input.stdin === undefined ? null : new PassThrough();
  const limit = AbortSignal.timeout(input.limitSeconds * 1000);
  const stop = input.signal === undefined ? limit : AbortSignal.any([limit, input.signal]);
  let status: V1Status | null = null;
  let ended = 'the connection ended without a status';
  const about: KubernetesCall = { cluster, method: 'EXEC', target: `Pod ${input.namespace}/${input.pod}` };
  const open = (config: KubeConfig) =>
    new Exec(config).exec(
      input.namespace,
      input.pod,
      input.container ?? '',
      [...input.command],
      stdout,
      stderr,
      stdin,
      false,
      (reported) => {
        status = reported;
      },
    );
  const socket = await openWebSocket(api, about, (config) => fenced(() => open(config)), input.signal);
  stdin?.write(input.stdin);
  // Before version 5, the protocol can only close the whole connection.
  if (socket.protocol === 'v5.channel.k8s.io') stdin?.end();
  await new Promise<void>((resolve) => {
    const abort = () => {
      ended = `no status within ${input.limitSeconds} s`;
      socket.terminate();
      resolve();
    };
    socket.onclose = () => resolve();
    socket.onerror = (event: { message: string }) => {
      ended = vendorMessage(event.message);
      resolve();
    };
    if (status !== null || socket.readyState === socket.CLOSED) resolve();
    else if (stop.aborted) abort();
    else stop.addEventListener('abort', abort, { once: true });
  });
  input.signal?.throwIfAborted();
  return { ...parseExecStatus(status, ended), stdout: stdout.text(), stderr: stderr.text() };
}

/** Ends when the pod closes the connection. Fails with the kubelet's message if the port is closed. */
async function connectToPod(api: Api, cluster: string, input: ConnectInput): Promise<Duplex> {
  const { namespace, pod, port } = input;
  const [received, errors, sent] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const about: KubernetesCall = { cluster, method: 'CONNECT', target: `Pod ${namespace}/${pod} port ${port}` };
  const socket = await openWebSocket(api, about, (config) =>
    new PortForward(config).portForward(namespace, pod, [port], received, errors, sent),
  );
  if (!('on' in socket)) throw translateConnection(new Error('no connection'), about);
  const connection = Duplex.from({ readable: received, writable: sent });
  errors.once('data', (words: Buffer) => connection.destroy(new Error(vendorMessage(words.toString()))));
  socket.on('close', () => received.end());
  connection.once('close', () => socket.terminate());
  return connection;
}
