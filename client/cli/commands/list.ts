import { Command, InvalidArgumentError } from 'commander';
import type { Settings } from '../../../config/settings.ts';
import { parseWorkflowId } from '../../../contracts/recovery/stored-report.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { ListedRecovery, ListFilter } from '../../recoveries/listed-recovery.ts';
import { loadLocalSettings, type RecoveryBackend, withHistory, withRecoveries } from '../backend.ts';
import { resolveClusterName } from '../complete-input.ts';
import { type OutputOptions, outputOption, printJson, printText, printWarning, widthOf } from '../output.ts';
import { printable } from '../render/format.ts';
import { renderList } from '../render/list.ts';

interface ListOptions extends OutputOptions {
  readonly cluster?: string;
  readonly scenario?: string;
  readonly running?: boolean;
  readonly history?: boolean;
  readonly limit: number;
}

export function listCommand(): Command {
  return new Command('list')
    .option('-c, --cluster <name>', 'Only this cluster')
    .option('-s, --scenario <slug>', 'Only this scenario')
    .option('--running', 'Only running recoveries')
    .option('--history', 'Include older runs from the reports in the artefact bucket')
    .option('-n, --limit <count>', 'Maximum number of results', parsePositiveInteger, 50)
    .addOption(outputOption())
    .action(async ({ output, history, ...filter }: ListOptions) => {
      const settings = await loadLocalSettings();
      if (settings && filter.cluster) filter.cluster = resolveClusterName(settings.inventory, filter.cluster);
      const found = await (history === true
        ? listHistory(filter, settings)
        : withRecoveries(async (reached) => {
            const runs = await reached.recoveries.list(filter);
            if (output !== 'json') await warnOfDeferred(reached, filter);
            return runs;
          }, settings));
      if (output === 'json') printJson(found);
      else printText(renderList(printable(found), Date.now(), widthOf(process.stdout)).join('\n'));
    });
}

async function warnOfDeferred({ listDeferred }: RecoveryBackend, { cluster, scenario }: ListFilter): Promise<void> {
  const pending = await listDeferred().catch((error: Error) => {
    // A server of an earlier release defers nothing.
    const unsupported = error instanceof RekindleError && error.code === 'route-unknown';
    if (!unsupported) printWarning(`deferred starts cannot be listed: ${error.message}`);
    return [];
  });
  for (const { id, workflowId, reason, problem } of pending) {
    const target = parseWorkflowId(workflowId ?? '');
    if (
      target !== null &&
      ((cluster ?? target.cluster) !== target.cluster || (scenario ?? target.scenario) !== target.scenario)
    )
      continue;
    printWarning(
      problem === null
        ? `${workflowId} has a deferred start (${reason}). \`rekindle server\` starts it after the current run and the cooldown.`
        : `${id} cannot be started: ${problem}`,
    );
  }
}

async function listHistory(filter: ListFilter, settings?: Settings): Promise<readonly ListedRecovery[]> {
  const { runs, problems } = await withHistory((history) => history.page(filter), settings);
  problems.forEach(printWarning);
  return runs;
}

export function parsePositiveInteger(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) throw new InvalidArgumentError('expected a positive integer');
  return value;
}
