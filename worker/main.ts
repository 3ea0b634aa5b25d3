/**
 * The worker processes: `rekindle worker` starts here, and the host agent in `agent.ts`. This folder connects
 * activities to real systems and to Temporal.
 */

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { loadSettings, type Settings } from '../config/settings.ts';
import { formatWarning, redirectWarnings } from '../config/warnings.ts';
import { createLogger } from './logger.ts';
import { createOrchestrator, type OrchestratorOptions } from './orchestrator.ts';
import { reloadOnChange } from './reload-inventory.ts';
import { installRuntime } from './runtime.ts';
import { createAllActivities } from './wiring.ts';

/** The command line gives `clusters`; the rest is for test harnesses. */
export type WorkerOverrides = Partial<Pick<OrchestratorOptions, 'activities' | 'interceptors' | 'clusters'>>;

/**
 * `rekindle worker`: runs until SIGTERM or SIGINT, then lets running activities finish. Throws ConfigError, EnvironmentError or
 * RekindleError when it cannot start.
 */
export async function runWorker(settings: Settings = loadSettings(), overrides: WorkerOverrides = {}): Promise<void> {
  const { environment } = settings;
  const logger = createLogger(environment.logLevel);
  redirectWarnings((warning) => logger.warn(formatWarning(warning)));
  installRuntime(logger, environment.metricsAddress);
  const interrupted = new AbortController();
  const interrupt = () => interrupted.abort(new Error('interrupted before Temporal was reached'));
  process.once('SIGTERM', interrupt).once('SIGINT', interrupt);
  const orchestrator = await createOrchestrator({
    settings,
    logger,
    activities: (first, temporal) => reloadOnChange(first, (current) => createAllActivities(current, temporal), logger),
    signal: interrupted.signal,
    ...overrides,
  });
  const health =
    environment.healthAddress === null
      ? null
      : await startHealthServer(environment.healthAddress, orchestrator.isRunning);
  try {
    await orchestrator.run();
  } finally {
    health?.close();
  }
}

/** `/healthz` returns 200 while the process is alive, `/readyz` only while the worker polls for tasks. */
async function startHealthServer(address: string, ready: () => boolean): Promise<{ url: string; close(): void }> {
  const server: Server = createServer((request, response) => {
    const ok = request.url === '/healthz' || (request.url === '/readyz' && ready());
    const known = request.url === '/healthz' || request.url === '/readyz';
    response.writeHead(ok ? 200 : known ? 503 : 404, { 'content-type': 'text/plain' });
    response.end(ok ? 'ok\n' : known ? 'not ready\n' : 'not found\n');
  });
  const colon = address.lastIndexOf(':');
  const host = address.slice(0, colon).replace(/^\[|\]$/g, '');
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(Number(address.slice(colon + 1)), host, resolve);
  });
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://${host}:${port}`,
    close: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}
