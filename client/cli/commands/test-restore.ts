import { Command, InvalidArgumentError } from 'commander';
import { parseDurationSeconds } from '../../../lib/duration.ts';
import { inputSchemas } from '../../../workflows/scenarios/index.ts';
import { createFlags, listFlagFields } from '../input-flags.ts';
import { addRecoveryOptions, exitCodeHelp, timeoutOption, unfinishedOption } from '../options.ts';
import type { StartOptions } from '../start-recovery.ts';

export function testRestoreCommand(): Command {
  const command = new Command('test-restore').description(
    'Restore the EBS snapshots of a namespace into a scratch namespace, start only the databases, check them, and delete the copy. ' +
      `Production is not changed.\n\n${exitCodeHelp}`,
  );
  for (const [field, schema] of listFlagFields({ schema: inputSchemas['restore-test'] })) {
    if (!['namespace', 'pvc', 'asOf'].includes(field)) continue;
    for (const flag of createFlags(field, schema, schema.description, field === 'namespace' ? '-n' : ''))
      command.addOption(flag);
  }
  command.option('--keep <time>', 'Leave the copy running this long, and print how to fetch data from it', parseKeep);
  return addRecoveryOptions(command)
    .addOption(timeoutOption())
    .addOption(unfinishedOption())
    .action(async ({ keep, ...given }: StartOptions & { readonly keep?: number }) => {
      const options = { ...given, wait: true, ...(keep !== undefined && { keepSeconds: [String(keep)] }) };
      await (await import('../start-recovery.ts')).start('restore-test', options, { confirm: true });
    });
}

function parseKeep(given: string): number {
  const seconds = parseDurationSeconds(given);
  if (seconds === null) throw new InvalidArgumentError('Expected a duration such as 30m or 2h.');
  return seconds;
}
