import { writeFile } from 'node:fs/promises';
import { Command, Option } from 'commander';
import { toDisplayJson } from '../../../lib/sanitize.ts';
import type { HistorySource } from '../../recoveries/recovery-source.ts';
import { reportPage } from '../../reports/html/report-page.ts';
import { withHistory } from '../backend.ts';
import { printStderr, printText, printWarning } from '../output.ts';
import { printable } from '../render/format.ts';
import { withFullId } from '../short-id.ts';
import { runOption, workflowArgument } from './follow-commands.ts';
import { reportIndexCommand } from './report-index.ts';
import { collectOutput, parseReportOutput, type ReportFormat } from './report-output.ts';
import { reportVerifyCommand } from './report-verify.ts';

interface ReportOptions {
  readonly output?: readonly string[];
  readonly run?: string;
}

export function reportCommand(): Command {
  return new Command('report')
    .description(
      'Print the report of a recovery, or write it to a file. The report of a finished recovery is read from the artefact bucket and never changes.\n\n' +
        'rekindle report <workflow> --output report.html writes a self-contained HTML page.',
    )
    .argument(...workflowArgument)
    .addOption(new Option('--markdown', 'Print Markdown (the default)').conflicts('output'))
    .addOption(runOption())
    .option(
      '-o, --output <format or file>',
      'Format (text, json, html), or a file whose extension (.md, .json, .html) sets the format. May be repeated to set both',
      collectOutput,
    )
    .action(async (id: string, { output, run }: ReportOptions) => {
      const { format, file } = parseReportOutput(output);
      const text = await withHistory((history) =>
        withFullId(history, id, (workflowId) => renderReportAs(history, workflowId, format, run)),
      );
      if (file === null) return printText(text);
      await writeFile(file, text.endsWith('\n') ? text : `${text}\n`);
      printStderr(printable(`report written to ${file}`));
    })
    .addCommand(reportVerifyCommand())
    .addCommand(reportIndexCommand());
}

async function renderReportAs(
  history: HistorySource,
  workflowId: string,
  format: ReportFormat,
  run?: string,
): Promise<string> {
  if (format === 'text') return printable(await history.reportMarkdown(workflowId, run, printWarning));
  const warnings: string[] = [];
  const report = await history.report(workflowId, run, (message) => warnings.push(message));
  warnings.forEach(printWarning);
  return format === 'json' ? toDisplayJson(report) : reportPage(report, warnings);
}
