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
    cron: cron.optional().describe('When, as a cron expression. Either this or `every`.'),
    every: interval.optional().describe('How often, counted from 1970-01-01 00:00 UTC. Either this or `cron`.'),
    timeZone: timeZone.optional().describe('Time zone of `cron`; default UTC.'),
    jitterMinutes: z
      .number()
      .int('a whole number')
      .min(0, '0 or more')
      .max(720, 'at most 720')
      .default(0)
      .describe('Each start is put off by a random time of at most so many minutes.'),
    catchUpMinutes: z
      .number()
      .int('a whole number')
      .min(1, '1 or more')
      .max(10_080, 'at most 10080')
      .default(60)
      .describe('A start that was missed because Temporal was away is made up for within so many minutes.'),
    pauseOnFailure: z
      .boolean()
      .default(false)
      .describe(
        'Pause after a run that broke. A paused backup is no backup, so the default is to go on and try again.',
      ),
    blackouts: z
      .array(z.strictObject({ from: monthAndDay, to: monthAndDay }))
      .max(50, 'at most 50 times')
      .default([])
      .describe(
        'Days of each year on which nothing is started, both included; from may lie after to, over the turn of the year.',
      ),
    input: z
      .record(z.string(), z.unknown())
      .default({})
      .describe('Input of the scenario, without `cluster`; checked by `schedules apply`.'),
  })
  .refine(({ cron, every }) => (cron === undefined) !== (every === undefined), 'either cron or every')
  .refine(({ cron, timeZone }) => cron !== undefined || timeZone === undefined, 'a time zone only beside cron');

/** Not a scenario: this schedule checks readiness and sends notifications. */
export const watchSlug = 'readiness';

/** One schedule per scenario, with the id `<scenario>/<cluster>`. */
export const schedulesSchema = z.partialRecord(z.enum([...slugs, watchSlug]), scheduleSchema);

export type Schedule = z.infer<typeof scheduleSchema>;
