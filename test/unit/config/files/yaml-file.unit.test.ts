import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { decodeYaml, parseYaml } from '../../../../config/files/yaml-file.ts';
import { parseInventory } from '../../../../config/load.ts';
import { largeInventory, oversizedFiles } from '../../../bench/files/generated-files.ts';

const read = (text: string) => parseYaml(text, 'f.yaml').value;
const minimal = `version: 1
clusters:
  prod: &base
    kind: eks
    context: prod
    region: us-east-1
    buckets: &buckets
      artefacts: acme-artefacts
`;
const inventory = (text: string) => parseInventory(text, 'f.yaml');

describe('YAML as people save it', () => {
  const example = readFileSync(new URL('../../../../config/rekindle.example.yaml', import.meta.url), 'utf8');

  it.each([
    ['CRLF line ends', example.replaceAll('\n', '\r\n')],
    ['CR line ends', example.replaceAll('\n', '\r')],
    ['a trailing ---', `${example}---\n`],
    ['a trailing ...', `${example}...\n`],
    ['a trailing --- without a line end', `${example}---`],
    ['empty documents on both sides', `---\n# Source: chart\n---\n${example}...\n---\n# end\n---\n`],
    ['a %YAML directive', `%YAML 1.2\n---\n${example}`],
    ['JSON indented with tabs', JSON.stringify(parse(example), null, '\t')],
  ])('gives the same value with %s', (_name, text) => {
    expect(read(text)).toEqual(parse(example));
  });

  it('reads any value as the library does', () => {
    fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), fc.boolean(), (value, flow) => {
        const options = { defaultStringType: 'QUOTE_DOUBLE', collectionStyle: flow ? 'flow' : 'block' } as const;
        const text = stringify({ first: value, second: value }, options);
        expect(read(text)).toEqual(parse(text));
      }),
    );
  });

  it('applies merge keys: own fields win, then the earlier mapping', () => {
    expect(read('a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc: {x: 0, <<: [*a, *b]}\nd: {"<<": *a}')).toMatchObject({
      c: { x: 0, y: 1, z: 2 },
      d: { '<<': { x: 1, y: 1 } },
    });
  });

  it('resolves an alias to the last anchor of that name before it', () => {
    expect(read('[&a 1, *a, &a 2, *a]')).toEqual([1, 1, 2, 2]);
  });

  it('keeps keys as typed', () => {
    expect(Object.keys(read('007: a\n1e3: b\nnull: c\n__proto__: d') as object)).toEqual([
      '007',
      '1e3',
      'null',
      '__proto__',
    ]);
  });

  it('keeps typographic characters inside text', () => {
    expect(read('a: Jo\u00a0O’Neil\nb: "“x”\u00a0"\nc: |\n  “x”\u00a0\nd: “Ops” team # “\u00a0')).toEqual({
      a: 'Jo\u00a0O’Neil',
      b: '“x”\u00a0',
      c: '“x”\u00a0\n',
      d: '“Ops” team',
    });
  });

  it('accepts Latin-1 in a comment and refuses it in a value', () => {
    const decode = (text: string) => read(decodeYaml(Buffer.from(text, 'latin1'), 'f.yaml'));
    expect(decode('# für\ra: 1 # Müller\n')).toEqual({ a: 1 });
    expect(() => decode('# für\na: "x # ü"')).toThrow('not valid UTF-8 at line 2, column 9');
    expect(() => decode('a: |\n  # ü\n')).toThrow('not valid UTF-8 at line 2');
  });

  it.each([
    ['a no-break space after a colon', 'a: 1\nb:\u00a0x\nc: 2', /f\.yaml:2:3 .*a no-break space \(U\+00A0\)/],
    ['no-break spaces as indentation', 'a:\n\u00a0\u00a0b: 1', /f\.yaml:2:1 .*no-break space/],
    ['a no-break space after a value', 'a: 1\nb: x\u00a0\n', /f\.yaml:2:5 .*no-break space/],
    ['a no-break space after a dash', 'a:\n  -\u00a0x\n', /f\.yaml:2:4 .*no-break space/],
    ['a no-break space before a comment', 'a: x\u00a0# note\n', /f\.yaml:1:5 .*no-break space/],
    ['a zero-width space', 'a: \u200bx\n', /f\.yaml:1:4 .*invisible character \(U\+200B\)/],
    ['the BOM of an appended file', 'a: 1\n\ufeffb: 2\n', /f\.yaml:2:1 .*byte order mark/],
    ['smart quotes', 'a: 1\rb: “prod”', /f\.yaml:2:4 .*a smart quote \(U\+201C\)/],
    ['a smart quote before a comment sign', 'a: “ #x”', /f\.yaml:1:4 .*a smart quote/],
    ['a Markdown fence', '```yaml\na: 1\n```\n', /f\.yaml:1:1 .*a Markdown code fence/],
    ['a // comment', '{"a": 1,\n // note\n "b": 2}', /f\.yaml:2:2 .*a \/\/ comment/],
    ['a tab', 'a:\n\tb: 1\n', /f\.yaml:2:1 the document: got a tab, expected spaces/],
    ['a tab between spaces', 'a:\n  - b: 1\n\tc: 2\n', /f\.yaml:3:1 the document: got a tab/],
    ['a second document', 'a: 1\n---\nb: 2\n', /more than one YAML document; another starts at line 2/],
    ['a duplicate key', 'a: 1\nb: 2\n"a": 3', /f\.yaml:3:1 .*the key "a" written twice/],
    ['a duplicate key beside a merge key', 'a: &a {x: 1}\nb: {<<: *a, y: 1, y: 2}', /the key "y" written twice/],
    ['a merge of a string', 'a: &a x\nb:\n  <<: *a', /f\.yaml:3:3 .*merge key/],
    ['an unquoted template', 'a: {{ cluster }}', /f\.yaml:1:5 .*starts with \{\{ in quotes/],
    ['an alias inside its anchor', 'a: &a\n  b: *a', /line 2, column 6 is inside its own anchor/],
  ])('names %s', (_name, text, message) => {
    expect(() => read(text)).toThrow(message);
  });
});

describe('problems in the inventory', () => {
  it.each([
    [`${minimal}      account: 012345678901\n`, 'f.yaml:9:7 clusters.prod.buckets.account: got 012345678901,'],
    [
      `${minimal}contacts: [{name: a, role: b, phone: +4930123456}]`,
      'got +4930123456, expected a string. Put it in quotes.',
    ],
    [
      `${minimal}contacts:\n- name: a\n  role: b\n  chat: #incident\n`,
      /only the comment #incident.*starts with # in quotes/,
    ],
  ])('show the value as typed', (text, message) => {
    expect(() => inventory(text)).toThrow(message);
  });

  it('point to the line from which a field was merged', () => {
    const text = `${minimal.replace('us-east-1', 'moon')}  dr: {<<: *base, context: dr}\n`;
    expect(() => inventory(text)).toThrow('f.yaml:6:5 clusters.dr.region: got "moon"');
  });

  it('include an empty file', () => {
    expect(() => inventory('# to do\n---\n')).toThrow('f.yaml:1:1 the document: got an empty file');
  });

  it('are all counted, although only some are listed', () => {
    const text = minimal + Array.from({ length: 500 }, (_, index) => `  c${index}: x\n`).join('');
    expect(() => inventory(text)).toThrow('500 problems in the inventory; 20 are listed');
  });
});

describe('limits', () => {
  it('allow 2,000 clusters that share anchors', () => {
    const clusters = Array.from({ length: 2_000 }, (_, index) => `  c${index}: {<<: *base, buckets: *buckets}\n`);
    const { clusters: found } = inventory(minimal + clusters.join(''));
    expect(Object.keys(found)).toHaveLength(2_001);
    expect(found.c1999).toEqual(found.prod);
  });

  it('allow 1,000 clusters like the example', { timeout: 120_000 }, () => {
    expect(Object.keys(inventory(largeInventory(1_000)).clusters)).toHaveLength(1_000);
  });

  it.each(oversizedFiles)('refuse $name', { timeout: 60_000 }, ({ write, message }) => {
    expect(() => inventory(write())).toThrow(message);
  });

  it('count nesting through aliases', () => {
    const chain = Array.from({ length: 100 }, (_, index) => `- &a${index + 1} [*a${index}]`);
    expect(() => read(['- &a0 x', ...chain].join('\n'))).toThrow('nested too deeply');
  });
});
