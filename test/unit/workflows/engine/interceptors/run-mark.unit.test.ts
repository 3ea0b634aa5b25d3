import { describe, expect, it } from 'vitest';
import { answerTo, markedArguments, unmarkedArguments } from '../../../../../workflows/engine/interceptors/run-mark.ts';

const run = { runId: 'r-2', firstExecutionRunId: 'r-1' };
const input = { cluster: 'prod', left: undefined, many: [1, { b: 2, a: 1 }] };
/** As it arrives by Temporal. */
const sent = (value: unknown[]) => JSON.parse(JSON.stringify(value)) as unknown[];

describe('the input of an activity', () => {
  it.each([[[input]], [[]]])('arrives as it was, and is known as of this run: %j', (args) => {
    const seen = unmarkedArguments('r-2', sent(markedArguments(run, args)));
    expect(seen).toMatchObject({ args: sent(args), writtenFor: 'this run' });
  });

  it('of another run, or with the mark of another input, is known as such', () => {
    const [, mark] = sent(markedArguments(run, [input]));
    expect(unmarkedArguments('r-3', sent(markedArguments(run, [input]))).writtenFor).toBe('another run');
    expect(unmarkedArguments('r-2', [{ cluster: 'dr' }, mark]).writtenFor).toBe('another run');
    expect(unmarkedArguments('r-2', [input]).writtenFor).toBe('none');
  });
});

describe('the answer of an activity', () => {
  const { answer } = unmarkedArguments('r-2', markedArguments(run, [input]));

  it.each([[{ bound: true }], [null], ['']])('is for who asked, also after a reset: %j', (value) => {
    expect(answerTo({ ...run, runId: 'reset' }, answer(value))).toEqual({ value });
    expect(answerTo({ runId: 'r-9', firstExecutionRunId: 'r-9' }, answer(value))).toBeNull();
  });

  it('without a mark, as earlier versions gave it, is taken', () => {
    expect(answerTo(run, 'done')).toEqual({ value: 'done' });
  });
});
