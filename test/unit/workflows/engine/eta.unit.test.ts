import { describe, expect, it } from 'vitest';
import type { Plan } from '../../../../contracts/recovery/plan.ts';
import type { StepProgress, StepState } from '../../../../contracts/recovery/progress.ts';
import { etaSeconds, lateSeconds } from '../../../../workflows/engine/eta.ts';
import { type JournalState, newJournal } from '../../../../workflows/engine/journal.ts';

function journal(steps: readonly [id: string, state: StepState, from?: number, to?: number][]): JournalState {
  const plan = { steps: steps.map(([id]) => ({ id, expectedSeconds: 120 })) } as unknown as Plan;
  const progress = steps.map(
    ([id, state, from, to]): StepProgress => ({
      id,
      title: id,
      target: '',
      state,
      startedAt: from === undefined ? null : from * 1000,
      endedAt: to === undefined ? null : to * 1000,
      detail: '',
    }),
  );
  return { ...newJournal(0), plan, steps: progress };
}

describe('the expected time of what is left', () => {
  it('is that of the plan before anything was done', () => {
    expect(
      etaSeconds(
        journal([
          ['hold', 'pending'],
          ['launch-1', 'pending'],
        ]),
        0,
      ),
    ).toBe(240);
  });

  it('follows what the waves before took, and the running step so far', () => {
    const state = journal([
      ['launch-1', 'done', 0, 10],
      ['launch-2', 'done', 10, 40],
      ['launch-3', 'running', 40],
      ['launch-4', 'pending'],
      ['grow', 'pending'],
    ]);
    expect(etaSeconds(state, 45_000)).toBe(15 + 20 + 120);
  });

  it('is never below nothing for a step that takes longer', () => {
    expect(etaSeconds(journal([['hold', 'running', 0]]), 500_000)).toBe(0);
  });

  it('is unknown while a person is awaited, without a plan, and at the end', () => {
    const running = journal([['hold', 'running', 0]]);
    const result = { status: 'recovered', summary: '' } as const;
    for (const change of [{ standstill: 'needs-operator' }, { plan: null }, { result }] as const) {
      expect(etaSeconds({ ...running, ...change }, 0)).toBeNull();
      expect(lateSeconds({ ...running, ...change }, 500_000)).toBe(0);
    }
    expect(lateSeconds(running, 500_000)).toBe(380);
  });

  it('learns from steps that were done alone, of the same name but for the number at its end', () => {
    const learned = journal([
      ['zone-1-launch-11', 'failed', 0, 5],
      ['zone-1-launch-12', 'done', 10, 40],
      ['zone-1-launch-13', 'pending', 20],
      ['zone-2-launch-1', 'pending'],
    ]);
    expect(etaSeconds(learned, 45_000)).toBe(30 + 120);
  });
});
