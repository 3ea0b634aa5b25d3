import { Agent, type RequestOptions } from 'node:https';
import { dirname, resolve } from 'node:path';
import { Duplex, PassThrough } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { Exec, KubeConfig, PortForward, type V1Status } from '@kubernetes/client-node';
import { Pool } from 'undici';
import { defaultKubeconfigs } from '../../config/kubeconfig-files.ts';
import { PrivateFileError, readPrivateFile } from '../../config/private-file.ts';
import { vendorWords } from '../../contracts/vendor-words.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { SharedReads } from '../shared-reads.ts';
import { type BulkRequest, bulkLimitMs, bulkWrites } from './bulk-writes.ts';
import { discoverKinds, groupOf } from './discovery.ts';
import { evictionOf } from './eviction.ts';
import { judgeExec } from './exec-status.ts';
import { onceCached } from './filling-cache.ts';
import { type HttpExchange, type HttpReply, httpExchange, retryAfterOf } from './http-exchange.ts';
import { collectionPath, describeRef, type Kind, kinds, type ObjectRef, objectPath } from './kinds.ts';
import { OutputBuffer } from './output-buffer.ts';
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
  Watched,
  WatchSelection,
} from './port.ts';
import { SettledServer } from './settled-server.ts';
import { traced } from './traced.ts';
import { type KubernetesCall, statusBody, translateConnection, translateStatus } from './translate.ts';

/** How one cluster is reached; both come from the inventory. */
export interface ClusterAddress {
  readonly context: string;
  /** Null: KUBECONFIG, ~/.kube/config, or the pod's service account, in that order. */
  readonly kubeconfig: string | null;
}

/** A request's time on our side, milliseconds; the server is told to give up earlier, so that no effect comes after our answer. */
const clientLimitMs = 20_000;
const serverLimit = '15s';
const pageSize = '500';

/** Opens a connection for each cluster when it is first used. */
export function connectKubernetes(
  addresses: Readonly<Record<string, ClusterAddress>>,
  userAgent = 'rekindle',
  wait = sleep,
): KubernetesClusters & BulkClusters {
  const open = new Map<string, Connected>();
  const connected = (name: string): Connected => {
    const known = open.get(name);
    if (known !== undefined) return known;
    const address = Object.hasOwn(addresses, name) ? addresses[name] : undefined;
    if (address === undefined) {
      const names = Object.keys(addresses).join(', ');
      throw new RekindleError('unknown-cluster', `cluster ${name} is not in the inventory; there is: ${names}`);
    }
    const fresh = connectCluster(name, loadConfig(name, address), userAgent, wait);
    open.set(name, fresh);
    return fresh;
  };
  return { cluster: (name) => connected(name).port, bulk: (name) => connected(name).bulk };
}

interface Connected {
  readonly port: KubernetesPort;
  readonly bulk: BulkWrites;
}

function loadConfig(cluster: string, { context, kubeconfig }: ClusterAddress): KubeConfig {
  const unusable = (cause: unknown) => {
    // The words about a private file are ours, and quote nothing of it.
    const why = cause instanceof PrivateFileError ? cause.message : vendorWords((cause as Error).message);
    return new RekindleError('kubeconfig-unusable', `kubeconfig of cluster ${cluster}: ${why}`);
  };
  let config: KubeConfig;
  try {
    config = readConfig(kubeconfig === null ? defaultKubeconfigs() : [kubeconfig]);
  } catch (cause) {
    throw unusable(cause);
  }
  if (config.getContextObject(context) === null) {
    const names = config.getContexts().map(({ name }) => name);
    throw new RekindleError(
      'kubeconfig-unusable',
      `kubeconfig of cluster ${cluster} has no context ${context}; it has: ${names.join(', ') || 'none'}`,
    );
  }
  config.setCurrentContext(context);
  const { keyFile } = config.getCurrentUser() ?? {};
  try {
    if (keyFile !== undefined) readPrivateFile(keyFile);
  } catch (cause) {
    throw unusable(cause);
  }
  return config;
}

/** The contexts of the kubeconfig that counts where none is named, and the one that is chosen there. Throws `kubeconfig-unusable`. */
export function kubeconfigContexts(): { readonly names: readonly string[]; readonly current: string | null } {
  try {
    const config = readConfig(defaultKubeconfigs());
    return { names: config.getContexts().map(({ name }) => name), current: config.getCurrentContext() || null };
  } catch (cause) {
    throw new RekindleError('kubeconfig-unusable', `kubeconfig: ${vendorWords((cause as Error).message)}`);
  }
}

/** As the client's own loading of files, but for files that nobody else can read or replace. */
function readConfig(files: readonly string[]): KubeConfig {
  const config = new KubeConfig();
  if (files.length === 0) config.loadFromDefault();
  for (const [index, file] of files.entries()) {
    const one = index === 0 ? config : new KubeConfig();
    one.loadFromString(readPrivateFile(file));
    one.makePathsAbsolute(dirname(resolve(file)));
    if (one !== config) config.mergeConfig(one);
  }
  return config;
}

interface ObjectPage<T> {
  readonly items?: readonly T[];
  readonly metadata?: { readonly continue?: string };
}

type CallExtra = Partial<Pick<HttpExchange, 'body' | 'contentType' | 'signal'>>;

/** Beyond that many connections the API server of a small control plane creates no faster. */
const bulkConnections = 128;
/** Between two waves; undici closes after four seconds otherwise, and every connection costs a handshake. */
const bulkKeepAliveMs = 60_000;
/** Reading credentials costs as much as a write; a token is renewed minutes before its end. */
const credentialsMs = 5_000;

function connectCluster(cluster: string, config: KubeConfig, userAgent: string, wait: typeof sleep): Connected {
  const server = config.getCurrentCluster()?.server ?? '';
  const agents = new Map<string, Agent>();
  const pools = new Map<Agent, Pool>();

  /** Credentials afresh for each request, because tokens expire; connections are kept as long as the certificate stays. */
  async function connection(): Promise<RequestOptions> {
    const options: RequestOptions = {};
    await config.applyToHTTPSOptions(options);
    const headers = { ...options.headers, 'user-agent': userAgent };
    if (options.agent?.constructor !== Agent) return { agent: options.agent, headers };
    const { ca, cert, key, rejectUnauthorized, servername } = options;
    const mark = `${String(cert)} ${String(servername)}`;
    const known = agents.get(mark);
    if (known !== undefined) return { agent: known, headers };
    const fresh = new Agent({
      keepAlive: true,
      maxSockets: 64,
      ca,
      cert,
      key,
      rejectUnauthorized,
      servername,
    } as object);
    agents.clear();
    agents.set(mark, fresh);
    return { agent: fresh, headers };
  }

  let credentials: { readonly options: Promise<RequestOptions>; readonly until: number } | null = null;

  /** By undici, which takes half the time of Node.js's own client for a call; behind a proxy by that, since its agent knows the way. */
  async function send({ method, path, contentType, body }: BulkRequest): Promise<HttpReply> {
    if (credentials === null || credentials.until < Date.now()) {
      credentials = { options: connection(), until: Date.now() + credentialsMs };
      credentials.options.catch(() => {
        credentials = null;
      });
    }
    const options = await credentials.options;
    const { agent, headers } = options;
    if (agent?.constructor !== Agent) {
      const url = new URL(path, server);
      return httpExchange({ url, method, options, limitMs: bulkLimitMs, body: JSON.parse(body), contentType });
    }
    const pool = poolLike(agent as Agent);
    const connections = pool.stats.connected;
    const reply = await pool.request({
      method,
      path,
      body,
      headers: { ...(headers as Record<string, string>), accept: 'application/json', 'content-type': contentType },
    });
    const text = await reply.body.text();
    return {
      status: reply.statusCode,
      text,
      overNewConnection: pool.stats.connected > connections,
      retryAfterSeconds: retryAfterOf(reply.headers['retry-after']),
    };
  }

  /** With the same certificates as the agent, and closed with it once these have changed. */
  function poolLike(agent: Agent): Pool {
    const known = pools.get(agent);
    if (known !== undefined) return known;
    for (const old of pools.values()) void old.close();
    pools.clear();
    const { ca, cert, key, rejectUnauthorized, servername } = agent.options;
    // Made once: reading the certificates again for each connection costs more than its handshake.
    const tls = { secureContext: createSecureContext({ ca, cert, key }), rejectUnauthorized, servername };
    const pool = new Pool(new URL(server).origin, {
      connections: bulkConnections,
      keepAliveTimeout: bulkKeepAliveMs,
      headersTimeout: bulkLimitMs,
      bodyTimeout: bulkLimitMs,
      connect: Object.fromEntries(Object.entries(tls).filter(([, value]) => value !== undefined)),
    });
    pools.set(agent, pool);
    return pool;
  }

  const rest = (milliseconds: number, signal?: AbortSignal) => wait(milliseconds, undefined, signal ? { signal } : {});
  const settled = new SettledServer({ isReady, sleep: rest });

  async function call(method: string, path: string, target: string, extra: CallExtra = {}): Promise<unknown> {
    try {
      return await once(method, path, target, extra);
    } catch (error) {
      if (!settled.doubts(error)) throw error;
      await settled.settle(error.message, extra.signal);
      return once(method, path, target, extra);
    }
  }

  async function isReady(signal?: AbortSignal): Promise<boolean> {
    const url = new URL('/readyz', server);
    const request = { url, method: 'GET', options: await connection(), limitMs: clientLimitMs };
    try {
      return (await httpExchange({ ...request, ...(signal && { signal }) })).status === 200;
    } catch (error) {
      if (signal?.aborted) throw error;
      return false;
    }
  }

  async function once(method: string, path: string, target: string, extra: CallExtra): Promise<unknown> {
    const about: KubernetesCall = { cluster, method, target };
    try {
      const url = new URL(path, server);
      if (method !== 'GET') url.searchParams.set('timeout', serverLimit);
      const options = await connection();
      const exchange = { url, method, options, limitMs: clientLimitMs, ...extra };
      const { status, text, overNewConnection, retryAfterSeconds } = await traced(about, path, () =>
        httpExchange(exchange),
      );
      settled.answered(overNewConnection);
      if (status >= 200 && status < 300) return JSON.parse(text);
      throw translateStatus(status, statusBody(text), about, retryAfterSeconds);
    } catch (error) {
      throw translateConnection(error, about);
    }
  }

  const shared = new SharedReads();

  /** Whoever lists the same at the same time shares the pages: they are read without anybody's signal. */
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
      const page = (await onceCached(
        () => call('GET', path, kind.plural, { ...(signal && { signal }) }),
        (milliseconds) => rest(milliseconds, signal),
      )) as ObjectPage<T>;
      // Items of a list come without their type; a definition that is saved or written back needs it.
      await take((page.items ?? []).map((item) => ({ ...item, apiVersion: kind.apiVersion, kind: kind.kind })));
      next = page.metadata?.continue ?? '';
    } while (next !== '');
  }

  async function watch(kind: Kind, selection: WatchSelection, signal?: AbortSignal) {
    const { namespace, resourceVersion, seconds, until } = selection;
    const about: KubernetesCall = { cluster, method: 'WATCH', target: kind.plural };
    const query = new URLSearchParams({ watch: '1', resourceVersion, timeoutSeconds: String(seconds) });
    try {
      const url = new URL(`${collectionPath(kind, namespace)}?${query}`, server);
      const request = { url, method: 'GET', options: await connection(), limitMs: clientLimitMs };
      const { status, text } = await httpExchange({
        ...request,
        ...(signal && { signal }),
        ...(until !== undefined && { enough: (seen: string) => watched(wholeLines(seen)).events.includes(until) }),
      });
      if (status === 200 || status === 410) return watched(text);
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

  const port: KubernetesPort = {
    cluster,
    server,
    async read<T extends KubernetesObject>(kind: Kind, ref: ObjectRef, signal?: AbortSignal) {
      return orNull(
        () => call('GET', objectPath(kind, ref), describeRef(kind, ref), { ...(signal && { signal }) }) as Promise<T>,
      );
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
        (await orNull(() => call('GET', path, kind.plural, { ...(signal && { signal }) }))) !== null;
      try {
        return await isThere(`${collectionPath(kind)}?limit=1`);
      } catch (error) {
        // Rights are judged first, so a kind that does not exist is forbidden too. Everybody may ask for its group.
        const mayBeAbsent =
          error instanceof RekindleError && error.code === 'forbidden' && groupOf(kind.apiVersion) !== '';
        if (mayBeAbsent && !(await isThere(`/apis/${kind.apiVersion}`))) return false;
        throw error;
      }
    },
    discover: async (signal) => {
      const get = (path: string) => call('GET', path, path, { ...(signal && { signal }) });
      // The list of groups lacks what a server has not read yet, and nothing in it says so.
      await get('/apis');
      await settled.settle('the kinds are not all known', signal);
      return discoverKinds(get);
    },
    async create<T extends KubernetesObject>(kind: Kind, object: T) {
      const path = collectionPath(kind, object.metadata.namespace);
      const body = { ...object, apiVersion: kind.apiVersion, kind: kind.kind };
      return (await call('POST', path, describeRef(kind, object.metadata), { body })) as T;
    },
    async patch<T extends KubernetesObject>(kind: Kind, ref: ObjectRef, body: MergePatch, when: Precondition = {}) {
      // In a merge patch metadata.uid and metadata.resourceVersion are not changed but compared.
      const guarded = { ...body, metadata: { ...(body.metadata as object | undefined), ...when } };
      const contentType = 'application/merge-patch+json';
      return (await call('PATCH', objectPath(kind, ref), describeRef(kind, ref), { body: guarded, contentType })) as T;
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
      return evictionOf(() => call('POST', `${objectPath(kinds.pod, ref)}/eviction`, target, { body }));
    },
    exec: (input) => execInPod(config, cluster, input),
    connect: (input) => connectToPod(config, cluster, input),
  };
  return { port, bulk: bulkWrites({ cluster, send, settled }) };
}

function wholeLines(text: string): string {
  return text.slice(0, text.lastIndexOf('\n') + 1);
}

/** One event a line. The server ends a watch after its time, so that its reply is whole. */
function watched(text: string): Watched {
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

/** Runs a command. A connection that ends without a status, at its time limit or before, leaves the outcome `unknown`. */
async function execInPod(config: KubeConfig, cluster: string, input: ExecInput): Promise<ExecOutcome> {
  const stdout = new OutputBuffer();
  const stderr = new OutputBuffer();
  const limit = AbortSignal.timeout(input.limitSeconds * 1000);
  const stop = input.signal === undefined ? limit : AbortSignal.any([limit, input.signal]);
  let status: V1Status | null = null;
  let ended = 'the connection ended without a status';
  try {
    const socket = await new Exec(config).exec(
      input.namespace,
      input.pod,
      input.container ?? '',
      [...input.command],
      stdout,
      stderr,
      null,
      false,
      (told) => {
        status = told;
      },
    );
    await new Promise<void>((resolve) => {
      const abort = () => {
        ended = `no status within ${input.limitSeconds} s`;
        socket.terminate();
        resolve();
      };
      socket.onclose = () => resolve();
      socket.onerror = (event: { message: string }) => {
        ended = vendorWords(event.message);
        resolve();
      };
      if (status !== null || socket.readyState === socket.CLOSED) resolve();
      else if (stop.aborted) abort();
      else stop.addEventListener('abort', abort, { once: true });
    });
  } catch (error) {
    const refused = error as { message?: string; error?: unknown };
    const about: KubernetesCall = { cluster, method: 'EXEC', target: `Pod ${input.namespace}/${input.pod}` };
    throw translateConnection(refused.error ?? new Error(refused.message ?? 'no connection'), about);
  }
  input.signal?.throwIfAborted();
  return { ...judgeExec(status, ended), stdout: stdout.text(), stderr: stderr.text() };
}

/** Ends when the pod's side ends; fails with the kubelet's words where nobody listens. */
async function connectToPod(config: KubeConfig, cluster: string, input: ConnectInput): Promise<Duplex> {
  const { namespace, pod, port } = input;
  const [received, errors, sent] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const about: KubernetesCall = { cluster, method: 'CONNECT', target: `Pod ${namespace}/${pod} port ${port}` };
  try {
    const socket = await new PortForward(config).portForward(namespace, pod, [port], received, errors, sent);
    if (!('on' in socket)) throw new Error('no connection');
    const connection = Duplex.from({ readable: received, writable: sent });
    errors.once('data', (words: Buffer) => connection.destroy(new Error(vendorWords(words.toString()))));
    socket.on('close', () => received.end());
    connection.once('close', () => socket.terminate());
    return connection;
  } catch (error) {
    const refused = error as { message?: string; error?: unknown };
    throw translateConnection(refused.error ?? new Error(refused.message ?? 'no connection'), about);
  }
}
