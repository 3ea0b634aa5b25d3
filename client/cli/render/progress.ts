import { Help } from 'commander';
import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import type { Plan } from '../../../contracts/recovery/plan.ts';
import { explainPrecondition } from '../../../contracts/recovery/plan.ts';
import {
  describeRequest,
  listUnplannedSteps,
  type PlanSource,
  type SummaryEntry,
  summarizePlan,
} from '../../../contracts/recovery/plan-summary.ts';
import type { TimelineEntry } from '../../../contracts/recovery/progress.ts';
import {
  type ChildProgress,
  isBehindPlan,
  listWaitsOutsideSteps,
  type Progress,
  type StepProgress,
  type StepState,
} from '../../../contracts/recovery/progress.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { resultLabel } from '../../../contracts/recovery/result.ts';
import { duration, plural } from '../../../lib/text.ts';
import type { Style } from './format.ts';
import { columns } from './format.ts';

const marks: Readonly<Record<StepState, string>> = {
  pending: '.',
  running: '>',
  done: '+',
  skipped: '~',
  failed: 'x',
  undone: '<',
  left: '=',
};

/** The whole state of a recovery, for `show` and for each frame of `watch`. `now` in milliseconds since the epoch. */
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
  const { slug, target, cluster, phase, standstill, result } = progress;
  const state = result === null ? (standstill ?? phase) : resultLabel(slug, result.status, progress.plan).toLowerCase();
  const elapsed = result === null ? (now - progress.startedAt) / 1000 : progress.elapsedSeconds;
  return `${style.bold(slug)} ${target || cluster}: ${style.bold(state)}, ${duration(elapsed)}${remaining(progress)}`;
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

/** The plan as an approver sees it: the summary, then preconditions, warnings, and each step's effect and rollback. */
export function renderPlan(plan: Plan, style: Style, source: PlanSource = {}): string[] {
  const summary = summarizePlan(plan, source);
  const request = describeRequest(source);
  const hasPlaceholders = listUnplannedSteps(plan).length > 0;
  return [
    `${style.bold('plan')} ${plan.hash}`,
    ...(request === '' ? [] : [`  ${request}`]),
    ...summary.flatMap((entry) => summaryLines(entry, style)),
    `  estimated duration: ${hasPlaceholders ? 'unknown' : duration(plan.recoveryTimeSeconds)}`,
    ...(plan.approvalBecause === undefined ? [] : [`  approval required: ${plan.approvalBecause}`]),
    ...plan.preconditions.map(
      (one) => `  ${one.met ? 'met  ' : style.bad('UNMET')}  ${one.name}: ${explainPrecondition(one)}`,
    ),
    ...plan.warnings.map((warning) => `  ${style.warn('!')} ${warning}`),
    ...columns([
      ['  step', 'effect', 'target', 'rollback'],
      ...plan.steps.map((step) => [`  ${step.title}`, step.effect, step.target, step.undo ?? '-']),
    ]),
    ...plan.steps
      .filter(({ pointOfNoReturn }) => pointOfNoReturn !== null)
      .map(({ title, pointOfNoReturn }) => `  ${style.warn('point of no return')}: ${title} (${pointOfNoReturn})`),
  ];
}

/** The warnings of a restore that only list what it creates or leaves to controllers. */
const objectListing = /^(\d+ objects? (to create|skipped):|Full list of objects)/;

/**
 * The plan for a prompt, wrapped to `width`, without steps and met preconditions. Losses, the reason for the approval
 * and unmet preconditions are always shown. Other warnings beyond `height` lines are counted.
 */
export function renderBriefPlan(
  plan: Plan,
  style: Style,
  source: PlanSource,
  width: number,
  height = Number.POSITIVE_INFINITY,
): string[] {
  const summary = summarizePlan(plan, source);
  const margin = Math.max(...summary.map(({ label }) => label.length)) + 2;
  const hang = (head: string, indent: number, text: string, paint = style.bold): string[] =>
    new Help()
      .boxWrap(text, width - indent)
      .split('\n')
      .map((line, index) => (index === 0 ? paint(head.padEnd(indent)) : ' '.repeat(indent)) + line);
  const warnings = [
    ...(plan.recoveryPoint.losses ?? []).map((loss) => `Loses: ${loss}`),
    ...(plan.approvalBecause === undefined ? [] : [`Approval required: ${plan.approvalBecause}`]),
    ...plan.preconditions.filter(({ met }) => !met).map((one) => `Not met: ${one.name}: ${explainPrecondition(one)}`),
  ];
  const lines = [
    ...hang(`Plan ${plan.hash.slice(0, 12)}`, margin, describeRequest(source)),
    ...summary.flatMap(({ label, state, text }) =>
      hang(label, margin, text, state === 'unknown' ? style.warn : style.bold),
    ),
    ...warnings.flatMap((warning) => hang('!', 2, warning, style.warn)),
  ];
  const own = plan.warnings.filter((warning) => !objectListing.test(warning));
  let shown = 0;
  for (const wrapped of own.map((warning) => hang('!', 2, warning, style.warn))) {
    if (lines.length + wrapped.length >= height) break;
    lines.push(...wrapped);
    shown += 1;
  }
  const omitted = [
    ...(shown < own.length ? [plural(own.length - shown, 'more warning')] : []),
    ...(own.length < plan.warnings.length ? ['the lists of objects'] : []),
  ];
  return omitted.length === 0
    ? lines
    : [...lines, `${style.warn('!')} Answer \`details\` for ${omitted.join(' and ')}`];
}

/** A terminal has room for every item, so a list is printed in full unless its line already contains it. */
function summaryLines({ label, state, text, items }: SummaryEntry, style: Style): string[] {
  const listed = items.every((item) => text.includes(item)) ? [] : items;
  return [
    `  ${label.toLowerCase()}: ${state === 'unknown' ? style.warn(text) : text}`,
    ...listed.map((item) => `    ${style.warn('-')} ${item}`),
  ];
}

/** What is wrong comes first, with the commands that it advises. The notes follow. */
export function renderResult(result: RecoveryResult, style: Style, run: Pick<Progress, 'slug' | 'plan'>): string[] {
  const { notes = [], nextActions = [] } = result;
  const lines = renderEnding(result, style, run);
  // `rekindle run` prints the same arguments under its own name.
  const isShown = (command: string): boolean =>
    lines.some((line) => line.includes(command.replace('rekindle start', '')));
  const commands = nextActions.map(formatStartCommand).filter((command) => !isShown(command));
  return [...lines, ...commands.map((command) => `next: ${command}`), ...notes.map((note) => `note: ${note}`)];
}

function renderEnding(result: RecoveryResult, style: Style, { slug, plan }: Pick<Progress, 'slug' | 'plan'>): string[] {
  const label = resultLabel(slug, result.status, plan).toLowerCase();
  switch (result.status) {
    case 'recovered':
      return [`${style.good(label)}: ${result.summary}`];
    case 'planned':
      return [`${style.good('planned')}: ${result.summary}. Nothing was changed.`];
    case 'nothing-to-do':
      return [`${style.good(label)} (${result.reason}): ${result.message}`, result.next];
    case 'refused':
      return [`${style.warn(label)} (${result.reason}): ${result.message}`, `next: ${result.next}`];
    case 'partial':
      return [
        style.bad(label),
        ...result.problems.flatMap(({ code, target, message, next }) => [
          `  ${code}  ${target}: ${message}`,
          `    next: ${next}`,
        ]),
      ];
    case 'cancelled':
      return [
        `${style.warn(label)}: ${result.reason}`,
        ...result.undone.map((line) => `  rolled back    ${line}`),
        ...result.left.map((line) => `  left in place  ${line}`),
      ];
  }
}

/** Log lines for the changes between two progress snapshots. `before` is null at first. */
export function renderChanges(before: Progress | null, after: Progress, style: Style, withCommands = true): string[] {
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
  return [...lines.map(({ at, line }) => `${clock(at)} ${line}`), ...renderNewWait(before, after, style, withCommands)];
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
function renderNewWait(before: Progress | null, after: Progress, style: Style, withCommands: boolean): string[] {
  const { standstill, plan, operatorRequest } = after;
  const same =
    before?.standstill === standstill &&
    before?.plan?.hash === plan?.hash &&
    before?.operatorRequest?.since === operatorRequest?.since;
  if (standstill === null || same) return [];
  const asked = standstill === 'awaiting-approval' && plan !== null ? ['', ...renderPlan(plan, style, after)] : [];
  return [...asked, ...renderNextActions(after, style, withCommands)];
}

function formatTotalRemaining({ etaSeconds }: Progress): string {
  return etaSeconds === null ? '' : `, about ${duration(etaSeconds)} left in total`;
}

/** UTC, as in the report. */
function clock(at: number): string {
  return new Date(at).toISOString().slice(11, 19);
}
