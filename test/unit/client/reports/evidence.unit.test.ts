import { describe, expect, it } from 'vitest';
import { buildEvidence, type CollectedRun } from '../../../../client/reports/evidence.ts';
import { evidencePage } from '../../../../client/reports/html/evidence-page.ts';
import { elementsOf } from './html/structure.ts';

const period = { cluster: 'prod', from: '2026-05-15T00:00:00.000Z', to: '2026-11-01T00:00:00.000Z' };
const head = {
  madeAt: '2026-11-02T08:00:00.000Z',
  drillSchedule: '0 9 5 1,4,7,10 *',
  hasCodecKeys: true,
  problems: [],
};

function run(day: string, result: string | null, scenario = 'recovery-drill'): CollectedRun {
  const startedAt = new Date(`${day}T09:00:00Z`);
  const listed = { scenario, cluster: 'prod', target: 'shop', status: 'completed', phase: null, waitingFor: null };
  return {
    listed: { ...listed, workflowId: 'w', runId: 'r', result, startedAt, closedAt: null },
    report: null,
    file: null,
  };
}

describe('the evidence of a period', () => {
  const evidence = buildEvidence(period, [run('2026-05-20', 'recovered'), run('2026-07-05', 'partial')], head);

  it('has every quarter that it touches, also those without a drill', () => {
    expect(evidence.drillsByQuarter).toEqual([
      { quarter: '2026-Q2', drills: 1, recovered: 1 },
      { quarter: '2026-Q3', drills: 1, recovered: 0 },
      { quarter: '2026-Q4', drills: 0, recovered: 0 },
    ]);
  });

  it('does not count a drill whose report cannot be verified, and is then incomplete', () => {
    const drill = run('2026-05-20', 'recovered');
    const unverified = { ...drill, listed: { ...drill.listed, unverified: 'it has no HMAC' } };
    const made = buildEvidence(period, [unverified], { ...head, problems: ['report.json cannot be verified'] });
    expect(made).toMatchObject({ complete: false, runs: [{ unverified: 'it has no HMAC' }] });
    expect(made.drillsByQuarter[0]).toEqual({ quarter: '2026-Q2', drills: 1, recovered: 0 });
    expect(evidencePage(made)).toMatch(/This evidence is incomplete.*report\.json cannot be verified/s);
  });

  it('says what may be missing', () => {
    expect(evidence.limits.join()).toContain('missing for 2 runs');
  });

  it('is a page that is well formed, and calls no quarter rehearsed in which nothing was recovered', () => {
    const page = evidencePage(evidence);
    elementsOf(page);
    expect(page.match(/✓<\/span> passed/g)).toHaveLength(1);
  });
});

it('the evidence has the last restore test that passed, with its times', () => {
  const test = (day, result, recoveryTimeSeconds) => ({
    ...run(day, result, 'restore-test'),
    report: { decisions: [], plan: null, times: { recoveryTimeSeconds, recoveryPointSeconds: 600 } },
  });
  const runs = [
    test('2026-06-01', 'recovered', 50),
    test('2026-06-02', 'recovered', 40),
    test('2026-06-03', 'partial', 9),
  ];
  const evidence = buildEvidence(period, runs, head);
  const lastPassed = { at: '2026-06-02T09:00:00.000Z', seconds: 40, dataLossSeconds: 600 };
  expect(evidence.restoreTests).toEqual([{ target: 'shop', tests: 3, passed: 2, lastPassed }]);
  expect(evidencePage(evidence)).toMatch(/Restore tests.*shop.*40\ss.*10\smin/s);
});
