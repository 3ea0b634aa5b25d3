import { expect } from 'vitest';
import type { Report } from '../../../contracts/recovery/report.ts';

/** The result is `recovered`, on checks that ran and all passed. */
export function expectRecovered({ result, evidence }: Report): void {
  expect(evidence.filter(({ outcome }) => outcome !== 'proved')).toEqual([]);
  expect(result, JSON.stringify(result)).toMatchObject({ status: 'recovered' });
  expect(evidence.length).toBeGreaterThan(0);
}
