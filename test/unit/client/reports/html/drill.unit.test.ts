import { describe, expect, it } from 'vitest';
import { trend } from '../../../../../client/reports/html/drill-section.ts';
import { indexPage } from '../../../../../client/reports/html/index-page.ts';
import { reportPage } from '../../../../../client/reports/html/report-page.ts';
import type { DrillReport, EarlierDrill } from '../../../../../contracts/recovery/drill.ts';
import { renderReport } from '../../../../../workflows/engine/render/report.ts';
import { reportOf } from './report-of.ts';
import { elementsOf } from './structure.ts';

const found: DrillReport['isolation'][number] = {
  question: 'other nodes',
  outcome: 'proved',
  detail: 'none is shared',
};
const problem: DrillReport['problems'][number] = {
  ...{ id: '0123456789ab', severity: 'high', owner: null, code: 'claim-unproved', target: 'claim <a>' },
  ...{ message: 'lost', next: 'look', openSince: '2026-04-05T09:00:00.000Z' },
};
const earlier = (month: string, recoveryTimeSeconds: number | null): EarlierDrill => ({
  ...{ recoveryId: month, startedAt: `2026-${month}-05T09:00:00.000Z`, status: 'recovered', phases: [] },
  ...{ recoveryTimeSeconds, recoveryPointSeconds: 60, problems: [problem] },
});
const drill: DrillReport = {
  ...{ source: 'prod', cluster: 'dr', backup: 'nightly', declaredAt: null, phases: [], isolation: [found] },
  ...{ recoveryTimeSeconds: 90, recoveryPointSeconds: 60, recoveryPointBasis: 'newest row', cleanup: [found] },
  ...{ previous: [earlier('07', 80), earlier('04', null)], problems: [problem] },
};

describe('the report of a drill', () => {
  const report = reportOf({ drill });

  it('has earlier drills, what is open and since when, and what was listed at the end, as a page and as text', () => {
    const page = reportPage(report);
    elementsOf(page);
    const text = renderReport(report);
    for (const shown of [page, text]) {
      expect(shown).toContain('Isolation');
      expect(shown).toContain('Clean-up');
      expect(shown).toContain('0123456789ab');
      expect(shown).toContain('2026-04-05');
    }
    expect(page).not.toContain('claim <a>');
  });

  it('is in the trend of the index, where other recoveries have none', () => {
    const listed = { startedAt: new Date(0), closedAt: null, result: 'recovered', status: 'completed', scenario: 's' };
    const index = (one: typeof report) =>
      indexPage({ cluster: 'prod', madeAt: '2026-10-05T09:00:00Z', cutAt: null }, [
        { listed: { ...listed, target: '' } as never, report: one, page: null },
      ]);
    elementsOf(index(report));
    expect(index(report)).toContain('trend-time-title');
    expect(index(reportOf())).not.toContain('trend-time-title');
  });
});

it.each([
  [[30, 90], 60, 1],
  [[30, 50], 60, 0],
  [[30, 90], null, 0],
])('of %j seconds against a target of %j, %i are shown as late', (all, target, late) => {
  const measured = all.map((seconds, index) => ({ at: `2026-0${index + 1}-01T00:00:00Z`, seconds }));
  const picture = trend('t', 'Recovery time', measured, target).text;
  elementsOf(picture);
  expect(picture.match(/class="bad"/g) ?? []).toHaveLength(late);
  expect(picture.match(/class="target"/g) ?? []).toHaveLength(target === null ? 0 : 1);
});
