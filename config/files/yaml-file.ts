import {
  Composer,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type Scalar,
} from 'yaml';
import { checkFormat, type FormatName, isUnsupportedFormat } from '../../errors/formats.ts';
import { ConfigError, type LocatedProblem } from '../config-error.ts';
import type { InputProblem } from '../explain-issues.ts';
import { decodeText, findPosition, formatPosition, mebibyte, readBytes } from './text-file.ts';
import { blankYamlComments, checkYamlText, parseYamlTokens, tooDeep, yamlLimits } from './yaml-tokens.ts';

export interface YamlOptions {
  /** Characters, also with every alias written out. Default: 4 Mi; an inventory of 1,000 clusters has 2.6 million. */
  readonly maxLength?: number;
  /** As kubectl reads a kubeconfig: only the first document counts, and the last of two equal keys wins. */
  readonly lenient?: boolean;
}

export interface ParsedYaml {
  /** Null for an empty document. */
  readonly value: unknown;
  /** Adds line and column to a problem in `value`, and shows a number as it was typed. */
  locate(problem: InputProblem): LocatedProblem;
}

const defaultMaxLength = 4 * mebibyte;
/** Keys and values with every alias written out. An inventory of 1,000 clusters has 160,000. */
const maxExpandedNodes = 500_000;

/** Reads a YAML or JSON file that a user wrote. Throws ConfigError; TextFileError if it cannot be read or decoded. */
export function readYamlFile(file: string, options: YamlOptions = {}): ParsedYaml {
  return parseYaml(decodeYaml(readYamlBytes(file, options), file), file, options);
}

/** UTF-16 takes two bytes per character. Throws TextFileError. */
export function readYamlBytes(file: string, { maxLength = defaultMaxLength }: YamlOptions = {}): Buffer {
  return readBytes(file, 2 * maxLength);
}

/** As `decodeText`; invalid UTF-8 is accepted in comments. */
export function decodeYaml(bytes: Uint8Array, file: string): string {
  return decodeText(bytes, file, { blankComments: (text) => blankYamlComments(normalizeLineEnds(text), file) });
}

/**
 * Parses one YAML 1.2 document in bounded time and memory. Merge keys are applied, keys are strings as typed, and empty documents
 * (a trailing `---`) are ignored. `file` is for errors. Throws ConfigError.
 */
export function parseYaml(
  source: string,
  file: string,
  { maxLength = defaultMaxLength, lenient = false }: YamlOptions = {},
): ParsedYaml {
  if (source.length > maxLength)
    throw new ConfigError(file, `longer than ${maxLength} characters. Check that this is the right file.`);
  const text = normalizeLineEnds(source.replace(/^\ufeff/, ''));
  const lookalikes = checkYamlText(text, file);
  if (lookalikes.length > 0) throw invalidYaml(file, text, lookalikes);
  const document = composeDocument(text, file, lenient);
  if (document !== null) inlineAliases(document, text, file, maxLength, lenient);
  return { value: document?.toJS() ?? null, locate: (problem) => locate(document?.contents, text, problem) };
}

/** YAML counts a lone CR as a line end; the library does not. Offsets stay the same. */
function normalizeLineEnds(text: string): string {
  if (!/\r(?!\n)/.test(text)) return text;
  // In place: a regular expression needs hundreds of MB to replace millions of matches.
  const units = Buffer.from(text, 'utf16le');
  for (let index = 0; index < text.length; index += 1) {
    if (text[index] === '\r' && text[index + 1] !== '\n') units[2 * index] = 0x0a;
  }
  return units.toString('utf16le');
}

type SyntaxProblem = Pick<InputProblem, 'given' | 'expected' | 'advice'> & { readonly offset: number };

function invalidYaml(file: string, text: string, problems: readonly SyntaxProblem[]): ConfigError {
  const located = problems
    .slice(0, yamlLimits.problems)
    .map(({ offset, ...problem }) => ({ path: '', keys: [], ...findPosition(text, offset), ...problem }));
  return new ConfigError(file, 'not valid YAML', located);
}

function syntaxProblem(offset: number, message: string, advice = 'Fix the line.'): SyntaxProblem {
  return { offset, given: `"${message.slice(0, 200)}"`, expected: 'YAML', advice };
}

/** The only document that is not empty; null if there is none. */
function composeDocument(text: string, file: string, lenient: boolean): Document.Parsed | null {
  const problems: SyntaxProblem[] = [];
  const report = (offset: number, code: string, message: string): void => {
    if (code === 'TAB_AS_INDENT') {
      // The errors that follow from it would hide the cause.
      throw invalidYaml(file, text, [{ offset, given: 'a tab', expected: 'spaces', advice: 'Indent with spaces.' }]);
    }
    if (code === 'NON_STRING_KEY') {
      const advice = 'A key must be a string; put a value that starts with {{ in quotes.';
      problems.push({ offset, given: 'a mapping, list or alias as a key', expected: 'YAML', advice });
    } else problems.push(syntaxProblem(offset, message));
    if (problems.length >= yamlLimits.problems) throw invalidYaml(file, text, problems);
  };
  // The library's check for duplicate keys is quadratic; `inlineAliases` has a linear one.
  const composer = new Composer({ merge: true, stringKeys: true, uniqueKeys: false });
  // The library would collect every error, each with a stack trace, and has no option to stop.
  let failure: unknown = null;
  Object.assign(composer, {
    onError(at: number | readonly number[] | { offset: number }, code: string, message: string, warning = false) {
      if (failure !== null) throw failure;
      try {
        if (!warning) report(typeof at === 'number' ? at : 'offset' in at ? at.offset : (at[0] ?? 0), code, message);
      } catch (error) {
        failure = error;
        throw error;
      }
    },
  });

  let found: Document.Parsed | null = null;
  let count = 0;
  for (const document of composer.compose(parseYamlTokens(text, file), true, text.length)) {
    for (const { pos, code, message } of document.errors) report(pos[0], code, message);
    count += 1;
    const { contents } = document;
    const empty = contents === null || (isScalar(contents) && contents.value === null && contents.source === '');
    if (problems.length === 0 && ((found !== null && !empty) || count > yamlLimits.entries)) {
      throw new ConfigError(
        file,
        `holds more than one YAML document; another starts at ${formatPosition(text, document.range[0])}. ` +
          'Merge them and remove the `---` between them, or keep one document per file.',
      );
    }
    if (!empty) found = document;
    if (lenient) break;
  }
  if (problems.length > 0) throw invalidYaml(file, text, problems);
  return found;
}

/** Size of a node with every alias written out. */
interface Extent {
  nodes: number;
  length: number;
  depth: number;
}

/**
 * Replaces each alias with its anchor's node and refuses duplicate keys. The expanded size is added up without expanding anything,
 * so thousands of aliases are accepted while a "billion laughs" document is not.
 */
function inlineAliases(
  document: Document.Parsed,
  text: string,
  file: string,
  maxLength: number,
  lenient: boolean,
): void {
  const anchors = new Map<string, Node>();
  const extents = new Map<Node, Extent>();
  const at = (node: Node) => formatPosition(text, node.range?.[0] ?? 0);
  const unresolved = (problem: string) =>
    new ConfigError(
      file,
      `an alias cannot be resolved: ${problem}. Write the values out, or define each &anchor before its *alias.`,
    );

  /** Returns the node that replaces `node`, and adds its extent to `parent`. */
  const visit = (node: unknown, parent: Extent): unknown => {
    if (isPair(node)) {
      node.key = visit(node.key, parent);
      node.value = visit(node.value, parent);
      if (isMergeKey(node.key) && !(isSeq(node.value) ? node.value.items : [node.value]).every(isMap)) {
        const problem = { given: 'a merge key (<<) without a mapping', expected: 'YAML', advice: 'Write <<: *anchor.' };
        throw invalidYaml(file, text, [{ offset: node.key.range?.[0] ?? 0, ...problem }]);
      }
    }
    if (!isNode(node)) return node;
    const target = isAlias(node) ? anchors.get(node.source) : node;
    if (target === undefined) throw unresolved(`the alias at ${at(node)} has no anchor`);
    const extent = isAlias(node) ? extents.get(target) : measure(node);
    if (extent === undefined) throw unresolved(`the alias at ${at(node)} is inside its own anchor`);
    parent.nodes += extent.nodes;
    parent.length += extent.length;
    parent.depth = Math.max(parent.depth, extent.depth + 1);
    if (extent.depth > yamlLimits.depth) throw new ConfigError(file, `${tooDeep} at ${at(node)}. Use fewer aliases.`);
    if (parent.nodes > maxExpandedNodes || parent.length > maxLength) {
      throw new ConfigError(
        file,
        `is too large at ${at(node)}: with its aliases written out it has more than ${maxExpandedNodes} values or ` +
          `${maxLength} characters. Remove aliases that repeat other aliases.`,
      );
    }
    return target;
  };

  const measure = (node: Exclude<Node, { source: string; resolve: unknown }>): Extent => {
    const extent = { nodes: 1, length: isScalar(node) ? (node.source?.length ?? 0) : 0, depth: 0 };
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    if (isCollection(node)) {
      const items: unknown[] = node.items;
      for (const [index, item] of items.entries()) items[index] = visit(item, extent);
    }
    if (isMap(node) && !lenient) refuseDuplicateKeys(node.items, text, file);
    if (node.anchor !== undefined) extents.set(node, extent);
    return extent;
  };

  visit(document.contents, { nodes: 0, length: 0, depth: 0 });
}

function isMergeKey(key: unknown): key is Scalar & { source: '<<' } {
  return isScalar(key) && key.type === 'PLAIN' && key.source === '<<';
}

function refuseDuplicateKeys(pairs: readonly Pair[], text: string, file: string): void {
  const seen = new Set<unknown>();
  for (const { key } of pairs) {
    if (!isScalar(key) || isMergeKey(key)) continue;
    if (seen.has(key.value)) {
      const given = `the key ${JSON.stringify(String(key.value).slice(0, 100))} written twice`;
      throw invalidYaml(file, text, [{ offset: key.range?.[0] ?? 0, given, expected: 'YAML', advice: 'Keep one.' }]);
    }
    seen.add(key.value);
  }
}

/** Finds a field as `toJS` does: the mapping's own keys first, then those of its merge keys. */
function findPair(node: unknown, name: PropertyKey): Pair | undefined {
  if (!isMap(node)) return undefined;
  const own = node.items.find(({ key }) => isScalar(key) && key.value === name);
  if (own !== undefined) return own;
  return node.items
    .filter(({ key }) => isMergeKey(key))
    .flatMap(({ value }) => (isSeq(value) ? value.items : [value]))
    .map((merged) => findPair(merged, name))
    .find((pair) => pair !== undefined);
}

/** The position is that of the nearest part of the path that exists: the key of a field, or the item of a list. */
function locate(root: unknown, text: string, problem: InputProblem): LocatedProblem {
  if (root === undefined) return { ...problem, line: 1, column: 1, given: 'an empty file', advice: 'Add the fields.' };
  let node: unknown = root;
  let offset = 0;
  for (const key of problem.keys) {
    const pair = findPair(node, key);
    node = isSeq(node) && typeof key === 'number' ? node.items[key] : pair?.value;
    const written = pair?.key ?? node;
    if (isNode(written)) offset = written.range?.[0] ?? offset;
  }
  return { ...problem, ...findPosition(text, offset), ...describeAsTyped(node, text, problem) };
}

/** YAML reads `012` as 12, `+49` as 49 and `#incident` as a comment; the message shows what the user typed. */
function describeAsTyped(node: unknown, text: string, { given }: InputProblem): Partial<InputProblem> {
  if (!isScalar(node) || typeof node.value === 'string' || given !== JSON.stringify(node.value)) return {};
  if (node.source) return { given: node.source.slice(0, 80) };
  const end = node.range?.[1] ?? 0;
  const comment = /^[ \t]*(#\S+)/.exec(text.slice(end, end + 80))?.[1];
  return comment === undefined
    ? {}
    : { given: `only the comment ${comment}`, advice: 'Put a value that starts with # in quotes.' };
}

/** `checkFormat` for the files whose readers throw ConfigError. The `format-unsupported` error is its cause. */
export function checkFileFormat(
  format: FormatName,
  file: string,
  document: unknown,
  locate?: (problem: InputProblem) => LocatedProblem,
): void {
  try {
    checkFormat(format, file, document);
  } catch (cause) {
    if (!isUnsupportedFormat(cause)) throw cause;
    const { version, supported } = cause.details;
    // The schema reports a value that is no version, together with the file's other problems.
    if (typeof version !== 'number') return;
    const problem = {
      path: 'version',
      keys: ['version'],
      given: String(version),
      expected: String(supported),
      advice: cause.next,
    };
    const problems = locate === undefined ? [] : [locate(problem)];
    throw new ConfigError(file, `${cause.message.slice(`${file}: `.length)} (${cause.code})`, problems, { cause });
  }
}
