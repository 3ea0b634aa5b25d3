import { setFlagsFromString } from 'node:v8';
import { makeTelemetryFilterString, Runtime } from '@temporalio/worker';
import { type Logger, temporalLogger } from './logger.ts';

/**
 * Sets up the process for workers; once, before the first connection. `shutdownSignals` then shut every worker of the process
 * down gracefully. `metricsAddress` (`host:port`) answers Prometheus at `/metrics`.
 */
export function installRuntime(
  logger: Logger,
  metricsAddress: string | null,
  shutdownSignals: NodeJS.Signals[] = ['SIGTERM', 'SIGINT'],
): void {
  // On a large machine V8 lets the heap grow to four times what is alive before it collects; after a large plan that is most of a worker's memory.
  setFlagsFromString('--heap-growing-percent=30');
  Runtime.install({
    logger: temporalLogger(logger),
    shutdownSignals,
    telemetryOptions: {
      logging: { forward: {}, filter: makeTelemetryFilterString({ core: 'WARN', other: 'ERROR' }) },
      ...(metricsAddress !== null && {
        metrics: {
          prometheus: { bindAddress: metricsAddress, countersTotalSuffix: true, useSecondsForDurations: true },
        },
      }),
    },
  });
}
