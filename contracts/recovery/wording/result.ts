/** Words a result, for the CLI, the console, the Temporal UI, notifications and reports. Pure. */

import { findScenario } from '../../catalogue.ts';
import { formatStartCommand, type NextAction } from '../advice.ts';
import type { Plan } from '../plan.ts';
import { type Claim, detailOf, type Evidence, type RecoveryResult } from '../result.ts';
import { listUndoActions } from '../undo.ts';
import { wordOutline } from './outline.ts';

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
  // The label of a backup or a drill already says what was done.
  const isLabelled = plan.recoveryPoint.ifLostNow || findScenario(plan.scenario)?.result.namesTarget;
  return words?.recovered ?? ((isLabelled && target) || result.summary);
}

/** What the operator must still do after the steps have run. */
export function listTasks(result: RecoveryResult | null, { plan }: EndedRun): readonly string[] {
  if (!plan?.outline || (result?.status !== 'recovered' && result?.status !== 'partial')) return [];
  return wordOutline(plan.outline, null).tasks ?? [];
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

/** In order. */
export function listUndoCommands(...ended: Parameters<typeof listUndoActions>): string[] {
  return listUndoActions(...ended).map(formatUndoCommand);
}

/** `undo` and `recover` ask first, and need no Temporal service. */
export function formatUndoCommand(action: NextAction): string {
  return findScenario(action.scenario)?.formatUndoCommand?.(action.input) ?? formatStartCommand(action);
}
