/** What a recovery asks people, as it is handed on to the recovery that started it, and what comes back. */
import { defineSignal } from '@temporalio/workflow';
import type { Account } from './actor-proof.ts';
import type { Approval, OperatorDecision } from './messages.ts';
import type { Plan } from './plan.ts';
import type { OperatorRequest } from './progress.ts';

/** Set where the person who asked for a recovery may not approve it. */
export interface FourEyes {
  readonly requestedBy: string | null;
  /** Null for a requester without an account. Absent in runs that were admitted before accounts were recorded. */
  readonly requesterAccount?: Account | null;
}

export type Question =
  | { readonly kind: 'approval'; readonly since: number; readonly plan: Plan; readonly fourEyes: FourEyes | null }
  | { readonly kind: 'decision'; readonly since: number; readonly request: OperatorRequest };

/** From a part to the recovery that started it. `question` is null once nobody is asked there any more. */
export interface PartQuestion {
  readonly from: string;
  readonly question: Question | null;
}
export const questionSignal = defineSignal<[PartQuestion]>('question');

/**
 * From a recovery to its part: what a person answered there. `since` is that of the question: an answer that somebody recorded fits no
 * other one.
 */
export type PartAnswer = (Approval | OperatorDecision) & { readonly since?: number };
export const answerSignal = defineSignal<[PartAnswer]>('answer');
