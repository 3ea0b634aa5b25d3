import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';
import { ClientError } from '../../client/recoveries/client-error.ts';
import type { ListedRecovery, ScopedFilter } from '../../client/recoveries/listed-recovery.ts';
import type { HistoryPage } from '../../client/reports/history-listing.ts';
import type { StoredSchedule } from '../../client/schedules/stored-schedule.ts';
import { findScenario } from '../../contracts/catalogue.ts';
import { queueOf } from '../../contracts/task-queues.ts';
import type { ClusterReadiness } from '../../workflows/services/readiness/contract.ts';
import type { Api } from '../api/operation.ts';
import type { StoredCheck } from '../api/stored-readiness.ts';
import { BackgroundValue, describeProblem } from './background-value.ts';

/** A check plans every recovery of a cluster, which loads the workers and the AWS API. */
export const maxConcurrentChecks = 3;
/** An older result is checked again. The same limit as in `/v1/readiness`. */
const maxResultAgeMs = 60 * 60_000;
/** The least time between two checks of a cluster, so that viewers cannot keep it busy. */
const minCheckIntervalMs = 5 * 60_000;
/** After an attempt that started no check, for example because no worker runs. */
const retryMs = 30_000;
const storedTtlMs = 30_000;
/** Each reload lists the cluster's stored reports in S3. */
const runsTtlMs = 60_000;
const recentTtlMs = 5_000;
/** How long the first page after a restart waits for stored results. */
const firstLoadMs = 3_000;
const bucketTimeoutMs = 1_000;
/** Enough to get past dry runs. */
const runsPerScenario = 10;

export interface LastRuns {
  /** The latest finished run of each backup scenario. */
  readonly backups: readonly ListedRecovery[];
  /** The end of the last successful backup run. */
  readonly backedUpAt: Date | null;
  readonly drill: ListedRecovery | null;
  /** Older runs exist or could not be listed, so a missing run does not mean that there never was one. */
  readonly incomplete: boolean;
}

/** What is known about a cluster. An undefined field has not been read. */
export interface ClusterStatus {
  readonly cluster: string;
  readonly result: ClusterReadiness | null | undefined;
  /** Why the last check, or the reading of its result, failed. */
  readonly problem: string | null;
  /** A check is running or queued. */
  readonly checking: boolean;
  readonly runs: LastRuns | undefined;
  /** Null if no drill is scheduled. */
  readonly drillSchedule: StoredSchedule | null | undefined;
}

interface MonitoredCluster {
  readonly stored: BackgroundValue<StoredCheck>;
  readonly runs: BackgroundValue<LastRuns>;
  checking: boolean;
  /** The last attempt to check it that failed. */
  attempt: { readonly at: number; readonly problem: string } | null;
}

/**
 * Keeps the last known status of each cluster for the console. Viewing a cluster refreshes its status in the
 * background; a console that is not open causes no load.
 */
export class ClusterMonitor {
  readonly #api: Api;
  readonly #clusters = new Map<string, MonitoredCluster>();
  /** By the scopes of the caller's roles. */
  readonly #recent = new Map<string, BackgroundValue<HistoryPage>>();
  readonly #schedules: BackgroundValue<ReadonlyMap<string, StoredSchedule>>;
  readonly #checks = pLimit(maxConcurrentChecks);
  readonly #resultReads = pLimit(8);
  readonly #runReads = pLimit(4);
  #stopped = false;

  constructor(api: Api) {
    this.#api = api;
    this.#schedules = new BackgroundValue(runsTtlMs, async () => {
      const drills = (await api.schedules.list()).filter(({ scenario }) => findScenario(scenario)?.kind === 'drill');
      return new Map(drills.map((schedule) => [schedule.cluster, schedule]));
    });
  }

  stop(): void {
    this.#stopped = true;
    for (const queue of [this.#checks, this.#resultReads, this.#runReads]) queue.clearQueue();
  }

  /** `names` are clusters of the inventory that the caller may view. */
  async getStatuses(names: readonly string[]): Promise<ClusterStatus[]> {
    const monitored = names.map((name) => [name, this.#getCluster(name)] as const);
    const results = monitored.map(([, { stored }]) => stored.refresh());
    const others = [this.#schedules.refresh(), ...monitored.map(([, { runs }]) => runs.refresh())];
    await Promise.all([waitAtMost(firstLoadMs, results), waitAtMost(bucketTimeoutMs, others)]);
    return monitored.map(([cluster, state]) => {
      if (isCheckDue(state, Date.now())) this.#enqueueCheck(cluster, state);
      const { stored, runs, checking, attempt } = state;
      const { result, failure } = stored.value ?? {};
      const isAttemptLatest = attempt !== null && !(Date.parse(result?.madeAt ?? '') > attempt.at);
      const problem = stored.problem ?? (isAttemptLatest ? attempt.problem : (failure?.cause ?? null));
      const schedules = this.#schedules.value;
      const drillSchedule = schedules && (schedules.get(cluster) ?? null);
      return { cluster, result, problem, checking, runs: runs.value, drillSchedule };
    });
  }

  /** The newest runs within the caller's scopes. */
  async getRecentRuns(scope: Pick<ScopedFilter, 'within'>): Promise<BackgroundValue<HistoryPage>> {
    const key = JSON.stringify(scope);
    const recent =
      this.#recent.get(key) ??
      new BackgroundValue(recentTtlMs, () =>
        this.#api.history.page({ ...scope, limit: 50, bucketTimeoutMs, checkReplay: false }),
      );
    this.#recent.set(key, recent);
    await waitAtMost(firstLoadMs, [recent.refresh()]);
    return recent;
  }

  #getCluster(cluster: string): MonitoredCluster {
    const state = this.#clusters.get(cluster) ?? {
      stored: new BackgroundValue(storedTtlMs, () => this.#resultReads(() => this.#api.storedReadiness.get(cluster))),
      runs: new BackgroundValue(runsTtlMs, () => this.#runReads(() => this.#findLastRuns(cluster))),
      checking: false,
      attempt: null,
    };
    this.#clusters.set(cluster, state);
    return state;
  }

  #enqueueCheck(cluster: string, state: MonitoredCluster): void {
    state.checking = true;
    void this.#checks(async () => {
      try {
        const result = await this.#check(cluster, state);
        if (result !== null) [state.stored.value, state.attempt] = [{ result, running: false, failure: null }, null];
      } catch (error) {
        state.attempt = { at: Date.now(), problem: describeProblem(error) };
        await state.stored.reload();
      } finally {
        state.checking = false;
      }
    });
  }

  /** Holds its slot until the check ends. Without a worker it starts none, because all would then run at once later. */
  async #check(cluster: string, state: MonitoredCluster): Promise<ClusterReadiness | null> {
    const { recoveries, readiness, inventory, closing } = this.#api;
    const queue = queueOf(inventory.temporal, cluster);
    while (!this.#stopped && !closing.aborted) {
      if ((await recoveries.workers(queue)) === 0)
        throw new ClientError('no-worker', `No worker polls the task queue ${queue}. Start one: \`rekindle worker\`.`);
      try {
        const result = await readiness.ask(cluster, { maxAgeMs: minCheckIntervalMs, deadline: Date.now() });
        if (result !== null) return result;
      } catch (error) {
        if (!(error instanceof ClientError && error.code === 'no-worker')) throw error;
        state.attempt = { at: Date.now(), problem: error.message };
      }
      await sleep(1_000, undefined, { ref: false });
      // `ask` would replace a check that failed in the meantime with a new one.
      const { failure } = await this.#api.storedReadiness.get(cluster);
      if (failure !== null) throw new ClientError('failed', failure.cause);
    }
    return null;
  }

  async #findLastRuns(cluster: string): Promise<LastRuns> {
    const pages = await Promise.all(
      ['recovery-drill', 'cluster-backup', 'etcd-backup'].map((scenario) =>
        this.#api.history.page({
          cluster,
          scenario,
          limit: runsPerScenario,
          bucketTimeoutMs: 10_000,
          checkReplay: false,
        }),
      ),
    );
    const [drills = [], ...backups] = pages.map(({ runs }) =>
      runs.filter(({ status, result }) => status !== 'running' && result !== 'planned'),
    );
    const ends = backups
      .flat()
      .flatMap(({ result, closedAt, unverified }) =>
        result === 'recovered' && closedAt !== null && unverified === undefined ? [closedAt.getTime()] : [],
      );
    return {
      backups: backups.flatMap((runs) => runs.slice(0, 1)),
      backedUpAt: ends.length === 0 ? null : new Date(Math.max(...ends)),
      drill: drills[0] ?? null,
      incomplete: pages.some(({ problems }) => problems.length > 0) || (pages[0]?.more === true && drills.length === 0),
    };
  }
}

/** A check is due when the result is missing or old, or when a backup or drill has ended since. */
function isCheckDue({ stored, runs, checking, attempt }: MonitoredCluster, now: number): boolean {
  if (checking || stored.isLoading || now - (attempt?.at ?? 0) < retryMs) return false;
  // A new check also replaces a result that cannot be read.
  if (stored.value === undefined) return true;
  const { result, running, failure } = stored.value;
  if (running) return true;
  const checkedAt = result === null ? 0 : Date.parse(result.madeAt);
  if (now - Math.max(checkedAt, failure?.at ?? 0) < minCheckIntervalMs) return false;
  const changedAt = Math.max(runs.value?.backedUpAt?.getTime() ?? 0, runs.value?.drill?.closedAt?.getTime() ?? 0);
  return failure !== null || now - checkedAt >= maxResultAgeMs || changedAt > checkedAt;
}

async function waitAtMost(limitMs: number, loads: readonly (Promise<void> | null)[]): Promise<void> {
  if (loads.some((load) => load !== null))
    await Promise.race([Promise.all(loads), sleep(limitMs, undefined, { ref: false })]);
}
