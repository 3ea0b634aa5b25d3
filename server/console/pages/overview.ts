import type { ListedRecovery, ScopedFilter } from '../../../client/recoveries/listed-recovery.ts';
import { type Html, html, type Shown } from '../../../client/reports/html/html.ts';
import { badge, section, warning } from '../../../client/reports/html/page.ts';
import type { Slug } from '../../../contracts/catalogue.ts';
import { groupBy } from '../../../lib/objects.ts';
import type { Api } from '../../api/operation.ts';
import { type Caller, hasRole, isScoped } from '../../auth/caller.ts';
import { describeProblem } from '../background-value.ts';
import type { ClusterMonitor, ClusterStatus } from '../cluster-monitor.ts';
import { canViewReport } from '../cluster-reports.ts';
import { emptyState, relativeTime } from '../components.ts';
import { type PageContent, recoveryPath } from '../frame.ts';
import { type CardOptions, clusterCard, gapFixes, sortWorstFirst, statusBadge } from './cluster-card.ts';
import { hasFailed, recoveryTitle, stateCell } from './recoveries.ts';

const maxRunning = 200;
const recentShown = 5;
/** Further rows of a list are folded away. */
const rowsShown = 5;
/** A failed run needs attention for this long, unless it is run again. */
const failureMs = 24 * 60 * 60_000;
/** Relative times on a card are rounded to minutes. */
const cardTtlMs = 20_000;

const waitActions: Readonly<Record<string, string>> = {
  'awaiting-approval': 'Review plan',
  'needs-operator': 'Decide',
  paused: 'Open',
};

/** What needs a person, then one card per cluster. Only the running recoveries are queried for each request. */
export async function showOverview(api: Api, monitor: ClusterMonitor, caller: Caller): Promise<PageContent> {
  const scope = isScoped(caller) ? { within: caller.grants } : {};
  const clusters = Object.keys(api.inventory.clusters).filter((cluster) =>
    hasRole(caller, 'viewer', { scenario: null, clusters: [cluster] }),
  );
  const [running, recent, statuses] = await Promise.all([
    listRunning(api, scope).catch(describeProblem),
    monitor.getRecentRuns(scope),
    monitor.getStatuses(clusters),
  ]);
  const now = Date.now();
  const visible = (runs: readonly ListedRecovery[]) => runs.filter((run) => canViewReport(caller, run));
  const active = typeof running === 'string' ? [] : visible(running);
  const finished = visible(recent.value?.runs ?? []).filter(
    ({ status, parentWorkflowId }) => status !== 'running' && parentWorkflowId === undefined,
  );
  const urgent = [...findWaiting(active), ...findUnresolvedFailures(finished, active, now)];
  const working = active.filter((run) => run.parentWorkflowId === undefined && !urgent.includes(run));
  const problems = recent.problem === null ? (recent.value?.problems ?? []) : [recent.problem];
  const cards = sortWorstFirst(statuses, now).map((status) => renderCard(api, caller, status, now));
  const attention =
    typeof running === 'string'
      ? html`<p class="problem" role="alert">Running recoveries could not be listed, so some may need attention: ${running}</p>`
      : urgent.length === 0 &&
        (recent.isStale
          ? html`<p class="quiet">Recent runs have not been read, so some may need attention.</p>`
          : html`<p class="calm">No recovery needs attention.</p>`);
  const content = html`<h1>Overview</h1>
<div id="live" data-state="overview" data-every="5">
${attention || ''}${urgent.length === 0 ? '' : section('attention', `Needs attention (${urgent.length})`, runList('urgent', urgent, now))}
${working.length === 0 ? '' : section('running', `Running (${working.length})`, runList('working', working, now))}
<section aria-labelledby="clusters"><div class="page-head"><h2 id="clusters">Clusters</h2><p>${countByState(statuses, now)}</p></div>
${cards.length === 0 ? emptyState('No cluster to show', 'Your roles cover single scenarios. A cluster’s card requires a role on the whole cluster.') : html`<div class="cards">${cards}</div>`}</section>
<section aria-labelledby="recent"><div class="page-head"><h2 id="recent">Recent runs</h2><a href="/history">All history</a></div>
${finished.length > 0 ? runList('finished', finished.slice(0, recentShown), now) : emptyState(recent.value === undefined ? 'Recent runs have not been read' : 'No finished runs yet', html`<a href="/start">Start a backup or a dry run</a>.`)}${problems.slice(0, 3).map(warning)}</section></div>`;
  return { title: urgent.length === 0 ? 'Overview' : `(${urgent.length}) Overview`, content, live: true };
}

async function listRunning({ recoveries }: Api, scope: Pick<ScopedFilter, 'within'>): Promise<ListedRecovery[]> {
  const filter = { ...scope, running: true, limit: maxRunning };
  const running = await recoveries.list(filter);
  if (running.length < maxRunning) return running;
  // The limit must not hide a recovery that waits for a person.
  const waiting = await recoveries.list({ ...filter, waitingFor: Object.keys(waitActions), checkReplay: false });
  return [...new Map([...waiting, ...running].map((run) => [run.runId, run])).values()];
}

/** Longest waiting first. A parent shows its child's question as its own, so that child is omitted. */
function findWaiting(running: readonly ListedRecovery[]): ListedRecovery[] {
  const waiting = running.filter(
    ({ waitingFor, unreadable }) => unreadable || Object.hasOwn(waitActions, waitingFor ?? ''),
  );
  const ids = new Set(waiting.map(({ workflowId }) => workflowId));
  return waiting
    .filter(({ parentWorkflowId = '', unreadable }) => unreadable || !ids.has(parentWorkflowId))
    .sort((one, other) => one.startedAt.getTime() - other.startedAt.getTime());
}

/** `finished` is newest first. A dry run, or a run that was refused or cancelled, does not resolve a failure. */
function findUnresolvedFailures(
  finished: readonly ListedRecovery[],
  running: readonly ListedRecovery[],
  now: number,
): ListedRecovery[] {
  // A scheduled run has the time appended to its workflow id.
  const keyOf = ({ scenario, cluster, target }: ListedRecovery) => `${scenario} ${cluster} ${target}`;
  const retried = new Set(running.map(keyOf));
  const decisive = finished.filter(
    (run) => hasFailed(run) || run.result === 'recovered' || run.result === 'nothing-to-do',
  );
  return [...groupBy(decisive, keyOf).values()]
    .flatMap((runs) => runs.slice(0, 1))
    .filter((run) => hasFailed(run) && !retried.has(keyOf(run)) && now - (run.closedAt?.getTime() ?? 0) < failureMs);
}

function runList(kind: 'urgent' | 'working' | 'finished', runs: readonly ListedRecovery[], now: number): Html {
  const rows = runs.map((run) => {
    const path = recoveryPath(run.workflowId);
    const isWaiting = run.status === 'running' && run.waitingFor !== null;
    const action = html`<a class="button small${isWaiting ? ' main' : ''}" href="${path}">${(isWaiting && waitActions[run.waitingFor ?? '']) || 'Open'}</a>`;
    return html`<li><div><a href="${path}">${recoveryTitle(run)}</a><p class="quiet small">${stateCell(run)} ${run.cluster} · started ${relativeTime(run.startedAt, now)}</p></div>${kind === 'urgent' ? action : ''}</li>\n`;
  });
  const [first, rest] = [rows.slice(0, rowsShown), rows.slice(rowsShown)];
  return html`<div class="card runs ${kind}"><ul>${first}</ul>${rest.length === 0 ? '' : html`<details id="more-${kind}"><summary>${rest.length} more</summary><ul>${rest}</ul></details>`}</div>`;
}

function countByState(statuses: readonly ClusterStatus[], now: number): Shown {
  if (statuses.length < 2) return '';
  const states = sortWorstFirst(statuses, now).map((status) => statusBadge(status, now));
  return [...groupBy(states, ({ word }) => word).values()].map(
    ([state, ...same]) =>
      html`${state ? badge({ ...state, word: `${same.length + 1} ${state.word.toLowerCase()}` }) : ''} `,
  );
}

export function listStartableFixes(caller: Caller, cluster: string): Slug[] {
  return (Object.keys(gapFixes) as Slug[]).filter((scenario) =>
    hasRole(caller, 'operator', { scenario, clusters: [cluster] }),
  );
}

export function getRpoTargetSeconds({ inventory }: Api, cluster: string): number | null {
  const minutes = inventory.clusters[cluster]?.targets.recoveryPointMinutes;
  return minutes === undefined ? null : minutes * 60;
}

/** By readiness result. Rendering a card reads all of its up to 2,000 targets. */
const renderedCards = new WeakMap<object, { readonly inputs: readonly unknown[]; readonly card: Html }>();

function renderCard(api: Api, caller: Caller, status: ClusterStatus, now: number): Html {
  const { cluster, result } = status;
  const startable = listStartableFixes(caller, cluster);
  const options: CardOptions = { rpoTargetSeconds: getRpoTargetSeconds(api, cluster), startable, now };
  if (!result) return clusterCard(status, options);
  const inputs = [...Object.values(status), startable.join(), Math.floor(now / cardTtlMs)];
  const known = renderedCards.get(result);
  if (known?.inputs.every((input, index) => input === inputs[index])) return known.card;
  const card = clusterCard(status, options);
  renderedCards.set(result, { inputs, card });
  return card;
}
