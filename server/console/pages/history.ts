import { z } from 'zod';
import { selectClusters } from '../../../client/readiness/readiness.ts';
import type { ListedRecovery } from '../../../client/recoveries/listed-recovery.ts';
import type { HistoryFilter } from '../../../client/reports/history-listing.ts';
import { type Html, html, type Shown } from '../../../client/reports/html/html.ts';
import type { IndexedReport } from '../../../client/reports/html/index-page.ts';
import { badge, table, warning } from '../../../client/reports/html/page.ts';
import { duration } from '../../../client/reports/html/words.ts';
import { findScenario, slugs } from '../../../contracts/catalogue.ts';
import { label } from '../../../contracts/name-schemas.ts';
import { compareWithTargets } from '../../../contracts/recovery/report-view.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Api } from '../../api/operation.ts';
import { requireRole } from '../../auth/authorize.ts';
import { type Caller, canViewCluster, isScoped } from '../../auth/caller.ts';
import { canViewReport, reportAddress } from '../cluster-reports.ts';
import { emptyState, formatMinute, pathWith, selectField } from '../components.ts';
import { type PageContent, recoveryPath } from '../frame.ts';
import { parseQuery } from '../query.ts';
import { hasFailed, recoveryTitle, stateCell } from './recoveries.ts';
import { type TrendPoint, trendChart } from './trend-chart.ts';

const pageSize = 25;
const maxTrendRuns = 30;
/** The search widens until a page is full, or until one of these limits. */
const maxSearchedRuns = 10_000;
const searchBudgetMs = 3_000;
const dayMs = 86_400_000;

/** The times of other runs say nothing about how long a recovery takes. */
function isRecovery(scenario: string): boolean {
  const { kind = 'recovery' } = findScenario(scenario) ?? {};
  return kind === 'recovery' || kind === 'drill';
}

const resultFilters = {
  recovered: 'Succeeded',
  failed: 'Failed or partial',
  partial: 'Partial',
  refused: 'Refused',
  cancelled: 'Cancelled',
  'nothing-to-do': 'Nothing to do',
  planned: 'Dry run',
  running: 'Running',
} as const;
const results = Object.keys(resultFilters) as (keyof typeof resultFilters)[];

/** Temporal rejects times outside the range of its nanosecond timestamps. */
const day = z.iso.date('a date such as 2026-03-14').regex(/^(19[7-9]\d|2[01]\d\d)-/, 'a date from 1970 to 2199');

const querySchema = z.object({
  cluster: label('the name of a cluster').optional(),
  scenario: z.enum(slugs, `one of ${slugs.join(', ')}`).optional(),
  result: z.enum(results, `one of ${results.join(', ')}`).optional(),
  from: day.optional(),
  to: day.optional(),
  children: z.literal('yes', '`yes`').optional(),
  page: z
    .string()
    .regex(/^[1-9]\d{0,2}$/, 'a page number from 1 to 999')
    .optional(),
});

type HistoryQuery = z.infer<typeof querySchema>;

/** Runs from Temporal and the artefact bucket, filtered, with the RTO and RPO trends of the matching recoveries. */
export async function showHistory(api: Api, caller: Caller, given: unknown): Promise<PageContent> {
  const query = parseQuery(querySchema, given);
  const { cluster, scenario, from, to } = query;
  if (from !== undefined && to !== undefined && from > to)
    throw new RekindleError('invalid-input', `from (${from}) is after to (${to})`, { advice: 'Swap the two dates.' });
  if (cluster !== undefined && !canViewCluster(caller, cluster))
    requireRole(caller, 'viewer', { scenario: null, clusters: [cluster] }, 'this page');
  selectClusters(api.inventory, cluster);
  const page = Number(query.page ?? 1);
  const [found, drills] = await Promise.all([
    findRuns(api, caller, query, page * pageSize + 1),
    // Hourly backups would push last quarter's drill out of the trend.
    scenario === undefined ? findRuns(api, caller, { ...query, scenario: 'recovery-drill' }, 0) : null,
  ]);
  const shown = found.runs.slice((page - 1) * pageSize, page * pageSize);
  const measured = uniqueRuns([...found.runs, ...(drills?.runs ?? [])])
    .filter((run) => run.result === 'recovered' || run.result === 'partial')
    .filter((run) => run.unverified === undefined && (scenario !== undefined || isRecovery(run.scenario)))
    .sort((one, other) => other.startedAt.getTime() - one.startedAt.getTime())
    .slice(0, maxTrendRuns);
  const withReport = uniqueRuns([...measured, ...shown]).filter(
    ({ result }) => result === 'recovered' || result === 'partial',
  );
  const { runs, pending, trouble } = await api.endedReports.of(withReport);
  const reports = new Map(runs.map(({ listed, report }) => [listed.runId, report]));
  const problems = [
    ...found.problems.slice(0, 3),
    ...(trouble === null ? [] : [`Some reports could not be read: ${trouble}`]),
  ];
  const link = (target: number, text: string) =>
    html`<a class="button small" href="${pathWith('/history', { ...query, page: String(target) })}">${text}</a>`;
  const content = html`<h1>History</h1>
${filterForm(
  query,
  Object.keys(api.inventory.clusters).filter((name) => canViewCluster(caller, name)),
)}
<div id="live" data-state="history" data-over="${pending ? 'no' : 'yes'}">
${problems.map(warning)}${pending ? html`<p class="quiet">Reading reports. RTO and RPO appear as they load.</p>` : ''}
${shown.length === 0 ? noRuns(query) : [trends(measured, reports), runTable(shown, reports)]}
<p class="links">${page > 1 ? link(page - 1, 'Newer') : ''}${found.runs.length > page * pageSize ? link(page + 1, 'Older') : ''}</p></div>`;
  return { title: 'History', content, live: pending };
}

/** Temporal and the bucket filter by cluster, scenario and date. The result of a stored run is only in its report. */
async function findRuns({ history }: Api, caller: Caller, query: HistoryQuery, wanted: number) {
  const { cluster, scenario, result, from, to, children } = query;
  const filter: Omit<HistoryFilter, 'limit'> = {
    ...(cluster !== undefined && { cluster }),
    ...(scenario !== undefined && { scenario }),
    ...(from !== undefined && { from: new Date(from) }),
    ...(to !== undefined && { to: new Date(Date.parse(to) + dayMs) }),
    ...(isScoped(caller) && { within: caller.grants }),
    ...{ running: result === 'running', checkReplay: false, bucketTimeoutMs: searchBudgetMs },
  };
  const deadline = Date.now() + searchBudgetMs;
  for (let limit = Math.min(maxSearchedRuns, Math.max(100, wanted)); ; limit = Math.min(maxSearchedRuns, limit * 4)) {
    const { runs: all, more, problems } = await history.page({ ...filter, limit });
    const runs = all.filter(
      (run) =>
        canViewReport(caller, run) &&
        hasResult(run, result) &&
        (children !== undefined || run.parentWorkflowId === undefined),
    );
    if (!more || runs.length >= wanted) return { runs, problems };
    if (limit === maxSearchedRuns || Date.now() > deadline)
      return {
        runs,
        problems: [
          `Only the newest ${limit} runs were searched. Filter by cluster, scenario or date to find older ones.`,
          ...problems,
        ],
      };
  }
}

function hasResult(run: ListedRecovery, wanted: HistoryQuery['result']): boolean {
  if (wanted === undefined) return true;
  if (wanted === 'running') return run.status === 'running';
  if (wanted === 'cancelled' && run.status === 'canceled') return true;
  if (wanted === 'recovered' && run.unverified !== undefined) return false;
  return wanted === 'failed' ? hasFailed(run) : run.result === wanted;
}

function uniqueRuns(runs: readonly ListedRecovery[]): ListedRecovery[] {
  return [...new Map(runs.map((run) => [run.runId, run])).values()];
}

function filterForm(
  { cluster, scenario, result, from = '', to = '', children }: HistoryQuery,
  clusters: readonly string[],
): Html {
  const withAll = (names: readonly string[]) => [['', 'All'] as const, ...names.map((name) => [name, name] as const)];
  return html`<form class="filters" action="/history" aria-label="Filters">
${selectField('Cluster', 'cluster', withAll(clusters), cluster)}${selectField('Scenario', 'scenario', withAll(slugs), scenario)}
<label>From (UTC)<input type="date" name="from" value="${from}" /></label><label>To (UTC)<input type="date" name="to" value="${to}" /></label>
${selectField('Result', 'result', [['', 'All'], ...Object.entries(resultFilters)], result)}
<label class="check"><input type="checkbox" name="children" value="yes"${children === undefined ? '' : html` checked`} />Child recoveries</label>
<button>Filter</button></form>`;
}

function noRuns(query: HistoryQuery): Html {
  return Object.keys(query).length === 0
    ? emptyState('No runs yet', html`Backups, drills and recoveries appear here. <a href="/start">Start one</a>.`)
    : emptyState('No run matches these filters', html`<a href="/history">Clear the filters</a>.`);
}

type Reports = ReadonlyMap<string, IndexedReport | null>;

function trends(newestFirst: readonly ListedRecovery[], reports: Reports): Html {
  if (newestFirst.length === 0)
    return emptyState('No RTO or RPO to show', 'Trends appear after a drill or a recovery has finished.');
  const points = (measure: 'recoveryTime' | 'recoveryPoint') =>
    newestFirst.toReversed().map((run): TrendPoint => {
      const times = reports.get(run.runId)?.times;
      return {
        at: run.startedAt,
        title: `${recoveryTitle(run)} on ${run.cluster}`,
        seconds: times?.[`${measure}Seconds`] ?? null,
        targetSeconds: times?.[`${measure}TargetSeconds`] ?? null,
        succeeded: run.result === 'recovered',
      };
    });
  return html`<div class="cards wide">${trendChart('Recovery time (RTO)', points('recoveryTime'))}${trendChart('Data loss (RPO)', points('recoveryPoint'))}</div>`;
}

function runTable(runs: readonly ListedRecovery[], reports: Reports): Html {
  const rows = runs.map((run): Shown[] => {
    const report = reports.get(run.runId);
    const measures = (report ? compareWithTargets(report, duration) : []).map(({ measured, verdict }) =>
      verdict.tone === 'bad' ? html`${measured} ${badge(verdict)}` : measured,
    );
    const none = html`<span class="none">–</span>`;
    const [time = none, loss = none] = isRecovery(run.scenario) ? measures : [];
    const address = run.status === 'running' ? recoveryPath(run.workflowId) : reportAddress(run);
    const parent =
      run.parentWorkflowId === undefined
        ? ''
        : html` <span class="quiet small">child of ${run.parentWorkflowId}</span>`;
    return [
      html`<a href="${address}">${recoveryTitle(run)}</a>${parent}`,
      run.cluster,
      stateCell(run),
      formatMinute(run.startedAt),
      time,
      loss,
    ];
  });
  return html`<div class="listing">${table('Running first, then the newest', ['Run', 'Cluster', 'Result', 'Started (UTC)', 'RTO', 'RPO'], rows)}</div>`;
}
