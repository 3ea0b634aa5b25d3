import { Argument, Command } from 'commander';
import type { Decision, Progress } from '../../../contracts/recovery/progress.ts';
import { sanitizeLine } from '../../../lib/sanitize.ts';
import { terminationWarning } from '../../recoveries/terminate.ts';
import { actorOf, type RecoveryBackend, withRecoveries } from '../backend.ts';
import {
  type OutputOptions,
  outputOption,
  printJson,
  printStderr,
  printText,
  printWrapped,
  styleOf,
  UsageError,
} from '../output.ts';
import { fitPlan, obsolete, promptLine, promptWhileOpen } from '../prompt.ts';
import { printable } from '../render/format.ts';
import { renderPlan } from '../render/plan.ts';
import { findAwaitingApproval, withFullId } from '../short-id.ts';

interface SteerOptions extends OutputOptions {
  readonly actor?: string;
  readonly comment?: string;
  readonly reason?: string;
}

export function approveCommand(): Command {
  return steeringCommand('approve', 'Approve or reject a recovery plan', '[workflow]')
    .option(
      '--plan <hash>',
      'Hash of the plan that you reviewed, or its first 12 characters (default: show the plan and prompt)',
    )
    .option('--reject', 'Reject the plan; the recovery ends as refused')
    .action((id: string | undefined, options: SteerOptions & { plan?: string; reject?: boolean }) =>
      withRecovery(id, async ({ recoveries, steering }, workflowId) => {
        const by = readActor(options);
        const decision = options.reject === true ? 'reject' : 'approve';
        const progress = await recoveries.progress(workflowId);
        const planHash =
          options.plan === undefined
            ? await readPlan(recoveries, progress, decision)
            : expandHash(options.plan, progress);
        await answer(workflowId, options, steering.approve(progress, { ...by, planHash, decision }));
      }),
    );
}

export function pauseCommand(): Command {
  return steeringCommand('pause', 'Pause a recovery after its current step').action(
    (id: string, options: SteerOptions) =>
      withRecovery(id, ({ steering }, workflowId) =>
        answer(workflowId, options, steering.pause(workflowId, readActor(options))),
      ),
  );
}

export function resumeCommand(): Command {
  return steeringCommand('resume', 'Resume a paused recovery').action((id: string, options: SteerOptions) =>
    withRecovery(id, ({ steering }, workflowId) =>
      answer(workflowId, options, steering.resume(workflowId, readActor(options))),
    ),
  );
}

export function cancelCommand(): Command {
  return steeringCommand('cancel', 'Cancel a recovery and roll back where possible')
    .option('--through-temporal', 'Request the cancellation directly from Temporal (automatic if no worker responds)')
    .action((id: string, options: SteerOptions & { throughTemporal?: boolean }) =>
      withRecovery(id, async ({ steering }, workflowId) => {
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
      `Terminate a run immediately. Use this only if \`rekindle cancel\` cannot stop it.\n\n${terminationWarning}`,
    )
    .argument('<workflow>', 'Workflow id from `rekindle list` or `rekindle doctor`')
    .requiredOption('--reason <text>', 'Reason, recorded in the run’s history')
    .option('--actor <name>', 'Actor to record (default: REKINDLE_ACTOR or user@host)')
    .option('-y, --yes', 'Skip the confirmation prompt')
    .addOption(outputOption())
    .action(async (workflowId: string, options: SteerOptions & { reason: string; yes?: boolean }) => {
      const record = { actor: actorOf(options.actor), reason: options.reason.trim() };
      const { terminationReason } = await import('../../recoveries/termination-record.ts');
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
  return steeringCommand('decide', 'Retry, skip or abort a blocked step')
    .addArgument(new Argument('<decision>', 'Action for the step').choices(['retry', 'skip', 'abort']))
    .option('--step <id>', 'Step id (default: the blocked step)')
    .action((id: string, decision: Decision, options: SteerOptions & { step?: string }) =>
      withRecovery(id, async ({ recoveries, steering }, workflowId) => {
        const by = readActor(options);
        const progress = await recoveries.progress(workflowId);
        const stepId = options.step ?? getBlockedStep(progress);
        await answer(workflowId, options, steering.decide(progress, { ...by, decision, stepId }));
      }),
    );
}

/** Without an id, `work` gets the only recovery that awaits approval. */
function withRecovery(
  id: string | undefined,
  work: (backend: RecoveryBackend, workflowId: string) => Promise<void>,
): Promise<void> {
  return withRecoveries(async (backend) =>
    withFullId(backend.recoveries, id ?? (await findAwaitingApproval(backend.recoveries)), (workflowId) =>
      work(backend, workflowId),
    ),
  );
}

/** The timeline prints the first 12 characters of a hash. The recovery refuses any other partial hash. */
function expandHash(given: string, { plan }: Progress): string {
  return given.length >= 12 && plan?.hash.startsWith(given) === true ? plan.hash : given;
}

function steeringCommand(name: string, what: string, argument = '<workflow>'): Command {
  return new Command(name)
    .description(`${what}. The report records the actor.`)
    .argument(argument, 'Workflow id from `rekindle list`, or a unique part of it')
    .option('--actor <name>', 'Actor to record (default: REKINDLE_ACTOR or user@host)')
    .option('--comment <text>', 'Comment for the report')
    .option('--reason <text>', 'Alias of --comment')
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
  throw new UsageError(`no step of ${workflowId} is waiting for a decision; its state is ${standstill ?? phase}.`);
}

/** Shows the plan and prompts for confirmation. Without a terminal, `--plan` is required. */
async function readPlan(
  recoveries: RecoveryBackend['recoveries'],
  progress: Progress,
  decision: string,
): Promise<string> {
  const { plan, standstill, phase, workflowId } = progress;
  if (plan === null || standstill !== 'awaiting-approval') {
    throw new UsageError(`${workflowId} is not awaiting approval; its state is ${standstill ?? phase}.`);
  }
  const details = renderPlan(printable(plan), styleOf(process.stderr), printable(progress));
  if (process.stdin.isTTY !== true) {
    printWrapped(fitPlan(plan, progress), process.stderr);
    throw new UsageError(
      `--plan is required without a terminal. After reviewing the plan, run: rekindle approve ${workflowId} --plan ${plan.hash}`,
    );
  }
  for (let lines: readonly string[] = fitPlan(plan, progress); ; lines = details) {
    printWrapped(lines, process.stderr);
    const reply = (await promptWhileOpen(`\n${decision} this plan? [y/N/details] `, recoveries, progress)) ?? '';
    if (reply === obsolete) throw new UsageError(`nothing was sent. Follow the recovery: rekindle watch ${workflowId}`);
    if (/^y(es)?$/i.test(reply)) return plan.hash;
    if (!/^d(etails)?$/i.test(reply)) throw new UsageError('nothing was sent; the plan is still awaiting approval.');
  }
}
