/**
 * `rekindle server`: the HTTP API, the alert webhooks and the web console. The codec server for the Temporal UI, in
 * `codec/`, is a separate process that shares the code in `auth/`.
 */

import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { LostVolumesClient } from '../client/readiness/lost-volumes.ts';
import { ReadinessClient } from '../client/readiness/readiness.ts';
import { BackupsClient } from '../client/readiness/restore-points.ts';
import { readActorSigner } from '../client/recoveries/actor-signer.ts';
import { Steering } from '../client/recoveries/steering.ts';
import type { Session } from '../client/session.ts';
import type { ServerEnvironment } from '../config/environment/server-environment.ts';
import { readKeyFile } from '../config/keys/key-file.ts';
import { inventoryDigest } from '../config/load.ts';
import { RekindleError } from '../errors/rekindle-error.ts';
import { vendorMessage } from '../lib/vendor-message.ts';
import { AlertStarts } from './alerts/alert-starts.ts';
import { DeferredStarter } from './alerts/deferred-starter.ts';
import { DeferredStarts } from './alerts/deferred-starts.ts';
import { validateAlertRules } from './alerts/rules.ts';
import { Metrics } from './api/metrics.ts';
import { ProgressCache } from './api/progress-cache.ts';
import { ReportCache } from './api/report-cache.ts';
import { SerialBackupScans } from './api/serial-backup-scans.ts';
import { StartOnce } from './api/start-once.ts';
import { StatusMetrics } from './api/status-metrics.ts';
import { StoredReadiness } from './api/stored-readiness.ts';
import { createGracefulShutdown, createServer } from './app.ts';
import { Authenticator } from './auth/access.ts';
import { type AuditEntry, AuditLog } from './auth/audit-log.ts';
import { OidcVerifier } from './auth/identity.ts';
import type { LoginLink } from './auth/login-link.ts';
import { ProviderLogin } from './auth/provider-login.ts';
import { Sessions } from './auth/sessions.ts';
import { readTls, type TlsFiles } from './auth/tls.ts';
import { isLoopback } from './codec/listening.ts';

export interface ServerOptions {
  readonly tls: TlsFiles | null;
  /** A proxy terminates TLS, and only that proxy can reach this server. */
  readonly behindProxy: boolean;
  /** Ignored unless the server listens on loopback without a proxy. */
  readonly loginLink?: LoginLink;
}

export interface RunningServer {
  readonly url: string;
  /** Stops accepting requests, ends the event streams and lets requests in flight finish. */
  close(): Promise<void>;
}

/** Per caller: 50 requests a second on average, with room for bursts. */
const rateLimit = { max: 200, timeWindow: 4_000 };

/** Starts the server. Throws if the configuration would expose tokens, or if no caller could authenticate. */
export async function startServer(
  { settings, client, recoveries, history, schedules }: Session,
  environment: ServerEnvironment,
  { tls, behindProxy, loginLink }: ServerOptions,
): Promise<RunningServer> {
  const { address, tokensFile, identityProvider, auditFile } = environment;
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon).replace(/^\[|\]$/g, '');
  if (!isLoopback(host) && tls === null && !behindProxy) {
    throw createPreconditionError(
      `${host} is not a loopback address, so tokens would cross the network unencrypted: pass --tls-cert and --tls-key, or --behind-proxy`,
    );
  }
  if (tokensFile === null && identityProvider === null) {
    throw createPreconditionError(
      'no authentication is configured: set REKINDLE_API_TOKENS to a token file, or set REKINDLE_OIDC_ISSUER and the related variables',
    );
  }
  const { inventory } = settings;
  const { inventoryPath } = settings.environment;
  const alertRules = validateAlertRules(inventory);
  const signer =
    environment.actorKeyFile === null
      ? null
      : readActorSigner(environment.actorKeyFile, inventory.server?.actorKeys ?? []);
  const starts = new StartOnce(client, recoveries, signer);
  const deferredStarts = new DeferredStarts(client, recoveries, inventory, alertRules, signer);
  const identity = identityProvider === null ? null : new OidcVerifier(identityProvider);
  const access = new Authenticator(tokensFile, identity, (message) => log({ level: 'error', message }));
  const served = tls === null ? null : readTls(tls);
  if (access.knowsCertificates && !tls?.clientCaFile) {
    throw createPreconditionError(
      `${tokensFile} lists client certificates, but no CA is configured to verify them: pass --client-ca`,
    );
  }
  const login = identityProvider?.login ?? null;
  const { consoleUrl } = inventory.notifications ?? {};
  if (login !== null && consoleUrl === undefined && !isLoopback(host)) {
    throw createPreconditionError(
      'OIDC login needs a redirect URL: set notifications.consoleUrl in the inventory to the address of this server',
    );
  }
  let url = '';
  const auditLog = new AuditLog(auditFile);
  const closing = new AbortController();
  const readiness = new ReadinessClient(client, settings.inventory.temporal, recoveries, history);
  const keyFiles = { codec: settings.codecKeyFile, actor: environment.actorKeyFile, tokens: tokensFile };
  const standing = new StatusMetrics({
    ...{ inventory, recoveries, schedules, readiness },
    lostVolumes: new LostVolumesClient(client, inventory.temporal, recoveries),
    certificateEnds: served === null ? null : Date.parse(new X509Certificate(served.cert).validTo) / 1000,
    keysChanged: () => readModificationTimes(keyFiles),
  });
  const server = createServer({
    api: {
      inventory,
      inventorySha256: inventoryDigest(inventoryPath),
      recoveries,
      history,
      schedules,
      steering: new Steering(recoveries, signer),
      starts,
      alertRules,
      alertStarts: new AlertStarts(recoveries, starts, deferredStarts),
      deferredStarts,
      looks: new ProgressCache(recoveries),
      historyLooks: new ProgressCache(history),
      endedReports: new ReportCache(history),
      readiness,
      storedReadiness: new StoredReadiness(recoveries),
      backups: new SerialBackupScans(new BackupsClient(client, settings.inventory.temporal, recoveries, history)),
      standing,
      metrics: new Metrics(),
      closing: closing.signal,
    },
    access,
    rateLimit,
    sessions: new Sessions(
      settings.codecKeyFile === null ? null : readKeyFile(settings.codecKeyFile),
      // Lax, so that a link in a notification opens the recovery and not the login page.
      { name: 'rekindle', secure: tls !== null || behindProxy, sameSite: 'lax' },
    ),
    provider:
      identityProvider === null || login === null
        ? null
        : new ProviderLogin(identityProvider, login, () => consoleUrl ?? url),
    ...(loginLink !== undefined && isLoopback(host) && !behindProxy && { loginLink }),
    uiAddress: (workflowId) => uiAddress(settings, workflowId),
    proxies: behindProxy ? 1 : 0,
    audit: (entry) => writeAuditEntry(auditLog, entry),
    ready: () => recoveries.temporalAnswers(),
    defect: (error, requestId) => log({ level: 'error', requestId, message: describeError(error) }),
    tls: served,
  });
  const end = createGracefulShutdown(server);
  try {
    await server.listen({ host, port: Number(address.slice(colon + 1)) });
  } catch (cause) {
    auditLog.close();
    throw createPreconditionError(
      `the server cannot listen at ${address} (${(cause as NodeJS.ErrnoException).code ?? 'unknown reason'})`,
    );
  }
  const { port } = server.server.address() as AddressInfo;
  url = `${tls === null ? 'http' : 'https'}://${address.slice(0, colon)}:${port}`;
  const starter = new DeferredStarter({
    deferred: deferredStarts,
    recoveries,
    starts,
    onStarted: ({ workflowId, input }, recordId) =>
      writeAuditEntry(auditLog, {
        ...{ requestId: recordId, actor: input.requestedBy ?? null, issuer: null, role: null, address: '' },
        ...{ action: 'startDeferred', target: workflowId, outcome: 'done', status: 202, code: null },
      }),
    onProblem: (message) => log({ level: 'error', message }),
    now: Date.now,
  });
  const polling = alertRules.length === 0 ? null : starter.run(closing.signal);
  return {
    url,
    close: async () => {
      closing.abort();
      await Promise.all([end(), polling]);
      auditLog.close();
    },
  };
}

/** Modification times in Unix seconds. Missing files are omitted. */
function readModificationTimes(files: Readonly<Record<string, string | null>>): Record<string, number> {
  const times = Object.entries(files).flatMap(([name, file]): [string, number][] => {
    const found = file === null ? undefined : statSync(file, { throwIfNoEntry: false });
    return found === undefined ? [] : [[name, Math.round(found.mtimeMs / 1000)]];
  });
  return Object.fromEntries(times);
}

/** A failed write is only logged: a full disk must not hide a completed action from the caller, or block a recovery. */
function writeAuditEntry(auditLog: AuditLog, entry: AuditEntry): void {
  try {
    auditLog.write(entry);
  } catch (error) {
    log({ level: 'error', message: `the audit log cannot be written: ${describeError(error)}`, entry });
  }
}

function log(fields: Readonly<Record<string, unknown>>): void {
  process.stderr.write(`${JSON.stringify({ time: new Date().toISOString(), ...fields })}\n`);
}

function describeError(error: unknown): string {
  return vendorMessage(error instanceof Error ? (error.stack ?? error.message) : String(error));
}

function uiAddress({ environment, inventory }: Session['settings'], workflowId: string): string | null {
  const { uiUrl } = environment;
  const path = `namespaces/${encodeURIComponent(inventory.temporal.namespace)}/workflows/${encodeURIComponent(workflowId)}`;
  return uiUrl === null ? null : `${uiUrl.replace(/\/$/, '')}/${path}`;
}

function createPreconditionError(message: string): RekindleError {
  return new RekindleError('precondition-unmet', message);
}
