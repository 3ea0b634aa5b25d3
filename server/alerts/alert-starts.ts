/**
 * Turns Alertmanager alerts and AWS events into recoveries, according to the inventory's rules. A start whose target
 * is busy is deferred until the target is free.
 */
import { ClientError } from '../../client/recoveries/client-error.ts';
import type { ListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import { serviceIssuer } from '../../contracts/recovery/actor-proof.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { reassessSignal } from '../../contracts/recovery/messages.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { StartOnce } from '../api/start-once.ts';
import { digest } from '../auth/tokens.ts';
import type { DeferredStarts } from './deferred-starts.ts';
import type { AlertStartRequest, Note } from './match-alert.ts';

/** For four-eyes approval, the requester is the alert and not a person. */
export function withAlertAccount(input: RecoveryInput): RecoveryInput {
  return { ...input, requesterAccount: { issuer: serviceIssuer, subject: 'alerts' } };
}

/**
 * `repeated`: this alert already started its recovery. `under-way`: a recovery of the target is running.
 * `cooling-down`: one ended recently.
 */
export type StartOutcome = 'started' | 'repeated' | 'under-way' | 'cooling-down';

export interface StartResult {
  readonly outcome: StartOutcome;
  /** A recovery starts without another request once the target is free. */
  readonly deferred: boolean;
}

/** The minimum time between a run and the next one for the same firing alert, where no cooldown applies. */
const reassessAfterMs = 60_000;

/** Targets processed concurrently. A disaster raises hundreds of alerts, and Alertmanager waits for the response. */
const targetConcurrency = 8;

/** How long a worker may take to confirm that it can read a note. After one timeout, the other notes of a call do not wait. */
const noteCheckMs = 2_000;

/** Owner of the idempotency keys of alerts. No API caller can have this name. */
export const alertKeyOwner = 'alerts';

/** Starts the recoveries that alerts request. It is stateless: earlier runs are read from Temporal. */
export class AlertStarts {
  readonly #recoveries: Pick<Recoveries, 'asking' | 'check' | 'describe' | 'handle'>;
  readonly #starts: Pick<StartOnce, 'start' | 'deferOnce'>;
  readonly #deferred: Pick<DeferredStarts, 'add'>;
  readonly #now: () => number;

  constructor(
    recoveries: Pick<Recoveries, 'asking' | 'check' | 'describe' | 'handle'>,
    starts: Pick<StartOnce, 'start' | 'deferOnce'>,
    deferred: Pick<DeferredStarts, 'add'>,
    now: () => number = Date.now,
  ) {
    this.#recoveries = recoveries;
    this.#starts = starts;
    this.#deferred = deferred;
    this.#now = now;
  }

  /**
   * Calls `started` for each recovery as soon as Temporal accepts it. Throws `unavailable` if a start fails; resending
   * the same alerts starts only the missing recoveries.
   */
  async bring(
    wanted: readonly AlertStartRequest[],
    started: (workflowId: string) => void,
  ): Promise<ReadonlyMap<AlertStartRequest, StartResult>> {
    const results = new Map<AlertStartRequest, StartResult>();
    await forEachConcurrently(groupByTarget(wanted), async ([workflowId, same]) => {
      const outcomes = await this.#startTarget(workflowId, same, started);
      const deferred = await this.#deferBlocked(workflowId, outcomes);
      for (const [one, outcome] of outcomes) results.set(one, { outcome, deferred: deferred.has(one) });
    });
    return results;
  }

  /** Adds a line to the timeline of each recovery that is still running. One that awaits approval assesses again. Throws `unavailable`. */
  note(notes: readonly Note[]): Promise<void> {
    let waitMs = noteCheckMs;
    return forEachConcurrently(notes, async ({ workflowId, line }) => {
      // A signal stays in the history. In an unreadable run it could also block the worker that can still continue that run.
      const check = await nullIfUnknown(this.#recoveries.check(workflowId, { waitMs, withPayload: true }));
      if (check === null || check.state === 'unreadable') return;
      if (check.state === 'inconclusive') waitMs = 0;
      await nullIfUnknown(
        this.#recoveries.asking(`note the alert in ${workflowId}`, workflowId, () =>
          this.#recoveries.handle(workflowId).signal(reassessSignal, line),
        ),
      );
    });
  }

  /** Sequential, so that an alert that was already handled cannot hide a new alert for the same target. */
  async #startTarget(
    workflowId: string,
    same: readonly AlertStartRequest[],
    started: (workflowId: string) => void,
  ): Promise<Map<AlertStartRequest, StartOutcome>> {
    const last = await findLastRun(this.#recoveries, workflowId);
    const outcomes = new Map<AlertStartRequest, StartOutcome>();
    let underWay = false;
    for (const one of same) {
      const outcome: StartOutcome = underWay
        ? 'under-way'
        : (findStartBlocker(last, one.cooldownMs, this.#now()) ?? (await this.#start(one)));
      outcomes.set(one, outcome);
      if (outcome === 'started') started(workflowId);
      underWay = outcome === 'started' || outcome === 'under-way';
    }
    if (underWay || this.#now() - (last?.closedAt?.getTime() ?? 0) < reassessAfterMs) return outcomes;
    const firing = same.filter((one) => one.signal.source === 'alertmanager' && outcomes.get(one) === 'repeated');
    // Alerts of one target can ask for different inputs. The choice varies with the last run, and is the same on every server.
    const next = firing[Number.parseInt(digest(last?.runId ?? '').slice(0, 8), 16) % firing.length];
    if (next === undefined) return outcomes;
    const outcome = await this.#start({ ...next, key: `${next.key} after ${last?.runId}` });
    outcomes.set(next, outcome);
    if (outcome === 'started') started(workflowId);
    return outcomes;
  }

  /**
   * Defers what the last run may have missed. EventBridge sends an event once, so every new event is deferred. An alert is deferred if it
   * began after that run started: an older one is assessed again when Alertmanager repeats it.
   */
  async #deferBlocked(
    workflowId: string,
    outcomes: ReadonlyMap<AlertStartRequest, StartOutcome>,
  ): Promise<Set<AlertStartRequest>> {
    const deferred = new Set<AlertStartRequest>();
    const blocked = [...outcomes].filter(([, outcome]) => outcome === 'under-way' || outcome === 'cooling-down');
    if (blocked.length === 0) return deferred;
    const last = await findLastRun(this.#recoveries, workflowId);
    if (last === null) throw new RekindleError('unavailable', `the last run of ${workflowId} was just deleted`);
    // A run that this request started covers the alerts that ask for the same work.
    const covered = [...outcomes].find(([, outcome]) => outcome === 'started')?.[0].work;
    const stored = new Set<string>();
    for (const [one] of blocked) {
      const { signal, work, key, scenario, input } = one;
      const store = async (): Promise<void> => {
        if (!stored.has(work)) await this.#deferred.add(one, last.runId);
        stored.add(work);
        deferred.add(one);
      };
      if (signal.source === 'aws') await this.#starts.deferOnce(alertKeyOwner, key, scenario, input, last.runId, store);
      else if (work !== covered && Date.parse(signal.startsAt) > last.startedAt.getTime()) await store();
    }
    return deferred;
  }

  async #start({ key, scenario, input }: AlertStartRequest): Promise<StartOutcome> {
    try {
      const { repeated } = await this.#starts.start(alertKeyOwner, key, scenario, withAlertAccount(input));
      return repeated ? 'repeated' : 'started';
    } catch (error) {
      if (error instanceof ClientError && error.code === 'already-running') return 'under-way';
      throw error;
    }
  }
}

export function findLastRun(
  recoveries: Pick<Recoveries, 'asking' | 'describe'>,
  workflowId: string,
): Promise<ListedRecovery | null> {
  return nullIfUnknown(recoveries.asking(`show ${workflowId}`, workflowId, () => recoveries.describe(workflowId)));
}

async function nullIfUnknown<T>(asked: Promise<T>): Promise<T | null> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof ClientError && error.code === 'unknown-recovery') return null;
    throw error;
  }
}

/** Runs `work` with bounded concurrency. After a failure, items in flight finish and no new item starts. */
async function forEachConcurrently<T>(all: Iterable<T>, work: (one: T) => Promise<void>): Promise<void> {
  const open = [...all].values();
  const failures: unknown[] = [];
  const worker = async () => {
    // The workers share one iterator.
    for (const one of open) {
      await work(one).catch((error: unknown) => failures.push(error));
      if (failures.length > 0) return;
    }
  };
  await Promise.all(Array.from({ length: targetConcurrency }, worker));
  if (failures.length > 0) throw toRetryableError(failures[0]);
}

function groupByTarget(wanted: readonly AlertStartRequest[]): Map<string, AlertStartRequest[]> {
  const targets = new Map<string, AlertStartRequest[]>();
  for (const one of wanted) {
    const same = targets.get(one.workflowId);
    if (same === undefined) targets.set(one.workflowId, [one]);
    else same.push(one);
  }
  return targets;
}

/**
 * These results start no cooldown: an event can arrive before the cluster shows the damage, and the next alert must
 * not be blocked.
 */
const resultsWithoutCooldown: readonly (string | null)[] = ['planned', 'nothing-to-do'];

/** Returns why the target's last run blocks a new start, or null if it does not. */
export function findStartBlocker(
  last: (Pick<ListedRecovery, 'status' | 'result' | 'closedAt'> & Partial<Pick<ListedRecovery, 'phase'>>) | null,
  cooldownMs: number,
  now: number,
): 'under-way' | 'cooling-down' | null {
  if (last === null) return null;
  if (last.status === 'running') return 'under-way';
  // Without a phase, no worker ever processed it.
  if (last.status === 'terminated' && last.phase === null) return null;
  if (resultsWithoutCooldown.includes(last.result) || last.closedAt === null) return null;
  return now - last.closedAt.getTime() < cooldownMs ? 'cooling-down' : null;
}

/** Alertmanager drops a notification after a 4xx response, so every client error is reported as transient. */
function toRetryableError(error: unknown): unknown {
  if (!(error instanceof ClientError)) return error;
  return new RekindleError('unavailable', `not all alerts were processed: ${error.message}`, { cause: error });
}
