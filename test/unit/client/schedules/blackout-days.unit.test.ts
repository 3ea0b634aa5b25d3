import { expect, it } from 'vitest';
import { blackoutDays } from '../../../../client/schedules/desired-schedules.ts';
import { scheduleSchema } from '../../../../config/schema/schedules.ts';

it.each([
  ['12-15', '01-05', ['DECEMBER 15-31', 'JANUARY 1-5']],
  ['07-01', '07-03', ['JULY 1-3']],
  ['05-20', '07-02', ['MAY 20-31', 'JUNE 1-31', 'JULY 1-2']],
  ['03-10', '03-09', 13],
])('from %s to %s nothing is started in %j', (from, to, expected) => {
  const days = blackoutDays({ from, to }).map(({ month, dayOfMonth }) => {
    const { start, end } = dayOfMonth as { start: number; end: number };
    return `${String(month)} ${start}-${end}`;
  });
  expect(typeof expected === 'number' ? days.length : days).toEqual(expected);
});

it.each(['12-15', '02-29'])('%s is a day of a year', (from) => {
  expect(scheduleSchema.safeParse({ every: '1d', blackouts: [{ from, to: '12-31' }] }).success).toBe(true);
});

it.each(['02-30', '13-01', '00-10', '1-1', 'Dec 15'])('%s is none', (from) => {
  expect(scheduleSchema.safeParse({ every: '1d', blackouts: [{ from, to: '12-31' }] }).success).toBe(false);
});
