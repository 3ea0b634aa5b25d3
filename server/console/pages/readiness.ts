import { z } from 'zod';
import { type Html, html, withCode } from '../../../client/reports/html/html.ts';
import { list } from '../../../client/reports/html/page.ts';
import { protectionTable } from '../../../client/reports/html/protection-table.ts';
import { label } from '../../../contracts/name-schemas.ts';
import { listGaps, listOutlooks } from '../../../workflows/services/readiness/contract.ts';
import type { Api } from '../../api/operation.ts';
import { listVisibleClusters } from '../../auth/authorize.ts';
import type { Caller } from '../../auth/caller.ts';
import type { ClusterMonitor, ClusterStatus } from '../cluster-monitor.ts';
import { emptyState, pathWith } from '../components.ts';
import type { PageContent } from '../frame.ts';
import { parseQuery } from '../query.ts';
import { cardHead, gapList, sortWorstFirst } from './cluster-card.ts';
import { listStartableFixes } from './overview.ts';

/** With several clusters on the page. A cluster's own page shows all of its gaps and applications. */
const gapsPerCluster = 10;
const partNames = { etcd: 'etcd', namespace: 'Namespaces', claim: 'PVCs' } as const;

const querySchema = z.object({ cluster: label('the name of a cluster').optional() });

/** The last readiness result of each cluster with its gaps, worst first. */
export async function showReadiness(
  api: Api,
  monitor: ClusterMonitor,
  caller: Caller,
  query: unknown,
): Promise<PageContent> {
  const { cluster } = parseQuery(querySchema, query);
  const statuses = await monitor.getStatuses(listVisibleClusters(caller, api.inventory, cluster));
  const now = Date.now();
  const limit = statuses.length === 1 ? Number.POSITIVE_INFINITY : gapsPerCluster;
  const live = statuses.some(({ checking, result }) => checking || !result);
  const content = html`<div class="page-head"><h1>Readiness</h1>${cluster === undefined ? '' : html`<a href="/readiness">All clusters</a>`}</div>
<p class="quiet">Whether each cluster could be recovered now. A result older than an hour is refreshed in the background.</p>
<div id="live" class="stack" data-state="readiness" data-every="5" data-over="${live ? 'no' : 'yes'}">
${sortWorstFirst(statuses, now).map((status) => clusterSection(status, caller, limit, now))}</div>`;
  return { title: 'Readiness', content, live };
}

function clusterSection(status: ClusterStatus, caller: Caller, limit: number, now: number): Html {
  const { cluster, result } = status;
  const head = cardHead(status, html`<h2 id="cluster-${cluster}">${cluster}</h2>`, now);
  const card = (body: Html) =>
    html`<section class="card" aria-labelledby="cluster-${cluster}">${head}${body}</section>\n`;
  if (!result) {
    const advice = html`To follow a check in a terminal, run <code>rekindle readiness --cluster ${cluster}</code>.`;
    return card(emptyState('No check has completed yet', advice));
  }
  const { parts, runbook, excluded, reasonsOmitted } = result;
  const gaps = listGaps(result);
  const covered = listOutlooks(result).filter(({ state }) => state === 'ok');
  return card(html`<dl class="facts">${parts.map(({ kind, ready, count, score, possible }) => html`<div><dt>${partNames[kind]}</dt><dd><b>${ready} of ${count} ready</b> ${score} of ${possible} points</dd></div>`)}</dl>
${gapList(cluster, gaps.slice(0, limit), listStartableFixes(caller, cluster), true)}
${gaps.length > limit ? html`<p><a href="${pathWith('/readiness', { cluster })}">All ${gaps.length} gaps</a></p>` : ''}${reasonsOmitted > 0 ? html`<p class="quiet small">${reasonsOmitted} further findings are not listed.</p>` : ''}
${Number.isFinite(limit) ? '' : [protectionTable(result.protection), testTrendLink(cluster)]}${covered.map(({ title, detail }) => html`<p class="small"><strong>${title}</strong>: ${withCode(detail)}</p>`)}
${runbook === undefined ? '' : html`<p class="small">Runbook ${runbook.state}: ${withCode(runbook.detail)}</p>`}
${excluded.length === 0 ? '' : html`<details id="excluded-${cluster}" class="small"><summary>Not checked (${excluded.length})</summary>${list(excluded.map(withCode))}</details>`}`);
}

function testTrendLink(cluster: string): Html {
  return html`<p class="small"><a href="${pathWith('/history', { cluster, scenario: 'restore-test' })}">Restore tests over time</a></p>`;
}
