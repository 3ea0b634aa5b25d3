import { describe, expect, it } from 'vitest';
import { markArguments, unmarkArguments, unmarkResult } from '../../../../../workflows/engine/interceptors/run-mark.ts';

const run = { runId: 'r-2', firstExecutionRunId: 'r-1' };
const input = { cluster: 'prod', left: undefined, many: [1, { b: 2, a: 1 }] };
/** As it arrives by Temporal. */
const sent = (value: unknown[]) => JSON.parse(JSON.stringify(value)) as unknown[];

describe('the input of an activity', () => {
  it.each([[[input]], [[]]])('arrives as it was, and is known as of this run: %j', (args) => {
    const seen = unmarkArguments('r-2', sent(markArguments(run, args)));
    expect(seen).toMatchObject({ args: sent(args), writtenFor: 'this run' });
  });

  it('of another run, or with the mark of another input, is known as such', () => {
    const [, mark] = sent(markArguments(run, [input]));
    expect(unmarkArguments('r-3', sent(markArguments(run, [input]))).writtenFor).toBe('another run');
    expect(unmarkArguments('r-2', [{ cluster: 'dr' }, mark]).writtenFor).toBe('another run');
    expect(unmarkArguments('r-2', [input]).writtenFor).toBe('none');
  });
});

describe('the answer of an activity', () => {
  const { answer } = unmarkArguments('r-2', markArguments(run, [input]));

  it.each([[{ bound: true }], [null], ['']])('is for who asked, also after a reset: %j', (value) => {
    expect(unmarkResult({ ...run, runId: 'reset' }, answer(value))).toEqual({ value });
    expect(unmarkResult({ runId: 'r-9', firstExecutionRunId: 'r-9' }, answer(value))).toBeNull();
  });

  it('without a mark, as earlier versions gave it, is taken', () => {
    expect(unmarkResult(run, 'done')).toEqual({ value: 'done' });
  });
});
