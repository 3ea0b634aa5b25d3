import { Command } from 'commander';
import { migrateRuns } from '../../recoveries/migrate.ts';
import { withSession } from '../../session.ts';
import { type OutputOptions, outputOption, printJson, printText } from '../output.ts';
import { columns, printable } from '../render/format.ts';

export function migrateCommand(): Command {
  return new Command('migrate')
    .description(
      'Migrate the open runs of earlier releases, and show the status of each. Workers also do this when they start. ' +
        'Safe to repeat. Exits 1 if a run cannot be migrated.',
    )
    .option('--dry-run', 'List the runs and change nothing')
    .addOption(outputOption())
    .action(({ dryRun = false, output }: OutputOptions & { dryRun?: boolean }) =>
      withSession(async ({ client, recoveries }) => {
        const runs = await migrateRuns(client, recoveries, dryRun);
        if (runs.some(({ status }) => status === 'blocked')) process.exitCode = 1;
        if (output === 'json') return printJson(runs);
        const rows = printable(runs).map(({ status, workflowId, detail }) => [status, workflowId, detail]);
        printText(rows.length === 0 ? 'no open run needs a migration' : columns(rows).join('\n'));
      }),
    );
}
