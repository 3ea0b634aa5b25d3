import type { Approval, OperatorDecision } from '../../contracts/recovery/messages.ts';
import type { PartQuestion, Question } from '../../contracts/recovery/questions.ts';
import { requireAllowed, requireFitting } from './steering/gate.ts';

/** Stands between the workflow id of a part and the step that is parked there; no id and no step has it. */
const border = '#';

/** An answer for a part, in the words that the part itself knows. */
export interface ForPart<Answer> {
  readonly workflowId: string;
  /** `since` when it was asked. */
  readonly answer: Answer & { readonly since?: number };
}

/**
 * The recoveries that this one started and that still run, and what people are asked there. Whoever looks at the whole sees these
 * questions as its own, the oldest first, and may answer them there.
 */
export class Parts {
  readonly #open = new Map<string, Question | null>();

  begun(workflowId: string): void {
    this.#open.set(workflowId, null);
  }

  ended(workflowId: string): void {
    this.#open.delete(workflowId);
  }

  /** Whether it changes what people are asked. What another workflow says is of no interest. */
  hear(said: unknown): said is PartQuestion {
    const { from, question } = (said ?? {}) as Partial<PartQuestion>;
    if (typeof from !== 'string' || question === undefined || !this.#open.has(from)) return false;
    this.#open.set(from, question);
    return true;
  }

  /** The question that has waited longest, with the name of its part; null while there is none. */
  get question(): Question | null {
    return this.#questions().sort((left, right) => left.shown.since - right.shown.since)[0]?.shown ?? null;
  }

  /** Null where no part asks for the approval of that plan. Throws a sentence for the sender where it may not be given so. */
  approval(approval: Approval): ForPart<Approval> | null {
    for (const { workflowId, asked } of this.#questions()) {
      if (asked.kind !== 'approval' || asked.plan.hash !== approval.planHash) continue;
      requireFitting(approval, asked);
      return { workflowId, answer: { ...approval, since: asked.since } };
    }
    return null;
  }

  /** Null where no part asks about that step. Throws a sentence for the sender where the decision is not allowed. */
  decision(decision: OperatorDecision): ForPart<OperatorDecision> | null {
    for (const { workflowId, asked, shown } of this.#questions()) {
      if (asked.kind !== 'decision' || shown.kind !== 'decision' || shown.request.stepId !== decision.stepId) continue;
      requireAllowed(decision, shown.request);
      const { recoveryId: _ofTheWhole, ...answer } = decision;
      return { workflowId, answer: { ...answer, stepId: asked.request.stepId, since: asked.since } };
    }
    return null;
  }

  /** It has an answer under way. If the part does not take it, it asks again. */
  answered({ workflowId }: { readonly workflowId: string; readonly answer: unknown }): void {
    if (this.#open.has(workflowId)) this.#open.set(workflowId, null);
  }

  #questions() {
    return [...this.#open].flatMap(([workflowId, asked]) =>
      asked === null ? [] : [{ workflowId, asked, shown: withName(workflowId, asked) }],
    );
  }
}

/** How the whole names a step of a part. */
export function stepOfPart(workflowId: string, stepId: string): string {
  return `${workflowId}${border}${stepId}`;
}

function withName(workflowId: string, question: Question): Question {
  if (question.kind === 'approval') {
    const { plan } = question;
    return { ...question, plan: { ...plan, summary: `${workflowId}: ${plan.summary}` } };
  }
  const { request } = question;
  const stepId = stepOfPart(workflowId, request.stepId);
  return { ...question, request: { ...request, stepId, title: `${workflowId}: ${request.title}` } };
}
