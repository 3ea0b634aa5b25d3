import { namesStep } from '../../contracts/recovery/earlier-releases.ts';
import type { Approval, OperatorDecision } from '../../contracts/recovery/messages.ts';
import type { PartQuestion, Question } from '../../contracts/recovery/questions.ts';
import { validateApproval, validateDecision } from './steering/gate.ts';

/** Separates a child's workflow id from its step id. Neither can contain it. */
const border = '#';

/** An answer for a child recovery, with the child's own step id. */
export interface ChildAnswer<Answer> {
  readonly workflowId: string;
  /** `since` identifies the question. */
  readonly answer: Answer & { readonly since?: number };
}

/**
 * Tracks running child recoveries and their pending questions. The parent shows these as its own, oldest first, and
 * accepts answers for them.
 */
export class ChildQuestions {
  readonly #open = new Map<string, Question | null>();

  begun(workflowId: string): void {
    this.#open.set(workflowId, null);
  }

  ended(workflowId: string): void {
    this.#open.delete(workflowId);
  }

  /** Records a child's question. Returns false if the sender is not a running child. */
  hear(said: unknown): said is PartQuestion {
    const { from, question } = (said ?? {}) as Partial<PartQuestion>;
    if (typeof from !== 'string' || question === undefined || !this.#open.has(from)) return false;
    this.#open.set(from, question);
    return true;
  }

  /** The oldest pending question, labelled with its child; null if there is none. */
  get question(): Question | null {
    return this.#questions().sort((left, right) => left.shown.since - right.shown.since)[0]?.shown ?? null;
  }

  /** Null if no child awaits approval of that plan. Throws a message for the sender if the approval is invalid. */
  approval(approval: Approval): ChildAnswer<Approval> | null {
    for (const { workflowId, asked } of this.#questions()) {
      if (asked.kind !== 'approval' || asked.plan.hash !== approval.planHash) continue;
      validateApproval(approval, asked);
      return { workflowId, answer: { ...approval, since: asked.since } };
    }
    return null;
  }

  /** Null if no child waits at that step. Throws a message for the sender if the decision is not allowed. */
  decision(decision: OperatorDecision): ChildAnswer<OperatorDecision> | null {
    for (const { workflowId, asked, shown } of this.#questions()) {
      const prefix = getChildStepId(workflowId, '');
      if (asked.kind !== 'decision' || shown.kind !== 'decision' || !String(decision.stepId).startsWith(prefix))
        continue;
      if (!namesStep(decision.stepId.slice(prefix.length), asked.request.stepId)) continue;
      validateDecision({ ...decision, stepId: shown.request.stepId }, shown.request);
      const { recoveryId: _ofTheWhole, ...answer } = decision;
      return { workflowId, answer: { ...answer, stepId: asked.request.stepId, since: asked.since } };
    }
    return null;
  }

  /** Clears the question while the answer is forwarded. A child that rejects the answer asks again. */
  answered({ workflowId }: { readonly workflowId: string; readonly answer: unknown }): void {
    if (this.#open.has(workflowId)) this.#open.set(workflowId, null);
  }

  #questions() {
    return [...this.#open].flatMap(([workflowId, asked]) =>
      asked === null ? [] : [{ workflowId, asked, shown: withName(workflowId, asked) }],
    );
  }
}

/** The id under which a parent shows a child's step. */
export function getChildStepId(workflowId: string, stepId: string): string {
  return `${workflowId}${border}${stepId}`;
}

function withName(workflowId: string, question: Question): Question {
  if (question.kind === 'approval') {
    const { plan } = question;
    return { ...question, plan: { ...plan, summary: `${workflowId}: ${plan.summary}` } };
  }
  const { request } = question;
  const stepId = getChildStepId(workflowId, request.stepId);
  return { ...question, request: { ...request, stepId, title: `${workflowId}: ${request.title}` } };
}
