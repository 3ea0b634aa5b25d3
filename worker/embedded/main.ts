import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Settings } from '../../config/settings.ts';
import { localHeartbeat } from '../../contracts/heartbeat.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { createLogger } from '../logger.ts';
import { createOrchestrator } from '../orchestrator.ts';
import { installRuntime } from '../runtime.ts';
import { createAllActivities } from '../wiring.ts';
import { holdFolder } from './exclusive.ts';
import { withLocalAdvice } from './notices.ts';
import { temporalProgram } from './program.ts';
import { startServer } from './server.ts';
import { ensureStateFormat } from './state-format.ts';

/** Temporal and a worker in this process, for one command. */
export interface Embedded {
  /** Those that were given, with the Temporal of this process. */
  readonly settings: Settings;
  /** Has the recoveries go on that were begun here. */
  work(): Promise<void>;
  /** Resolves when the worker has ended, also because of Ctrl-C or SIGTERM; rejects when it broke. Null before `work`. */
  readonly worked: Promise<void> | null;
  /** Lets running activities end, then ends the worker and Temporal. */
  close(): Promise<void>;
}

/**
 * Opens the Temporal whose file lies in the user's state folder, one for each inventory: recoveries that were begun there by another inventory
 * may mean other clusters by the same names. Throws `precondition-unmet` when another command has it open, or there is no program for it.
 */
export async function openEmbedded(given: Settings, report: (line: string) => void): Promise<Embedded> {
  const { environment, inventory } = given;
  const name = createHash('sha256').update(environment.inventoryPath).digest('hex').slice(0, 12);
  const folder = join(environment.stateFolder, name);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  ensureStateFormat(folder);
  const release = await holdFolder(folder);
  if (release === null) {
    const message = `another \`rekindle run\` is at work for ${environment.inventoryPath}: wait for its end, or use a Temporal server for several at once`;
    throw new RekindleError('precondition-unmet', message);
  }
  const logger = createLogger(environment.logLevel, join(folder, 'worker.log'));
  installRuntime(logger, environment.metricsAddress);
  const server = await startServer(await temporalProgram(environment.cacheFolder, report), folder);
  const { taskQueue } = inventory.temporal;
  const temporal = { address: server.address, namespace: 'default', taskQueue, ...localHeartbeat };
  // The console does not know these recoveries, so notifications must not link to it.
  const notifications = inventory.notifications && { ...inventory.notifications, consoleUrl: undefined };
  const settings: Settings = { ...given, inventory: { ...inventory, temporal, notifications } };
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
        activities: (...args) => withLocalAdvice(createAllActivities(...args)),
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
