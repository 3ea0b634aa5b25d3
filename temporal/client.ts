/**
 * Temporal plumbing shared by the client, worker and server. It covers connections, payload encryption, search
 * attributes and checks of whether a run can still be processed.
 */
import {
  Client,
  Connection,
  type ConnectionOptions,
  defaultGrpcRetryOptions,
  makeGrpcRetryInterceptor,
} from '@temporalio/client';
import type { Settings } from '../config/settings.ts';
import { connectionOptions, toClientOptions } from './connection-options.ts';
import { createDataConverter } from './data-converter.ts';

export interface TemporalClient {
  readonly client: Client;
  readonly connection: Connection;
  /** Also ends the calls that are still pending: each of them rejects. */
  close(): Promise<void>;
}

/** Connects with the same data converter as the worker. Fails if Temporal does not respond within `timeoutMs`. */
export async function connectClient(settings: Settings, timeoutMs = 10_000): Promise<TemporalClient> {
  const { temporal } = settings.inventory;
  // Load the keys first, so that a bad key file does not leak a connection.
  const dataConverter = createDataConverter(settings.codecKeyFile, 'client');
  const calls = new ClosableCalls();
  const options = toClientOptions(connectionOptions(temporal));
  const connection = Connection.lazy({
    ...options,
    // Temporal limits a page of history by its number of events, so it can exceed gRPC's default of 4 MiB.
    channelArgs: { ...options.channelArgs, 'grpc.max_receive_message_length': 128 * 1024 ** 2 },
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

// Ends the pending gRPC calls of a connection when it is closed.
// The SDK retries a failed call from a timer that `Connection.close()` does not clear. The retry then throws "Channel has been shut down"
// where no caller can catch it. A call that hangs also survives `close()`, and keeps the process alive.

type Interceptor = NonNullable<ConnectionOptions['interceptors']>[number];
type Call = ReturnType<Parameters<Interceptor>[1]>;
type Status = Parameters<ReturnType<typeof defaultGrpcRetryOptions>['delayFunction']>[1];

/** The wait before a retry, and the failure that caused it. */
interface Backoff {
  readonly delayMs: number;
  readonly status: Status;
}

/** The failure of a query that `worker/guarded-worker.ts` has refused. */
export const overtakenQuery = 'The run has received new events since this query was sent. Repeat the query.';
const maxQueryAttempts = 5;

/** The gRPC status CANCELLED. */
const cancelled = 1;

class ClosableCalls {
  readonly #cancellers = new Set<() => void>();
  readonly #policy = defaultGrpcRetryOptions();
  #closed = false;

  /** The SDK's retry interceptor with its default policy. The backoff runs in `#createAttempt`, where `close` can interrupt it. */
  readonly interceptor: Interceptor = (options, nextCall) => {
    let backoff: Backoff | null = null;
    const retrying = makeGrpcRetryInterceptor({
      retryableDecider: (attempt, status) =>
        !this.#closed &&
        (status.details === overtakenQuery
          ? attempt < maxQueryAttempts
          : this.#policy.retryableDecider(attempt, status)),
      delayFunction: (attempt, status) => {
        backoff = { delayMs: this.#policy.delayFunction(attempt, status), status };
        return 0;
      },
    });
    return retrying(options, (attemptOptions) => this.#createAttempt(() => nextCall(attemptOptions), backoff));
  };

  /** A call in flight fails with CANCELLED. A call that waits for its retry fails with its last error. */
  close(): void {
    this.#closed = true;
    for (const cancel of this.#cancellers) cancel();
  }

  /** One attempt of a call. A retry queues its operations and opens the gRPC call after the backoff. */
  #createAttempt(open: () => Call, backoff: Backoff | null): Call {
    let call = backoff === null ? open() : null;
    const queued: ((opened: Call) => void)[] = [];
    const forward = (operation: (opened: Call) => void): void => {
      if (call === null) queued.push(operation);
      else operation(call);
    };
    const openQueued = (): void => {
      call = open();
      for (const operation of queued) operation(call);
    };
    return {
      start: (metadata, listener) => {
        const timer = backoff === null ? undefined : setTimeout(openQueued, backoff.delayMs);
        const finish = (status: Status): void => {
          this.#cancellers.delete(cancel);
          listener?.onReceiveStatus?.(status);
        };
        const cancel = (): void => {
          clearTimeout(timer);
          if (call !== null) call.cancelWithStatus(cancelled, 'the connection to Temporal was closed');
          else if (backoff !== null) finish(backoff.status);
        };
        this.#cancellers.add(cancel);
        forward((opened) =>
          opened.start(metadata, {
            onReceiveMetadata: (received) => listener?.onReceiveMetadata?.(received),
            onReceiveMessage: (message) => listener?.onReceiveMessage?.(message),
            onReceiveStatus: finish,
          }),
        );
        if (this.#closed) cancel();
      },
      sendMessage: (message) => forward((opened) => opened.sendMessage(message)),
      sendMessageWithContext: (context, message) =>
        forward((opened) => opened.sendMessageWithContext(context, message)),
      startRead: () => forward((opened) => opened.startRead()),
      halfClose: () => forward((opened) => opened.halfClose()),
      cancelWithStatus: (code, details) => forward((opened) => opened.cancelWithStatus(code, details)),
      getPeer: () => call?.getPeer() ?? 'unknown',
      getAuthContext: () => call?.getAuthContext() ?? null,
    };
  }
}
