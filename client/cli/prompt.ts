import { createInterface } from 'node:readline/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Plan } from '../../contracts/recovery/plan.ts';
import type { Decision, Progress } from '../../contracts/recovery/progress.ts';
import { ownValue } from '../../lib/objects.ts';
import { sanitizeLine } from '../../lib/sanitize.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { RunReader, Steerer } from '../recoveries/recovery-source.ts';
import { display, printStderr, printWrapped, styleOf } from './output.ts';
import { printable } from './render/format.ts';
import { renderBriefPlan, renderLoggedPlan, renderPlan } from './render/plan.ts';

/** The blank lines around a plan, and the question. */
const promptLines = 3;
const abbreviations: Readonly<Record<string, string>> = { y: 'yes', n: 'no', d: 'details' };

/** Prompts for the approval, step decision or resume that a recovery waits for. Returns false if it still waits. */
export async function promptOperator(
  progress: Progress,
  { recoveries, steering }: { readonly recoveries: ProgressReader; readonly steering: Steerer },
  actor: string,
  signal?: AbortSignal,
): Promise<boolean> {
  if (process.stdin.isTTY !== true) return false;
  const question = buildQuestion(progress, steering, actor);
  if (question === null) return false;
  const { about, details, words, answers } = question;
  const choices = [...Object.keys(answers), ...(details === undefined ? [] : ['details']), 'later'];
  const ask = async (lines: readonly string[]): Promise<string | typeof obsolete> => {
    printWrapped(['', ...lines], process.stderr);
    const reply = await promptWhileOpen(`\n${words} [${choices.join('/')}] `, recoveries, progress, signal);
    if (reply === obsolete) return reply;
    const typed = reply?.toLowerCase() ?? '';
    return ownValue(abbreviations, typed) ?? typed;
  };
  let given = await ask(about);
  while (given === 'details' && details !== undefined) given = await ask(details);
  if (given === obsolete) return true;
  const send = ownValue(answers, given);
  if (send === undefined) return false;
  try {
    printWrapped([sanitizeLine(await send())], process.stderr);
  } catch (error) {
    // For example, a self-approval under the four-eyes policy.
    if (!(error instanceof ClientError && error.code === 'rejected')) throw error;
    printStderr(printable(error.withoutService));
    return false;
  }
  return true;
}

interface Question {
  readonly about: readonly string[];
  /** Printed on request. */
  readonly details?: readonly string[];
  readonly words: string;
  readonly answers: Readonly<Record<string, () => Promise<string>>>;
}

function buildQuestion(progress: Progress, steering: Steerer, actor: string): Question | null {
  const { standstill, plan, operatorRequest, workflowId } = progress;
  const style = styleOf(process.stderr);
  if (standstill === 'awaiting-approval' && plan !== null) {
    const answer = (decision: 'approve' | 'reject') => () =>
      steering.approve(progress, { actor, planHash: plan.hash, decision });
    const answers = { yes: answer('approve'), no: answer('reject') };
    const [shown, source] = printable([plan, progress] as const);
    return {
      about: fitPlan(plan, progress),
      details: renderPlan(shown, style, source),
      words: 'Approve this plan?',
      answers,
    };
  }
  if (standstill === 'needs-operator' && operatorRequest !== null) {
    const { stepId, title, code, message, next, allowed } = operatorRequest;
    const decide = (decision: Decision) => () => steering.decide(progress, { actor, decision, stepId });
    const answers = Object.fromEntries(allowed.map((decision) => [decision, decide(decision)]));
    return {
      about: printable([`${title}: ${code}: ${message}`, next]),
      words: 'How should this step proceed?',
      answers,
    };
  }
  if (standstill !== 'paused') return null;
  return {
    about: ['The recovery is paused.'],
    words: 'Resume?',
    answers: { yes: () => steering.resume(workflowId, { actor }) },
  };
}

/** The summary of the plan, for standard error. */
export function fitPlan(plan: Plan, progress: Progress): string[] {
  const { columns, rows, isTTY } = process.stderr;
  const [shown, style, source] = [printable(plan), styleOf(process.stderr), printable(progress)];
  if (display.isVerbose || !isTTY) return renderLoggedPlan(shown, style, source, display.isVerbose);
  return renderBriefPlan(shown, style, source, columns || 80, (rows || 30) - promptLines);
}

type ProgressReader = Pick<RunReader, 'progress'>;

/** The question was answered or withdrawn elsewhere. */
export const obsolete = Symbol('obsolete');
const questionPollMs = 1_000;
const discardMs = 100;

let wasWithdrawn = false;

/** Like `promptLine`, but ends as soon as the recovery no longer asks what `asked` shows, and prints what has happened. */
export async function promptWhileOpen(
  words: string,
  recoveries: ProgressReader,
  asked: Progress,
  signal?: AbortSignal,
): Promise<string | null | typeof obsolete> {
  // A late `yes` to a withdrawn question must not approve the next plan.
  if (wasWithdrawn) await discardInput();
  wasWithdrawn = false;
  const over = new AbortController();
  let latest = asked;
  const watch = async (): Promise<void> => {
    while (identifyQuestion(latest) === identifyQuestion(asked)) {
      await pause(questionPollMs, undefined, { signal: over.signal });
      // The answer itself reports a Temporal that is unreachable.
      latest = await recoveries.progress(asked.workflowId).catch(() => latest);
    }
    over.abort();
  };
  watch().catch(() => {});
  const reply = await promptLine(words, signal === undefined ? over.signal : AbortSignal.any([signal, over.signal]));
  over.abort();
  if (reply !== null || identifyQuestion(latest) === identifyQuestion(asked)) return reply;
  const since = latest.recoveryId === asked.recoveryId ? latest.timeline.slice(asked.timeline.length) : [];
  const event =
    since.find(({ actor }) => actor !== null) ?? since.find(({ what }) => !what.startsWith('Notifications:'));
  const what =
    event === undefined ? 'The recovery no longer waits.' : [event.actor ?? [], event.what].flat().join(': ');
  printWrapped(['', printable(`No answer is needed any more. ${what}`)], process.stderr);
  wasWithdrawn = true;
  return obsolete;
}

async function discardInput(): Promise<void> {
  process.stdin.resume();
  await pause(discardMs);
  process.stdin.pause();
}

function identifyQuestion({ recoveryId, standstill, plan, operatorRequest }: Progress): string {
  return [recoveryId, standstill, plan?.hash, operatorRequest?.since].join(' ');
}

/** Reads one trimmed line. Null without a terminal, or after Ctrl-C, Ctrl-D or an abort. */
export async function promptLine(words: string, signal?: AbortSignal): Promise<string | null> {
  if (process.stdin.isTTY !== true) return null;
  const line = createInterface({ input: process.stdin, output: process.stderr, signal });
  line.on('SIGINT', () => line.close());
  const closed = new Promise<null>((resolve) => line.once('close', () => resolve(null)));
  try {
    return (await Promise.race([line.question(words), closed]))?.trim() ?? null;
  } finally {
    line.close();
  }
}
