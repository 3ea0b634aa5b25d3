import { mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command } from 'commander';
import type { Report } from '../../../contracts/recovery/report.ts';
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
    .summary('a page of several recoveries, with a page for each')
    .description(
      'Write index.html of the last recoveries of a cluster, and beside it the report of each: result, duration, data loss, and ' +
        'the share of success by scenario.',
    )
    .requiredOption('-c, --cluster <name>', 'whose recoveries')
    .option('-o, --output <folder>', 'where to write, and must be given; made if it is not there')
    .option('-n, --limit <count>', 'at most so many', parsePositiveInteger, 50)
    .action(async ({ cluster, limit }: IndexOptions, command: Command) => {
      const output = getSubcommandOutput(command);
      if (output === undefined) throw new UsageError('--output is missing: name the folder to write to.');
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
          printable(`${index}: ${runs.length} recoveries, ${runs.filter(({ page }) => page !== null).length} reports`),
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
    printStderr(printable(`rekindle: without the report of ${workflowId}: ${message}`));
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
    throw new UsageError(`cannot write there: ${error.message}. Name a folder of your own.`);
  });
  if (opened === null) return;
  try {
    const { buffer, bytesRead } = await opened.read(Buffer.alloc(1024), 0, 1024, 0);
    if (buffer.toString('utf8', 0, bytesRead).includes(generator)) return;
  } finally {
    await opened.close();
  }
  throw new UsageError(`${file} is there and was not written by Rekindle; nothing was changed. Name another folder.`);
}
