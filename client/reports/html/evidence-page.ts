import type { DrillQuarter, Evidence, TestedTarget } from '../evidence.ts';
import { type Html, html } from './html.ts';
import { type Badge, badge, list, page, section, table, warning } from './page.ts';
import { duration, resultBadge, unverifiedBadge, utc } from './words.ts';

/** The audit evidence of a period as a page that links to the reports next to it. */
export function evidencePage(evidence: Evidence): string {
  const { cluster, from, to, madeAt, drillSchedule, drillsByQuarter, runs, complete, limits } = evidence;
  const title = `Recovery audit evidence for ${cluster}`;
  const due = drillSchedule === null ? 'The inventory has no drill schedule.' : `Drill schedule: ${drillSchedule}.`;
  return page(
    title,
    html`<h1>${title}</h1>
<p class="lead">From ${utc(from)} until ${utc(to)}, generated at ${utc(madeAt)}.</p>
${complete ? '' : warning('This evidence is incomplete. See "What may be missing".')}${section(
  'drills',
  'Drills',
  html`<p>${due}</p>${table(
    'By quarter',
    ['Quarter', 'Drills', 'Passed', 'Status'],
    drillsByQuarter.map((quarter) => [quarter.quarter, quarter.drills, quarter.recovered, badge(verdictOf(quarter))]),
  )}`,
)}${testSection(evidence.restoreTests)}${section(
  'runs',
  'Recoveries',
  runs.length === 0
    ? html`<p>No recoveries ran in this period.</p>`
    : table(
        'Runs and the digests of their reports',
        ['Recovery', 'Result', 'Started', 'Requested by', 'Decided by', 'Report', 'SHA-256'],
        runs.map(({ scenario, target, result, startedAt, requestedBy, decisions, report, unverified }) => [
          target === '' ? scenario : `${scenario}: ${target}`,
          badge(unverified === undefined ? resultBadge(result, scenario) : unverifiedBadge(report && result)),
          utc(startedAt),
          requestedBy ?? 'unknown',
          [...new Set(decisions.map(({ actor }) => actor))].join(', ') || 'the policy',
          report === null ? 'not available' : html`<a href="${report.file.replace(/json$/, 'html')}">Report</a>`,
          report?.sha256 ?? '–',
        ]),
      ),
)}${section('limits', 'What may be missing', list(limits))}`,
  );
}

function testSection(targets: readonly TestedTarget[]): Html | '' {
  if (targets.length === 0) return '';
  const formatSeconds = (seconds: number | null = null): string => (seconds === null ? '–' : duration(seconds));
  const rows = targets.map(({ target, tests, passed, lastPassed }) => [
    target,
    tests,
    passed,
    lastPassed === null ? 'never' : utc(lastPassed.at),
    formatSeconds(lastPassed?.seconds),
    formatSeconds(lastPassed?.dataLossSeconds),
  ]);
  const head = ['Target', 'Tests', 'Passed', 'Last passed', 'Duration', 'Data loss'];
  return section('restore-tests', 'Restore tests', table('By target', head, rows));
}

function verdictOf({ drills, recovered }: DrillQuarter): Badge {
  if (recovered > 0) return { mark: '✓', word: 'passed', tone: 'good' };
  return drills > 0
    ? { mark: '✗', word: 'no drill passed', tone: 'bad' }
    : { mark: '✗', word: 'no drill', tone: 'bad' };
}
