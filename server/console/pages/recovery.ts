import { randomUUID } from 'node:crypto';
import { subjectOf } from '../../../client/recoveries/scenario-input.ts';
import { type Html, html, type Shown, withCode } from '../../../client/reports/html/html.ts';
import { badge, list, observations, section, table, warning } from '../../../client/reports/html/page.ts';
import { outcomeBadge, resultBadge, utc } from '../../../client/reports/html/words.ts';
import { actorWithProof } from '../../../contracts/recovery/actor-proof.ts';
import type { NextAction } from '../../../contracts/recovery/advice.ts';
import { labelTarget } from '../../../contracts/recovery/earlier-releases.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import type { OperatorRequest, Progress } from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { listUndoActions } from '../../../contracts/recovery/undo.ts';
import { describeResult, formatUndoCommand, listTasks } from '../../../contracts/recovery/wording/result.ts';
import { duration } from '../../../lib/text.ts';
import type { Caller } from '../../auth/caller.ts';
import { formatRoles, hasRole, type Role } from '../../auth/caller.ts';
import { hiddenFields, recoveryPath } from '../frame.ts';
import { fold, planDetails, planSummary, warningCount } from './recovery-plan.ts';
import { runningStatus, stepTimeline } from './recovery-timeline.ts';

/** Number of timeline entries shown, to suit a phone screen. */
const maxTimelineEntries = 15;

export interface RecoveryView {
  readonly progress: Progress;
  /** Temporal's workflow status. */
  readonly status: string;
  /** Why the run failed. Null while it runs, or if it has a result. */
  readonly trouble: string | null;
  readonly caller: Caller;
  readonly csrf: string;
  /** The actions offered after a dry run, or the recoveries that the result advises. */
  readonly after: Shown;
  /** The recovery's URL in the Temporal UI. */
  readonly uiAddress: string | null;
}

type Viewer = Pick<RecoveryView, 'caller' | 'csrf'>;

export function recoveryPage({ progress, status, trouble, caller, csrf, after, uiAddress }: RecoveryView): Html {
  const { slug, cluster, target, workflowId, phase, standstill, plan, operatorRequest } = progress;
  const over = status !== 'running';
  // Everything that affects the buttons. The script reloads the page when it changes.
  const state = [over, standstill, plan?.hash.slice(0, 12), operatorRequest?.since, phase === 'reporting'].join(' ');
  const address = recoveryPath(workflowId);
  const isDryRun = progress.result?.status === 'planned';
  const isAsked = !over && standstill === 'awaiting-approval';
  return html`<div class="recovery"><h1>${slug}: ${labelTarget(target) || cluster}</h1>
<p class="changed problem" role="status">This recovery has changed. Copy your comment, then <a href="${address}">reload the page</a>.</p>
${over ? '' : pendingActionForm(progress, caller, csrf)}${isDryRun && plan !== null ? dryRunSection(plan, progress) : ''}${after}
${plan !== null && (isAsked || isDryRun) ? planDetails(plan) : ''}
<div id="live" data-state="${state}" data-over="${over ? 'yes' : 'no'}">
${(progress.warnings ?? []).map(warning)}${statusLine(progress, status, trouble, { caller, csrf })}${stepTimeline(progress, over)}${evidence(progress)}${timeline(progress)}</div>
${plan === null || isAsked || isDryRun ? '' : fold('plan', 'Plan', [planSummary(plan, progress), planDetails(plan)])}
${over || phase === 'reporting' ? '' : controlForm(progress, caller, csrf)}
<p>${over ? '' : html`<noscript><a href="${address}">Refresh</a> · </noscript>`}<a href="${address}/report">Report</a>${uiAddress === null ? '' : html` · <a href="${uiAddress}" rel="noreferrer">Temporal</a>`}</p>
<p class="quiet"><code>${workflowId}</code></p></div>`;
}

/** Whether the page has a comment field. Reloading such a page on a timer would discard what the user has typed. */
export function hasCommentField({ progress, caller }: Pick<RecoveryView, 'progress' | 'caller'>): boolean {
  const reaches = (role: Role) => hasRole(caller, role, subjectOf(progress.workflowId, 'all'));
  return reaches('operator') || (progress.standstill === 'awaiting-approval' && reaches('approver'));
}

function statusLine(progress: Progress, status: string, trouble: string | null, viewer: Viewer): Html {
  const { result } = progress;
  if (trouble !== null) return html`<p>${badge({ mark: '✗', word: 'Failed', tone: 'bad' })} ${withCode(trouble)}</p>\n`;
  if (result !== null) return resultSummary(result, progress, viewer);
  if (status !== 'running') return html`<p>${badge({ mark: '✗', word: status, tone: 'bad' })}</p>\n`;
  return runningStatus(progress);
}

function resultSummary(result: RecoveryResult, progress: Progress, viewer: Viewer): Html {
  const { slug, plan, cluster, elapsedSeconds } = progress;
  const { notes = [] } = result;
  const listed = (id: string, title: string, items: readonly Html[]): Shown =>
    items.length === 0 ? '' : section(id, title, list(items));
  const commands = listUndoActions(result, progress).map(
    (action) => html`<code>${formatUndoCommand(action)}</code>${undoForm(action, viewer)}`,
  );
  return html`<p>${badge(resultBadge(result.status, slug, plan))} on ${cluster}, after ${duration(elapsedSeconds)}</p>
<p class="lead">${withCode(describeResult(result, progress))}</p>
${listed('tasks', 'Still to do', listTasks(result, progress).map(withCode))}${listed('notes', 'Notes', notes.map(withCode))}${listed('undo', 'Undo', commands)}`;
}

/** Posts to the start form's route, so the same role check and audit log apply. */
function undoForm({ scenario, input }: NextAction, { caller, csrf }: Viewer): Shown {
  if (scenario !== 'undo' || !hasRole(caller, 'operator', { scenario, clusters: [input.cluster] })) return '';
  const fields = Object.fromEntries(Object.entries(input).map(([field, value]) => [`input.${field}`, String(value)]));
  return html`<form method="post" action="/start/undo">${hiddenFields({ csrf, key: randomUUID(), ...fields })}<button class="small">Plan the undo</button></form>`;
}

function evidence({ evidence: all }: Progress): Shown {
  if (all.length === 0) return '';
  const rows = all.map(({ claim, outcome, target, detail }) => [
    claim,
    badge(outcomeBadge(outcome)),
    withCode(target),
    observations(detail),
  ]);
  return section(
    'evidence',
    'Evidence',
    table('Verification checks', ['Check', 'Outcome', 'Target', 'Observed'], rows),
  );
}

function timeline({ timeline: all }: Progress): Shown {
  if (all.length === 0) return '';
  const items = all.slice(-maxTimelineEntries).map(({ at, what, actor, actorProof }) => {
    const who = actor === null ? '' : html`<strong>${actorWithProof(actor, actorProof)}</strong>: `;
    return html`${utc(at).slice(11, 19)} ${who}${withCode(what)}`;
  });
  return section('timeline', 'Timeline', list(items.toReversed()));
}

const comment = html`<label>Comment (recorded in the report)
<textarea name="comment" rows="2" maxlength="2000"></textarea></label>`;

const decisionLabels: Readonly<Record<string, string>> = {
  retry: 'Retry',
  skip: 'Skip the step',
  abort: 'Abort the recovery',
};

/** The pending approval or decision with its buttons, if there is one. */
function pendingActionForm(progress: Progress, caller: Caller, csrf: string): Shown {
  const { standstill, plan, operatorRequest, workflowId } = progress;
  const reaches = (role: Role) => hasRole(caller, role, subjectOf(workflowId, 'all'));
  const form = (fields: Readonly<Record<string, string>>, buttons: Shown) =>
    html`<form class="act" method="post" action="${recoveryPath(workflowId)}/act">${hiddenFields({ csrf, ...fields })}
${comment}
${buttons}
</form>`;
  if (standstill === 'awaiting-approval' && plan !== null) {
    const buttons = html`<button class="main" name="verb" value="approve">Approve</button>
<button class="danger" name="verb" value="reject">Reject</button>`;
    const answer = reaches('approver')
      ? form({ planHash: plan.hash }, buttons)
      : html`<p>Approval requires the approver role. You have ${formatRoles(caller)}.</p>`;
    return promptSection('Approve this plan?', [planSummary(plan, progress), answer], warningCount(plan));
  }
  if (standstill === 'needs-operator' && operatorRequest !== null) {
    const buttons = operatorRequest.allowed.map(
      (decision) =>
        html`<button class="${decision === 'abort' ? 'danger' : 'main'}" name="decision" value="${decision}">${decisionLabels[decision] ?? decision}</button>\n`,
    );
    const answer = reaches('operator')
      ? form({ verb: 'decide', stepId: operatorRequest.stepId }, buttons)
      : html`<p>A decision requires the operator role. You have ${formatRoles(caller)}.</p>`;
    return promptSection('A step failed and needs a decision', html`${failedStepDetails(operatorRequest)}${answer}`);
  }
  return '';
}

/** The pause, resume and cancel buttons. */
function controlForm({ standstill, workflowId }: Progress, caller: Caller, csrf: string): Shown {
  if (!hasRole(caller, 'operator', subjectOf(workflowId, 'all'))) return '';
  const hold =
    standstill === 'paused'
      ? html`<button class="main" name="verb" value="resume">Resume</button>`
      : html`<button name="verb" value="pause">Pause</button>`;
  return html`<form class="act" method="post" action="${recoveryPath(workflowId)}/act">${hiddenFields({ csrf })}
${comment}
${hold}
<button class="danger" name="verb" value="cancel">Cancel and roll back</button>
</form>`;
}

function dryRunSection(plan: Plan, progress: Progress): Html {
  return html`<section class="card" aria-labelledby="dry-run">
<div class="ask-head"><h2 id="dry-run">Dry run: nothing was changed</h2>${warningCount(plan)}</div>
${planSummary(plan, progress)}</section>
`;
}

function promptSection(title: string, content: Shown, aside: Shown = ''): Html {
  return html`<section class="ask" aria-labelledby="ask">
<div class="ask-head"><h2 id="ask">${title}</h2>${aside}</div>
${content}
</section>
`;
}

function failedStepDetails({ title, code, message, next }: OperatorRequest): Html {
  return html`<p class="lead">${title}</p>
<p><code>${code}</code> ${withCode(message)}</p>
<p><strong>Next:</strong> ${withCode(next)}</p>`;
}
