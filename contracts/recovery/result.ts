import type { Code } from '../../errors/codes.ts';
import { ownValue } from '../../lib/objects.ts';
import { backupWords, findScenario, type ResultWords, recoveryWords } from '../catalogue.ts';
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

const commonLabels: Readonly<Record<Exclude<RecoveryStatus, keyof ResultWords>, string>> = {
  planned: 'Planned, nothing changed',
  'nothing-to-do': 'Nothing to do',
  refused: 'Refused',
  cancelled: 'Cancelled',
};

/** The display label of a result. An unknown status is returned unchanged. */
export function resultLabel(scenario: string, status: string, plan?: Pick<Plan, 'recoveryPoint'> | null): string {
  const own = findScenario(scenario)?.result;
  const ofPlan = plan?.recoveryPoint.ifLostNow ? backupWords : recoveryWords;
  const { recovered, partial } = own?.dependsOnPlan && plan ? ofPlan : (own ?? recoveryWords);
  return ownValue({ ...commonLabels, recovered, partial }, status) ?? status;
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
