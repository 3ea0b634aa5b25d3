import type { Client } from '@temporalio/client';
import { loadSettings, type Settings } from '../../config/settings.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { connectClient } from '../../temporal/client.ts';
import { afterDenial, denialOf } from '../../temporal/denial.ts';
import { ClientError } from '../client-error.ts';
import { Recoveries } from '../recoveries.ts';
import { Schedules } from '../schedules/schedules.ts';

export interface Session {
  readonly settings: Settings;
  readonly client: Client;
  readonly recoveries: Recoveries;
  readonly schedules: Schedules;
}

/** Connects, does `work`, and closes the connection whatever came of it. */
export async function withSession<T>(work: (session: Session) => Promise<T>, given?: Settings): Promise<T> {
  const session = await openSession(given ?? loadSettings());
  try {
    return await work(session);
  } finally {
    await session.close();
  }
}

/** Throws `unreachable` when Temporal does not answer within `timeoutMs`, and `not-allowed` when it refuses the caller. */
export async function openSession(
  settings: Settings,
  timeoutMs?: number,
): Promise<Session & { close(): Promise<void> }> {
  const { temporal } = settings.inventory;
  const connected = await connectClient(settings, timeoutMs).catch((cause: unknown) => {
    throw cause instanceof RekindleError ? cause : unconnected(temporal.address, cause as NodeJS.ErrnoException);
  });
  return {
    settings,
    client: connected.client,
    recoveries: new Recoveries(connected.client, temporal),
    schedules: new Schedules(connected.client, temporal),
    close: connected.close,
  };
}

function unconnected(address: string, cause: NodeJS.ErrnoException): ClientError {
  // The files that the connection needs are read before anything is sent.
  if (cause.syscall === 'open' || cause.syscall === 'read') {
    const message = `a file that temporal.tls or temporal.apiKeyFile of the inventory names: ${cause.message}. Correct the path.`;
    return new ClientError('not-allowed', message, { cause });
  }
  const denial = denialOf(cause);
  if (denial !== null)
    return new ClientError('not-allowed', `Temporal at ${address} does not allow it (${denial}). ${afterDenial}`, {
      cause,
    });
  const message =
    `Temporal does not answer at ${address}: ${cause.message}. ` +
    'Start it (`npm run sandbox -- up` for the sandbox) or set TEMPORAL_ADDRESS; `rekindle doctor` shows more.';
  return new ClientError('unreachable', message, { cause });
}
