import type { ListedRecovery } from '../../../client/recoveries/listed-recovery.ts';
import { type Html, html } from '../../../client/reports/html/html.ts';
import { type Badge, badge } from '../../../client/reports/html/page.ts';
import { resultBadge, unverifiedBadge } from '../../../client/reports/html/words.ts';
import { labelTarget } from '../../../contracts/recovery/earlier-releases.ts';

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

export function stateCell({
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

export function recoveryTitle({ scenario, target, cluster }: ListedRecovery): string {
  return `${scenario}: ${labelTarget(target) || cluster}`;
}

/** The run ended without a result, or with a result that leaves something broken. */
export function hasFailed({ status, result }: ListedRecovery): boolean {
  return status !== 'running' && status !== 'canceled' && (result === null || result === 'partial');
}
