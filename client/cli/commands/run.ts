import type { Command } from 'commander';
import {
  embeddedLimits,
  exitCodeHelp,
  type RecoveryOptions,
  type UnfinishedOptions,
  unfinishedOption,
} from '../options.ts';
import { recoveryCommand } from '../scenario-flags.ts';

export function runCommand(): Command {
  return recoveryCommand('run')
    .description(
      `Run a recovery without a Temporal service. ${embeddedLimits}\n\nPrompts for approvals and decisions, and prints the ` +
        `report.\n\n${exitCodeHelp}` +
        ' 5 means that an operator is needed and did not answer.',
    )
    .addOption(unfinishedOption())
    .action(async (slug: string, options: RecoveryOptions & UnfinishedOptions) =>
      (await import('../embedded-run.ts')).run(slug, options),
    );
}
