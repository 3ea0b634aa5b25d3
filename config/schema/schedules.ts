import { z } from 'zod';
import { slugs } from '../../contracts/catalogue.ts';
import { cron } from './cron.ts';

const interval = z.string().regex(/^[1-9]\d{0,4}[mhd]$/, 'a number of minutes, hours or days, such as 30m, 6h or 1d');

const longestMonths = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
const monthAndDay = z
  .string()
  .refine((text) => {
    const [, month = '', day = ''] = /^(\d\d)-(\d\d)$/.exec(text) ?? [];
    return Number(day) >= 1 && Number(day) <= (longestMonths[Number(month) - 1] ?? 0);
  }, 'a day of the year as MM-DD, such as 12-15')
  .meta({ pattern: '^[0-1][0-9]-[0-3][0-9]$' });

const timeZone = z
  .string()
  .max(64, 'at most 64 characters')
  .refine(isTimeZone, 'an IANA time zone such as Europe/Berlin');

function isTimeZone(name: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

/** A run is skipped while the previous one is in progress. */
export const scheduleSchema = z
  .strictObject({
    cron: cron.optional().describe('Cron expression. Set either this or `every`.'),
    every: interval
      .optional()
      .describe('Interval such as `30m`, `6h` or `1d`, aligned to 1970-01-01 00:00 UTC. Set either this or `cron`.'),
    timeZone: timeZone.optional().describe('IANA time zone of `cron`. Default: UTC.'),
    jitterMinutes: z
      .number()
      .int('an integer')
      .min(0, '0 or more')
      .max(720, 'at most 720')
      .default(0)
      .describe('Maximum random delay of each run, in minutes.'),
    catchUpMinutes: z
      .number()
      .int('an integer')
      .min(1, '1 or more')
      .max(10_080, 'at most 10080')
      .default(60)
      .describe('A run missed during a Temporal outage still starts if it is at most this many minutes late.'),
    pauseOnFailure: z
      .boolean()
      .default(false)
      .describe('Pause the schedule after a run fails with an error. A paused schedule takes no backups.'),
    blackouts: z
      .array(
        z.strictObject({
          from: monthAndDay.describe('First day, as MM-DD.'),
          to: monthAndDay.describe('Last day, as MM-DD.'),
        }),
      )
      .max(50, 'at most 50 ranges')
      .default([])
      .describe('Annual date ranges (inclusive) in which no run starts. A range may span the new year.'),
    input: z
      .record(z.string(), z.unknown())
      .default({})
      .describe('Scenario input without `cluster`. Validated by `schedules apply`.'),
  })
  .refine(({ cron, every }) => (cron === undefined) !== (every === undefined), 'either cron or every')
  .refine(({ cron, timeZone }) => cron !== undefined || timeZone === undefined, 'timeZone only together with cron');

/** Not a scenario: this schedule checks readiness and sends notifications. */
export const watchSlug = 'readiness';

/** One schedule per scenario, with the id `<scenario>/<cluster>`. */
export const schedulesSchema = z.partialRecord(z.enum([...slugs, watchSlug]), scheduleSchema);

export type Schedule = z.infer<typeof scheduleSchema>;
