import { mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command } from 'commander';
import type { Report } from '../../../contracts/recovery/report.ts';
import { plural } from '../../../lib/text.ts';
import { eachReport } from '../../recoveries/each-report.ts';
import type { ListedRecovery } from '../../recoveries/listed-recovery.ts';
import type { HistorySource } from '../../recoveries/recovery-source.ts';
import { listForIndex } from '../../reports/history-listing.ts';
import { type IndexedRun, indexPage } from '../../reports/html/index-page.ts';
import { generator } from '../../reports/html/page.ts';
import { reportPage } from '../../reports/html/report-page.ts';
import { withHistory } from '../backend.ts';
import { printStderr, printText, printWarning, UsageError } from '../output.ts';
import { printable } from '../render/format.ts';
import { parsePositiveInteger } from './list.ts';
import { getSubcommandOutput } from './report-output.ts';

interface IndexOptions {
  readonly cluster: string;
  readonly limit: number;
}

export function reportIndexCommand(): Command {
  return new Command('index')
    .summary('Export an HTML index of recent recoveries and their reports')
    .description(
      'Write the reports of a cluster’s recent recoveries, and an index.html with the result, duration and data loss of each and ' +
        'the success rate per scenario.',
    )
    .requiredOption('-c, --cluster <name>', 'Cluster name in the inventory')
    .option('-o, --output <folder>', 'Output directory, created if missing (required)')
    .option('-n, --limit <count>', 'Maximum number of recoveries', parsePositiveInteger, 50)
    .action(async ({ cluster, limit }: IndexOptions, command: Command) => {
      const output = getSubcommandOutput(command);
      if (output === undefined) throw new UsageError('--output is required: pass the output directory.');
      await withHistory(async (history) => {
        const index = join(output, 'index.html');
        await mkdir(output, { recursive: true });
        await refuseForeignIndex(index);
        const { runs: listed, more, problems } = await listForIndex(history, { cluster, limit });
        problems.forEach(printWarning);
        const runs = await withReports(history, listed, output);
        const head = { cluster, madeAt: new Date().toISOString(), cutAt: more ? limit : null, problems };
        await writeFile(index, indexPage(head, runs));
        printText(
          printable(
            `${index}: ${plural(runs.length, 'recovery', 'recoveries')}, ${plural(runs.filter(({ page }) => page !== null).length, 'report')}`,
          ),
        );
      });
    });
}

async function withReports(
  history: HistorySource,
  listed: readonly ListedRecovery[],
  folder: string,
): Promise<readonly IndexedRun[]> {
  const runs: IndexedRun[] = [];
  const warnings = new Map<string, string[]>();
  const getReport = async ({ workflowId, runId, status }: ListedRecovery): Promise<Report | null> => {
    // The listing has already reported why this one cannot be read.
    if (status === 'unknown') return null;
    const own: string[] = [];
    warnings.set(runId, own);
    const report = await history.report(workflowId, runId, (message) => own.push(message));
    own.forEach(printWarning);
    return report;
  };
  const warnOfMissing = ({ workflowId }: ListedRecovery, { message }: Error) =>
    printStderr(printable(`rekindle: the report of ${workflowId} is unavailable: ${message}`));
  for await (const { listed: recovery, report } of eachReport(listed, getReport, warnOfMissing)) {
    // The id comes from Temporal and becomes a file name.
    const page = report !== null && /^[0-9a-f-]{36}$/.test(recovery.runId) ? `${recovery.runId}.html` : null;
    if (report !== null && page !== null)
      await writeFile(join(folder, page), reportPage(report, warnings.get(recovery.runId)));
    runs.push({ listed: recovery, report, page });
  }
  return runs;
}

/** Never overwrites an index.html that Rekindle did not write. */
async function refuseForeignIndex(file: string): Promise<void> {
  const opened = await open(file).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw new UsageError(`--output: ${error.message}. Pass a writable directory.`);
  });
  if (opened === null) return;
  try {
    const { buffer, bytesRead } = await opened.read(Buffer.alloc(1024), 0, 1024, 0);
    if (buffer.toString('utf8', 0, bytesRead).includes(generator)) return;
  } finally {
    await opened.close();
  }
  throw new UsageError(`${file} exists and was not written by Rekindle; nothing was changed. Pass another directory.`);
}
