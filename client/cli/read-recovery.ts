import type { Settings } from '../../config/settings.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { formatTime } from '../../lib/text.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import { requester } from './backend.ts';
import { completeInput } from './complete-input.ts';
import { readFlags } from './input-flags.ts';
import type { RecoveryOptions } from './options.ts';
import { printStderr } from './output.ts';
import { checkedInput, findScenario, readInputText } from './read-input.ts';

/** Validates the scenario and its input. Cluster names are checked only with an inventory. Throws UsageError. */
export function readRecovery(
  slug: string,
  options: RecoveryOptions,
  { environment, inventory }: Pick<Settings, 'environment'> & { readonly inventory: Settings['inventory'] | undefined },
  defaults: Partial<RecoveryInput> = {},
): { readonly scenario: StartableScenario; readonly input: RecoveryInput } {
  const scenario = findScenario(slug);
  const complete = (fields: Record<string, unknown>): Record<string, unknown> => {
    const completed = completeInput(scenario.slug, { ...defaults, ...fields }, inventory);
    if (completed.asOf !== fields.asOf) printStderr(`as of ${formatTime(String(completed.asOf))}`);
    return completed;
  };
  const given = {
    ...options,
    ...requester(options.actor, environment.actor),
    flags: readFlags(scenario, options),
    complete,
  };
  const input = checkedInput(
    scenario,
    readInputText(options.input),
    given,
    inventory && Object.keys(inventory.clusters),
  );
  return { scenario, input };
}
