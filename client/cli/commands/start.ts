import type { Command } from 'commander';
import { readEnvironment } from '../../../config/environment/environment.ts';
import { readRemoteServer } from '../../../config/environment/server-environment.ts';
import { loadSettings } from '../../../config/settings.ts';
import type { StartedRecovery } from '../../recoveries/listed-recovery.ts';
import { withRecoveries } from '../backend.ts';
import {
  deadlineOf,
  exitCodeHelp,
  type RecoveryOptions,
  readRecovery,
  recoveryCommand,
  timeoutOption,
} from '../options.ts';
import { followToEnd } from '../outcome.ts';
import { printJson, printStderr, printText } from '../output.ts';

interface StartOptions extends RecoveryOptions {
  readonly wait?: boolean;
  readonly timeout?: number;
}

export function startCommand(): Command {
  return recoveryCommand('start')
    .description(
      'Start a recovery, backup or drill.\n\n' +
        `${exitCodeHelp} They apply with --wait,` +
        ' which also exits 5 as soon as an operator is needed.',
    )
    .option('--wait', 'Follow the recovery until it ends or needs an operator')
    .addOption(timeoutOption())
    .action(start);
}

async function start(slug: string, options: StartOptions): Promise<void> {
  // With a server, no local inventory is needed.
  const settings = readRemoteServer() === null ? loadSettings() : null;
  const environment = settings?.environment ?? readEnvironment();
  const { scenario, input } = readRecovery(slug, options, { environment, inventory: settings?.inventory });
  await withRecoveries(async ({ recoveries }) => {
    const json = options.output === 'json';
    const started = await recoveries.start(scenario, input);
    const { workflowId, runId } = started;
    const say = json ? printStderr : printText;
    say(`started ${workflowId} (run ${runId})`);
    if (environment.uiUrl !== null && settings !== null) {
      say(uiAddress(environment.uiUrl, settings.inventory.temporal.namespace, started));
    }
    if (options.wait === true) {
      const limits = { untilPerson: true, deadline: deadlineOf(options.timeout) };
      await followToEnd(recoveries, workflowId, options, runId, limits);
    } else if (json) printJson(started);
    else say(`follow it: rekindle watch ${workflowId}`);
  }, settings ?? undefined);
}

function uiAddress(url: string, namespace: string, { workflowId, runId }: StartedRecovery): string {
  const path = ['namespaces', namespace, 'workflows', workflowId, runId].map(encodeURIComponent).join('/');
  return `${url.replace(/\/$/, '')}/${path}`;
}
