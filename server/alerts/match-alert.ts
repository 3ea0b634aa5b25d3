import { unknownClusters } from '../../client/recoveries/scenario-input.ts';
import { canonical } from '../../client/schedules/stored-schedule.ts';
import { checkInput } from '../../config/check-input.ts';
import { fillTemplate, labelsOf } from '../../config/label-template.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { sanitizeLine } from '../../lib/sanitize.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import type { ValidatedAlertRule } from './rules.ts';
import type { Signal } from './signal.ts';

/** A recovery that an alert requests. */
export interface AlertStartRequest {
  readonly rule: string;
  /** A one-line description of the alert. */
  readonly about: string;
  readonly scenario: StartableScenario;
  readonly input: RecoveryInput;
  readonly workflowId: string;
  /** Idempotency key, equal for every redelivery of the alert. */
  readonly key: string;
  readonly cooldownMs: number;
  /** Equal for starts that one run can serve: the same scenario and input, apart from requester, reason and incident. */
  readonly work: string;
  /** The alert, with only the labels that the rule reads. */
  readonly signal: Signal;
}

export interface Note {
  readonly workflowId: string;
  readonly line: string;
}

export type AlertMatch =
  | { readonly kind: 'no-rule' }
  /** `note`: a timeline line for the matching recovery, if it is running. Null if the alert would start none. */
  | { readonly kind: 'resolved'; readonly note: Note | null }
  | { readonly kind: 'unusable'; readonly rule: string; readonly why: string }
  | { readonly kind: 'start'; readonly start: AlertStartRequest };

const maxLabelLength = 200;
const maxDescriptionLength = 1_500;

/**
 * Matches an alert against the rules. Labels are untrusted: they only become input values, which the scenario's schema
 * validates. A resolved alert starts no recovery, and stops none that is executing.
 */
export function matchAlert(
  signal: Signal,
  rules: readonly ValidatedAlertRule[],
  clusters: readonly string[],
  requestedBy: string,
): AlertMatch {
  const wish = matchFiringAlert(signal, rules, clusters, requestedBy);
  if (!signal.resolved) return wish;
  if (wish.kind !== 'start') return { kind: 'resolved', note: null };
  const { workflowId, about } = wish.start;
  return { kind: 'resolved', note: { workflowId, line: `Resolved: ${about}` } };
}

function matchFiringAlert(
  signal: Signal,
  rules: readonly ValidatedAlertRule[],
  clusters: readonly string[],
  requestedBy: string,
): AlertMatch {
  const rule = rules.find((one) => matches(one, signal));
  if (rule === undefined) return { kind: 'no-rule' };
  const { name, scenario, cooldownMs } = rule;
  const unusable = (why: string): AlertMatch => ({ kind: 'unusable', rule: name, why });
  const missing = labelsOf(rule.input).filter((label) => !signal.labels.get(label));
  if (missing.length > 0) return unusable(`missing ${missing.length === 1 ? 'label' : 'labels'} ${missing.join(', ')}`);
  const given = fillTemplate(rule.input, signal.labels) as Record<string, unknown>;
  const unknown = unknownClusters(given, clusters);
  if (unknown.length > 0) return unusable(unknown.join(' '));
  const about = describeAlert(rule, signal);
  const wanted = { approval: 'required', reason: about, ...given, requestedBy };
  const checked = checkInput(scenario.schema, wanted);
  if (!checked.ok) return unusable(checked.message);
  const input = checked.input as unknown as RecoveryInput;
  const key = canonical([signal.source, signal.fingerprint, signal.startsAt, scenario.slug, input]);
  const workflowId = scenario.workflowId(input);
  const work = canonical([scenario.slug, { ...input, reason: null, incident: null, requestedBy: null }]);
  const labels = new Map(listReadLabels(rule).map((label) => [label, signal.labels.get(label) ?? '']));
  const start = { rule: name, about, scenario, input, workflowId, key, cooldownMs, work };
  return { kind: 'start', start: { ...start, signal: { ...signal, labels } } };
}

function matches({ from, match }: ValidatedAlertRule, { source, labels, ignored }: Signal): boolean {
  return (
    ignored === undefined &&
    from === source &&
    Object.entries(match).every(([name, wanted]) => [wanted].flat().some((value) => value === labels.get(name)))
  );
}

function listReadLabels({ match, input }: ValidatedAlertRule): string[] {
  return [...new Set([...Object.keys(match), ...labelsOf(input)])];
}

/** Includes only the labels that the rule reads, so that other labels do not leak into reports. */
function describeAlert(rule: ValidatedAlertRule, { source, startsAt, labels }: Signal): string {
  const told = listReadLabels(rule).map((label) => `${label}=${(labels.get(label) ?? '').slice(0, maxLabelLength)}`);
  const what = source === 'aws' ? 'AWS event' : 'Alert';
  return sanitizeLine(
    `${what} of ${startsAt}, by the rule ${rule.name}: ${told.join(', ')}`.slice(0, maxDescriptionLength),
  );
}
