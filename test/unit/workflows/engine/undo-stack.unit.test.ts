import { describe, expect, it } from 'vitest';
import type { Plan } from '../../../../contracts/recovery/plan.ts';
import { Journal, newJournal } from '../../../../workflows/engine/journal.ts';
import type { Step, StepUndo } from '../../../../workflows/engine/scenario.ts';
import { UndoStack } from '../../../../workflows/engine/undo-stack.ts';

function world(kinds: readonly StepUndo['kind'][], answer: (id: string) => string | { left: string } = () => 'undone') {
  const ran: string[] = [];
  const steps = kinds.map((kind, index): Step => {
    const id = `step-${index}`;
    const run = async () => {
      ran.push(id);
      return answer(id);
    };
    const undo = { kind, title: `Undo ${id}`, run };
    return {
      id,
      title: id,
      target: 't',
      effect: 'change',
      expectedSeconds: 1,
      skippable: false,
      undo,
      run: async () => '',
    };
  });
  const journal = new Journal(
    newJournal(0),
    () => 0,
    () => {},
  );
  journal.adopt({ hash: 'h', summary: 's', steps } as unknown as Plan);
  const stack = new UndoStack({ registered: [], committed: null }, steps, journal, (run) => run());
  for (const step of steps) {
    stack.register(step);
    journal.begin(step.id);
  }
  return { ran, steps, stack, journal };
}

describe('the undo stack', () => {
  it('takes back the latest effect first, each once', async () => {
    const { ran, steps, stack, journal } = world(['revert', 'put-back', 'revert']);
    for (const step of steps) stack.register(step);
    await stack.unwind();
    await stack.unwind();
    expect(ran).toEqual(['step-2', 'step-1', 'step-0']);
    expect(journal.state.undone).toHaveLength(3);
    expect(journal.state.steps.map(({ state }) => state)).toEqual(['undone', 'undone', 'undone']);
  });

  it('reverts nothing once a point of no return has begun, but puts back what was suspended', async () => {
    const { ran, stack, journal } = world(['revert', 'put-back']);
    stack.commit('the data is replaced');
    stack.commit('a later reason');
    await stack.unwind();
    expect(ran).toEqual(['step-1']);
    expect(journal.state.left).toEqual(['Undo step-0: skipped, the data is replaced']);
  });

  it('goes on after an undo that fails, and names it as a problem', async () => {
    const { ran, stack, journal } = world(['revert', 'revert'], (id) => {
      if (id === 'step-1') throw new Error('no way');
      return 'undone';
    });
    await stack.unwind();
    expect(ran).toEqual(['step-1', 'step-0']);
    expect(journal.state.left).toEqual([expect.stringContaining('no way')]);
    expect(journal.state.problems).toEqual([expect.objectContaining({ target: 't', code: 'internal' })]);
  });

  it('does not count as undone what an undo had to leave', async () => {
    const { stack, journal } = world(['revert'], () => ({ left: 'the volume is in use' }));
    await stack.unwind();
    expect(journal.state.undone).toEqual([]);
    expect(journal.state.left).toEqual(['Undo step-0: the volume is in use']);
  });

  it('knows its put-backs after it travelled as JSON, without those that were settled', () => {
    const { stack, steps, journal } = world(['put-back', 'revert', 'put-back']);
    const travelled = new UndoStack(JSON.parse(JSON.stringify(stack.record)), steps, journal);
    expect(travelled.putBacks().map(({ step }) => step.id)).toEqual(['step-2', 'step-0']);
    travelled.settled(steps[2] as Step);
    expect(travelled.putBacks().map(({ step }) => step.id)).toEqual(['step-0']);
  });
});
