import { z } from 'zod';
import { toIsoTime } from './restore-points/as-of.ts';

const example = '2026-03-14T09:30:00Z';
const zoned = z.iso.datetime({ offset: true });
const local = z.iso.datetime({ local: true });

function findProblem(value: string): string | null {
  const time = toIsoTime(value);
  if (zoned.safeParse(time).success) return null;
  if (!local.safeParse(time).success) return `an RFC 3339 time with a time zone, such as ${example}`;
  const full = time.length === 16 ? `${time}:00` : time;
  return `a time with a time zone: write ${full}Z for UTC, or add an offset, such as ${full}+01:00`;
}

/**
 * The `asOf` option of a scenario. A time without a zone is rejected, because a guess could select data from after
 * the damage. A future time is valid: it selects the newest restore point, and the plan warns about it.
 */
export const asOfSchema = z
  .string(`an RFC 3339 time with a time zone, such as ${example}`)
  .max(40, { error: `an RFC 3339 time, such as ${example}`, abort: true })
  .superRefine((value, context) => {
    const message = findProblem(value);
    if (message !== null) context.addIssue({ code: 'custom', message });
  })
  .meta({ format: 'date-time' });
