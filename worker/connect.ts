import { setTimeout as sleep } from 'node:timers/promises';
import { NativeConnection } from '@temporalio/worker';
import type { Settings } from '../config/settings.ts';
import { connectClient, type TemporalClient } from '../temporal/client.ts';
import { connectionOptions, findDenialMessage, toWorkerOptions } from '../temporal/connection-options.ts';
import type { Logger } from './logger.ts';

export interface TemporalConnections {
  readonly native: NativeConnection;
  readonly temporal: TemporalClient;
}

const firstPauseMs = 250;
const longestPauseMs = 5_000;
/** Grows to 10 s with the pause, for a slow DNS lookup, proxy and TLS handshake. */
const firstConnectTimeoutMs = 3_000;

/** Retries until Temporal answers, so a worker may start first. Rejects when `signal` is aborted. */
export async function connect(settings: Settings, logger: Logger, signal?: AbortSignal): Promise<TemporalConnections> {
  const { address, namespace } = settings.inventory.temporal;
  for (let pause = firstPauseMs; ; pause = Math.min(pause * 2, longestPauseMs)) {
    signal?.throwIfAborted();
    try {
      const temporal = await connectClient(settings, Math.max(firstConnectTimeoutMs, 2 * pause));
      try {
        await temporal.connection.workflowService.describeNamespace({ namespace });
        const native = await NativeConnection.connect(toWorkerOptions(connectionOptions(settings.inventory.temporal)));
        return { native, temporal };
      } catch (error) {
        await temporal.close();
        throw error;
      }
    } catch (error) {
      const reason = error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error);
      const denial = findDenialMessage(error);
      const what = denial === null ? 'Temporal is not ready' : 'Temporal rejected the API key or certificate';
      logger.warn({ address, namespace, reason: denial ?? reason }, `${what}; trying again in ${pause / 1000} s`);
      await sleep(pause, undefined, signal === undefined ? {} : { signal });
    }
  }
}
