import { describe, expect, it } from 'vitest';
import type { Plan } from '../../../../contracts/recovery/plan.ts';
import type { Question } from '../../../../contracts/recovery/questions.ts';
import { ChildQuestions } from '../../../../workflows/engine/child-questions.ts';

const plan = (hash: string) => ({ hash, summary: `do ${hash}` }) as unknown as Plan;
const approvalOf = (hash: string, since: number): Question => ({
  ...{ kind: 'approval', since, plan: plan(hash), fourEyes: { requestedBy: 'jo' } },
});
const parked = (since: number): Question => ({
  kind: 'decision',
  since,
  request: {
    ...{ stepId: 'make-volume', title: 'Make the volume', code: 'forbidden', message: 'no', next: 'Look.' },
    ...{ since, allowed: ['retry', 'abort'] },
  },
});

function asking(questions: Readonly<Record<string, Question>>) {
  const parts = new ChildQuestions();
  for (const [from, question] of Object.entries(questions)) {
    parts.begun(from);
    parts.hear({ from, question });
  }
  return parts;
}

describe('what people are asked in a part', () => {
  it('is shown by the whole with the name of the part, the oldest first, until the part ends', () => {
    const parts = asking({ 'a/1': parked(9), 'b/2': approvalOf('x', 5) });
    expect(parts.question).toMatchObject({ kind: 'approval', plan: { hash: 'x', summary: 'b/2: do x' } });
    parts.ended('b/2');
    expect(parts.question).toMatchObject({ request: { stepId: 'a/1#make-volume', title: 'a/1: Make the volume' } });
    parts.hear({ from: 'a/1', question: null });
    expect(parts.question).toBeNull();
  });

  it('is heard from parts alone', () => {
    const parts = asking({});
    const heard = [{ from: 'stranger', question: parked(1) }, null, 'a/1', { question: parked(1) }];
    expect(heard.map((said) => parts.hear(said))).toEqual([false, false, false, false]);
    expect(parts.question).toBeNull();
  });
});

describe('an answer that is given to the whole', () => {
  const decision = { actor: 'kim', recoveryId: 'of the whole', decision: 'retry' } as const;

  it('reaches the part that asked, in the words of the part', () => {
    const parts = asking({ 'a/1': parked(1), 'b/2': parked(2) });
    expect(parts.decision({ ...decision, stepId: 'b/2#make-volume' })).toEqual({
      workflowId: 'b/2',
      answer: { actor: 'kim', decision: 'retry', stepId: 'make-volume', since: 2 },
    });
    expect(parts.decision({ ...decision, stepId: 'make-volume' })).toBeNull();
    expect(() => parts.decision({ ...decision, decision: 'skip', stepId: 'a/1#make-volume' })).toThrow(
      'one of retry, abort',
    );
  });

  it('of a plan is that of the very plan, by somebody who may give it', () => {
    const parts = asking({ 'a/1': approvalOf('x', 1) });
    const approval = { actor: 'kim', planHash: 'x', decision: 'approve' } as const;
    expect(parts.approval(approval)).toEqual({ workflowId: 'a/1', answer: { ...approval, since: 1 } });
    expect(parts.approval({ ...approval, planHash: 'y' })).toBeNull();
    expect(() => parts.approval({ ...approval, actor: 'jo' })).toThrow('another person');
  });

  it('that is under way is not asked for meanwhile', () => {
    const parts = asking({ 'a/1': parked(1) });
    parts.answered({ workflowId: 'a/1', answer: null });
    expect(parts.question).toBeNull();
  });
});
