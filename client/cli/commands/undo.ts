import { Command } from 'commander';
import { parseWorkflowId } from '../../../contracts/recovery/stored-report.ts';
import { addRecoveryOptions, exitCodeHelp, timeoutOption, unfinishedOption } from '../options.ts';
import type { StartOptions } from '../start-recovery.ts';

export function undoCommand(): Command {
  const command = new Command('undo')
    .description(
      'Give PVCs the volumes back that a recovery replaced, with the Secrets and other objects that it overwrote. ' +
        `It always asks, and keeps the current volumes.\n\n${exitCodeHelp}`,
    )
    .argument('<workflow>', 'Workflow id of the recovery, or a unique part of it')
    .option('--run <run id>', 'The run to undo (default: the latest that replaced a volume)', collect)
    .option(
      '--changed-secrets <revert|keep>',
      'For changed Secrets of which the recovery saved no copy (default: ask)',
      collect,
    );
  return addRecoveryOptions(command)
    .addOption(timeoutOption())
    .addOption(unfinishedOption())
    .action(async (id: string, given: StartOptions) => {
      const recovery = await expandId(id);
      const cluster = given.cluster ?? parseWorkflowId(recovery)?.cluster;
      const options = {
        ...given,
        ...(cluster && { cluster }),
        recovery: [recovery],
        wait: true,
      };
      await (await import('../start-recovery.ts')).start('undo', options, { confirm: true });
    });
}

function collect(value: string, earlier: string[] = []): string[] {
  return [...earlier, value];
}

/** A full id needs no Temporal service. */
async function expandId(id: string): Promise<string> {
  if (parseWorkflowId(id) !== null) return id;
  const [{ withRecoveries }, { withFullId }] = await Promise.all([import('../backend.ts'), import('../short-id.ts')]);
  return withRecoveries(({ recoveries }) => withFullId(recoveries, id, async (full) => full));
}
