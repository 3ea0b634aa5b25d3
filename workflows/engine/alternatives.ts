/** Turns a refusal into recoveries that would be accepted. Each is planned first, so the advice is not refused again. */

import { createRerun, mergeNextActions, type NextAction } from '../../contracts/recovery/advice.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Verdict } from '../../contracts/recovery/plan.ts';
import { type Code, entryOf } from '../../errors/codes.ts';
import { hashJson } from '../../lib/canonical-json.ts';
import { previewPlan } from './preview-plan.ts';
import { tryRead } from './retries.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';

/** Each costs an assessment. */
const maxAlternatives = 3;

type Refusal = Pick<Extract<Verdict<never>, { kind: 'refuse' }>, 'alternatives' | 'nextActions'> & {
  readonly code: Code;
};

/** Part of a planner. */
export async function adviseAlternatives<Input extends RecoveryInput, Facts, Work, Memory>(
  scenario: Scenario<Input, Facts, Work, Memory>,
  input: Input,
  { code, alternatives = entryOf(code).alternatives ?? [], nextActions }: Refusal,
  context: ScenarioContext,
): Promise<Pick<Refusal, 'nextActions'>> {
  if (nextActions !== undefined) return { nextActions };
  const refused = hashJson(createRerun(scenario.slug, input, {}));
  const candidates = alternatives
    .map((changes) => createRerun(scenario.slug, input, changes))
    .filter((one) => hashJson(one) !== refused);
  const silent = { ...context, report: () => {}, record: () => {} };
  const accepted: NextAction[] = [];
  for (const action of candidates.slice(0, maxAlternatives)) {
    const preview = await tryRead(() => previewPlan(scenario, { ...action.input, dryRun: true } as Input, silent));
    if (preview.kind === 'answer' && preview.answer.kind === 'planned') accepted.push(action);
  }
  return mergeNextActions([{ nextActions: accepted }]);
}
