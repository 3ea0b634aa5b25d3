/**
 * Where a worker dies in the course of one activity.
 *
 * - `before`: its body has not begun.
 * - `effect`: its body is through, so every effect has happened, but Temporal has not been told.
 * - `after`: Temporal has recorded its completion.
 */
export const crashPoints = ['before', 'effect', 'after'] as const;
/** `writing`: in the middle of its body, as the first answer to a write comes that the order names. Only where an entry asks for it. */
export type CrashPoint = (typeof crashPoints)[number] | 'writing' | (typeof stopPoints)[number];

/** The worker lives. When the activity has had its effect, the run is `cancelled`, or the activity fails and the run is `aborted`. */
export const stopPoints = ['cancelled', 'aborted'] as const;

/**
 * The worker is stopped with SIGSTOP just before the activity's first change. Another worker ends the run, and then the first gets SIGCONT.
 * With `frozen-cancelled` the run is cancelled during the freeze.
 */
export const freezePoints = ['frozen', 'frozen-cancelled'] as const;
export type FreezePoint = (typeof freezePoints)[number];

export function isFreezePoint(point: string): point is FreezePoint {
  return freezePoints.some((known) => known === point);
}

/** One death or freeze of one worker process. */
export interface CrashOrder {
  /** Only this run is struck, or those whose id begins so if it ends in `*`; another run on the same worker goes on. */
  readonly workflowId: string;
  readonly activity: string;
  /** `denied`: the worker lives, and the activity fails for good whenever the marker is missing. */
  readonly point: CrashPoint | FreezePoint | 'denied';
  /** Which call of the activity by the run, from 1; repeats of a call are not counted. */
  readonly call: number;
  /** Of `writing`: which request, as a regular expression on `POST /api/v1/namespaces/shop/secrets`. */
  readonly write?: string;
  /** A file that does not exist. It is made at the moment of the death, so that no process dies by the same order again. */
  readonly marker: string;
  /** Activity in which the run is cancelled, `name#2` for its second call, `name+` after its effect; null: in none. */
  readonly cancelIn: string | null;
}
