/** Selects a restore point by time, for every scenario that has the `asOf` option. Pure. */
import { duration, formatTime } from '../../lib/text.ts';

export interface TimedPoint {
  /** For people: `snapshot snap-0abc`, `Velero backup nightly-0314`. */
  readonly label: string;
  /** The time of the data, not of a later copy. Null if unknown: such a point is never selected. */
  readonly dataAt: string | null;
}

export type Dated<Point extends TimedPoint> = Point & { readonly dataAt: string };

export interface AsOfSelection<Point extends TimedPoint> {
  /** The newest point at or before the time. Of equally old points, the first in the list. */
  readonly chosen: Dated<Point> | null;
  /** The newest point that is older than the chosen one. */
  readonly previous: Dated<Point> | null;
  /** The oldest point after the time. If none was chosen, it is the oldest of all. */
  readonly next: Dated<Point> | null;
}

/** RFC 3339 also allows a lower-case `t` and `z`, and a space instead of the `T`. Rekindle prints times with `UTC`. */
export function toIsoTime(asOf: string): string {
  return asOf.toUpperCase().replace(/ UTC$/, 'Z').replace(' ', 'T');
}

/** Milliseconds since the epoch, of a value that `asOfSchema` accepts. */
export function parseAsOf(asOf: string): number {
  return Date.parse(toIsoTime(asOf));
}

/** The last moment that `asOf` includes. Times are printed in seconds, so a value without a fraction covers its whole second. */
export function getAsOfLimit(asOf: string): number {
  return parseAsOf(asOf) + (asOf.includes('.') ? 0 : 999);
}

/** The form of `asOf` that activities accept. */
export function normalizeAsOf(asOf: string): string {
  return new Date(getAsOfLimit(asOf)).toISOString();
}

/** False if the time of the data is unknown. */
export function isAtOrBefore(dataAt: string | null, asOf: string): boolean {
  return dataAt !== null && Date.parse(dataAt) <= getAsOfLimit(asOf);
}

/** Whether `asOf` is this time as Rekindle prints it: exactly, or as its whole second. */
export function isPrintedAs(time: string | null, asOf: string): boolean {
  const exact = Date.parse(time ?? '');
  return [exact, exact - (exact % 1000) + 999].includes(getAsOfLimit(asOf));
}

export function selectAsOf<Point extends TimedPoint>(points: readonly Point[], asOf: string): AsOfSelection<Point> {
  const timeOf = ({ dataAt }: TimedPoint) => Date.parse(dataAt ?? '');
  const newestFirst = points
    .filter((point): point is Dated<Point> => !Number.isNaN(timeOf(point)))
    .toSorted((one, other) => timeOf(other) - timeOf(one));
  const chosen = newestFirst.find(({ dataAt }) => isAtOrBefore(dataAt, asOf)) ?? null;
  return {
    chosen,
    previous: newestFirst.find((point) => chosen !== null && timeOf(point) < timeOf(chosen)) ?? null,
    next: newestFirst.findLast(({ dataAt }) => !isAtOrBefore(dataAt, asOf)) ?? null,
  };
}

/** One line for the plan, with the restore points on either side of the time. */
export function describeAsOf({ chosen, previous, next }: AsOfSelection<TimedPoint>, asOf: string): string {
  const time = parseAsOf(asOf);
  const describe = ({ label, dataAt }: Dated<TimedPoint>) =>
    `${label} (${formatTime(dataAt)}, ${duration(Math.abs(Date.parse(dataAt) - time) / 1000)} ${isAtOrBefore(dataAt, asOf) ? 'earlier' : 'later'})`;
  return [
    `asOf ${formatTime(time)} selects ${chosen === null ? 'no restore point' : describe(chosen)}`,
    next === null ? 'there is no later restore point' : `the next restore point is ${describe(next)}`,
    ...(previous === null ? [] : [`the previous one is ${describe(previous)}`]),
  ].join('; ');
}

/** A scheduled snapshot starts a little after the time that people know it by. */
const nearMs = 15 * 60_000;
/** A long backup ends later still, but is much nearer than the previous one. */
const nearShare = 0.1;

/** Offers the next restore point if `asOf` narrowly misses it. A time that names the chosen one was meant as it is. */
export function offerNextPoint({ chosen, next }: Omit<AsOfSelection<TimedPoint>, 'previous'>, asOf: string): string[] {
  if (chosen === null || next === null || !isAtOrBefore(chosen.dataAt, asOf) || isPrintedAs(chosen.dataAt, asOf))
    return [];
  const time = parseAsOf(asOf);
  const gapMs = Date.parse(next.dataAt) - time;
  if (gapMs > Math.max(nearMs, (time - Date.parse(chosen.dataAt)) * nearShare)) return [];
  const option = `--as-of ${new Date(next.dataAt).toISOString().replace(/\.\d+/, '')}`;
  return [
    `${next.label} is only ${duration(Math.ceil(gapMs / 1000))} after asOf, and is not used; to restore it, re-run with ${option}`,
  ];
}

/** Data from after `asOf` may include the damage, so it needs approval. */
export function describeLatePoint(label: string, dataAt: string): string {
  return `asOf is the time of the backup or round that ${label} belongs to, but its data is from ${formatTime(dataAt)}`;
}

/** A future time is usually a mistake in the date or the offset. `now` is in milliseconds since the epoch. */
export function warnOfFutureAsOf(asOf: string, now: number): readonly string[] {
  const time = parseAsOf(asOf);
  return time > now
    ? [`asOf ${formatTime(time)} is in the future, so it selects the newest restore point: check the date and offset`]
    : [];
}

export interface AsOfRefusal {
  readonly kind: 'refuse';
  readonly code: 'as-of-too-early';
  readonly message: string;
  readonly next?: string;
  readonly alternatives?: readonly { readonly asOf: string }[];
}

/** The verdict when nothing was chosen. `subject` is, for example, `PVC shop/data`. */
export function refuseAsOf({ next: oldest }: AsOfSelection<TimedPoint>, asOf: string, subject: string): AsOfRefusal {
  const none = `${subject} has no restore point at or before ${formatTime(parseAsOf(asOf))}`;
  const refusal = { kind: 'refuse', code: 'as-of-too-early' } as const;
  if (oldest === null) return { ...refusal, message: `${none}: no usable restore point has a known time` };
  return {
    ...refusal,
    message: `${none}: the oldest is ${oldest.label}, from ${formatTime(oldest.dataAt)}`,
    next: `To restore the oldest restore point, re-run with asOf ${new Date(oldest.dataAt).toISOString()}.`,
    alternatives: [{ asOf: new Date(oldest.dataAt).toISOString() }],
  };
}
