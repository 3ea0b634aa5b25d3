import { Client, Connection } from '@temporalio/client';
import type { Settings } from '../config/settings.ts';
import { ClosableCalls } from './closable-calls.ts';
import { connectionOptions } from './connection-options.ts';
import { createDataConverter } from './data-converter.ts';
import { forClient } from './proxy-options.ts';

export interface TemporalClient {
  readonly client: Client;
  readonly connection: Connection;
  /** Also ends the calls that are still pending: each of them rejects. */
  close(): Promise<void>;
}

/** A client that reads and writes what the worker does. Fails when Temporal does not answer within `timeoutMs`. */
export async function connectClient(settings: Settings, timeoutMs = 10_000): Promise<TemporalClient> {
  const { temporal } = settings.inventory;
  // Before the connection, which nobody would close if the keys cannot be used.
  const dataConverter = createDataConverter(settings.codecKeyFile, 'client');
  const calls = new ClosableCalls();
  const connection = Connection.lazy({
    ...forClient(connectionOptions(temporal)),
    connectTimeout: timeoutMs,
    interceptors: [calls.interceptor],
  });
  const close = (): Promise<void> => {
    calls.close();
    return connection.close();
  };
  try {
    await connection.ensureConnected();
  } catch (error) {
    await close();
    throw error;
  }
  const client = new Client({
    connection,
    namespace: temporal.namespace,
    dataConverter,
  });
  return { client, connection, close };
}
