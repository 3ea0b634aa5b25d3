import { defineQuery, defineSignal, defineUpdate } from '../define-message.ts';
import type { Account } from './actor-proof.ts';
import type { Decision, Progress } from './progress.ts';
import type { Report } from './report.ts';

/**
 * Binds a message to one use, so that a recorded copy cannot be replayed, sent to another recovery or sent as another
 * message.
 */
export interface SingleUse {
  readonly recoveryId: string;
  /** Name of the Update or signal. */
  readonly message: string;
  /** Unique for each message. */
  readonly id: string;
}

/** The sender of a message, as authenticated by the client. It is recorded in the report. */
export interface Acted {
  readonly actor: string;
  /** Set by `rekindle server` for a login. Four-eyes approval compares it with the requester's. */
  readonly account?: Account;
  readonly comment?: string;
  /** Set by the client. */
  readonly singleUse?: SingleUse;
  /** The signature with which `rekindle server` confirms the actor: see `actor-proof.ts`. */
  readonly proof?: string;
}

export interface Approval extends Acted {
  /** The hash of the plan that the actor read. Any other hash than the current one is rejected. */
  readonly planHash: string;
  readonly decision: 'approve' | 'reject';
  /** Required from the Temporal UI when codec keys are configured, because the UI sets no `singleUse`. */
  readonly recoveryId?: string;
}

export interface OperatorDecision extends Acted {
  readonly decision: Decision;
  /** Prevents a decision from applying to a step that is no longer waiting. */
  readonly stepId: string;
  /** Set by the client. A later recovery with the same workflow id has the same step ids. */
  readonly recoveryId?: string;
}

export const approveUpdate = defineUpdate<string, [Approval]>('approve');
export const pauseUpdate = defineUpdate<string, [Acted]>('pause');
export const resumeUpdate = defineUpdate<string, [Acted]>('resume');
export const cancelUpdate = defineUpdate<string, [Acted]>('cancel');
export const decideUpdate = defineUpdate<string, [OperatorDecision]>('decide');

/** From the parent recovery: who paused it, or null to resume. */
export interface Held {
  readonly by: string | null;
  readonly singleUse?: SingleUse;
}
export const holdSignal = defineSignal<[Held]>('hold');

/** Adds a line to the timeline, for example when an alert is resolved. It does not affect the recovery. */
export const noteSignal = defineSignal<[string]>('note');

/** Makes a recovery that awaits approval assess again, because its problem may be gone. The argument says why. */
export const reassessSignal = defineSignal<[string]>('reassess');

export const progressQuery = defineQuery<Progress>('progress');
/** The report so far; final once the phase is `done`. */
export const reportQuery = defineQuery<Report>('report');
export const reportMarkdownQuery = defineQuery<string>('report-markdown');

/** The details of a rejected update whose advice names a command that needs a Temporal service. */
export interface AdvisedRejection {
  readonly reason: string;
  readonly serviceAdvice: string;
}
