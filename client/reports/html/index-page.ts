import type { EarlierDrill } from '../../../contracts/recovery/drill.ts';
import type { Report } from '../../../contracts/recovery/report.ts';
import { compareWithTargets, type TimedReport } from '../../../contracts/recovery/report-view.ts';
import type { ListedRecovery } from '../../recoveries/listed-recovery.ts';
import { drillTrends } from './drill-section.ts';
import { type Html, html, type Shown } from './html.ts';
import { type Badge, badge, page, section, table, warning } from './page.ts';
import { duration, resultBadge, unverifiedBadge, utc } from './words.ts';

/** The report fields that the index shows. */
export interface IndexedReport extends TimedReport, Pick<Report, 'recoveryId' | 'startedAt' | 'dryRun'> {}

/** A listed run, with its report if that could be read, and the URL of its page. */
export interface IndexedRun {
  readonly listed: ListedRecovery;
  readonly report: IndexedReport | null;
  readonly page: string | null;
}

export interface IndexHead {
  readonly cluster: string;
  readonly madeAt: string;
  /** The limit at which the list was truncated; null if it is complete. */
  readonly cutAt: number | null;
  /** Why runs may be missing. */
  readonly problems?: readonly string[];
}

/** The index as a standalone file. */
export function indexPage(head: IndexHead, runs: readonly IndexedRun[]): string {
  return page(indexTitle(head), recoveryIndex(head, runs));
}

export function indexTitle({ cluster }: Pick<IndexHead, 'cluster'>): string {
  return `Recoveries of ${cluster}`;
}

/** The recoveries of a cluster with their results, durations and data loss. */
export function recoveryIndex(head: IndexHead, runs: readonly IndexedRun[]): Html {
  const { madeAt, cutAt, problems = [] } = head;
  const verified = runs.filter(({ listed }) => listed.unverified === undefined);
  const bound = cutAt === null ? '' : ` Showing the last ${cutAt} runs and the latest drills.`;
  return html`<h1>${indexTitle(head)}</h1>
<p>As of ${utc(madeAt)}, from Temporal and the reports in the artefact bucket.${bound}</p>
${problems.map(warning)}${runs.length === 0 ? html`<p>No runs were found.</p>` : [drillTrend(verified), shareSection(shares(verified.map(({ listed }) => listed))), runSection(runs)]}`;
}

/** Recovery time and data loss across drills; empty if there are no drills. */
function drillTrend(runs: readonly IndexedRun[]): Html | '' {
  const found = runs.flatMap(({ listed, report }) =>
    report?.drill === undefined || report.dryRun ? [] : [{ listed, ...report, drill: report.drill }],
  );
  const [latest] = found;
  if (latest === undefined) return '';
  const own = found.map(
    ({ listed, drill, recoveryId, startedAt, result }): EarlierDrill => ({
      ...{ ...drill, recoveryId, startedAt },
      status: result?.status ?? (listed.status === 'running' ? 'running' : 'failed'),
    }),
  );
  // Each drill's report also summarises the drills before it.
  const earlier = found.flatMap(({ drill }) => drill.previous);
  const all = new Map([...earlier, ...own].map((drill) => [drill.recoveryId, drill]));
  const newestFirst = [...all.values()].sort((one, other) => (one.startedAt > other.startedAt ? -1 : 1));
  return section('drills', 'Drills', drillTrends(newestFirst, latest.times));
}

function shareSection(found: readonly Share[]): Html {
  return section(
    'shares',
    'Success by scenario',
    found.length === 0
      ? html`<p>No runs to count yet.</p>`
      : table(
          'Fully successful runs. Dry runs and runs with nothing to do are not counted',
          ['Scenario', 'Succeeded', 'Success rate'],
          found.map(({ scenario, recovered, of }) => [scenario, `${recovered} of ${of}`, share(recovered / of)]),
        ),
  );
}

function share(part: number): Html {
  const percent = `${Math.floor(part * 100)}%`;
  return html`${percent}<svg aria-hidden="true" class="share" height="8"><rect class="wait" width="100%" height="8" rx="2" /><rect class="work" width="${percent}" height="8" rx="2" /></svg>`;
}

function runSection(runs: readonly IndexedRun[]): Html {
  return section(
    'runs',
    'Runs',
    table(
      'Running recoveries first, then the newest',
      ['Recovery', 'Result', 'Started', 'Duration', 'Recovery time', 'Data loss', 'Report'],
      runs.map(({ listed, report, page: file }) => {
        const [time, loss] = report === null ? [] : compareWithTargets(report, duration);
        const name = listed.target === '' ? listed.scenario : `${listed.scenario}: ${listed.target}`;
        return [
          name,
          badge(stateOf(listed)),
          utc(listed.startedAt.getTime()),
          listed.closedAt === null ? '–' : duration((listed.closedAt.getTime() - listed.startedAt.getTime()) / 1000),
          time === undefined ? 'unknown' : withVerdict(time.measured, time.verdict),
          loss === undefined ? 'unknown' : withVerdict(loss.measured, loss.verdict),
          file === null
            ? 'not available'
            : html`<a href="${file}">Report<span class="unseen"> of ${name}, ${utc(listed.startedAt.getTime())}</span></a>`,
        ];
      }),
    ),
  );
}

/** Shows only met and missed targets: a column full of "no target" would hide the missed ones. */
function withVerdict(measured: string, verdict: Badge): Shown {
  return verdict.tone === 'good' || verdict.tone === 'bad' ? html`${measured} ${badge(verdict)}` : measured;
}

function stateOf({ scenario, result, status, unverified }: ListedRecovery): Badge {
  if (unverified !== undefined) return unverifiedBadge(result);
  if (result !== null) return resultBadge(result, scenario);
  if (status === 'running') return { mark: '–', word: 'Running', tone: 'plain' };
  return { mark: '✗', word: `No result: ${status.replaceAll('_', ' ')}`, tone: 'bad' };
}

/** The success rate of a scenario. */
export interface Share {
  readonly scenario: string;
  readonly recovered: number;
  readonly of: number;
}

/** These results say nothing about whether a recovery succeeds. */
const uncounted: readonly (string | null)[] = ['planned', 'nothing-to-do'];

/** Sorted by scenario. Running recoveries are excluded; those that ended without a result count as failures. */
export function shares(runs: readonly Pick<ListedRecovery, 'scenario' | 'result' | 'status'>[]): readonly Share[] {
  const counted = runs.filter(({ result, status }) => status !== 'running' && !uncounted.includes(result));
  const scenarios = [...new Set(counted.map(({ scenario }) => scenario))].sort();
  return scenarios.map((scenario) => {
    const own = counted.filter((run) => run.scenario === scenario);
    return { scenario, recovered: own.filter(({ result }) => result === 'recovered').length, of: own.length };
  });
}
