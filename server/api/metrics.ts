/** Upper bounds, seconds: a read takes milliseconds, an absent worker costs ten seconds. */
const buckets = [0.01, 0.05, 0.1, 0.5, 1, 5, 10, 30];

interface Measured {
  readonly counts: number[];
  sum: number;
  count: number;
}

/** What the server did, in the text format of Prometheus. Labels are names of our own, never text of a caller. */
export class Metrics {
  readonly #calls = new Map<string, number>();
  readonly #seconds = new Map<string, Measured>();
  readonly #alerts = new Map<string, number>();
  #streams = 0;

  called(operation: string, status: number, seconds: number): void {
    const call = `operation="${operation}",status="${status}"`;
    this.#calls.set(call, (this.#calls.get(call) ?? 0) + 1);
    const name = `operation="${operation}"`;
    const measured = this.#seconds.get(name) ?? { counts: buckets.map(() => 0), sum: 0, count: 0 };
    this.#seconds.set(name, measured);
    buckets.forEach((bound, index) => {
      if (seconds <= bound) measured.counts[index] = (measured.counts[index] ?? 0) + 1;
    });
    measured.sum += seconds;
    measured.count += 1;
  }

  /** Alerts of a source, and what became of them. */
  alerted(source: string, outcome: string, count = 1): void {
    const labels = `source="${source}",outcome="${outcome}"`;
    this.#alerts.set(labels, (this.#alerts.get(labels) ?? 0) + count);
  }

  /** Followers that are connected. */
  get streams(): number {
    return this.#streams;
  }

  streaming(change: 1 | -1): void {
    this.#streams += change;
  }

  text(): string {
    const lines = [
      '# HELP rekindle_api_calls_total Calls of the HTTP API.',
      '# TYPE rekindle_api_calls_total counter',
      ...[...this.#calls].map(([labels, count]) => `rekindle_api_calls_total{${labels}} ${count}`),
      '# HELP rekindle_api_call_duration_seconds Time to the answer of a call.',
      '# TYPE rekindle_api_call_duration_seconds histogram',
      ...[...this.#seconds].flatMap(([labels, { counts, sum, count }]) => [
        ...buckets.map(
          (bound, at) => `rekindle_api_call_duration_seconds_bucket{${labels},le="${bound}"} ${counts[at]}`,
        ),
        `rekindle_api_call_duration_seconds_bucket{${labels},le="+Inf"} ${count}`,
        `rekindle_api_call_duration_seconds_sum{${labels}} ${sum}`,
        `rekindle_api_call_duration_seconds_count{${labels}} ${count}`,
      ]),
      '# HELP rekindle_api_alerts_total Alerts and AWS events that were posted, by what became of them.',
      '# TYPE rekindle_api_alerts_total counter',
      ...[...this.#alerts].map(([labels, count]) => `rekindle_api_alerts_total{${labels}} ${count}`),
      '# HELP rekindle_api_event_streams Followers of recoveries that are connected.',
      '# TYPE rekindle_api_event_streams gauge',
      `rekindle_api_event_streams ${this.#streams}`,
    ];
    return `${lines.join('\n')}\n`;
  }
}
