import { writeFile } from 'node:fs/promises';
import { Command, Option } from 'commander';
import { shownJson } from '../../../lib/shown-text.ts';
import type { HistorySource } from '../../recoveries/recovery-source.ts';
import { reportPage } from '../../reports/html/report-page.ts';
import { printAside, printText, printWarning } from '../output.ts';
import { withHistory } from '../reach.ts';
import { printable } from '../render/format.ts';
import { runOption, workflowArgument } from './follow-commands.ts';
import { reportIndexCommand } from './report-index.ts';
import { eachOutput, type ReportFormat, reportOutput } from './report-output.ts';
import { reportVerifyCommand } from './report-verify.ts';

interface ReportOptions {
  readonly output?: readonly string[];
  readonly run?: string;
}

export function reportCommand(): Command {
  return new Command('report')
    .description(
      'Print the report of a recovery, or write it to a file. The report of a finished recovery is read from the artefact bucket and never changes.\n\n' +
        'rekindle report <workflow> --output report.html writes one page that needs nothing else, to be read, sent or printed.',
    )
    .argument(...workflowArgument)
    .addOption(new Option('--markdown', 'as Markdown, which is the default').conflicts('output'))
    .addOption(runOption())
    .option(
      '-o, --output <format or file>',
      'text, json or html; or a file to write, whose ending (.md, .json, .html) says the format unless it is given as well',
      eachOutput,
    )
    .action(async (workflowId: string, { output, run }: ReportOptions) => {
      const { format, file } = reportOutput(output);
      await withHistory(async (history) => {
        const text = await written(history, workflowId, format, run);
        if (file === null) return printText(text);
        await writeFile(file, text.endsWith('\n') ? text : `${text}\n`);
        printAside(printable(`report written to ${file}`));
      });
    })
    .addCommand(reportVerifyCommand())
    .addCommand(reportIndexCommand());
}

async function written(
  history: HistorySource,
  workflowId: string,
  format: ReportFormat,
  run?: string,
): Promise<string> {
  if (format === 'text') return printable(await history.reportMarkdown(workflowId, run, printWarning));
  const warnings: string[] = [];
  const report = await history.report(workflowId, run, (message) => warnings.push(message));
  warnings.forEach(printWarning);
  return format === 'json' ? shownJson(report) : reportPage(report, warnings);
}
