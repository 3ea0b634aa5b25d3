import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { reportJsonSchema } from '../../../../config/json-schema.ts';
import { reportSchema } from '../../../../contracts/recovery/report-schema.ts';
import { reportOf } from '../../client/reports/html/report-of.ts';

it('the published schema of reports is the present one (npm run schema)', () => {
  expect(readFileSync(new URL('../../../../config/rekindle.report.schema.json', import.meta.url), 'utf8')).toBe(
    reportJsonSchema(),
  );
});

it('a report fits it, and one without its evidence does not', () => {
  const { evidence: _gone, ...rest } = reportOf();
  expect(reportSchema.safeParse(JSON.parse(JSON.stringify(reportOf()))).error).toBeUndefined();
  expect(reportSchema.safeParse(rest).success).toBe(false);
});
