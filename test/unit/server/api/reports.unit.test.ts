import { expect, it } from 'vitest';
import { ClientError } from '../../../../client/recoveries/client-error.ts';
import type { ListedRecovery, ScopedFilter } from '../../../../client/recoveries/listed-recovery.ts';
import type { DrillReport } from '../../../../contracts/recovery/drill.ts';
import { ReportCache } from '../../../../server/api/report-cache.ts';
import { HistoryWorld, reportAt } from '../../client/reports/history-world.ts';
import { reportOf } from '../../client/reports/html/report-of.ts';
import { elementsOf } from '../../client/reports/html/structure.ts';
import { browserOf } from './browser-of.ts';

const runId = '11111111-2222-4333-8444-555555555555';
const drilled: ListedRecovery = {
  ...{ workflowId: 'recovery-drill/prod/dr', runId, scenario: 'recovery-drill', cluster: 'prod', target: 'dr' },
  ...{ status: 'completed', result: 'recovered', phase: null, waitingFor: null },
  ...{ startedAt: new Date(0), closedAt: new Date(60_000) },
};
const running = { ...drilled, workflowId: 'volume-rebind/prod/a/b', runId: 'r', status: 'running', result: null };
const drill: DrillReport = {
  ...{ source: 'prod', cluster: 'dr', backup: 'nightly', declaredAt: null, phases: [], isolation: [], cleanup: [] },
  ...{ recoveryTimeSeconds: 90, recoveryPointSeconds: 60, recoveryPointBasis: 'newest row', problems: [] },
  previous: [
    {
      ...{ recoveryId: 'before', startedAt: '2025-12-05T09:00:00.000Z', status: 'recovered', phases: [], problems: [] },
      ...{ recoveryTimeSeconds: 80, recoveryPointSeconds: 60 },
    },
  ],
};
const other = 'staging: {kind: eks, context: d, region: us-east-1, buckets: {artefacts: abd}}';

/** What is asked of Temporal and of a worker. */
function kept(listed: readonly ListedRecovery[]) {
  const lists: ScopedFilter[] = [];
  const reports: unknown[] = [];
  const list = async (filter: ScopedFilter) => {
    lists.push(filter);
    return listed.filter(({ scenario }) => filter.scenario === undefined || filter.scenario === scenario);
  };
  const report = async (...asked: unknown[]) => {
    reports.push(asked);
    return reportOf({ drill });
  };
  return { lists, reports, recoveries: { list, report } };
}

it('shows the runs of a cluster against their targets, the trend of its drills, and leads to the report of each run', async () => {
  const { recoveries, reports } = kept([running, drilled]);
  const { open, logIn } = browserOf({ recoveries });
  await logIn('viewer');
  const { body } = await open('/reports');
  elementsOf(/<main>.*<\/main>/s.exec(body)?.[0] ?? '');
  // The drill before it is from the report: Temporal has forgotten it.
  expect(body).toMatch(/Recoveries of prod.*trend-time-title.*2 drills, from 1.min.20.s to 1.min.30.s.*2025-12-05/s);
  expect(body).toMatch(/data-column="Data loss"><span>45.min.*target missed/);
  const link = `/recoveries/recovery-drill%2Fprod%2Fdr/report?run=${runId}`;
  expect(body).toContain(`<a href="${link}">`);
  await open('/reports');
  // One that is over is asked for once, and one that runs not at all.
  expect(reports).toEqual([['recovery-drill/prod/dr', runId]]);
  expect((await open(link)).body).toContain('earlier drills');
  expect(reports).toHaveLength(2);
});

it('keeps to the clusters and scenarios of a role', async () => {
  const foreign = { ...drilled, workflowId: 'recovery-drill/staging/dr', runId: 'f', target: 'not theirs' };
  const { recoveries, lists, reports } = kept([drilled, foreign]);
  const { open, logIn } = browserOf({ recoveries, clusters: other });
  await logIn('viewer@prod/recovery-drill');
  const { body } = await open('/reports');
  expect(body).toContain(`run=${runId}`);
  expect(body).not.toMatch(/staging|not theirs/);
  expect(lists.map(({ cluster, within }) => [cluster, within?.length])).toEqual([['prod', 1]]);
  expect((await open('/reports?cluster=staging')).statusCode).toBe(403);
  expect(reports).toHaveLength(1);
  await logIn('viewer');
  expect((await open('/reports?cluster=staging')).body).toMatch(/<a href="\/reports\?cluster=staging" aria-current/);
  expect((await open('/reports?cluster=nowhere')).statusCode).toBe(400);
});

it('without a worker asks once, and shows what Temporal knows by itself', async () => {
  let asked = 0;
  const report = async () => {
    asked += 1;
    throw new ClientError('no-worker', 'no worker answered in time');
  };
  const terminated = { ...drilled, runId: 'second', status: 'terminated', result: null };
  const { open, logIn } = browserOf({
    recoveries: { ...kept([drilled, terminated]).recoveries, report },
  });
  await logIn('viewer');
  const { body } = await open('/reports');
  expect(body).toMatch(/data-over="yes".*could not be read: no worker answered.*Passed.*unknown/s);
  expect(asked).toBe(1);
});

it('shows what was read in three seconds, and goes on at the next look', async () => {
  let now = 0;
  const report = async () => {
    now += 2_000;
    return reportOf();
  };
  const reports = new ReportCache({ report }, () => now);
  const runs = ['a', 'b', 'c'].map((id) => ({ ...drilled, runId: id }));
  const seen = async () => {
    const found = await reports.of(runs);
    return [found.pending, found.runs.map((run) => run.report !== null)];
  };
  expect(await seen()).toEqual([true, [true, true, false]]);
  expect(await seen()).toEqual([false, [true, true, true]]);
});

it('shows the history, the trend and each run from the bucket when Temporal is empty', async () => {
  const world = new HistoryWorld();
  const ofDrill = { slug: 'recovery-drill', workflowId: drilled.workflowId, drill: { ...drill, previous: [] } };
  const first = await world.store(reportAt('2026-01-05', ofDrill));
  await world.store(reportAt('2026-04-05', ofDrill));
  const unsigned = await world.store(reportAt('2026-07-05', ofDrill), null);
  const { open, logIn } = browserOf({ recoveries: world.temporal(), store: world.reportStore() });
  await logIn('viewer');
  const { body } = await open('/reports');
  expect(body).toMatch(/2 drills, from.*2 of 2.*Not verified \(recovered\)/s);
  expect((await open('/')).body.match(/>recovery-drill: /g)).toHaveLength(3);
  const address = '/recoveries/recovery-drill%2Fprod%2Fdr';
  expect((await open(address)).body).toMatch(/Temporal has no run of.*cannot be verified/s);
  expect((await open(`${address}/report?run=${first.runId}`)).body).not.toContain('cannot be verified');
  expect((await open(`${address}/report?run=${unsigned.runId}`)).body).toContain('cannot be verified');
});
