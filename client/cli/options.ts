import { type Command, InvalidArgumentError, Option } from 'commander';
import type { NameRule } from '../../contracts/names.ts';
import { parseDurationSeconds } from '../../lib/duration.ts';
import { type OutputOptions, outputOption, UsageError } from './output.ts';

/** A parser for an option whose value is a name of the given kind. */
export function parseName(option: string, rule: NameRule): (value: string) => string {
  return (value) => {
    if (rule.accepts(value)) return value;
    const shown = JSON.stringify(value.slice(0, 100));
    throw new UsageError(`${option}: got ${shown}, expected ${rule.expected}, such as ${rule.example}.`);
  };
}

/** `--timeout` of the commands that follow a recovery, in milliseconds. */
export function timeoutOption(): Option {
  const help =
    'Stop following after this time, such as 90s, 15m or 2h. The recovery continues (exit code 6, or 5 if it needs an operator)';
  return new Option('--timeout <time>', help).argParser((given: string) => {
    const seconds = parseDurationSeconds(given);
    if (seconds === null || seconds === 0)
      throw new InvalidArgumentError('Expected a duration such as 90s, 15m or 1h30m.');
    return seconds * 1_000;
  });
}

export const exitCodeHelp =
  'Exit codes: 0 succeeded, planned or nothing to do; 1 failed; 2 refused; 3 partial; 4 cancelled.';

export function deadlineOf(timeout: number | undefined): number | null {
  return timeout === undefined ? null : Date.now() + timeout;
}

export interface RecoveryOptions extends OutputOptions {
  readonly cluster?: string;
  readonly input?: string;
  readonly dryRun?: boolean;
  readonly approval?: string;
  readonly reason?: string;
  readonly incident?: string;
  readonly actor?: string;
  /** In milliseconds. */
  readonly timeout?: number;
}

/** The options that every scenario has. */
export function addRecoveryOptions(command: Command): Command {
  return command
    .option('-c, --cluster <name>', 'Inventory or EKS name of the cluster (default: the only cluster)')
    .option('-i, --input <file|json|->', 'Scenario input: a file, inline JSON or YAML, or - for standard input')
    .option('--dry-run', 'Show the plan and change nothing')
    .addOption(
      new Option(
        '--approval <mode>',
        '`required` forces an approval; `automatic` follows the inventory’s policy',
      ).choices(['automatic', 'required']),
    )
    .option('--reason <text>', 'Reason, recorded in the report')
    .option('--incident <id>', 'Incident id in your own tooling')
    .option('--actor <name>', 'Requester to record (default: REKINDLE_ACTOR or user@host)')
    .addOption(outputOption());
}

export const embeddedLimits =
  'Temporal and the worker run inside this command. The recovery is visible only on this machine and makes no progress ' +
  'while the command is stopped. Run the same command again to resume.';

export interface UnfinishedOptions {
  readonly unfinished?: 'go-on' | 'cancel';
}

export function unfinishedOption(): Option {
  const what = 'Resume (go-on) or cancel other unfinished recoveries of `run`';
  return new Option('--unfinished <action>', what).choices(['go-on', 'cancel']);
}
