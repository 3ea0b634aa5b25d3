/** Words a result, for the CLI, the console, the Temporal UI, notifications and reports. Pure. */

import { quote } from '../../../lib/shell-quote.ts';
import { plural } from '../../../lib/text.ts';
import { formatStartCommand, type NextAction } from '../advice.ts';
import type { Plan } from '../plan.ts';
import { type Claim, detailOf, type Evidence, type RecoveryResult } from '../result.ts';
import { formatEndCommand, wordOutline } from './outline.ts';

export interface EndedRun {
  readonly plan: Plan | null;
  readonly target?: string;
}

/** What follows the result's label. */
export function describeResult(result: RecoveryResult, { plan, target }: EndedRun): string {
  // After an outage of the bucket, the summary also says where the definitions were saved.
  if (plan === null || !('summary' in result) || result.summary !== plan.summary) return detailOf(result);
  const words = plan.outline && wordOutline(plan.outline, null);
  if (result.status === 'planned') return words?.action ?? result.summary;
  // The label of a backup, a drill, a check or a cleanup already says what was done.
  const isLabelled = plan.recoveryPoint.ifLostNow || ['consistency-check', 'cleanup'].includes(plan.scenario ?? '');
  return words?.recovered ?? ((isLabelled && target) || result.summary);
}

/** What the operator must still do after the steps have run. */
export function listTasks(result: RecoveryResult | null, { plan }: EndedRun): readonly string[] {
  if (!plan?.outline || (result?.status !== 'recovered' && result?.status !== 'partial')) return [];
  return wordOutline(plan.outline, null).tasks ?? [];
}

/** The result's own notes, and what its undo commands leave out. */
export function listNotes(result: RecoveryResult | null, { plan }: EndedRun): readonly string[] {
  const { notes = [], undo } = result ?? {};
  const { update = 0, recreate = 0 } = (plan?.outline?.kind === 'restore' && plan.outline.objects) || {};
  if (undo === undefined || update + recreate === 0) return notes;
  return [...notes, `An undo brings back the data, but not the ${plural(update + recreate, 'overwritten object')}`];
}

const checkNames: Readonly<Record<Claim, string>> = {
  restored: 'restore',
  bound: 'volumes',
  ready: 'readiness',
  consistent: 'data',
  isolated: 'isolation',
  'in-time': 'RTO and RPO',
  'cleaned-up': 'cleanup',
};

/** The kinds of check of which every one has passed. */
export function listPassedChecks(evidence: readonly Evidence[]): string[] {
  const failed = new Set(evidence.flatMap(({ claim, outcome }) => (outcome === 'proved' ? [] : claim)));
  return [...new Set(evidence.flatMap(({ claim }) => (failed.has(claim) ? [] : checkNames[claim])))];
}

/** `recover` asks first, and needs no Temporal service. */
export function formatUndoCommand(action: NextAction): string {
  const get = (field: string): string => quote(String(action.input[field]));
  if (action.scenario === 'zone-evacuation') return formatEndCommand(action.input.cluster, String(action.input.zone));
  if (action.scenario !== 'volume-rebind') return formatStartCommand(action);
  return `rekindle recover pvc ${get('pvc')} -n ${get('namespace')} -c ${get('cluster')} --volume-id ${get('volumeId')} --force`;
}
