/**
 * Routes approvals and decisions to this recovery or to a child. A child forwards its questions to its parent and
 * accepts the answers from there. Invariants:
 * 1. An answer is validated where it is given, so that the sender gets any error at once, and again where it is
 * applied.
 * 2. A rejected answer is noted in the timeline and the question is asked again.
 */

import { CancellationScope, getExternalWorkflowHandle, workflowInfo } from '@temporalio/workflow';
import type { Approval, OperatorDecision, SingleUse } from '../../../contracts/recovery/messages.ts';
import { answerSignal, type PartAnswer, type Question, questionSignal } from '../../../contracts/recovery/questions.ts';
import type { ChildAnswer, ChildQuestions } from '../child-questions.ts';
import { findWaitingParent } from '../child-recovery.ts';
import type { Journal } from '../journal.ts';
import { findMigration } from '../migration/migration.ts';
import type { ActorAuthenticator } from './authenticate-actor.ts';
import type { Gate } from './gate.ts';

export class Answers {
  readonly #gate: Gate;
  readonly #parts: ChildQuestions;
  readonly #journal: Journal;
  readonly #acting: ActorAuthenticator;
  #forwardedKey = '';

  constructor(gate: Gate, parts: ChildQuestions, journal: Journal, acting: ActorAuthenticator) {
    this.#acting = acting;
    this.#gate = gate;
    this.#parts = parts;
    this.#journal = journal;
  }

  /** The pending question of this recovery or of a child; null if there is none. */
  get question(): Question | null {
    return this.#gate.question ?? this.#parts.question;
  }

  checkApproval(approval: Approval): void {
    if (this.#parts.approval(approval) === null) this.#gate.checkApproval(approval);
    this.#acting.demandProof(approval);
  }

  async approve(approval: Approval): Promise<string> {
    const { decision, actor, planHash } = approval;
    const said = `${decision === 'approve' ? 'approved' : 'rejected'} by ${actor}`;
    const handed = this.#parts.approval(approval);
    if (handed === null) this.#acting.by('approve', approval, () => this.#gate.approve(approval));
    else {
      const what = `${decision === 'approve' ? 'Approved' : 'Rejected'} plan ${planHash.slice(0, 12)}`;
      await this.#acting.by('approve', approval, () => this.#forwardAnswer(handed, what));
    }
    return handed === null ? said : `${said}; forwarded to ${handed.workflowId}`;
  }

  checkDecision(decision: OperatorDecision): void {
    if (this.#parts.decision(decision) === null) this.#gate.checkDecision(decision);
  }

  async decide(decision: OperatorDecision): Promise<string> {
    const said = `${decision.decision} of ${decision.stepId} by ${decision.actor}`;
    findMigration()?.noteDecision(decision);
    const handed = this.#parts.decision(decision);
    if (handed === null) this.#acting.by('decide', decision, () => this.#gate.decide(decision));
    else {
      const what = `Decided ${decision.decision} for ${decision.stepId}`;
      await this.#acting.by('decide', decision, () => this.#forwardAnswer(handed, what));
    }
    return said;
  }

  /** Handles a child's signal that its question has changed. */
  hear(said: unknown): void {
    if (!this.#parts.hear(said)) return;
    const { from, question } = said;
    if (question?.kind === 'approval') {
      this.#journal.notePlan(question.plan.hash, `${from} needs approval`);
    } else if (question?.kind === 'decision') {
      const { title, code, message } = question.request;
      this.#journal.noteEvent(`${from}: ${title} needs an operator: ${code}: ${message}`, { event: 'blocked' });
    } else {
      this.#journal.refresh();
    }
  }

  /** Applies an answer that the parent forwarded. It must not throw, because that would end the recovery. */
  async take(answer: PartAnswer): Promise<void> {
    try {
      // A run that is being converted has not asked the recorded question.
      const migration = findMigration();
      if (migration?.isConverted && 'stepId' in answer) return migration.noteDecision(answer);
      if (answer.since !== undefined && answer.since !== this.question?.since) {
        throw new Error('it answers a different question');
      }
      if ('planHash' in answer) {
        this.#checkForwardedApproval(answer);
        await this.approve(answer);
      } else {
        this.checkDecision(answer);
        await this.decide(answer);
      }
    } catch (error) {
      this.#journal.note(`An answer was rejected: ${error instanceof Error ? error.message : 'it is malformed'}`);
      this.#forwardQuestion(this.question);
    }
  }

  /** A recorded answer has the hash that the earlier release computed, so only `since` identifies its question. */
  #checkForwardedApproval(answer: Extract<PartAnswer, Approval>): void {
    const { question } = this.#gate;
    if (findMigration() === null || answer.since === undefined || question?.kind !== 'approval') {
      this.checkApproval(answer);
      return;
    }
    this.#gate.checkApproval({ ...answer, planHash: question.plan.hash });
    this.#acting.demandProof(answer);
  }

  /** After a migration, the parent may show a hash that the plan no longer has. */
  forwardPlanAgain(): void {
    const { question } = this;
    if (question?.kind === 'approval') this.#forwardQuestion(question);
  }

  /** Called after every change of the journal. */
  changed(): void {
    const { question } = this;
    const key = question === null ? '' : `${subjectOf(question)} ${question.since}`;
    if (key === this.#forwardedKey) return;
    this.#forwardedKey = key;
    this.#forwardQuestion(question);
  }

  /** Writes the timeline entry before the first await, while the actor's proof is still set. */
  async #forwardAnswer(handed: ChildAnswer<PartAnswer>, what: string): Promise<void> {
    const { workflowId, answer } = handed;
    this.#parts.answered(handed);
    this.#journal.noteAnswer(`${what}: forwarded to ${workflowId}`, answer);
    await getExternalWorkflowHandle(workflowId).signal(answerSignal, answer);
  }

  /**
   * Forwards the question to the parent. If the parent has ended or does not handle the signal, operators answer here.
   */
  #forwardQuestion(question: Question | null): void {
    const { workflowId: from } = workflowInfo();
    const parent = findWaitingParent();
    if (parent === undefined) return;
    const send = () => getExternalWorkflowHandle(parent.workflowId).signal(questionSignal, { from, question });
    CancellationScope.nonCancellable(send).catch(() => {});
  }
}

function subjectOf(question: Question): string {
  return question.kind === 'approval' ? question.plan.hash : question.request.stepId;
}

interface Marked {
  readonly singleUse?: SingleUse;
}

/**
 * Replay protection. A client that can read the Temporal namespace can resend an encrypted message but cannot change
 * it, so each message names its recovery and purpose and is accepted once. `singleUse` is absent from earlier clients,
 * from the Temporal UI, and without codec keys.
 */
export class ReplayGuard {
  readonly #recoveryId: string;
  readonly #ids: string[];

  /** `ids` is appended to, and must be stored with the recovery. */
  constructor(recoveryId: string, ids: string[]) {
    this.#recoveryId = recoveryId;
    this.#ids = ids;
  }

  /** Why the message is rejected, or null. `name` is the Update or signal that delivered it. */
  objection(name: string, { singleUse }: Marked): string | null {
    if (singleUse === undefined) return null;
    const { recoveryId, message, id } = singleUse;
    if (recoveryId !== this.#recoveryId) return 'this message is for another recovery of the same target';
    if (message !== name) return `this message is for ${message}, not for ${name}`;
    return this.#ids.includes(id) ? 'this message was already used; send a new one' : null;
  }

  take({ singleUse }: Marked): void {
    if (singleUse !== undefined) this.#ids.push(singleUse.id);
  }
}
