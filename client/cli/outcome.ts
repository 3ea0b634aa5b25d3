import type { approvalFor } from '../../config/approval.ts';
import { slugs } from '../../contracts/catalogue.ts';
import { formatCommandPrefix } from '../../contracts/recovery/advice.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import { exitCodes, leftRunning, type RecoveryStatus } from '../../contracts/recovery/result.ts';
import { ClientError, isUnreadable } from '../recoveries/client-error.ts';
import type { RunReader } from '../recoveries/recovery-source.ts';
import { type FollowLimits, type FollowOutcome, follow, isTransient } from './follow.ts';
import { followWithPrompts, type Prompt } from './follow-with-prompts.ts';
import { display, type OutputOptions, printJson, printStderr, printText, printWrapped, styleOf } from './output.ts';
import { createPainter, type Painter, type Screen } from './painters.ts';
import { printable } from './render/format.ts';
import { renderLoggedPlan } from './render/plan.ts';
import { renderResult } from './render/result.ts';

/** The worker that finished the recovery may be restarting. */
const reportAttempts = 3;

/** Follows a recovery, prints its result and sets the exit code. `prompt` asks the operator whenever one is needed. */
export async function followToEnd(
  recoveries: RunReader,
  workflowId: string,
  { output }: OutputOptions,
  runId?: string,
  limits: FollowLimits = {},
  prompt?: Prompt,
): Promise<void> {
  const json = output === 'json';
  const stream = json ? process.stderr : process.stdout;
  const leave = () => {
    printStderr(`\nstopped watching; the recovery continues. Follow it: rekindle watch ${workflowId}`);
    process.exit(130);
  };
  process.once('SIGINT', leave);
  const screen = createScreen(stream);
  const followWith = (painter: Painter): Promise<FollowOutcome> =>
    follow(recoveries, workflowId, painter, runId, limits);
  const following =
    prompt === undefined ? followWith(createPainter(screen)) : followWithPrompts(followWith, screen, prompt);
  const ended = await following.catch((error: unknown) => {
    if (error instanceof ClientError && error.code === 'failed') return error;
    throw error;
  });
  process.off('SIGINT', leave);
  const failure = ended instanceof ClientError ? ended : null;
  const left = ended instanceof ClientError || ended.kind === 'ended' ? null : ended;
  const result = ended instanceof ClientError || ended.kind === 'left' ? null : ended.result;
  const last = ended instanceof ClientError ? null : ended.last;
  if (!json && result?.status === 'planned') printDryRunPlan(last, screen);
  if (json) {
    const report = await fetchReport(recoveries, workflowId, runId);
    const ids = { workflowId, runId: runId ?? report?.runId ?? null };
    printJson({
      ...ids,
      result,
      report,
      ...(left !== null && { left: left.why }),
      ...(failure !== null && { error: failure.message }),
    });
  } else if (result !== null && screen.size() === null) {
    const run = last ?? { workflowId, slug: workflowId.split('/')[0] ?? '', plan: null };
    printText(renderResult(printable(result), screen.style, printable(run)).join('\n'));
  }
  if (failure !== null) throw failure;
  if (left === null) {
    process.exitCode = exitCode(result?.status ?? null);
    return;
  }
  const because = left.why === 'person' ? 'waiting for an operator' : '--timeout expired';
  printStderr(`\n${because}; the recovery continues. Follow it: rekindle watch ${workflowId}`);
  process.exitCode = leftRunning[left.why];
}

/** A terminal's last frame has already shown the brief plan. */
export function printDryRunPlan(last: Progress | null, screen: Screen): void {
  if (!last?.plan) return;
  const [plan, source] = printable([last.plan, last] as const);
  if (display.isVerbose || screen.size() === null)
    printWrapped(renderLoggedPlan(plan, screen.style, source, display.isVerbose));
}

/** 1 for a run without a result. */
export function exitCode(status: string | null): number {
  return status !== null && Object.hasOwn(exitCodes, status) ? exitCodes[status as RecoveryStatus] : 1;
}

async function fetchReport(recoveries: RunReader, workflowId: string, runId?: string): Promise<Report | null> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await recoveries.report(workflowId, runId);
    } catch (error) {
      const attempts = isUnreadable(error) ? 1 : reportAttempts;
      if (!isTransient(error) && !isUnreadable(error)) throw error;
      if (attempt < attempts) continue;
      printStderr(printable(`rekindle: the report is unavailable: ${error.message}`));
      return null;
    }
  }
}

export function createScreen(stream: NodeJS.WriteStream): Screen {
  return {
    style: styleOf(stream),
    size: () => (stream.isTTY === true ? { columns: stream.columns || 80, rows: stream.rows || 24 } : null),
    write: (text) => stream.write(text),
  };
}

/** A result or report that advises `run`, because `start` cannot reach the Temporal that exists only inside that command. */
export function withRunCommands<T>(value: T): T {
  let json = JSON.stringify(value);
  for (const slug of slugs)
    json = json.replaceAll(formatCommandPrefix('start', slug), formatCommandPrefix('run', slug));
  return JSON.parse(json) as T;
}

/** What to do about a recovery that `run` leaves waiting for an operator. */
export function describeNextStep(
  standstill: Progress['standstill'],
  { requireProof, fourEyes }: Pick<ReturnType<typeof approvalFor>, 'requireProof' | 'fourEyes'>,
): string {
  const again = 'run the same command in a terminal';
  if (standstill === 'paused') return `${again} to resume the recovery`;
  if (standstill !== 'awaiting-approval') return `${again} to retry, skip or abort the step`;
  if (requireProof) {
    return `\`run\` cannot approve a plan while the inventory sets approval.requireProof. To reject the plan, ${again}`;
  }
  if (fourEyes) return `a second operator must ${again}, with their own --actor, to approve or reject the plan`;
  return `${again} to approve or reject the plan`;
}
