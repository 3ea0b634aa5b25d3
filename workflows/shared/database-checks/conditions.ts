/** Faults that are no damage to the data, and that a baseline shows to be older than a loss. Pure. */

import type { CheckAnswer, CheckFinding } from '../../../activities/databases/contract.ts';

function listConditions({ outcome, conditions = [] }: CheckFinding): readonly string[] {
  return outcome === 'proved' ? [] : conditions.map((one) => `condition ${one}`);
}

/** For a baseline. */
export function getConditionFigures({ findings }: CheckAnswer): Record<string, number> {
  return Object.fromEntries(findings.flatMap(listConditions).map((name) => [name, 1]));
}

export function isInBaseline(finding: CheckFinding, figures: Readonly<Record<string, number>>): boolean {
  const names = listConditions(finding);
  return names.length > 0 && names.every((name) => name in figures);
}

/** Whether the counts are right even though this finding does not pass. */
export function leavesCountsValid(finding: CheckFinding): boolean {
  return listConditions(finding).length > 0 || finding.isDenied === true;
}
