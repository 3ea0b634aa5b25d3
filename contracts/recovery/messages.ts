import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import type { Account } from './actor-proof.ts';
import type { Decision, Progress } from './progress.ts';
import type { Report } from './report.ts';

/** What makes a message good for one use: whoever recorded it cannot have it act again, elsewhere, or as another message. */
export interface SingleUse {
  readonly recoveryId: string;
  /** Name of the Update or signal. */
  readonly message: string;
  /** Another one for each message. */
  readonly id: string;
}

/** Who acts; authenticated by the client that sends the message, and kept in the report. */
export interface Acted {
  readonly actor: string;
  /** Set by `rekindle server` for a login. Four-eyes approval compares it with the requester's. */
  readonly account?: Account;
  readonly comment?: string;
  /** The client fills it in. */
  readonly singleUse?: SingleUse;
  /** By which `rekindle server` shows that it has authenticated the actor: see `actor-proof.ts`. */
  readonly proof?: string;
}

export interface Approval extends Acted {
  /** Hash of the plan that the actor read; another hash is rejected. */
  readonly planHash: string;
  readonly decision: 'approve' | 'reject';
  /** The recovery whose plan it is. The Temporal UI, which marks nothing, must give it where codec keys are configured. */
  readonly recoveryId?: string;
}

export interface OperatorDecision extends Acted {
  readonly decision: Decision;
  /** The step that the decision is for; guards against a decision for a step that is no longer parked. */
  readonly stepId: string;
  /** The recovery whose step waits: a later one of the same workflow id has the same steps. The client fills it in. */
  readonly recoveryId?: string;
}

export const approveUpdate = defineUpdate<string, [Approval]>('approve');
export const pauseUpdate = defineUpdate<string, [Acted]>('pause');
export const resumeUpdate = defineUpdate<string, [Acted]>('resume');
export const cancelUpdate = defineUpdate<string, [Acted]>('cancel');
export const decideUpdate = defineUpdate<string, [OperatorDecision]>('decide');

/** From the recovery that this one is a part of: who holds it, or null to let it go on. */
export interface Held {
  readonly by: string | null;
  readonly singleUse?: SingleUse;
}
export const holdSignal = defineSignal<[Held]>('hold');

/** A line for the timeline about what happened elsewhere, such as an alert that was resolved. It changes nothing of what the recovery does. */
export const noteSignal = defineSignal<[string]>('note');

export const progressQuery = defineQuery<Progress>('progress');
/** The report so far; final once the phase is `done`. */
export const reportQuery = defineQuery<Report>('report');
/** The report as Markdown. */
export const reportMarkdownQuery = defineQuery<string>('report-markdown');
