import { type Html, html, withCode } from '../../../client/reports/html/html.ts';
import { type Badge, badge, list, section } from '../../../client/reports/html/page.ts';
import { utc } from '../../../client/reports/html/words.ts';
import type { ClusterReadiness } from '../../../workflows/services/readiness/contract.ts';

const badges: Readonly<Record<ClusterReadiness['readiness'], Badge>> = {
  ready: { mark: '✓', word: 'Ready', tone: 'good' },
  partly: { mark: '!', word: 'Partly ready', tone: 'warn' },
  'not-ready': { mark: '✗', word: 'Not ready', tone: 'bad' },
};

/** The readiness of each cluster, with the most serious reasons first. */
export function readinessPage(clusters: readonly ClusterReadiness[], pending: readonly string[]): Html {
  const shown = clusters.map(({ cluster, readiness, score, madeAt, reasons, runbook }) =>
    section(
      `cluster-${cluster}`,
      cluster,
      html`<p>${badge(badges[readiness])} ${score} of 100, ${utc(madeAt)}</p>
${runbook === undefined ? '' : html`<p>Runbook ${runbook.state}: ${withCode(runbook.detail)}</p>`}
${
  reasons.length === 0
    ? html`<p>No findings.</p>`
    : list(
        reasons.map(
          ({ detail, next, count }) =>
            html`${withCode(detail)} <strong>Next:</strong> ${withCode(next)}${count > 1 ? ` (${count} times)` : ''}`,
        ),
      )
}`,
    ),
  );
  return html`<h1>Readiness</h1>
<p>Shows whether each cluster could be recovered now. Results are at most an hour old.</p>
<div id="live" data-state="readiness" data-over="${pending.length === 0 ? 'yes' : 'no'}">
${pending.length === 0 ? '' : html`<p>${badge({ mark: '–', word: 'Checking', tone: 'plain' })} ${pending.join(', ')}. This can take a few minutes.</p>`}
${shown}</div>`;
}
