/** Connects a command to its recoveries. The inventory's schema and the clients load on first use, so that help stays quick. */
import { readEnvironment } from '../../config/environment/environment.ts';
import { readRemoteServer } from '../../config/environment/server-environment.ts';
import type { Settings } from '../../config/settings.ts';
import type { DeferredSummary } from '../../server/alerts/deferred-starts.ts';
import type { HistorySource, RecoverySource, Steerer } from '../recoveries/recovery-source.ts';
import { UsageError } from './output.ts';

export interface RecoveryBackend {
  readonly recoveries: RecoverySource;
  readonly history: HistorySource;
  readonly steering: Steerer;
  listDeferred(): Promise<readonly DeferredSummary[]>;
}

/** Runs `work` against `rekindle server` if one is configured, otherwise directly against Temporal. */
export async function withRecoveries<T>(work: (reached: RecoveryBackend) => Promise<T>, given?: Settings): Promise<T> {
  const server = readRemoteServer();
  if (server === null) {
    const [{ withSession }, { Steering }] = await Promise.all([
      import('../session.ts'),
      import('../recoveries/steering.ts'),
    ]);
    return withSession(({ recoveries, history, settings }) => {
      const listDeferred = async (): Promise<DeferredSummary[]> => {
        const { listDeferredStarts, summarizeDeferredStart } = await import('../../server/alerts/deferred-starts.ts');
        return (await listDeferredStarts(recoveries, settings.inventory)).map(summarizeDeferredStart);
      };
      return work({ recoveries, history, steering: new Steering(recoveries), listDeferred });
    }, given);
  }
  const { ServerClient } = await import('../remote/server-client.ts');
  const { RemoteRecoveries, RemoteSteering } = await import('../remote/remote-recoveries.ts');
  const client = new ServerClient(server);
  const recoveries = new RemoteRecoveries(client);
  const listDeferred = async () =>
    (await client.json<{ deferredStarts: DeferredSummary[] }>('/v1/deferred-starts')).deferredStarts;
  return work({ recoveries, history: recoveries, steering: new RemoteSteering(client), listDeferred });
}

/** With a server, no local inventory is needed. */
export async function loadLocalSettings(): Promise<Settings | undefined> {
  return readRemoteServer() === null ? (await import('../../config/settings.ts')).loadSettings() : undefined;
}

/** For commands that only read. Without a server they also work while Temporal is unreachable. */
export async function withHistory<T>(work: (history: HistorySource) => Promise<T>, given?: Settings): Promise<T> {
  const settings = readRemoteServer() === null ? (given ?? (await loadLocalSettings())) : undefined;
  if (settings === undefined) return withRecoveries(({ history }) => work(history));
  return (await import('../session.ts')).withLocalHistory(work, settings);
}

/** `--actor`, else REKINDLE_ACTOR, else user@host. */
export function actorOf(option: string | undefined): string {
  return requester(option, readEnvironment().actor).requestedBy;
}

/**
 * The requester of a start. `actor` is set only if `--actor` was given, so that a conflict with the input is detected.
 */
export function requester(option: string | undefined, otherwise: string): { requestedBy: string; actor?: string } {
  if (option === undefined) return { requestedBy: otherwise };
  const actor = option.trim();
  if (actor === '') throw new UsageError('--actor: got an empty string, expected a name such as jo@example.com.');
  return { requestedBy: actor, actor };
}
