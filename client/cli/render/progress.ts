import { labelStep, labelTarget } from '../../../contracts/recovery/earlier-releases.ts';
import type { TimelineEntry } from '../../../contracts/recovery/progress.ts';
import {
  type ChildProgress,
  isBehindPlan,
  listWaitsOutsideSteps,
  type Progress,
  type StepProgress,
  type StepState,
} from '../../../contracts/recovery/progress.ts';
import { resultLabel } from '../../../contracts/recovery/result.ts';
import { duration } from '../../../lib/text.ts';
import type { Style } from './format.ts';
import { columns } from './format.ts';
import { renderBriefPlan, renderLoggedPlan, renderPlan } from './plan.ts';
import { renderResult } from './result.ts';
import { hang, wrapLines } from './wrap.ts';

const marks: Readonly<Record<StepState, string>> = {
  pending: '.',
  running: '>',
  done: '+',
  skipped: '~',
  failed: 'x',
  undone: '<',
  left: '=',
};

/** The state of a recovery, without the details of what has gone well. */
export function renderBriefProgress(
  progress: Progress,
  now: number,
  style: Style,
  width: number,
  withCommands = true,
): string[] {
  const { plan, result, standstill, workflowId } = progress;
  const isPlanOnly = plan !== null && (standstill === 'awaiting-approval' || result?.status === 'planned');
  const hasBegun = progress.steps.some(({ state }) => state !== 'pending');
  const lines = [
    ...(result?.status === 'planned' ? [] : [briefHeadline(progress, now, style)]),
    ...(hasBegun ? briefStepLines(progress, now, style, width) : []),
    ...(isPlanOnly ? renderBriefPlan(plan, style, progress, width) : []),
    ...listWaitsOutsideSteps(progress).map((line) => `waiting: ${line}`),
    ...renderNextActions(progress, style, withCommands),
    ...(result === null ? [] : [...(hasBegun ? [''] : []), ...renderResult(result, style, progress)]),
    ...(result !== null && hasBegun && withCommands ? [`report: rekindle report ${workflowId}`] : []),
  ];
  return wrapLines(lines, width);
}

/** The result follows the steps, so it is not repeated here. */
function briefHeadline(progress: Progress, now: number, style: Style): string {
  const { workflowId, result, elapsedSeconds } = progress;
  const state = result === null ? describeState(progress, now, style) : `ended after ${duration(elapsedSeconds)}`;
  return `${style.bold(workflowId)}: ${state}`;
}

function briefStepLines({ steps, children = [] }: Progress, now: number, style: Style, width: number): string[] {
  const labelWidth = Math.min(width - 16, Math.max(...steps.map((step) => labelStep(step).length)));
  return steps.flatMap((step) => {
    const { id, state, detail } = step;
    const line = hang(` ${marks[state]} `, `${labelStep(step).padEnd(labelWidth)}  ${took(step, now)}`, width);
    return [
      ...line.map((part) => styleStepLine(part, state, style)),
      ...(state === 'done' || detail === '' ? [] : [`     ${detail}`]),
      ...children.filter(({ stepId }) => stepId === id).flatMap((child) => childLines(child, '     ')),
    ];
  });
}

/** The whole state of a recovery, for `--verbose`. `now` in milliseconds since the epoch. */
export function renderProgress(progress: Progress, now: number, style: Style, withCommands = true): string[] {
  const { plan, result } = progress;
  return [
    headline(progress, now, style),
    ...(progress.standstill === 'awaiting-approval' && plan !== null ? ['', ...renderPlan(plan, style, progress)] : []),
    ...(progress.steps.length > 0 ? ['', ...stepLines(progress, now, style)] : []),
    ...evidenceLines(progress, style),
    ...listWaitsOutsideSteps(progress).map((line) => `waiting: ${line}`),
    ...renderNextActions(progress, style, withCommands),
    ...(result === null ? [] : ['', ...renderResult(result, style, progress)]),
  ];
}

/** Scenario, target, state, elapsed time and estimate. */
export function headline(progress: Progress, now: number, style: Style): string {
  return `${style.bold(progress.slug)} ${labelTarget(progress.target) || progress.cluster}: ${describeState(progress, now, style)}`;
}

function describeState(progress: Progress, now: number, style: Style): string {
  const { slug, phase, standstill, result } = progress;
  const state = result === null ? (standstill ?? phase) : resultLabel(slug, result.status, progress.plan).toLowerCase();
  const elapsed = result === null ? (now - progress.startedAt) / 1000 : progress.elapsedSeconds;
  return `${style.bold(state)}, ${duration(elapsed)}${remaining(progress)}`;
}

function remaining(progress: Progress): string {
  const { etaSeconds, lateSeconds = 0, result, plan, phase, standstill } = progress;
  if (isBehindPlan(progress)) return `, ${duration(lateSeconds)} behind plan, remaining time unknown`;
  if (etaSeconds !== null) return `, about ${duration(etaSeconds)} left`;
  const isExecuting = plan !== null && result === null && phase === 'executing' && standstill === null;
  return isExecuting ? ', remaining time unknown' : '';
}

/** The steps, each followed by the child recoveries that it started. */
function stepLines({ steps, children = [] }: Progress, now: number, style: Style): string[] {
  const lines = columns(
    steps.map((step) => [` ${marks[step.state]} ${step.title}`, took(step, now), step.detail || step.target]),
  );
  return steps.flatMap(({ id, state }, index) => [
    styleStepLine(lines[index] ?? '', state, style),
    ...children.filter(({ stepId }) => stepId === id).flatMap((child) => childLines(child, '     ')),
  ]);
}

function childLines(child: ChildProgress, indent: string): string[] {
  const { workflowId, status, currentStep, elapsedSeconds, etaSeconds, waitingFor = [], children = [] } = child;
  const left = etaSeconds === null ? ', remaining time unknown' : `, about ${duration(etaSeconds)} left`;
  const isRunning = status === 'running';
  const state = isRunning ? (currentStep ?? status) : resultLabel(workflowId.split('/')[0] ?? '', status).toLowerCase();
  const waits = waitingFor.map((line) => `; waiting: ${line}`).join('');
  return [
    `${indent}${workflowId}: ${state}, ${duration(elapsedSeconds)}${isRunning ? left : ''}${waits}`,
    ...children.flatMap((nested) => childLines(nested, `${indent}  `)),
  ];
}

function took({ startedAt, endedAt, state }: StepProgress, now: number): string {
  if (startedAt === null) return '';
  return duration(((state === 'running' ? now : (endedAt ?? now)) - startedAt) / 1000);
}

function styleStepLine(line: string, state: StepState, style: Style): string {
  if (state === 'pending') return style.dim(line);
  if (state === 'running') return style.bold(line);
  if (state === 'done') return style.good(line);
  return state === 'failed' ? style.bad(line) : style.warn(line);
}

function evidenceLines({ evidence }: Progress, style: Style): string[] {
  if (evidence.length === 0) return [];
  const labels = {
    proved: style.good('verified'),
    disproved: style.bad('failed'),
    unknown: style.warn('inconclusive'),
  };
  return [
    '',
    ...evidence.map(({ claim, target, outcome, detail }) => ` ${labels[outcome]}  ${claim}  ${target}: ${detail}`),
  ];
}

/** The cause of a stopped step, and the commands that an operator can type now. They need a Temporal service, so `run` omits them. */
export function renderNextActions(progress: Progress, style: Style, withCommands = true): string[] {
  const { workflowId, standstill, plan, operatorRequest } = progress;
  if (standstill === 'needs-operator' && operatorRequest !== null) {
    const { title, code, message, next, allowed, stepId } = operatorRequest;
    const commands = allowed.map((decision) => `next: rekindle decide ${workflowId} ${decision} --step ${stepId}`);
    return ['', `${style.bad(`${title} is blocked`)}: ${code}: ${message}`, next, ...(withCommands ? commands : [])];
  }
  if (!withCommands) return [];
  if (standstill === 'awaiting-approval' && plan !== null) {
    return ['', `next: rekindle approve ${workflowId} --plan ${plan.hash}`];
  }
  return standstill === 'paused' ? ['', `next: rekindle resume ${workflowId}`] : [];
}

interface LogOptions {
  readonly withCommands?: boolean | undefined;
  readonly isVerbose?: boolean;
}

/** Log lines for the changes between two progress snapshots. `before` is null at first. */
export function renderChanges(
  before: Progress | null,
  after: Progress,
  style: Style,
  options: LogOptions = {},
): string[] {
  const noted = newEntries(before?.timeline ?? [], after.timeline).map(({ at, what, actor }) => ({
    at,
    line: actor === null ? what : `${actor}: ${what}`,
  }));
  const running = new Set(before?.steps.filter(({ state }) => state === 'running').map(({ id }) => id));
  const begun = after.steps
    .filter(({ id, state, startedAt }) => state === 'running' && startedAt !== null && !running.has(id))
    .map(({ title, target, startedAt }) => ({
      at: startedAt ?? 0,
      line: `${title} (${target})${formatTotalRemaining(after)}`,
    }));
  const lines = [...noted, ...begun].sort((left, right) => left.at - right.at);
  return [...lines.map(({ at, line }) => `${clock(at)} ${line}`), ...renderNewWait(before, after, style, options)];
}

/** The timeline of a final report also has the entries of child recoveries, so it does not always extend the live one. */
function newEntries(before: readonly TimelineEntry[], after: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const last = before.at(-1);
  if (last === undefined || after[before.length - 1]?.what === last.what) return after.slice(before.length);
  return after.filter(({ at }) => at > last.at);
}

/** Printed periodically while nothing changes, to show that the command is still following. */
export function heartbeat(progress: Progress, now: number, style: Style): string {
  const step = progress.steps.find(({ state }) => state === 'running');
  const detail = step === undefined ? '' : `: ${step.title}${step.detail === '' ? '' : `, ${step.detail}`}`;
  const waits = listWaitsOutsideSteps(progress).map((line) => `; waiting: ${line}`);
  return `${clock(now)} ${headline(progress, now, style)}${detail}${waits.join('')}`;
}

/** The plan and next commands, printed once each time the recovery starts to wait for an operator. */
function renderNewWait(before: Progress | null, after: Progress, style: Style, options: LogOptions): string[] {
  const { withCommands, isVerbose = false } = options;
  const { standstill, plan, operatorRequest } = after;
  const same =
    before?.standstill === standstill &&
    before?.plan?.hash === plan?.hash &&
    before?.operatorRequest?.since === operatorRequest?.since;
  if (standstill === null || same) return [];
  const isAsked = standstill === 'awaiting-approval' && plan !== null;
  const asked = isAsked ? ['', ...renderLoggedPlan(plan, style, after, isVerbose)] : [];
  return [...asked, ...renderNextActions(after, style, withCommands)];
}

function formatTotalRemaining({ etaSeconds }: Progress): string {
  return etaSeconds === null ? '' : `, about ${duration(etaSeconds)} left in total`;
}

/** UTC, as in the report. */
function clock(at: number): string {
  return new Date(at).toISOString().slice(11, 19);
}
