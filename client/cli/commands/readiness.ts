import { writeFile } from 'node:fs/promises';
import { Command } from 'commander';
import { readinessExitCodes, worst } from '../../../workflows/services/readiness/contract.ts';
import { ReadinessClient } from '../../readiness/readiness.ts';
import { readinessPage } from '../../reports/html/readiness-page.ts';
import { addCheckOptions, type CheckOptions, withCheckSession } from '../check-session.ts';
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

interface ReadinessOptions extends OutputOptions, CheckOptions {
  readonly page?: string;
}

export function readinessCommand(): Command {
  return addCheckOptions(new Command('readiness'))
    .description(
      'Check whether etcd, the critical namespaces and their PVCs can be recovered now, how old their backups are, and when a restore was ' +
        'last verified. Changes nothing. Without a Temporal service it needs only read-only credentials.\n\nExit codes: 0 ready, 2 not recoverable or not checked, 3 backups are ' +
        'late, unverified or have problems, 1 the check could not run.',
    )
    .option('--page <file>', 'Also write the result to this HTML file, overwriting it')
    .addOption(outputOption())
    .action(show);
}

async function show({ output, page, ...options }: ReadinessOptions): Promise<void> {
  await withCheckSession(options, async ({ client, recoveries, history, settings, names, excluded }) => {
    const looks = new ReadinessClient(client, settings.inventory.temporal, recoveries, history);
    const clusters = await Promise.all(
      names.map((name) => looks.ask(name, { maxAgeMs: 0, deadline: null, report: createCheckReporter(name) })),
    );
    const found = clusters.flatMap((one) => (one === null ? [] : { ...one, excluded: [...one.excluded, ...excluded] }));
    const readiness = worst(found.map((one) => one.readiness));
    if (page !== undefined) {
      await writeFile(page, readinessPage(found)).catch((error: Error) => {
        throw new UsageError(`--page: ${error.message}. Pass a writable path.`);
      });
      printStderr(printable(`page written to ${page}`));
    }
    if (output === 'json') printJson({ readiness, clusters: found });
    else {
      const style = styleOf(process.stdout);
      printText(found.map((one) => renderReadiness(printable(one), style).join('\n')).join('\n\n'));
    }
    process.exitCode = readinessExitCodes[readiness];
  });
}
