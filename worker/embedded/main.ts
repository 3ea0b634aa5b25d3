/**
 * The embedded mode of `rekindle run`: a local Temporal server and a worker that live as long as the command. State is
 * kept on disk, so the next command resumes.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { NotificationActivities } from '../../activities/notifications/contract.ts';
import type { Settings } from '../../config/settings.ts';
import { localHeartbeat } from '../../contracts/heartbeat.ts';
import { checkFormatVersion, formats } from '../../errors/formats.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { createLogger } from '../logger.ts';
import { createOrchestrator } from '../orchestrator.ts';
import { installRuntime } from '../runtime.ts';
import { createAllActivities, type WiringOptions } from '../wiring.ts';
import { findTemporalCli } from './program.ts';
import { startServer } from './server.ts';

export interface Embedded {
  /** The given settings, pointing at the embedded Temporal. */
  readonly settings: Settings;
  /** Starts the worker, which continues all unfinished recoveries. */
  work(): Promise<void>;
  /** Resolves when the worker stops, including on a signal, and rejects if it fails. Null before `work`. */
  readonly worked: Promise<void> | null;
  /** Lets running activities finish, then stops the worker and Temporal. */
  close(): Promise<void>;
}

/**
 * Each inventory has its own database, because two inventories may use one name for different clusters. Throws
 * `precondition-unmet` if another command holds it, or if the Temporal CLI is unavailable.
 */
export async function openEmbedded(
  given: Settings,
  report: (line: string) => void,
  options: WiringOptions = {},
): Promise<Embedded> {
  const { environment, inventory } = given;
  const name = createHash('sha256').update(environment.inventoryPath).digest('hex').slice(0, 12);
  const folder = join(environment.stateFolder, name);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  ensureStateFormat(folder);
  const release = await lockDirectory(folder);
  if (release === null) {
    const message = `another \`rekindle run\` is using ${environment.inventoryPath}: wait for it to finish, or use a Temporal service for concurrent recoveries`;
    throw new RekindleError('precondition-unmet', message);
  }
  const logger = createLogger(environment.logLevel, join(folder, 'worker.log'));
  installRuntime(logger, environment.metricsAddress);
  const server = await startServer(await findTemporalCli(environment.cacheFolder, report), folder);
  const { taskQueue } = inventory.temporal;
  const temporal = { address: server.address, namespace: 'default', taskQueue, ...localHeartbeat };
  // The console does not know these recoveries, so notifications must not link to it.
  const notifications = inventory.notifications && { ...inventory.notifications, consoleUrl: undefined };
  // A scan would end with the command.
  const clusters = Object.fromEntries(
    Object.entries(inventory.clusters).map(([key, cluster]) => [key, { ...cluster, fullScanAfterRecovery: false }]),
  );
  const settings: Settings = { ...given, inventory: { ...inventory, clusters, temporal, notifications } };
  let shutdown = () => {};
  let worked: Promise<void> | null = null;
  return {
    settings,
    get worked() {
      return worked;
    },
    async work() {
      const orchestrator = await createOrchestrator({
        settings,
        logger,
        activities: (...args) => withLocalAdvice(createAllActivities(...args, options)),
      });
      shutdown = () => orchestrator.shutdown();
      worked = orchestrator.run();
    },
    async close() {
      shutdown();
      await worked?.catch(() => {});
      await server.stop();
      release();
    },
  };
}

/**
 * Locks a directory with a Unix socket, which is released however the process ends. Returns the unlock function, or
 * null if another process holds the lock.
 */
export async function lockDirectory(folder: string): Promise<(() => void) | null> {
  const path = getLockPath(folder);
  for (;;) {
    const server = await listen(path);
    if (server !== null) return () => server.close();
    if (await isListening(path)) return null;
    rmSync(path, { force: true }); // left by a process that was killed
  }
}

/** The path of a Unix socket has at most 103 bytes on macOS and 107 on Linux. A longer one fails or is truncated. */
function getLockPath(folder: string): string {
  const path = join(folder, 'held');
  if (Buffer.byteLength(path) <= (process.platform === 'linux' ? 107 : 103)) return path;
  return `/tmp/rekindle-${createHash('sha256').update(realpathSync(folder)).digest('hex').slice(0, 24)}.lock`;
}

function listen(path: string): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' ? resolve(null) : reject(error),
    );
    server.listen(path, () => resolve(server.unref()));
  });
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/** `rekindle approve` and `rekindle decide` cannot reach the Temporal of `rekindle run`. Its notifications name the machine instead. */
export function withLocalAdvice(activities: object): NotificationActivities {
  const all = activities as NotificationActivities;
  const advice = `answer in the terminal of \`rekindle run\` on ${hostname()}`;
  return {
    ...all,
    sendNotification({ notice, ...request }) {
      const lines = notice.lines.map((line) => line.replace(/rekindle (?:approve|decide) .*$/, advice));
      return all.sendNotification({ ...request, notice: { ...notice, lines } });
    },
  };
}

/**
 * Checks the version of the state directory of `rekindle run`, and records it if the directory has none.
 * @throws RekindleError `format-unsupported`
 */
export function ensureStateFormat(folder: string): void {
  const file = join(folder, 'format-version');
  // The file is empty if the process was killed while writing it.
  const stored = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  if (stored === '') writeFileSync(file, `${formats['run-state'].current}\n`);
  else checkFormatVersion('run-state', file, stored);
}
