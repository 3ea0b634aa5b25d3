import type { ListedRecovery } from '../../../client/recoveries/listed-recovery.ts';
import { type Html, html } from '../../../client/reports/html/html.ts';
import { type Badge, badge, table, warning } from '../../../client/reports/html/page.ts';
import { resultBadge, unverifiedBadge, utc } from '../../../client/reports/html/words.ts';
import { recoveryPath } from '../frame.ts';

const waitBadges: Readonly<Record<string, Badge>> = {
  'awaiting-approval': { mark: '!', word: 'Awaiting approval', tone: 'warn' },
  'needs-operator': { mark: '!', word: 'Needs a decision', tone: 'warn' },
  'awaiting-scope': { mark: '–', word: 'Waiting for another recovery', tone: 'plain' },
  paused: { mark: '!', word: 'Paused', tone: 'warn' },
};

export function runningBadge(waitingFor: string | null, phase: string | null): Badge {
  if (waitingFor !== null && Object.hasOwn(waitBadges, waitingFor)) return waitBadges[waitingFor] as Badge;
  return { mark: '–', word: waitingFor ?? phase ?? 'starting', tone: 'plain' };
}

function stateCell({
  workflowId,
  scenario,
  status,
  waitingFor,
  phase,
  result,
  unreadable,
  unverified,
}: ListedRecovery): Html {
  if (unverified !== undefined) return badge(unverifiedBadge(result));
  const ended: Badge =
    status === 'completed' ? resultBadge(result, scenario) : { mark: '✗', word: status, tone: 'bad' };
  if (unreadable === undefined) return badge(status === 'running' ? runningBadge(waitingFor, phase) : ended);
  const flag = badge({ mark: '✗', word: `Unreadable (${unreadable.cause})`, tone: 'bad' });
  return html`${status === 'running' ? '' : badge(ended)} ${flag} <code>${workflowId}</code>`;
}

/** Lists recoveries that need an operator, then other running ones, then finished ones. */
export function recoveriesPage(recoveries: readonly ListedRecovery[], problems: readonly string[] = []): Html {
  const running = recoveries.filter(({ status }) => status === 'running');
  const ended = recoveries.filter(({ status }) => status !== 'running');
  const waiting = (one: ListedRecovery) =>
    one.unreadable !== undefined || runningBadge(one.waitingFor, one.phase).tone === 'warn' ? 0 : 1;
  const rows = (some: readonly ListedRecovery[]) =>
    some.map((one) => [
      html`<a href="${recoveryPath(one.workflowId)}">${one.scenario}: ${one.target || one.cluster}</a>`,
      one.cluster,
      stateCell(one),
      utc(one.startedAt.toISOString()),
    ]);
  const columns = ['Recovery', 'Cluster', 'State', 'Started'];
  return html`<h1>Recoveries</h1>
<div id="live" data-state="recoveries">
${
  running.length === 0
    ? html`<p class="lead">No recovery is running.</p>`
    : table('Running', columns, rows(running.toSorted((one, other) => waiting(one) - waiting(other))))
}
${ended.length === 0 ? '' : table('Finished', columns, rows(ended))}${problems.map(warning)}</div>`;
}
