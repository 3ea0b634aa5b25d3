import { writeFile } from 'node:fs/promises';
import { Command } from 'commander';
import { loadSettings } from '../../../config/settings.ts';
import { readinessExitCodes, worst } from '../../../workflows/services/readiness/contract.ts';
import { ReadinessClient, selectClusters } from '../../readiness/readiness.ts';
import { readinessPage } from '../../reports/html/readiness-page.ts';
import { withSession } from '../../session.ts';
import {
  createCheckReporter,
  type OutputOptions,
  outputOption,
  printJson,
  printStderr,
  printText,
  styleOf,
  UsageError,
} from '../output.ts';
import { printable } from '../render/format.ts';
import { renderReadiness } from '../render/readiness.ts';

interface ReadinessOptions extends OutputOptions {
  readonly cluster?: string;
  readonly page?: string;
}

export function readinessCommand(): Command {
  return new Command('readiness')
    .description(
      'Have a worker look at whether etcd, the critical namespaces and their claims could be recovered now, how old the copies are, and when that was ' +
        'last proved. It plans, and recovers nothing.\n\nExits 0 when ready, 2 when something cannot be recovered or could not be asked, 3 when something is ' +
        'late, unproved, or recoverable only with problems, 1 when nobody could look.',
    )
    .option('-c, --cluster <name>', 'of this cluster only; default: all of the inventory')
    .option('--page <file>', 'write it as an HTML page as well, in place of an older one')
    .addOption(outputOption())
    .action(show);
}

async function show({ cluster, output, page }: ReadinessOptions): Promise<void> {
  const settings = loadSettings();
  const { inventory } = settings;
  const names = selectClusters(inventory, cluster);
  await withSession(async ({ client, recoveries, history }) => {
    const looks = new ReadinessClient(client, inventory.temporal, recoveries, history);
    const clusters = await Promise.all(
      names.map((name) => looks.ask(name, { maxAgeMs: 0, deadline: null, report: createCheckReporter(name) })),
    );
    const found = clusters.filter((one) => one !== null);
    const readiness = worst(found.map((one) => one.readiness));
    if (page !== undefined) {
      await writeFile(page, readinessPage(found)).catch((error: Error) => {
        throw new UsageError(`--page: ${error.message}. Name a file that you may write.`);
      });
      printStderr(printable(`page written to ${page}`));
    }
    if (output === 'json') printJson({ readiness, clusters: found });
    else {
      const style = styleOf(process.stdout);
      printText(found.map((one) => renderReadiness(printable(one), style).join('\n')).join('\n\n'));
    }
    process.exitCode = readinessExitCodes[readiness];
  }, settings);
}
