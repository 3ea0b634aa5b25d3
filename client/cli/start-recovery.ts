/** Starts a recovery in Temporal or through the server, and follows it. Without a Temporal service, it may run embedded. */

import { readEnvironment } from '../../config/environment/environment.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { StartedRecovery } from '../recoveries/listed-recovery.ts';
import type { RunReader } from '../recoveries/recovery-source.ts';
import { actorOf, loadLocalSettings, withRecoveries } from './backend.ts';
import { deadlineOf, type RecoveryOptions, type UnfinishedOptions } from './options.ts';
import { followToEnd } from './outcome.ts';
import { display, printJson, printStderr, printText, printWrapped } from './output.ts';
import { fitPlan, promptOperator } from './prompt.ts';
import { readRecovery } from './read-recovery.ts';

export interface StartOptions extends RecoveryOptions, UnfinishedOptions {
  readonly wait?: boolean;
}

/** With `confirm`, the plan needs an approval unless `--approval` says otherwise, and a terminal prompts for it. */
export async function start(slug: string, options: StartOptions, { confirm = false } = {}): Promise<void> {
  const settings = await loadLocalSettings();
  const defaults = confirm ? ({ approval: 'required' } as const) : {};
  // A script that uses `start` must get an error while its Temporal at the default address is down.
  const mayEmbed = confirm || (options.wait === true && process.stdin.isTTY);
  if (mayEmbed && settings !== undefined) {
    const { isTemporalAbsent } = await import('../../temporal/absence.ts');
    if (await isTemporalAbsent(settings)) return (await import('./embedded-run.ts')).run(slug, options, defaults);
  }
  const environment = settings?.environment ?? readEnvironment();
  const { scenario, input } = readRecovery(slug, options, { environment, inventory: settings?.inventory }, defaults);
  await withRecoveries(async ({ recoveries, steering }) => {
    const json = options.output === 'json';
    const prompts = confirm && options.wait === true && process.stdin.isTTY && process.stderr.isTTY;
    const mayTakeOver = prompts && input.dryRun !== true;
    let isOwn = true;
    const started = await recoveries.start(scenario, input).catch((error: unknown) => {
      isOwn = false;
      return offerOpenRun(recoveries, scenario.workflowId(input), error, mayTakeOver);
    });
    const { workflowId, runId } = started;
    const say = json ? printStderr : printText;
    if (isOwn && (!confirm || !process.stdout.isTTY || display.isVerbose)) say(`started ${workflowId} (run ${runId})`);
    if (environment.uiUrl !== null && settings !== undefined) {
      say(uiAddress(environment.uiUrl, settings.inventory.temporal.namespace, started));
    }
    if (options.wait === true) {
      const limits = { untilPerson: true, deadline: deadlineOf(options.timeout) };
      const prompt = (progress: Progress): Promise<boolean> =>
        promptOperator(progress, { recoveries, steering }, actorOf(options.actor));
      await followToEnd(recoveries, workflowId, options, runId, limits, prompts ? prompt : undefined);
    } else if (json) printJson(started);
    else say(`follow it: rekindle watch ${workflowId}`);
  }, settings);
}

type RunRef = Pick<StartedRecovery, 'workflowId' | 'runId'>;

/** If the same recovery awaits approval, as after an alert, shows its plan. A terminal then continues with that run. Otherwise throws `error`. */
async function offerOpenRun(
  recoveries: RunReader,
  workflowId: string,
  error: unknown,
  mayTakeOver: boolean,
): Promise<RunRef> {
  if (!(error instanceof ClientError) || error.code !== 'already-running') throw error;
  const open = await recoveries.progress(workflowId).catch(() => null);
  if (open?.standstill !== 'awaiting-approval' || open.plan === null) throw error;
  const { plan } = open;
  if (!mayTakeOver) {
    const command = `next: rekindle approve ${workflowId} --plan ${plan.hash}`;
    printWrapped([`${workflowId} awaits approval of this plan:`, ...fitPlan(plan, open), command], process.stderr);
    throw error;
  }
  const notice = `${workflowId} is already open and awaits approval. Your options do not apply to it. Approve its plan to take it over, or reject it and run your command again.`;
  printWrapped([notice], process.stderr);
  return open;
}

function uiAddress(url: string, namespace: string, { workflowId, runId }: RunRef): string {
  const path = ['namespaces', namespace, 'workflows', workflowId, runId].map(encodeURIComponent).join('/');
  return `${url.replace(/\/$/, '')}/${path}`;
}
