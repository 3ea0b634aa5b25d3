import { defineSignal } from '../define-message.ts';
import type { Account } from './actor-proof.ts';
import type { Approval, OperatorDecision } from './messages.ts';
import type { Plan } from './plan.ts';
import type { OperatorRequest } from './progress.ts';

/** Set if the requester may not approve. */
export interface FourEyes {
  readonly requestedBy: string | null;
  /** Null for a requester without an account. Absent in runs that were admitted before accounts were recorded. */
  readonly requesterAccount?: Account | null;
}

export type Question =
  | { readonly kind: 'approval'; readonly since: number; readonly plan: Plan; readonly fourEyes: FourEyes | null }
  | { readonly kind: 'decision'; readonly since: number; readonly request: OperatorRequest };

/** From a child recovery to its parent. `question` is null once the child no longer waits. */
export interface PartQuestion {
  readonly from: string;
  readonly question: Question | null;
}
export const questionSignal = defineSignal<[PartQuestion]>('question');

/**
 * From a parent to its child: an operator's answer. `since` identifies the question, so a recorded answer cannot be
 * replayed for another.
 */
export type PartAnswer = (Approval | OperatorDecision) & { readonly since?: number };
export const answerSignal = defineSignal<[PartAnswer]>('answer');
