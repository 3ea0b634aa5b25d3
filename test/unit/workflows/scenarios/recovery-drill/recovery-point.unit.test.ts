import { expect, it } from 'vitest';
import type { CheckedData } from '../../../../../activities/drills/contract.ts';
import { recoveryPointOf } from '../../../../../workflows/scenarios/recovery-drill/steps.ts';

const at = (time: string) => Date.parse(`2026-10-05T${time}Z`) / 1000;
const checked = (name: string, figures: Record<string, number>) =>
  ({ check: { name }, answer: { figures } }) as unknown as CheckedData;
const orders = checked('orders', { 'figure newest-row': at('02:00:00') });
const bills = checked('bills', { 'figure newest-row': at('01:30:00') });
const pages = checked('pages', { 'rows x': 5 });
const [backup, disaster] = ['2026-10-05T02:10:00Z', '2026-10-05T09:00:00Z'];

it.each([
  ['the newest row, not the backup', [orders, pages], 7 * 3600, /newest row of orders.*, 10 min before the backup/],
  ['the database that lost most', [orders, bills], 7.5 * 3600, /newest row of bills/],
  ['the backup where no row is known', [pages], 6 * 3600 + 50 * 60, /no check has a newest-row figure/],
])('what is lost is measured by %s', (_what, data, seconds, basis) => {
  const found = recoveryPointOf(data, backup, disaster);
  expect(found.recoveryPointSeconds).toBe(seconds);
  expect(found.recoveryPointBasis).toMatch(basis);
});

it.each([
  ['no disaster', backup, null],
  ['no time of the backup', 'unknown', disaster],
])('with %s it is unknown, and never nothing', (_what, from, declared) => {
  expect(recoveryPointOf([pages], from, declared).recoveryPointSeconds).toBeNull();
});
