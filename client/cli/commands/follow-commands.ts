import { Command, InvalidArgumentError, Option } from 'commander';
import { ClientError } from '../../recoveries/client-error.ts';
import { failureOf } from '../../recoveries/failure-of.ts';
import type { HistorySource } from '../../recoveries/recovery-source.ts';
import { withHistory, withRecoveries } from '../backend.ts';
import { watchAll } from '../follow.ts';
import { deadlineOf, exitCodeHelp, timeoutOption } from '../options.ts';
import { createScreen, exitCode, followToEnd } from '../outcome.ts';
import {
  display,
  type OutputOptions,
  outputOption,
  printJson,
  printStderr,
  printWarning,
  printWrapped,
  styleOf,
  UsageError,
} from '../output.ts';
import { renderFrame } from '../painters.ts';
import { printable } from '../render/format.ts';
import { renderListed } from '../render/list.ts';
import { renderPlan } from '../render/plan.ts';
import { renderProgress } from '../render/progress.ts';
import { withFullId } from '../short-id.ts';

interface RunOptions extends OutputOptions {
  readonly run?: string;
}

export const workflowArgument = ['<workflow>', 'Workflow id from `rekindle list`, or a unique part of it'] as const;

export function runOption(): Option {
  const help = 'A runId from `rekindle list -o json` (default: the latest run)';
  return new Option('--run <run id>', help).argParser((given: string) => {
    if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(given)) {
      throw new InvalidArgumentError('Expected a runId from `rekindle list -o json`.');
    }
    return given;
  });
}

export function showCommand(): Command {
  return new Command('show')
    .description('Show the current state of a recovery. If it has ended, the exit code is that of `rekindle watch`.')
    .argument(...workflowArgument)
    .addOption(runOption())
    .addOption(outputOption())
    .action((id: string, options: RunOptions) =>
      withHistory((history) => withFullId(history, id, (workflowId) => show(history, workflowId, options))),
    );
}

export function watchCommand(): Command {
  return new Command('watch')
    .description(
      'Follow a recovery until it ends. Without an id, show all running recoveries. Ctrl-C stops watching and does not affect ' +
        `the recovery.\n\n${exitCodeHelp}`,
    )
    .argument('[workflow]', workflowArgument[1])
    .addOption(runOption())
    .addOption(timeoutOption())
    .addOption(outputOption())
    .action((id: string | undefined, options: RunOptions & { timeout?: number }) =>
      withRecoveries(async ({ recoveries, history }) => {
        const deadline = deadlineOf(options.timeout);
        if (id !== undefined) {
          return withFullId(recoveries, id, async (workflowId) => {
            const run = await recoveries.describe(workflowId, options.run).catch(() => null);
            const finished = run !== null && run.status !== 'running' && run.status !== 'continued_as_new';
            return followToEnd(finished ? history : recoveries, workflowId, options, options.run, { deadline });
          });
        }
        if (options.output === 'json')
          throw new UsageError('-o json requires a workflow id. To list all recoveries, use `rekindle list -o json`.');
        return watchAll(recoveries, createScreen(process.stdout), deadline);
      }),
    );
}

async function show(recoveries: HistorySource, workflowId: string, { output, run }: RunOptions): Promise<void> {
  const listed = await recoveries.describe(workflowId, run);
  const progress = await recoveries.progress(workflowId, run).catch((error: unknown) => {
    // A partial answer from Temporal helps a person. A tool needs the full answer or an error.
    if (output === 'json' || !(error instanceof ClientError && error.code === 'no-worker')) throw error;
    const ended = 'no worker is responding, so only Temporal’s summary is available. Start one: rekindle worker';
    printStderr(printable(`rekindle: ${listed.status === 'running' ? error.message : ended}`));
    return null;
  });
  progress?.warnings?.forEach(printWarning);
  const running = listed.status === 'running';
  const failure = running || progress === null || progress.result !== null ? null : await failureOf(recoveries, listed);
  if (output === 'json') {
    printJson({ ...progress, status: listed.status, ...(failure !== null && { error: failure }) });
  } else if (progress === null) {
    const lastStep = await withRecoveries(
      async ({ recoveries: live }) => (await live.readLastStep?.(workflowId, run)) ?? null,
    );
    const shown = printable({ listed, lastStep });
    printWrapped(renderListed(shown.listed, Date.now(), shown.lastStep));
  } else {
    const style = styleOf(process.stdout);
    const shown = printable(progress);
    const asked = shown.standstill === 'awaiting-approval';
    const plan = shown.plan === null || asked ? [] : ['', ...renderPlan(shown.plan, style, shown)];
    const end = failure === null ? [] : ['', style.bad(printable(failure))];
    const state = display.isVerbose
      ? [...renderProgress(shown, Date.now(), style), ...plan]
      : renderFrame(progress, createScreen(process.stdout));
    printWrapped([...state, ...end]);
  }
  const ended = progress?.result?.status ?? listed.result;
  if (!running || ended !== null) process.exitCode = exitCode(ended);
}
