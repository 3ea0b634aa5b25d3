import { parseDurationSeconds } from '../../lib/duration.ts';

const dayMs = 86_400_000;
const timePattern = /^(?:(\d{4}-\d\d-\d\d)([T ]))?(\d\d:\d\d)(:\d\d(?:\.\d+)?)? ?(Z|UTC|[+-]\d\d:?\d\d)?$/;

/**
 * Converts `now`, an age (`2h`, `2 h 07 min ago`) or a time as Rekindle prints it to RFC 3339. A time of day is its latest
 * occurrence. Anything else is returned unchanged, for the schema to explain.
 */
export function expandTime(text: string, now: number): string {
  const age =
    text === 'now' ? 0 : parseDurationSeconds(text.replace(/ ago$/, '').replace('min', 'm').replaceAll(' ', ''));
  if (age !== null) return new Date(now - age * 1_000).toJSON() ?? text;
  const [, date, separator, minute, seconds, zone] = timePattern.exec(text.trim().toUpperCase()) ?? [];
  // Tables and logs print UTC without a zone. Other times without one may be local.
  const isPrinted = separator === ' ' || (date === undefined && seconds !== undefined);
  if (minute === undefined || (zone === undefined && !isPrinted)) return text;
  const offset = zone === undefined || zone === 'UTC' ? 'Z' : zone.replace(/(?<=^.\d\d)(?=\d)/, ':');
  const time = `T${minute}${seconds ?? ':00'}${offset}`;
  if (date !== undefined) return `${date}${time}`;
  const candidates = [1, 0, -1, -2].map((days) => `${new Date(now + days * dayMs).toISOString().slice(0, 10)}${time}`);
  return candidates.find((candidate) => Date.parse(candidate) <= now) ?? text;
}
