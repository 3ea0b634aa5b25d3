import { setFlagsFromString } from 'node:v8';
import { makeTelemetryFilterString, Runtime } from '@temporalio/worker';
import { type Logger, temporalLogger } from './logger.ts';

/**
 * Call once, before the first connection. `shutdownSignals` stop every worker gracefully. `metricsAddress`
 * (`host:port`) serves `/metrics`.
 */
export function installRuntime(
  logger: Logger,
  metricsAddress: string | null,
  shutdownSignals: NodeJS.Signals[] = ['SIGTERM', 'SIGINT'],
): void {
  // On a large machine, V8 lets the heap grow to four times its live size, which would dominate memory use after a
  // large plan.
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
