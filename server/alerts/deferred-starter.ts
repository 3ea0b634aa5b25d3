import { setTimeout as sleep } from 'node:timers/promises';
import { ClientError } from '../../client/recoveries/client-error.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { StartOnce } from '../api/start-once.ts';
import { alertKeyOwner, findLastRun, findStartBlocker, withAlertAccount } from './alert-starts.ts';
import type { DeferredStart, DeferredStarts } from './deferred-starts.ts';
import type { AlertStartRequest } from './match-alert.ts';

const pollIntervalMs = 5_000;

export interface DeferredStarterParts {
  readonly deferred: DeferredStarts;
  readonly recoveries: Pick<Recoveries, 'asking' | 'describe'>;
  readonly starts: Pick<StartOnce, 'start'>;
  onStarted(start: AlertStartRequest, recordId: string): void;
  /** Called once for a problem, not at every poll. */
  onProblem(message: string): void;
  now(): number;
}

interface Startable {
  readonly deferred: DeferredStart;
  readonly start: AlertStartRequest;
  readonly authenticated: boolean;
}

/**
 * Starts deferred recoveries when their target is free. Every server runs one, and `StartOnce` makes each record start one run. A server
 * does this and not a workflow, because only a server can sign for the requester, and that signature is valid for a few minutes.
 */
export class DeferredStarter {
  readonly #parts: DeferredStarterParts;
  #reported: ReadonlySet<string> = new Set();

  constructor(parts: DeferredStarterParts) {
    this.#parts = parts;
  }

  /** Polls until `signal` is aborted. Never throws. */
  async run(signal: AbortSignal): Promise<void> {
    while (await sleep(pollIntervalMs, true, { signal }).catch(() => false)) await this.startDue(signal);
  }

  /** One pass. A record that fails stays pending, and does not affect the others. */
  async startDue(signal?: AbortSignal): Promise<void> {
    const { deferred: store, recoveries, onProblem } = this.#parts;
    const problems = new Set<string>();
    const pending = await recoveries
      .asking('list deferred starts', 'deferred-start', () => store.list())
      .catch((error: Error) => {
        problems.add(`deferred starts cannot be listed: ${error.message}`);
        return [];
      });
    const groups = new Map<string, Startable[]>();
    for (const deferred of pending) {
      const resolution = store.resolve(deferred);
      if (resolution.start === null) {
        problems.add(
          `${deferred.id} cannot be started: ${resolution.problem}. To discard it: temporal workflow terminate --workflow-id ${deferred.id}`,
        );
        continue;
      }
      const { start, authenticated } = resolution;
      // An unsigned record must not take the place of a signed one.
      const key = `${authenticated} ${start.work}`;
      groups.set(key, [...(groups.get(key) ?? []), { deferred, start, authenticated }]);
    }
    for (const group of groups.values()) {
      if (signal?.aborted) break;
      await this.#startGroup(group).catch((error: Error) => {
        problems.add(`the deferred start of ${group[0]?.start.workflowId} failed and is retried: ${error.message}`);
      });
    }
    for (const problem of problems) if (!this.#reported.has(problem)) onProblem(problem);
    this.#reported = problems;
  }

  /** The run of the newest record starts after every event of the group, so it covers all of them. */
  async #startGroup(group: readonly Startable[]): Promise<void> {
    const { deferred: store, recoveries, starts, onStarted, now } = this.#parts;
    const newest = group.at(-1);
    if (newest === undefined) return;
    const { deferred, start, authenticated } = newest;
    const cooldownMs = Math.min(...group.map((one) => one.start.cooldownMs));
    if (findStartBlocker(await findLastRun(recoveries, start.workflowId), cooldownMs, now()) !== null) return;
    if ((await store.findPending(deferred.id))?.runId !== deferred.runId) return;
    try {
      // The signature covers the id, so a copy of a closed record has the same key and starts nothing.
      const key = `${deferred.id} ${start.key}`;
      const { runId, repeated } = await starts.start(
        alertKeyOwner,
        key,
        start.scenario,
        withAlertAccount(start.input),
        {
          authenticated,
        },
      );
      if (!repeated) onStarted(start, deferred.id);
      // Oldest first: after a crash the newest record remains, and its key prevents a second run.
      for (const one of group) await store.close(one.deferred, `started ${runId}`);
    } catch (error) {
      if (!(error instanceof ClientError && error.code === 'already-running')) throw error;
    }
  }
}
