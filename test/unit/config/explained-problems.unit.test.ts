/** What is wrong in an input, said so that a person can correct it. */
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { checkInput } from '../../../config/check-input.ts';
import { closestName } from '../../../config/closest-name.ts';
import { parseStrictJson } from '../../../config/files/strict-json.ts';

describe('a name that nobody knows', () => {
  const known = ['namespace', 'pvc', 'cluster', 'zone'];
  it.each([
    ['namespaec', 'namespace'],
    ['Namespace', 'namespace'],
    ['nmaespcae', 'namespace'],
    ['pcv', 'pvc'],
    ['pv', 'pvc'],
    ['zones', 'zone'],
    ['zoxx', null],
    ['zoxn', null],
    ['clutser', 'cluster'],
    ['custer', 'cluster'],
    ['xyz', null],
    ['name', null],
    ['zzzzzzzzz', null],
    ['x'.repeat(101), null],
  ])('%s was meant to be %s', (name, meant) => {
    expect(closestName(name, known)).toBe(meant);
  });

  it('may be near to none, where there is none or only one that is too long to compare', () => {
    expect(closestName('a', [])).toBeNull();
    expect(closestName('x'.repeat(100), ['x'.repeat(101)])).toBeNull();
    expect(closestName('x'.repeat(100), ['x'.repeat(100)])).toHaveLength(100);
  });

  it('is the first of those that are equally near', () => {
    expect(closestName('a', ['ba', 'ab'])).toBe('ba');
  });
});

describe('the explanation of an input', () => {
  const schema = z.strictObject({
    cluster: z.string(),
    force: z.boolean().optional(),
    retries: z.number().default(1),
    mode: z.enum(['keep', 'update']).optional(),
    labels: z.record(z.string(), z.string()).optional(),
    port: z.union([z.number(), z.string(), z.int()]).optional(),
    nothing: z.strictObject({}).optional(),
    checks: z
      .array(
        z.discriminatedUnion('kind', [
          z.strictObject({ kind: z.literal('http'), url: z.string() }),
          z.strictObject({ kind: z.literal('exec'), command: z.array(z.string()) }),
        ]),
      )
      .optional(),
  });
  const said = (change: object) => {
    const checked = checkInput(schema, { cluster: 'prod', ...change });
    return checked.ok ? 'nothing' : checked.message;
  };

  it.each<[string, object, string]>([
    ['a field that is missing', { cluster: undefined }, 'cluster: got nothing, expected a string. Add the field.'],
    ['a number for a text', { cluster: 7 }, 'cluster: got 7, expected a string. Put it in quotes.'],
    ['a list for a text', { cluster: ['a'] }, 'cluster: got ["a"], expected a string. Correct the value.'],
    ['a number in quotes', { retries: '3' }, 'retries: got "3", expected a number. Remove the quotes.'],
    ['a word for a number', { retries: 'many' }, 'retries: got "many", expected a number. Correct the value.'],
    ['a number for yes', { force: '1' }, 'force: got "1", expected true or false. Correct the value.'],
    ['what is neither of two', { port: true }, 'port: got true, expected a number or a string. Correct the value.'],
    ['a field where none is', { nothing: { a: 1 } }, 'got the unknown field a, expected no such field. Remove it,'],
    ['a name of 100 letters', { ['x'.repeat(100)]: 1 }, `the unknown field ${'x'.repeat(100)}, `],
    ['a longer name', { ['x'.repeat(101)]: 1 }, `the unknown field ${'x'.repeat(97)}..., `],
    ['a choice that is misspelt', { mode: 'updtae' }, 'expected "keep" or "update". Did you mean "update"?'],
    ['a choice that is none', { mode: 'destroy' }, 'expected "keep" or "update". Correct the value.'],
    [
      'a field that nobody knows',
      { froce: true },
      'got the unknown field froce, expected one of the fields cluster, force, retries, mode, labels, port, nothing, checks. Did you mean force?',
    ],
    ['a field like no other', { somethingElse: 1 }, 'Remove it, or use one of the allowed fields.'],
    ['a list where names are mapped', { labels: [] }, 'labels: got [], expected a mapping. Correct the value.'],
    ['a value in a mapping', { labels: { team: 1 } }, 'labels.team: got 1, expected a string.'],
    [
      'a field of another kind of check',
      { checks: [{ kind: 'http', url: 'x', commnad: [] }] },
      'checks[0].commnad: got the unknown field commnad, expected one of the fields kind, url.',
    ],
    ['a check of no kind', { checks: [{ kind: 'ping' }] }, 'checks[0].kind: got "ping", expected "http" or "exec".'],
    ['an endless value', { retries: 'x'.repeat(500) }, `retries: got "${'x'.repeat(76)}...`],
    ['characters that a terminal obeys', { retries: '\u202e\u009b' }, 'got "\\u202e\\u009b"'],
  ])('names %s', (_what, change, words) => {
    expect(said(change)).toContain(words);
  });

  it('is about the whole where that is none, and is none for a good one', () => {
    expect(checkInput(schema, 'prod')).toMatchObject({ message: expect.stringContaining('the input: got "prod"') });
    expect(checkInput(schema, { cluster: 'prod' })).toEqual({ ok: true, input: { cluster: 'prod', retries: 1 } });
  });

  it('has one sentence for each problem, and at most twenty', () => {
    expect(said({ cluster: 1, force: 1 }).match(/got 1/g)).toHaveLength(2);
    const many = Object.fromEntries(Array.from({ length: 30 }, (_, index) => [`field-${index}`, 1]));
    const checked = checkInput(schema, { cluster: 1, ...many });
    expect(checked.ok ? [] : checked.problems).toHaveLength(20);
  });
});

describe('JSON of a person', () => {
  it.each<[string, string, RegExp]>([
    ['a field twice', '{"dryRun": true,\n "dryRun": false}', /written twice, at line 2, column \d/],
    ['a field twice further inside', '{"a": [{"b": 1, "b": 2}]}', /written twice/],
    ['a field twice, once written otherwise', String.raw`{"b": 1, "\u0062": 2}`, /written twice/],
    ['no JSON', '{dryRun: true}', /not valid JSON/],
    ['more than a megabyte', `"${'x'.repeat(1024 * 1024)}"`, /longer than/],
    ['65 levels', `${'['.repeat(65)}1${']'.repeat(65)}`, /nested deeper than 64 levels/],
  ])('with %s is refused by name', (_what, text, message) => {
    expect(() => parseStrictJson(text)).toThrow(message);
  });

  it('is read with a byte order mark, and as deep as 64 levels', () => {
    expect(parseStrictJson('\ufeff{"a": null}')).toEqual({ a: null });
    const colons = { a: '"b":', c: [':', { d: '\\":' }] };
    expect(parseStrictJson(JSON.stringify(colons))).toEqual(colons);
    expect(parseStrictJson(`${'['.repeat(64)}1${']'.repeat(64)}`)).toHaveLength(1);
  });
});
