/** The first half of parsing YAML: tokens, within limits. Nothing here recurses, and each limit stops the scan when it is reached. */
import { CST, Lexer, Parser } from 'yaml';
import { ConfigError } from '../config-error.ts';
import { findLookalike, type Lookalike } from '../lookalike-characters.ts';
import { formatPosition, mebibyte } from './text-file.ts';

/** An inventory of 1,000 clusters like the example's has 7 levels, 550,000 tokens, 110,000 scalars and, as JSON, 60,000 brackets. */
export const yamlLimits = {
  depth: 64,
  tokens: 1_000_000,
  brackets: 150_000,
  /** Keys and values. */
  scalars: 250_000,
  /** The library needs about 1 KiB for each. */
  aliases: 50_000,
  /** Of one mapping or list. */
  entries: 10_000,
  /** Characters of one value; a kubeconfig may embed a CA bundle. */
  valueLength: mebibyte,
  /** Maximum number of problems reported. */
  problems: 20,
} as const;

export const tooDeep = `nested too deeply (more than ${yamlLimits.depth} levels)`;

type Counted = 'brackets' | 'scalars' | 'aliases';

const countedAs: ReadonlyMap<Lexeme['type'], Counted> = new Map([
  ['flow-seq-start', 'brackets'],
  ['flow-seq-end', 'brackets'],
  ['flow-map-start', 'brackets'],
  ['flow-map-end', 'brackets'],
  ['scalar', 'scalars'],
  ['single-quoted-scalar', 'scalars'],
  ['double-quoted-scalar', 'scalars'],
  ['alias', 'aliases'],
]);

interface Lexeme {
  readonly type: CST.TokenType | 'plain' | 'block-text' | null;
  readonly source: string;
  readonly offset: number;
}

/** Calls `visit` for each token of the library's lexer. Throws ConfigError for too many tokens. */
function scan(text: string, file: string, visit: (lexeme: Lexeme) => void): void {
  let offset = 0;
  let tokens = 0;
  let atScalar = false;
  let inBlock = false;
  for (const source of new Lexer().lex(text)) {
    tokens += 1;
    if (tokens > yamlLimits.tokens) throw exceeded(file, text, offset, tooMany('tokens'));
    const type: Lexeme['type'] = atScalar ? (inBlock ? 'block-text' : 'plain') : CST.tokenType(source);
    visit({ type, source, offset });
    atScalar = type === 'scalar';
    if (type === 'block-scalar-header' || type === 'block-text') inBlock = type === 'block-scalar-header';
    // These three are markers of the lexer and are not in the text.
    if (type !== 'scalar' && type !== 'doc-mode' && type !== 'flow-error-end') offset += source.length;
  }
}

/** The text with its comments replaced by spaces. Throws ConfigError for too many tokens. */
export function blankYamlComments(text: string, file: string): string {
  const parts: string[] = [];
  let copied = 0;
  scan(text, file, ({ type, source, offset }) => {
    if (type !== 'comment') return;
    parts.push(text.slice(copied, offset), ' '.repeat(source.length));
    copied = offset + source.length;
  });
  return parts.join('') + text.slice(copied);
}

/**
 * Checks the limits that the lexer alone can see, in constant memory, and returns the first lookalike characters in unquoted
 * keys and values. Throws ConfigError.
 */
export function checkYamlText(text: string, file: string): readonly Lookalike[] {
  const lookalikes: Lookalike[] = [];
  const counts = { brackets: 0, scalars: 0, aliases: 0 };
  let flowDepth = 0;
  /** `- - - a` opens three lists on one line. */
  let lineDepth = 0;
  scan(text, file, ({ type, source, offset }) => {
    if (type === 'flow-seq-start' || type === 'flow-map-start') {
      flowDepth += 1;
    } else if (type === 'flow-seq-end' || type === 'flow-map-end') {
      flowDepth = Math.max(0, flowDepth - 1);
    } else if (type === 'seq-item-ind' || type === 'explicit-key-ind' || type === 'map-value-ind') {
      if (flowDepth === 0) lineDepth += 1;
    } else if (type === 'flow-error-end') flowDepth = 0;
    else if (type === 'newline') lineDepth = 0;

    if (flowDepth + lineDepth > yamlLimits.depth) throw exceeded(file, text, offset, tooDeep);
    const counted = countedAs.get(type);
    if (counted !== undefined) {
      counts[counted] += 1;
      if (counts[counted] > yamlLimits[counted]) throw exceeded(file, text, offset, tooMany(counted));
    }
    if (source.length > yamlLimits.valueLength)
      throw exceeded(file, text, offset, `has a value longer than ${yamlLimits.valueLength} characters`);

    const found = type === 'plain' && lookalikes.length < yamlLimits.problems ? findForeignSyntax(source) : null;
    if (found !== null) lookalikes.push({ ...found, offset: offset + found.offset });
  });
  return lookalikes;
}

/** What comes along when YAML or JSON is copied from a chat, a wiki or source code. */
function findForeignSyntax(unquoted: string): Lookalike | null {
  if (unquoted.startsWith('```'))
    return { offset: 0, given: 'a Markdown code fence', expected: 'YAML', advice: 'Delete the line.' };
  if (unquoted.startsWith('// '))
    return { offset: 0, given: 'a // comment', expected: 'YAML', advice: 'Start a comment with #.' };
  return findLookalike(unquoted);
}

/** The library's syntax tree, with depth and entries checked as it grows. It ends early after many errors. Throws ConfigError. */
export function parseYamlTokens(text: string, file: string): readonly CST.Token[] {
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  let errors = 0;
  for (const source of new Lexer().lex(text)) {
    for (const token of parser.next(source)) {
      tokens.push(token);
      if (token.type === 'error') errors += 1;
    }
    if (errors >= yamlLimits.problems) return tokens;
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > yamlLimits.depth + 2) throw exceeded(file, text, parser.offset, tooDeep);
    const open = parser.stack.at(-1);
    // The last entry may be the whitespace that follows the collection.
    if (CST.isCollection(open) && open.items.length > yamlLimits.entries + 1)
      throw exceeded(file, text, open.offset, `has a mapping or list with more than ${yamlLimits.entries} entries`);
  }
  return [...tokens, ...parser.end()];
}

function tooMany(what: 'tokens' | Counted): string {
  return `has more than ${yamlLimits[what]} YAML ${what}`;
}

function exceeded(file: string, text: string, offset: number, problem: string): ConfigError {
  return new ConfigError(
    file,
    `${problem} at ${formatPosition(text, offset)}. Check that this is the right file and that its brackets and quotes are closed.`,
  );
}
