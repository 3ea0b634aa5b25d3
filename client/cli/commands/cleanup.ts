import { Command, InvalidArgumentError } from 'commander';
import { parseDurationSeconds } from '../../../lib/duration.ts';
import { addRecoveryOptions, exitCodeHelp, timeoutOption, unfinishedOption } from '../options.ts';
import type { StartOptions } from '../start-recovery.ts';

export function cleanupCommand(): Command {
  const command = new Command('cleanup')
    .description(
      'Delete the old volumes, Released PVs and snapshots that finished recoveries have left, and restore reclaim policies. It always asks. ' +
        `It keeps what is in use, and what belongs to a PVC without a newer backup.\n\n${exitCodeHelp}`,
    )
    .option('--older-than <time>', 'Keep everything younger than this (default: 7d)', parseAge)
    .option('-n, --namespace <name>', 'Only PVCs of this namespace', (name: string, earlier: string[] = []) => [
      ...earlier,
      name,
    ]);
  return addRecoveryOptions(command)
    .addOption(timeoutOption())
    .addOption(unfinishedOption())
    .action(async ({ olderThan, ...given }: StartOptions & { readonly olderThan?: number }) => {
      const options = {
        ...given,
        wait: true,
        ...(olderThan !== undefined && { olderThanSeconds: [String(olderThan)] }),
      };
      await (await import('../start-recovery.ts')).start('cleanup', options, { confirm: true });
    });
}

function parseAge(given: string): number {
  const seconds = given === '0' ? 0 : parseDurationSeconds(given);
  if (seconds === null) throw new InvalidArgumentError('Expected a duration such as 12h or 7d.');
  return seconds;
}
