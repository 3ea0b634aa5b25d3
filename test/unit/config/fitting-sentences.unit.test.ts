import { describe, expect, it } from 'vitest';
import { limitSentences } from '../../../config/config-error.ts';

const sentence = 'x'.repeat(1_199);

describe('the sentences of a message', () => {
  it('are all there as long as a person can read them at once', () => {
    expect(limitSentences([])).toEqual([]);
    expect(limitSentences([sentence, sentence, sentence])).toEqual([sentence, sentence, sentence]);
  });

  it('are the first that fit, and how many are left out', () => {
    const shown = limitSentences([sentence, sentence, sentence, 'a', 'b']);
    expect(shown).toHaveLength(4);
    expect(shown.slice(0, 3)).toEqual([sentence, sentence, sentence]);
    expect(shown[3]).toContain('2 more');
  });

  it('are never none, however long the first is', () => {
    const long = 'x'.repeat(10_000);
    expect(limitSentences([long])).toEqual([long]);
    expect(limitSentences([long, 'a'])[0]).toBe(long);
    expect(limitSentences([long, 'a'])).toHaveLength(2);
  });
});
