import type { ReadinessClient } from '../../client/readiness/readiness.ts';
import type { ListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { KeptSchedule } from '../../client/schedules/kept-schedule.ts';
import type { Schedules } from '../../client/schedules/schedules.ts';
import type { Inventory } from '../../config/schema.ts';
import { queuesOf } from '../../contracts/task-queues.ts';
import type { ClusterReadiness } from '../../workflows/services/readiness/contract.ts';

/** Shorter than the interval of any scrape, so that several Prometheus ask Temporal once. */
const freshMs = 10_000;
/** Ended recoveries that are looked through for the last of each kind. */
const mostEnded = 500;

export interface Watched {
  readonly inventory: Pick<Inventory, 'clusters' | 'temporal'>;
  readonly recoveries: Pick<Recoveries, 'list' | 'workers'>;
  readonly schedules: Pick<Schedules, 'list'>;
  readonly readiness: Pick<ReadinessClient, 'ask'>;
  /** Seconds since the epoch at which the certificate of the server ends; null without one. */
  readonly certificateEnds: number | null;
  /** When each key was last changed, seconds since the epoch, by what it is for. */
  keysChanged(): Readonly<Record<string, number>>;
}

/** How recoveries, schedules, workers and clusters stand, for Prometheus. What cannot be asked is said to be unknown, never to be well. */
export class Standing {
  readonly #watched: Watched;
  readonly #now: () => number;
  #latest: { readonly at: number; readonly text: Promise<string> } | null = null;

  constructor(watched: Watched, now: () => number = Date.now) {
    this.#watched = watched;
    this.#now = now;
  }

  text(): Promise<string> {
    if (this.#latest === null || this.#now() - this.#latest.at >= freshMs) {
      this.#latest = { at: this.#now(), text: this.#look() };
    }
    return this.#latest.text;
  }

  async #look(): Promise<string> {
    const { inventory, recoveries, schedules, readiness, certificateEnds, keysChanged } = this.#watched;
    const unknown: Sample[] = [];
    const asked = async <T>(of: string, question: Promise<readonly T[]>): Promise<readonly T[]> => {
      const answer = await question.catch(() => null);
      unknown.push({ labels: { of }, value: answer === null ? 1 : 0 });
      return answer ?? [];
    };
    // Whoever wants it newer asks `/v1/readiness`.
    const looks = Object.entries(inventory.clusters).map(([cluster, { readinessEveryMinutes }]) =>
      readiness.ask(cluster, { maxAgeMs: readinessEveryMinutes * 60_000, deadline: this.#now() }),
    );
    const polled = queuesOf(inventory.temporal, Object.keys(inventory.clusters)).map(async (queue) => ({
      labels: { task_queue: queue },
      value: await recoveries.workers(queue),
    }));
    const [running, last, kept, workers, clusters] = await Promise.all([
      asked('running recoveries', recoveries.list({ running: true, limit: 2_000 })),
      asked('ended recoveries', recoveries.list({ limit: mostEnded, checkReplay: false })),
      asked('schedules', schedules.list()),
      asked('workers', Promise.all(polled)),
      asked('readiness', Promise.all(looks)),
    ]);
    const looked = clusters.filter((one) => one !== null);
    const keys = Object.entries(keysChanged()).map(([key, value]) => ({ labels: { key }, value }));
    const ends = certificateEnds === null ? [] : [{ labels: {}, value: certificateEnds }];
    const lines = [
      measured('rekindle_recoveries', 'gauge', 'Recoveries under way, by what they wait for.', underWay(running)),
      measured(
        'rekindle_unreadable_recovery',
        'gauge',
        '1 for a running recovery that is unreadable.',
        unreadable(running),
      ),
      ...ended(last),
      ...ofSchedules(kept),
      measured('rekindle_workers', 'gauge', 'Workers that ask for recoveries to run.', workers),
      ...ofReadiness(looked),
      measured('rekindle_certificate_end_timestamp_seconds', 'gauge', 'When the certificate of the server ends.', ends),
      measured('rekindle_key_changed_timestamp_seconds', 'gauge', 'When the file of a key was last changed.', keys),
      measured('rekindle_unknown', 'gauge', '1 for what could not be asked: its other metrics are missing.', unknown),
    ];
    return `${lines.flat().join('\n')}\n`;
  }
}

function underWay(running: readonly ListedRecovery[]): Sample[] {
  const counts = new Map<string, Sample>();
  for (const { scenario, cluster, waitingFor } of running) {
    const labels = { scenario, cluster, state: waitingFor ?? 'working' };
    const key = JSON.stringify(labels);
    counts.set(key, { labels, value: (counts.get(key)?.value ?? 0) + 1 });
  }
  return [...counts.values()];
}

function unreadable(running: readonly ListedRecovery[]): Sample[] {
  return running.flatMap(({ workflowId, scenario, cluster, unreadable: found }) =>
    found === undefined
      ? []
      : [{ labels: { workflow_id: workflowId, scenario, cluster, cause: found.cause }, value: 1 }],
  );
}

/** The last of each scenario in each cluster. */
function ended(last: readonly ListedRecovery[]): (readonly string[])[] {
  const latest = new Map<
    string,
    { readonly labels: Sample['labels']; readonly started: number; readonly closed: number }
  >();
  for (const { scenario, cluster, result, status, startedAt, closedAt } of last) {
    if (closedAt === null) continue;
    const key = JSON.stringify([scenario, cluster]);
    const closed = closedAt.getTime() / 1000;
    if ((latest.get(key)?.closed ?? 0) >= closed) continue;
    latest.set(key, {
      labels: { scenario, cluster, result: result ?? status },
      started: startedAt.getTime() / 1000,
      closed,
    });
  }
  const all = [...latest.values()];
  return [
    measured(
      'rekindle_recovery_last_duration_seconds',
      'gauge',
      'How long the last recovery took, with the wait for people.',
      all.map(({ labels, started, closed }) => ({ labels, value: closed - started })),
    ),
    measured(
      'rekindle_recovery_last_end_timestamp_seconds',
      'gauge',
      'When the last recovery ended.',
      all.map(({ labels, closed }) => ({ labels, value: closed })),
    ),
  ];
}

function ofSchedules(kept: readonly KeptSchedule[]): (readonly string[])[] {
  const each = (value: (one: KeptSchedule) => number) =>
    kept.map((one) => ({ labels: { scenario: one.scenario, cluster: one.cluster }, value: value(one) }));
  return [
    measured(
      'rekindle_schedule_missed_total',
      'counter',
      'Starts that a schedule missed, because Temporal was away for too long or the last run still ran.',
      each(({ missedCatchUp, skippedOverlap }) => missedCatchUp + skippedOverlap),
    ),
    measured(
      'rekindle_schedule_paused',
      'gauge',
      '1 for a schedule that is paused.',
      each(({ paused }) => (paused ? 1 : 0)),
    ),
  ];
}

function ofReadiness(clusters: readonly ClusterReadiness[]): (readonly string[])[] {
  const each = (value: (one: ClusterReadiness) => number) =>
    clusters.map((one) => ({ labels: { cluster: one.cluster }, value: value(one) }));
  return [
    measured(
      'rekindle_readiness_score',
      'gauge',
      'Whether the cluster could be recovered, 0 to 100.',
      each(({ score }) => score),
    ),
    measured(
      'rekindle_not_ready',
      'gauge',
      '1 for a cluster of which something could not be recovered.',
      each(({ readiness }) => (readiness === 'not-ready' ? 1 : 0)),
    ),
  ];
}

/** A measured value and what it is of. */
export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Lines of the text format of Prometheus. Labels may hold text of anybody: it ends neither its label nor its line. Pure. */
function measured(
  name: string,
  type: 'gauge' | 'counter',
  help: string,
  samples: readonly Sample[],
): readonly string[] {
  return [
    `# HELP ${name} ${help}`,
    `# TYPE ${name} ${type}`,
    ...samples.map(({ labels, value }) => {
      const inner = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
      return `${name}${inner.length === 0 ? '' : `{${inner.join(',')}}`} ${value}`;
    }),
  ];
}

function escaped(text: string): string {
  return text.slice(0, 200).replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
