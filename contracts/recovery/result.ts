import type { Code } from '../../errors/codes.ts';
import { ownValue } from '../../lib/objects.ts';
import type { Advice, NextAction } from './advice.ts';
import type { Plan } from './plan.ts';

/** A resource that needs attention, with advice. */
export interface Problem {
  readonly code: Code | string;
  readonly target: string;
  readonly message: string;
  readonly next: string;
}

/**
 * How a recovery ended. `planned` ends a dry run whose plan is executable. `nothing-to-do` ends a run whose complete
 * assessment found nothing wrong.
 */
export type RecoveryResult = Remarks & Ending;

/** The fields are absent when they are empty. */
export interface Remarks extends Pick<Advice, 'nextActions'> {
  /** What is imperfect and does not count as a problem, such as a workload that was already failing before the loss. */
  readonly notes?: readonly string[];
  /** The recoveries that bring the replaced data back one PVC at a time, in order. The scenario `undo` returns them together. */
  readonly undo?: readonly NextAction[];
}

type Ending =
  | { readonly status: 'recovered'; readonly summary: string }
  | { readonly status: 'planned'; readonly planHash: string; readonly summary: string }
  | {
      readonly status: 'nothing-to-do';
      readonly reason: Code | string;
      readonly message: string;
      readonly next: string;
    }
  | { readonly status: 'refused'; readonly reason: Code | string; readonly message: string; readonly next: string }
  | { readonly status: 'partial'; readonly problems: readonly Problem[] }
  | {
      readonly status: 'cancelled';
      readonly reason: string;
      readonly undone: readonly string[];
      readonly left: readonly string[];
    };

/** The details of a result, without its status. */
export function detailOf(result: RecoveryResult): string {
  switch (result.status) {
    case 'recovered':
    case 'planned':
      return result.summary;
    case 'nothing-to-do':
      return result.message;
    case 'refused':
      return `${result.reason}: ${result.message}`;
    case 'partial':
      return result.problems.map(({ target, message }) => `${target}: ${message}`).join('; ');
    case 'cancelled':
      return result.reason;
  }
}

export type RecoveryStatus = RecoveryResult['status'];

const labels: Readonly<Record<RecoveryStatus, string>> = {
  recovered: 'Recovered',
  planned: 'Planned, nothing changed',
  'nothing-to-do': 'Nothing to do',
  refused: 'Refused',
  partial: 'Partly recovered',
  cancelled: 'Cancelled',
};
const backupLabels = { recovered: 'Backed up', partial: 'Backup has problems' };
const checkLabels = { recovered: 'Passed', partial: 'Failed' };
const labelsByScenario: Readonly<Record<string, Partial<typeof labels>>> = {
  'etcd-backup': backupLabels,
  'cluster-backup': backupLabels,
  'config-backup': { recovered: 'Completed', partial: 'Completed with problems' },
  'consistency-check': checkLabels,
  'recovery-drill': checkLabels,
  undo: { recovered: 'Undone', partial: 'Undone with problems' },
  cleanup: { recovered: 'Cleaned up', partial: 'Partly cleaned up' },
};

/**
 * The display label of a result. An unknown status is returned unchanged. config-backup can also restore, so without
 * its plan it is labelled "Completed".
 */
export function resultLabel(scenario: string, status: string, plan?: Pick<Plan, 'recoveryPoint'> | null): string {
  let specific = ownValue(labelsByScenario, scenario);
  if (scenario === 'config-backup' && plan) specific = plan.recoveryPoint.ifLostNow ? backupLabels : {};
  return ownValue({ ...labels, ...specific }, status) ?? status;
}

/** Exit codes of `rekindle start --wait` and `watch` when they return while the recovery still runs. */
export const leftRunning = { person: 5, timeout: 6 } as const;

/** Exit codes of `rekindle start --wait` and `watch`; 1 is a failure of the run or of the tool. */
export const exitCodes: Readonly<Record<RecoveryStatus, number>> = {
  recovered: 0,
  planned: 0,
  'nothing-to-do': 0,
  refused: 2,
  partial: 3,
  cancelled: 4,
};

/**
 * The kinds of verification check; none implies another. The last three are for drills: production was unreachable,
 * the targets were met, and nothing was left behind.
 */
export type Claim = 'restored' | 'bound' | 'ready' | 'consistent' | 'isolated' | 'in-time' | 'cleaned-up';

/** The result of one check. `unknown` (inconclusive) is not a success. */
export interface Evidence {
  readonly claim: Claim;
  readonly target: string;
  readonly outcome: 'proved' | 'disproved' | 'unknown';
  /** What was observed, with ids, counts and versions. Never a Secret's value. */
  readonly detail: string;
  /** The call that produced it, such as `GET persistentvolumeclaims` or `exec pg_isready`. */
  readonly source: string;
  /** Advice if the check did not pass; by default, to verify it manually. */
  readonly next?: string;
}

/** The outcome of a check, without its kind and target. */
export type Judgement = Pick<Evidence, 'outcome' | 'detail' | 'next'>;

/** What a check returns. Without an outcome no check applies, and its notes say why. */
export type Finding = Remarks & (Judgement | { readonly outcome?: undefined });

/** The display label of a check's outcome. */
export const outcomeLabels = { proved: 'passed', disproved: 'failed', unknown: 'inconclusive' } as const;
