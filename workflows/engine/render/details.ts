import { describeRequest, summarizePlan } from '../../../contracts/recovery/plan-summary.ts';
import type { Progress, StepProgress } from '../../../contracts/recovery/progress.ts';
import { placeholderActor } from '../../../contracts/recovery/progress.ts';
import { describeStepState, getReportTitle } from '../../../contracts/recovery/report-view.ts';
import { outcomeLabels } from '../../../contracts/recovery/result.ts';
import { listUnmet, splitWarnings } from '../../../contracts/recovery/wording/warnings.ts';
import { markdown, markdownLine } from '../../../lib/sanitize.ts';
import { formatTime } from '../../../lib/text.ts';
import { resultLine, table } from './markdown.ts';

/** The number of steps shown, and how many of them precede the current one. */
const mostSteps = 40;
const stepsBehind = 10;

const marks: Readonly<Record<string, string>> = {
  pending: '·',
  running: '▶',
  done: '✔',
  skipped: '↷',
  failed: '✖',
  undone: '↶',
  left: '■',
};

/** The recovery's live page in the Temporal UI, with its progress and the commands that control it. */
export function renderDetails(progress: Progress): string {
  const { plan, operatorRequest: parked } = progress;
  const lines = [
    markdown`### ${getReportTitle(progress)}`,
    '',
    progress.result === null
      ? markdown`**${progress.standstill ?? progress.phase}**, started ${formatTime(progress.startedAt)}${latest(progress)}`
      : resultLine(progress),
    '',
  ];
  if (plan !== null) {
    lines.push(markdown`${describeRequest(progress)}`, '', markdown`Plan \`${plan.hash}\``, '');
    for (const { topic, label, text } of summarizePlan(plan, progress)) {
      lines.push(markdown`${label}: ${text}`, '');
      if (topic === 'dataLoss') lines.push(...(plan.recoveryPoint.losses ?? []).map((loss) => markdown`- ${loss}`), '');
    }
    if (plan.approvalBecause !== undefined) lines.push(markdown`Approval required: ${plan.approvalBecause}`, '');
    const unmet = listUnmet(plan);
    const { unusual, routine } = splitWarnings(plan);
    lines.push(...[...unusual, ...unmet].map((warning) => markdown`- ⚠ ${warning}`));
    lines.push(...routine.map((detail) => markdown`- ${detail}`), '');
  }
  if (progress.standstill === 'awaiting-approval' && plan !== null) {
    const { workflowId, recoveryId } = progress;
    lines.push('Approve it from a terminal:', '', `\`rekindle approve ${workflowId} --plan ${plan.hash}\``, '');
    lines.push('Or send the Update `approve` from the Temporal UI:', '');
    lines.push(example(progress, 'approve', { decision: 'approve', planHash: plan.hash, recoveryId }), '');
  }
  if (parked !== null) {
    lines.push(
      markdown`**${parked.title}** failed: \`${parked.code}\` ${parked.message}`,
      '',
      markdownLine(parked.next),
      '',
    );
    const decide = `rekindle decide ${progress.workflowId}`;
    lines.push('Decide from a terminal:', '', ...parked.allowed.map((decision) => `- \`${decide} ${decision}\``), '');
    lines.push('Or send the Update `decide` from the Temporal UI:', '');
    lines.push(example(progress, 'decide', { decision: 'retry', stepId: parked.stepId }), '');
  }
  if (progress.standstill === 'paused') lines.push(`To resume: \`rekindle resume ${progress.workflowId}\``, '');
  if (progress.steps.length > 0) {
    const { first, steps } = aroundTheCurrent(progress.steps);
    const rows = steps.map((step) => [
      // A non-breaking space keeps the symbol next to the state.
      `${marks[step.state] ?? ''}\u00a0${describeStepState(step.state)}`,
      step.title,
      step.target,
      step.detail,
    ]);
    if (steps.length < progress.steps.length) {
      const all = `rekindle show ${progress.workflowId}`;
      lines.push(
        `Steps ${first + 1} to ${first + steps.length} of ${progress.steps.length}; \`${all}\` lists all.`,
        '',
      );
    }
    lines.push(...table(['state', 'step', 'target', 'detail'], rows), '');
  }
  if (progress.evidence.length > 0) {
    const rows = progress.evidence.map((item) => [outcomeLabels[item.outcome], item.claim, item.target, item.detail]);
    lines.push(...table(['result', 'check', 'target', 'details'], rows), '');
  }
  if (progress.result === null && plan !== null) {
    lines.push('In the Temporal UI, send these Updates with your name. Each JSON works once.', '');
    for (const update of ['pause', 'resume', 'cancel']) lines.push(`- \`${update}\`: ${example(progress, update)}`);
  }
  return lines.join('\n');
}

/** `first` counts from 0. */
function aroundTheCurrent(all: readonly StepProgress[]): {
  readonly first: number;
  readonly steps: readonly StepProgress[];
} {
  const current = all.findIndex(({ state }) => state === 'running' || state === 'pending');
  const behind = (current === -1 ? all.length : current) - stepsBehind;
  const first = Math.max(0, Math.min(behind, all.length - mostSteps));
  return { first, steps: all.slice(first, first + mostSteps) };
}

/** During the assessment, only the timeline shows what the recovery waits for. */
function latest({ phase, timeline }: Progress): string {
  const last = timeline.at(-1);
  return phase === 'assessing' && last !== undefined ? `: ${last.what}` : '';
}

/** Every accepted Update changes the timeline, and so the id. Inline code wraps at spaces, whereas the UI clips code blocks. */
function example({ recoveryId, timeline }: Progress, message: string, fields: object = {}): string {
  const id = `${message}-${timeline.length}-${timeline.at(-1)?.at.toString(36) ?? ''}`;
  const value = { actor: placeholderActor, ...fields, singleUse: { recoveryId, message, id } };
  return `\`${JSON.stringify(value, null, 1).replaceAll(/\n */g, ' ')}\``;
}
