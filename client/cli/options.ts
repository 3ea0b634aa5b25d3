import { Command, InvalidArgumentError, Option } from 'commander';
import type { Settings } from '../../config/settings.ts';
import type { NameRule } from '../../contracts/names.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import { requester } from './backend.ts';
import { type OutputOptions, outputOption, UsageError } from './output.ts';
import { checkedInput, findScenario, readInputText } from './read-input.ts';

/** A parser for an option whose value is a name of the given kind. */
export function parseName(option: string, rule: NameRule): (value: string) => string {
  return (value) => {
    if (rule.accepts(value)) return value;
    const shown = JSON.stringify(value.slice(0, 100));
    throw new UsageError(`${option}: got ${shown}, expected ${rule.expected}, such as ${rule.example}.`);
  };
}

const milliseconds: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };

/** `--timeout` of the commands that follow a recovery, in milliseconds. */
export function timeoutOption(): Option {
  const help =
    'stop following after this time, such as 90s, 15m or 2h; the recovery goes on (exit code 6, or 5 if it waits for a person)';
  return new Option('--timeout <time>', help).argParser((given: string) => {
    const [, amount, unit] = /^(\d{1,6})([smh])$/.exec(given) ?? [];
    const factor = unit === undefined ? undefined : milliseconds[unit];
    if (factor === undefined || Number(amount) === 0) {
      throw new InvalidArgumentError('Expected a number with its unit, such as 90s, 15m or 2h.');
    }
    return Number(amount) * factor;
  });
}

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
}

/** The arguments and options that `start` and `run` share. */
export function recoveryCommand(name: string): Command {
  return new Command(name)
    .argument('<scenario>', 'what to do')
    .option('-c, --cluster <name>', 'cluster of the inventory')
    .option('-i, --input <file|json|->', 'the input: a file, inline JSON or YAML, or - for standard input')
    .option('--dry-run', 'assess and plan, change nothing')
    .addOption(new Option('--approval <mode>', 'who agrees to the plan').choices(['automatic', 'required']))
    .option('--reason <text>', 'why, for the report')
    .option('--incident <id>', 'incident of your own tooling')
    .option('--actor <who>', 'who starts it; default REKINDLE_ACTOR or user@host')
    .addOption(outputOption());
}

/** Validates the scenario and its input. Cluster names are checked only with an inventory. Throws UsageError. */
export function readRecovery(
  slug: string,
  options: RecoveryOptions,
  { environment, inventory }: Pick<Settings, 'environment'> & { readonly inventory: Settings['inventory'] | undefined },
): { readonly scenario: StartableScenario; readonly input: RecoveryInput } {
  const scenario = findScenario(slug);
  const given = { ...options, ...requester(options.actor, environment.actor) };
  const input = checkedInput(
    scenario,
    readInputText(options.input),
    given,
    inventory && Object.keys(inventory.clusters),
  );
  return { scenario, input };
}
