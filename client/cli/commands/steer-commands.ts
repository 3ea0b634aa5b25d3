import { createInterface } from 'node:readline/promises';
import { Argument, Command } from 'commander';
import type { Decision, Progress } from '../../../contracts/recovery/progress.ts';
import { sanitizeLine } from '../../../lib/sanitize.ts';
import { terminationWarning } from '../../recoveries/terminate.ts';
import { terminationReason } from '../../recoveries/termination-record.ts';
import { actorOf, withRecoveries } from '../backend.ts';
import { type OutputOptions, outputOption, printJson, printStderr, printText, styleOf, UsageError } from '../output.ts';
import { promptLine } from '../prompt.ts';
import { printable } from '../render/format.ts';
import { renderPlan } from '../render/progress.ts';

interface SteerOptions extends OutputOptions {
  readonly actor?: string;
  readonly comment?: string;
  readonly reason?: string;
}

export function approveCommand(): Command {
  return steeringCommand('approve', 'approve (or reject) the plan of a recovery')
    .option('--plan <hash>', 'hash of the plan that you read; without it the plan is shown and you are asked')
    .option('--reject', 'reject the plan: the recovery ends refused')
    .action((workflowId: string, options: SteerOptions & { plan?: string; reject?: boolean }) =>
      withRecoveries(async ({ recoveries, steering }) => {
        const by = readActor(options);
        const decision = options.reject === true ? 'reject' : 'approve';
        const progress = await recoveries.progress(workflowId);
        const planHash = options.plan ?? (await readPlan(progress, decision));
        await answer(workflowId, options, steering.approve(progress, { ...by, planHash, decision }));
      }),
    );
}

export function pauseCommand(): Command {
  return steeringCommand('pause', 'let the running step finish and hold the next one').action(
    (workflowId: string, options: SteerOptions) =>
      withRecoveries(({ steering }) => answer(workflowId, options, steering.pause(workflowId, readActor(options)))),
  );
}

export function resumeCommand(): Command {
  return steeringCommand('resume', 'go on after a pause').action((workflowId: string, options: SteerOptions) =>
    withRecoveries(({ steering }) => answer(workflowId, options, steering.resume(workflowId, readActor(options)))),
  );
}

export function cancelCommand(): Command {
  return steeringCommand('cancel', 'undo what may be undone and end in a declared state')
    .option('--through-temporal', 'ask Temporal at once, as is done by itself when no worker answers')
    .action((workflowId: string, options: SteerOptions & { throughTemporal?: boolean }) =>
      withRecoveries(async ({ steering }) => {
        const by = readActor(options);
        const asked = options.throughTemporal
          ? steering.cancelThroughTemporal(workflowId, by)
          : steering.cancel(workflowId, by);
        await answer(workflowId, options, asked);
      }),
    );
}

export function terminateCommand(): Command {
  return new Command('terminate')
    .description(
      `End a run at once. Use it only for a run that \`rekindle cancel\` cannot end.\n\n${terminationWarning}`,
    )
    .argument('<workflow>', 'workflow id, as `rekindle list` or `rekindle doctor` shows it')
    .requiredOption('--reason <text>', 'why; recorded in the history of the run')
    .option('--actor <who>', 'who acts; default REKINDLE_ACTOR or user@host')
    .option('-y, --yes', 'do not ask for confirmation')
    .addOption(outputOption())
    .action(async (workflowId: string, options: SteerOptions & { reason: string; yes?: boolean }) => {
      const record = { actor: actorOf(options.actor), reason: options.reason.trim() };
      if (!terminationReason.safeParse(record.reason).success) {
        throw new UsageError('--reason: expected one line of 1 to 2,000 characters.');
      }
      if (options.yes !== true) await confirmTermination(workflowId);
      const reply = await withRecoveries(({ steering }) => steering.terminate(workflowId, record));
      if (options.output === 'json') printJson({ workflowId, answer: reply });
      else printText(reply.split('\n').map(sanitizeLine).join('\n'));
    });
}

async function confirmTermination(workflowId: string): Promise<void> {
  printStderr(terminationWarning);
  const reply = await promptLine(`\nTerminate ${sanitizeLine(workflowId)}? [y/N] `);
  if (!/^y(es)?$/i.test(reply ?? ''))
    throw new UsageError('not confirmed, so nothing was terminated. To confirm without a prompt, add --yes.');
}

export function decideCommand(): Command {
  return steeringCommand('decide', 'decide about a step that ran out of retries')
    .addArgument(new Argument('<decision>', 'what to do with the step').choices(['retry', 'skip', 'abort']))
    .option('--step <id>', 'the step that you decide about; default: the one that waits')
    .action((workflowId: string, decision: Decision, options: SteerOptions & { step?: string }) =>
      withRecoveries(async ({ recoveries, steering }) => {
        const by = readActor(options);
        const progress = await recoveries.progress(workflowId);
        const stepId = options.step ?? getBlockedStep(progress);
        await answer(workflowId, options, steering.decide(progress, { ...by, decision, stepId }));
      }),
    );
}

function steeringCommand(name: string, what: string): Command {
  return new Command(name)
    .description(`${what[0]?.toUpperCase()}${what.slice(1)}. Who did it is kept in the report.`)
    .argument('<workflow>', 'workflow id, as `rekindle list` shows it')
    .option('--actor <who>', 'who acts; default REKINDLE_ACTOR or user@host')
    .option('--comment <text>', 'kept in the report')
    .option('--reason <text>', 'the same as --comment')
    .addOption(outputOption());
}

function readActor({ actor, reason, comment = reason }: SteerOptions) {
  return { actor: actorOf(actor), ...(comment === undefined ? {} : { comment }) };
}

async function answer(workflowId: string, { output }: OutputOptions, update: Promise<string>): Promise<void> {
  const reply = await update;
  if (output === 'json') printJson({ workflowId, answer: reply });
  else printText(sanitizeLine(reply));
}

function getBlockedStep({ operatorRequest, workflowId, standstill, phase }: Progress): string {
  if (operatorRequest !== null) return operatorRequest.stepId;
  throw new UsageError(`no step of ${workflowId} waits for a decision: it is ${standstill ?? phase}.`);
}

/** Shows the plan and prompts for confirmation. Without a terminal, `--plan` is required. */
async function readPlan({ plan, standstill, phase, workflowId }: Progress, decision: string): Promise<string> {
  if (plan === null || standstill !== 'awaiting-approval') {
    throw new UsageError(`${workflowId} awaits no approval: it is ${standstill ?? phase}.`);
  }
  printStderr(renderPlan(printable(plan), styleOf(process.stderr)).join('\n'));
  if (process.stdin.isTTY !== true) {
    throw new UsageError(
      `--plan: give the hash of the plan that you read: rekindle approve ${workflowId} --plan ${plan.hash}`,
    );
  }
  const ask = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const reply = await ask.question(`\n${decision} this plan? [y/N] `);
    if (!/^y(es)?$/i.test(reply.trim())) throw new UsageError('not sent; the plan still waits for an answer.');
  } finally {
    ask.close();
  }
  return plan.hash;
}
