import { writeFile } from 'node:fs/promises';
import { Command } from 'commander';
import { quote } from '../../../lib/shell-quote.ts';
import { type ClusterReadiness, readinessExitCodes, worst } from '../../../workflows/services/readiness/contract.ts';
import { readFindingsStatus } from '../../readiness/findings-status.ts';
import { ReadinessClient } from '../../readiness/readiness.ts';
import type { Recoveries } from '../../recoveries/recoveries.ts';
import { readinessPage } from '../../reports/html/readiness-page.ts';
import { addCheckOptions, type CheckOptions, withCheckSession } from '../check-session.ts';
import {
  createCheckReporter,
  display,
  type OutputOptions,
  outputOption,
  printJson,
  printStderr,
  printWrapped,
  styleOf,
  UsageError,
} from '../output.ts';
import { printable } from '../render/format.ts';
import { renderOpenFindings } from '../render/open-findings.ts';
import { renderReadiness } from '../render/readiness.ts';
import { renderFixes, renderLosses, renderVerdict } from '../render/readiness-answer.ts';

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
      const sections = printable(found).map(async (one) => [
        '',
        ...render(one, options),
        ...(await listOpenFindings(recoveries, one.cluster)),
      ]);
      printWrapped((await Promise.all(sections)).flat().slice(1));
    }
    process.exitCode = readinessExitCodes[readiness];
  });
}

/** The result of the check is worth printing without them. */
async function listOpenFindings(recoveries: Recoveries, cluster: string): Promise<string[]> {
  const status = await readFindingsStatus(recoveries, cluster).catch(() => null);
  return status === null ? [] : renderOpenFindings(cluster, printable(status));
}

function render(found: ClusterReadiness, { eks, context, region }: CheckOptions): string[] {
  const style = styleOf(process.stdout);
  const flags = Object.entries({ eks, context, region }).flatMap(([name, value]) =>
    value ? [`--${name}`, ...[value].flat().map(quote)] : [],
  );
  const initCommand = flags.length === 0 ? undefined : `rekindle init ${flags.join(' ')}`;
  return [
    ...(display.isVerbose ? [] : renderVerdict(found, style)),
    ...renderLosses(found, style),
    ...(display.isVerbose ? renderReadiness(found, style) : renderFixes(found, style, initCommand)),
  ];
}
