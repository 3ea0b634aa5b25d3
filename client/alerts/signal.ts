export const ignoreReasons = ['test', 'no-data', 'query-error'] as const;
export type IgnoreReason = (typeof ignoreReasons)[number];

/** An alert or an AWS event, in the one form that the rules of the inventory look at. All of it is text from outside. */
export interface Signal {
  readonly source: 'alertmanager' | 'aws';
  /** With `startsAt` it is the same for every repetition. */
  readonly fingerprint: string;
  /** ISO 8601, UTC. */
  readonly startsAt: string;
  readonly resolved: boolean;
  readonly labels: ReadonlyMap<string, string>;
  /** Set for an alert that must match no rule, whatever its labels are. */
  readonly ignored?: IgnoreReason;
}

/** One form for a moment: replicas of Alertmanager may write it in different time zones. */
export function utc(time: string): string {
  return new Date(time).toISOString();
}
