import type { Client } from '@temporalio/client';
import { loadSettings, type Settings } from '../config/settings.ts';
import { RekindleError } from '../errors/rekindle-error.ts';
import { connectClient } from '../temporal/client.ts';
import { denialAdvice, findDenialMessage } from '../temporal/connection-options.ts';
import { ClientError } from './recoveries/client-error.ts';
import { Recoveries } from './recoveries/recoveries.ts';
import { RecoveryHistory } from './reports/recovery-history.ts';
import { ReportArchive } from './reports/report-archive.ts';
import { Schedules } from './schedules/schedules.ts';

export interface Session {
  readonly settings: Settings;
  readonly client: Client;
  readonly recoveries: Recoveries;
  readonly history: RecoveryHistory;
  readonly schedules: Schedules;
}

/** Connects, runs `work` and always closes the connection. */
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
    throw cause instanceof RekindleError
      ? cause
      : createConnectionError(temporal.address, cause as NodeJS.ErrnoException);
  });
  const recoveries = new Recoveries(connected.client, temporal);
  const archive = archiveOf(settings);
  return {
    settings,
    client: connected.client,
    recoveries,
    history: new RecoveryHistory(recoveries, archive),
    schedules: new Schedules(connected.client, temporal),
    close: async () => {
      await archive.close();
      await connected.close();
    },
  };
}

/** Like `withSession`, but also works while Temporal is unreachable: `work` then gets only the reports in the bucket. */
export async function withLocalHistory<T>(
  work: (history: RecoveryHistory) => Promise<T>,
  settings: Settings,
): Promise<T> {
  const session = await openSession(settings).catch((error: unknown) => {
    if (!(error instanceof ClientError && error.code === 'unreachable')) throw error;
    const fail = (): Promise<never> => Promise.reject(error);
    const temporal = { list: fail, describe: fail, progress: fail, result: fail };
    const archive = archiveOf(settings);
    const history = new RecoveryHistory(
      { ...temporal, report: fail, reportMarkdown: fail, recordedReport: fail },
      archive,
    );
    return { history, close: () => archive.close() };
  });
  try {
    return await work(session.history);
  } finally {
    await session.close();
  }
}

function archiveOf(settings: Settings): ReportArchive {
  const open = async () => (await import('../worker/reports/main.ts')).openReportStore(settings);
  return new ReportArchive(open, Object.keys(settings.inventory.clusters));
}

function createConnectionError(address: string, cause: NodeJS.ErrnoException): ClientError {
  // The files that the connection needs are read before anything is sent.
  if (cause.syscall === 'open' || cause.syscall === 'read') {
    const message = `cannot read a file set in temporal.tls or temporal.apiKeyFile: ${cause.message}. Correct the path in the inventory.`;
    return new ClientError('not-allowed', message, { cause });
  }
  const denial = findDenialMessage(cause);
  if (denial !== null)
    return new ClientError('not-allowed', `Temporal at ${address} denied access (${denial}). ${denialAdvice}`, {
      cause,
    });
  const message =
    `Temporal is unreachable at ${address}: ${cause.message}. ` +
    'Start it or set TEMPORAL_ADDRESS; run `rekindle doctor` for details. To recover without Temporal, use `rekindle run`.';
  return new ClientError('unreachable', message, { cause });
}
