/**
 * Freezes this process with SIGSTOP when an attempt has finished its reads and is about to make its first change: as Temporal's confirmation
 * arrives or, if nothing asks for one, as the change is issued. It hooks Node.js and the SDK, and uses nothing of the fence.
 */
import childProcess from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import fs, { appendFileSync, writeFileSync } from 'node:fs';
import { ClientRequest } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { asyncLocalStorage, type Context } from '@temporalio/activity';
import { WorkflowClient } from '@temporalio/client';
import { type FrozenAttempt, settledFile, staleChangesFile, staleUserAgent } from './freeze-marker.ts';

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** Calls `before` at the start of each call of the method. */
function hook(owner: object, method: string, before: (self: unknown, args: unknown[]) => void): void {
  const methods = owner as Record<string, AnyFunction>;
  const original = methods[method];
  methods[method] = function (...args) {
    before(this, args);
    return original?.apply(this, args);
  };
}

function isChange(method: string, path: string, body: unknown = ''): boolean {
  if (method === 'GET') return /\/exec\?/.test(path);
  const isAwsRead = /(^|&)(Action=(Describe|Get|List|AssumeRole)|DryRun=true)/.test(String(body).slice(0, 10_000));
  return method !== 'HEAD' && !isAwsRead && !/dryRun=All/.test(path);
}

export class Freezer {
  /** Markers by attempt. */
  readonly #armed = new WeakMap<Context, string>();
  readonly #stale = new WeakMap<Context, string>();
  readonly #hookedClients = new WeakSet<object>();
  #isRecording = false;

  constructor(isAgent: boolean) {
    hook(ClientRequest.prototype, 'end', (self, [body]) => {
      const request = self as ClientRequest;
      // Service Quotas is only read, with POST.
      if (request.hasHeader('x-amz-target') || !isChange(request.method, request.path, body)) return;
      const marker = this.#beforeChange();
      if (marker === undefined) return;
      const userAgent = `${request.getHeader('user-agent')} ${staleUserAgent(marker)}`;
      if (!request.headersSent) request.setHeader('user-agent', userAgent);
      request.once('response', () => this.#record(marker, `${request.method} ${request.path}`));
    });
    const undiciMarkers = new WeakMap<object, string>();
    type UndiciMessage = { request: { method: string; path: string } };
    subscribe('undici:request:create', (message) => {
      const { request } = message as UndiciMessage;
      const marker = isChange(request.method, request.path) ? this.#beforeChange() : undefined;
      if (marker !== undefined) undiciMarkers.set(request, marker);
    });
    subscribe('undici:client:sendHeaders', (message) => {
      const { request } = message as UndiciMessage;
      this.#record(undiciMarkers.get(request), `${request.method} ${request.path}`);
    });
    hook(WorkflowClient.prototype, 'executeUpdateWithStart', (_self, [name]) =>
      this.#record(this.#beforeChange(), `update ${name}`),
    );
    if (isAgent) this.#hookHost();
  }

  /** Runs an attempt, and freezes in it unless `marker` exists. */
  async runArmed<T>(context: Context, marker: string, attempt: () => Promise<T>): Promise<T> {
    this.#hookConfirmations(context.client.activity);
    this.#armed.set(context, marker);
    try {
      return await attempt();
    } finally {
      this.#armed.delete(context);
      if (this.#stale.has(context)) this.#quietly(() => writeFileSync(settledFile(marker), ''));
    }
  }

  /** Records the changes of another attempt too, such as one that Temporal handed to an open poll of the frozen process. */
  markStale(context: Context, marker: string): void {
    this.#stale.set(context, marker);
  }

  isStale(context: Context): boolean {
    return this.#stale.has(context);
  }

  #hookConfirmations(client: Context['client']['activity']): void {
    if (this.#hookedClients.has(client)) return;
    this.#hookedClients.add(client);
    const heartbeat = client.heartbeat.bind(client) as (...args: unknown[]) => Promise<void>;
    client.heartbeat = (...args: unknown[]) => heartbeat(...args).finally(() => void this.#beforeChange());
  }

  #hookHost(): void {
    for (const method of ['renameSync', 'rmSync', 'writeFileSync', 'copyFileSync', 'cpSync']) {
      hook(fs, method, (_self, [path]) => {
        // Each agent process has a scratch folder of its own.
        if (this.#isRecording || String(path).includes(`/${process.pid}/`)) return;
        this.#record(this.#beforeChange(), `${method} ${path}`);
      });
    }
    hook(childProcess, 'spawn', (_self, [program]) => this.#record(this.#beforeChange(), `spawn ${program}`));
    syncBuiltinESMExports();
  }

  /** Freezes if the calling attempt is armed. Returns its marker if it is stale. */
  #beforeChange(): string | undefined {
    const context = asyncLocalStorage.getStore();
    if (context === undefined) return undefined;
    const marker = this.#armed.get(context);
    this.#armed.delete(context);
    if (marker !== undefined && !fs.existsSync(marker)) {
      const { activityId, attempt } = context.info;
      const frozen: FrozenAttempt = { pid: process.pid, activityId, attempt };
      this.#quietly(() => writeFileSync(marker, JSON.stringify(frozen)));
      this.#stale.set(context, marker);
      process.kill(process.pid, 'SIGSTOP');
    }
    return this.#stale.get(context);
  }

  #record(marker: string | undefined, change: string): void {
    if (marker !== undefined) this.#quietly(() => appendFileSync(staleChangesFile(marker), `${change}\n`));
  }

  #quietly(write: () => void): void {
    this.#isRecording = true;
    try {
      write();
    } finally {
      this.#isRecording = false;
    }
  }
}
