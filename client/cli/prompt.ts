import { createInterface } from 'node:readline/promises';
import type { Plan } from '../../contracts/recovery/plan.ts';
import type { Decision, Progress } from '../../contracts/recovery/progress.ts';
import { ownValue } from '../../lib/objects.ts';
import { sanitizeLine } from '../../lib/sanitize.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { Steerer } from '../recoveries/recovery-source.ts';
import { removeServiceCommands } from './outcome.ts';
import { display, printStderr, printWrapped, styleOf } from './output.ts';
import { printable } from './render/format.ts';
import { renderBriefPlan, renderPlan } from './render/plan.ts';

/** The blank lines around a plan, and the question. */
const promptLines = 3;
const abbreviations: Readonly<Record<string, string>> = { y: 'yes', n: 'no', d: 'details' };

/** Prompts for the approval, step decision or resume that a recovery waits for. Returns false if nothing was sent. */
export async function promptOperator(
  progress: Progress,
  steering: Steerer,
  actor: string,
  signal?: AbortSignal,
): Promise<boolean> {
  if (process.stdin.isTTY !== true) return false;
  const question = buildQuestion(progress, steering, actor);
  if (question === null) return false;
  const { about, details, words, answers } = question;
  const choices = [...Object.keys(answers), ...(details === undefined ? [] : ['details']), 'later'];
  const ask = async (lines: readonly string[]): Promise<string> => {
    printWrapped(['', ...lines], process.stderr);
    const typed = (await promptLine(`\n${words} [${choices.join('/')}] `, signal))?.toLowerCase() ?? '';
    return ownValue(abbreviations, typed) ?? typed;
  };
  let given = await ask(about);
  while (given === 'details' && details !== undefined) given = await ask(details);
  const send = ownValue(answers, given);
  if (send === undefined) return false;
  try {
    printWrapped([sanitizeLine(await send())], process.stderr);
  } catch (error) {
    // For example, a self-approval under the four-eyes policy.
    if (!(error instanceof ClientError && error.code === 'rejected')) throw error;
    printStderr(printable(removeServiceCommands(error.message)));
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

/** The summary of the plan, for a prompt on standard error. */
export function fitPlan(plan: Plan, progress: Progress): string[] {
  if (display.isVerbose) return renderPlan(printable(plan), styleOf(process.stderr), printable(progress));
  const { columns, rows } = process.stderr;
  return renderBriefPlan(
    printable(plan),
    styleOf(process.stderr),
    printable(progress),
    columns || 80,
    (rows || 30) - promptLines,
  );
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
