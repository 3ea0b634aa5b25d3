import { subjectOf } from '../../../client/recoveries/scenario-input.ts';
import { type Html, html, type Shown, withCode } from '../../../client/reports/html/html.ts';
import { badge, list, section, table, warning } from '../../../client/reports/html/page.ts';
import { stateBadge } from '../../../client/reports/html/timeline.ts';
import { duration, outcomeBadge, resultBadge, utc } from '../../../client/reports/html/words.ts';
import { actorWithProof } from '../../../contracts/recovery/actor-proof.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import { explainPrecondition } from '../../../contracts/recovery/plan.ts';
import type { OperatorRequest } from '../../../contracts/recovery/progress.ts';
import { listWaitsOutsideSteps, type Progress } from '../../../contracts/recovery/progress.ts';
import { detailOf } from '../../../contracts/recovery/result.ts';
import type { Caller } from '../../auth/caller.ts';
import { formatRoles, hasRole, type Role } from '../../auth/caller.ts';
import { hiddenFields, recoveryPath } from '../frame.ts';
import { runningBadge } from './recoveries.ts';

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
  /** The actions offered after a dry run. */
  readonly after: Shown;
  /** The recovery's URL in the Temporal UI. */
  readonly uiAddress: string | null;
}

export function recoveryPage({ progress, status, trouble, caller, csrf, after, uiAddress }: RecoveryView): Html {
  const { slug, cluster, target, workflowId, phase, standstill, plan, operatorRequest } = progress;
  const over = status !== 'running';
  // Everything that affects the buttons. The script reloads the page when it changes.
  const state = [over, standstill, plan?.hash.slice(0, 12), operatorRequest?.since, phase === 'reporting'].join(' ');
  const address = recoveryPath(workflowId);
  return html`<h1>${slug}: ${target || cluster}</h1>
${over ? '' : pendingActionForm(progress, caller, csrf)}${after}
<div id="live" data-state="${state}" data-over="${over ? 'yes' : 'no'}">
${(progress.warnings ?? []).map(warning)}${statusLine(progress, status, trouble)}${waits(progress)}${steps(progress)}${evidence(progress)}${timeline(progress)}</div>
${over || phase === 'reporting' ? '' : controlForm(progress, caller, csrf)}
<p><a href="${address}/report">Report</a>${uiAddress === null ? '' : html` · <a href="${uiAddress}" rel="noreferrer">Temporal</a>`}</p>
<p class="quiet"><code>${workflowId}</code></p>`;
}

function statusLine(progress: Progress, status: string, trouble: string | null): Html {
  const { result, standstill, phase, elapsedSeconds, etaSeconds, lateSeconds = 0, cluster } = progress;
  if (trouble !== null) return html`<p>${badge({ mark: '✗', word: 'Failed', tone: 'bad' })} ${withCode(trouble)}</p>\n`;
  if (result !== null)
    return html`<p>${badge(resultBadge(result.status, progress.slug, progress.plan))} on ${cluster}</p>\n<p class="lead">${withCode(detailOf(result))}</p>\n`;
  if (status !== 'running') return html`<p>${badge({ mark: '✗', word: status, tone: 'bad' })}</p>\n`;
  const eta = etaSeconds === null ? '' : `, about ${duration(etaSeconds)} remaining`;
  const late = lateSeconds > 0 ? `; the current step is ${duration(lateSeconds)} over its estimate` : '';
  return html`<p>${badge(runningBadge(standstill, phase))} on ${cluster}, after ${duration(elapsedSeconds)}${eta}${late}</p>\n`;
}

function waits(progress: Progress): Shown {
  return listWaitsOutsideSteps(progress).map((line) => html`<p>Waiting: ${withCode(line)}</p>\n`);
}

function steps({ steps: all }: Progress): Shown {
  if (all.length === 0) return '';
  const rows = all.map(({ title, target, state, detail }) => [
    title,
    stateBadge(state),
    withCode(target),
    withCode(detail || '–'),
  ]);
  return section('steps', 'Steps', table('In execution order', ['Step', 'State', 'Target', 'Detail'], rows));
}

function evidence({ evidence: all }: Progress): Shown {
  if (all.length === 0) return '';
  const rows = all.map(({ claim, outcome, target, detail }) => [
    claim,
    badge(outcomeBadge(outcome)),
    withCode(target),
    withCode(detail),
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
    return promptSection('Approve this plan?', html`${planImpact(plan)}${answer}`);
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

function promptSection(title: string, content: Html): Html {
  return html`<section class="ask" aria-labelledby="ask">
<h2 id="ask">${title}</h2>
${content}
</section>
`;
}

/** Summarises a plan for the approver, with data loss and deletions first. */
export function planImpact({ summary, steps, recoveryPoint, warnings, preconditions, ...plan }: Plan): Html {
  const destroyed = steps
    .filter(({ effect }) => effect === 'delete')
    .map(({ title, target }) => html`${title}: ${withCode(target)}`);
  const noReturn = steps.flatMap(({ title, pointOfNoReturn }) =>
    pointOfNoReturn === null ? [] : [html`${title}: ${withCode(pointOfNoReturn)}`],
  );
  const unmet = preconditions
    .filter(({ met }) => !met)
    .map((one) => `Not met: ${one.name}: ${explainPrecondition(one)}`);
  const named = (title: string, items: readonly Shown[]) =>
    items.length === 0 ? '' : html`<h3>${title}</h3>\n${list(items)}`;
  return html`<p class="lead">${withCode(summary)}</p>
<p>Estimated duration: ${duration(plan.recoveryTimeSeconds)}.${plan.approvalBecause === undefined ? '' : html` Approval required: ${withCode(plan.approvalBecause)}`}</p>
<h3>Data loss</h3>
<p>${withCode(recoveryPoint.basis)}</p>
${(recoveryPoint.losses ?? []).length === 0 ? '' : list((recoveryPoint.losses ?? []).map(withCode))}<h3>Deletions</h3>
${destroyed.length === 0 ? html`<p>Nothing.</p>` : list(destroyed)}${named('Cannot be rolled back after', noReturn)}${named('Warnings', [...warnings, ...unmet].map(withCode))}`;
}

function failedStepDetails({ title, code, message, next }: OperatorRequest): Html {
  return html`<p class="lead">${title}</p>
<p><code>${code}</code> ${withCode(message)}</p>
<p><strong>Next:</strong> ${withCode(next)}</p>`;
}
