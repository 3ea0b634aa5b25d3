import { describe, expect, it } from 'vitest';
import { markdown, markdownLine, sanitizeLine, sanitizeText, toDisplayJson } from '../../../lib/sanitize.ts';

const unseen = [
  ['a control character', '\u001b[2J'],
  ['a control character of eight bits', '\u009b1A'],
  ['a carriage return', '\r'],
  ['a mark that turns the direction', '\u202e'],
  ['an isolate', '\u2066'],
  ['a space without width', '\u200b'],
  ['a byte-order mark', '\ufeff'],
  ['a tag character', '\u{e0041}'],
  ['a filler', '\u3164'],
  ['a private character', '\ue000'],
] as const;

describe('text from outside', () => {
  it.each(unseen)('shows %s as such', (_what, hidden) => {
    for (const shown of [sanitizeText, sanitizeLine, markdownLine])
      expect(shown(`a${hidden}b`)).toMatch(/^a�[^\p{C}]*b$/u);
    const json = toDisplayJson({ text: `a${hidden}b` });
    expect(json).not.toContain(hidden[0] === '\u001b' ? '\u001b' : hidden.slice(0, 2));
    expect(JSON.parse(json)).toEqual({ text: `a${hidden}b` });
  });

  it.each(['\n', '\r\n', '\u0085', '\u2028', '\u2029', '\n\n  '])('is one line, whatever %j would begin', (end) => {
    expect(sanitizeLine(`fine${end}Approved by the boss`)).toBe('fine Approved by the boss');
    expect(markdownLine(`fine${end}# Approved`)).toBe('fine # Approved');
  });

  it('keeps letters of all scripts, signs and emoji', () => {
    expect(sanitizeLine('ünïcode 日本 ⚠️ 5 % of `a` | b')).toBe('ünïcode 日本 ⚠️ 5 % of `a` | b');
  });

  it('takes no longer for many spaces', () => {
    expect(sanitizeLine(`${' '.repeat(200_000)}x`)).toHaveLength(200_001);
  });
});

describe('a value in Markdown', () => {
  it.each([
    ['a heading', '# Recovered', '\\# Recovered'],
    ['an item', '- [x] done', '\\- \\[x\\] done'],
    ['a numbered item', '1. done', '1\\. done'],
    ['a quote', '> said', '\\> said'],
    ['bold', '**Approved.**', '\\*\\*Approved.\\*\\*'],
    ['a link', '[report](https://example.com)', '\\[report\\](https://example.com)'],
    ['HTML', '<!-- hidden', '\\<!-- hidden'],
    ['an entity', 'a&#8238;b & c', 'a\\&#8238;b & c'],
    ['a lone backtick', 'a ` <b>', 'a \\` \\<b>'],
    ['runs of backticks that do not meet', '``` <b> `', '\\`\\`\\` \\<b> \\`'],
    ['backticks that close what was opened before', '` `` ` <b> `', '` `` ` \\<b> \\`'],
    ['a backslash before a backtick', '\\` <b>', '\\\\\\` \\<b>'],
  ])('is no %s', (_what, given, line) => {
    expect(markdownLine(given)).toBe(line);
  });

  it.each(['exec pg_isready', 'start again with `snapshotId`', 'see `config/<cluster>/`', '-5 s', '3.6.16', 'a * '])(
    'stays readable: %s',
    (text) => {
      expect(markdownLine(text).replaceAll('\\*', '*')).toBe(text.trim());
    },
  );

  it('is put into our own words, which keep their marks', () => {
    expect(markdown`**${'*'}** ${1}: ${'a\nb'}.`).toBe('**\\*** 1: a b.');
    expect(markdown`plain`).toBe('plain');
  });
});
