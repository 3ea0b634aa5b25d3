import { type Html, html, type Shown, withCode } from '../../../client/reports/html/html.ts';
import { badge, section } from '../../../client/reports/html/page.ts';
import { stateBadge } from '../../../client/reports/html/timeline.ts';
import { resultBadge } from '../../../client/reports/html/words.ts';
import { labelStep, listUnplannedSteps } from '../../../contracts/recovery/earlier-releases.ts';
import {
  type ChildProgress,
  getCurrentStep,
  listOwnWaits,
  type Progress,
  type StepProgress,
} from '../../../contracts/recovery/progress.ts';
import type { RecoveryStatus } from '../../../contracts/recovery/result.ts';
import { duration } from '../../../lib/text.ts';
import { recoveryPath } from '../frame.ts';
import { runningBadge } from './recoveries.ts';
import { fold } from './recovery-plan.ts';

/** Beyond this number, a step's successful child recoveries are folded, so that the others stay in view. */
const maxSucceededChildren = 5;

/** The times, current step and waits of a running recovery. */
export function runningStatus(progress: Progress): Html {
  const { standstill, phase, cluster, elapsedSeconds, etaSeconds, lateSeconds = 0 } = progress;
  const late = lateSeconds >= 1 ? ` (${duration(lateSeconds)} over its estimate)` : '';
  const fact = (name: string, value: Shown, kind = '') =>
    html`<div class="${kind}"><dt>${name}</dt><dd>${value}</dd></div>`;
  return html`<div class="card run-status"><p>${badge(runningBadge(standstill, phase))} on ${cluster}</p>
<dl>${fact('Elapsed', duration(elapsedSeconds), 'time')}${fact('Remaining', etaSeconds === null ? 'Unknown' : `About ${duration(etaSeconds)}`, 'time')}
${fact('Current step', withCode(`${getCurrentStep(progress)}${late}`))}${listOwnWaits(progress).map((line) => fact('Waiting for', withCode(line)))}</dl></div>\n`;
}

/** The steps in execution order, each with the child recoveries that it started. */
export function stepTimeline(progress: Progress, isOver: boolean): Shown {
  const { steps, children = [] } = progress;
  const outside = children.filter(({ stepId }) => !steps.some(({ id }) => id === stepId));
  if (steps.length + outside.length === 0) return '';
  const items = steps.map((step) => stepItem(step, progress, isOver));
  return section('steps', 'Steps', html`<ol class="run-steps">\n${items}</ol>${childList('other', outside, isOver)}`);
}

function stepItem(step: StepProgress, progress: Progress, isOver: boolean): Html {
  const { id, target, state, detail } = step;
  const children = (progress.children ?? []).filter(({ stepId }) => stepId === id);
  // The target and detail of a step with child recoveries only repeat their names.
  const lines = children.length > 0 && state !== 'failed' ? [] : [target, detail].filter((line) => line !== '');
  return html`<li class="${state}"><div class="head"><span class="title">${withCode(labelStep(step))}</span> <span class="state">${stateBadge(state)} ${stepTime(step, progress)}</span></div>
${lines.map((line) => html`<p class="quiet small">${withCode(line)}</p>`)}${childList(id, children, isOver)}</li>\n`;
}

function stepTime({ id, state, startedAt, endedAt }: StepProgress, progress: Progress): string {
  const { plan, result } = progress;
  const now = progress.startedAt + progress.elapsedSeconds * 1000;
  if (startedAt !== null) return duration(((state === 'running' ? now : (endedAt ?? now)) - startedAt) / 1000);
  const expected = plan?.steps.find((step) => step.id === id)?.expectedSeconds;
  if (plan === null || expected === undefined || result !== null) return '';
  return listUnplannedSteps(plan).includes(id) ? 'duration unknown' : `about ${duration(expected)}`;
}

function childList(key: string, children: readonly ChildProgress[], isOver: boolean): Shown {
  const render = (some: readonly ChildProgress[]) =>
    some.length === 0 ? '' : html`<ul class="run-children">${some.map((child) => childItem(child, isOver))}</ul>`;
  const succeeded = children.filter(({ status }) => status === 'recovered' || status === 'nothing-to-do');
  if (succeeded.length <= maxSucceededChildren) return render(children);
  const others = children.filter((child) => !succeeded.includes(child));
  return [render(others), fold(`children-${key}`, `Succeeded (${succeeded.length})`, render(succeeded))];
}

function childItem(child: ChildProgress, isOver: boolean): Html {
  const { workflowId, status, elapsedSeconds, etaSeconds, currentStep, waitingFor = [], children = [] } = child;
  const isRunning = status === 'running' && !isOver;
  const remaining = etaSeconds === null ? 'remaining time unknown' : `about ${duration(etaSeconds)} remaining`;
  const times = isRunning ? `${duration(elapsedSeconds)} elapsed, ${remaining}` : duration(elapsedSeconds);
  return html`<li><div class="head"><a class="title" href="${recoveryPath(workflowId)}">${workflowId}</a> <span class="state">${childBadge(child, isOver)} ${times}</span></div>
${currentStep === undefined ? '' : html`<p class="small">${withCode(currentStep)}</p>`}${waitingFor.map((line) => html`<p class="quiet small">Waiting for: ${withCode(line)}</p>`)}${childList(workflowId, children, isOver)}</li>\n`;
}

function childBadge({ workflowId, status, standstill = null, phase }: ChildProgress, isOver: boolean): Html {
  if (status === 'failed') return badge({ mark: '✗', word: 'Failed', tone: 'bad' });
  if (status !== 'running') return badge(resultBadge(status as RecoveryStatus, workflowId.split('/')[0]));
  // A terminated parent never learns how its children ended.
  return badge(
    isOver ? { mark: '?', word: 'Result unknown', tone: 'warn' } : runningBadge(standstill, phase ?? status),
  );
}
