import { unknownClusters } from '../../client/recoveries/scenario-input.ts';
import { explainIssues } from '../../config/explain-issues.ts';
import { isTemplate, labelsOf, listStrings } from '../../config/label-template.ts';
import type { AlertRule, Inventory } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type StartableScenario, scenarios } from '../../workflows/scenarios/index.ts';

/** A validated alert rule of the inventory. */
export interface ValidatedAlertRule extends Omit<AlertRule, 'scenario' | 'cooldownMinutes'> {
  readonly scenario: StartableScenario;
  readonly cooldownMs: number;
}

/** Input fields that a rule must not set, with the reason. */
const forbiddenRuleFields: Readonly<Record<string, string>> = {
  force: 'only an operator can confirm data loss',
  requestedBy: 'the server sets it to the sender of the alert',
  requestProof: 'the server sets it',
  requesterAccount: 'the server sets it',
  planHash: 'no plan exists before the alert fires',
};

/**
 * Validates the inventory's alert rules. Throws `alert-rules-invalid`, listing every problem that can be detected
 * without an alert.
 */
export function validateAlertRules({ alerts, clusters }: Pick<Inventory, 'alerts' | 'clusters'>): ValidatedAlertRule[] {
  if (alerts === undefined) return [];
  const problems: string[] = [];
  const usable = alerts.rules.flatMap((rule, index) => {
    const scenario = scenarios.find(({ slug }) => slug === rule.scenario);
    if (scenario === undefined) return [];
    const found = findRuleProblems(rule, scenario, Object.keys(clusters));
    problems.push(...found.map((problem) => `alerts.rules[${index}].input${problem}`));
    const cooldownMs = 60_000 * (rule.cooldownMinutes ?? alerts.cooldownMinutes);
    return [{ ...rule, scenario, cooldownMs }];
  });
  if (problems.length === 0) return usable;
  const lines = problems.map((problem) => `  ${problem}`);
  throw new RekindleError(
    'alert-rules-invalid',
    ['the alert rules are invalid:', ...lines, 'no alert can start a recovery until they are fixed'].join('\n'),
  );
}

function findRuleProblems({ input }: AlertRule, { schema }: StartableScenario, clusters: readonly string[]): string[] {
  const foreign = Object.entries(forbiddenRuleFields)
    .filter(([field]) => input[field] !== undefined)
    .map(([field, why]) => `.${field}: got a value, expected nothing: ${why}. Remove the field.`);
  const templates = listStrings(input)
    .filter(({ text }) => isTemplate(text) && labelsOf(text).length > 0)
    .map(({ keys }) => keys.join('.'));
  // The value of a label template is not known yet, but its type is: string.
  const issues = (schema.safeParse(input).error?.issues ?? []).filter(
    ({ code, path }) => code === 'invalid_type' || !templates.includes(path.join('.')),
  );
  const wrong = explainIssues(schema, input, issues).map(
    ({ path, given, expected, advice }) =>
      `${path === '' ? '' : `.${path}`}: got ${given}, expected ${expected}. ${advice}`,
  );
  return [...foreign, ...wrong, ...unknownClusters(input, clusters).map((problem) => `.${problem}`)];
}
