import { describeLookalike } from '../lookalike-characters.ts';
import { formatPosition, mebibyte } from './text-file.ts';

/** Characters. Inputs are a few kilobytes; a megabyte is a mistake or an attack. */
export const maxInputLength = mebibyte;
/** The deepest input of a scenario has six levels. */
const maxDepth = 64;
/** An empty object takes two characters of JSON and about a hundred bytes of memory. */
const maxCollections = 500_000;

/** Invalid or unacceptable JSON, with a readable message. */
export class JsonError extends Error {
  override readonly name = 'JsonError';
}

/** The text is not JSON at all, as opposed to JSON that breaks a limit or repeats a key. */
export class JsonSyntaxError extends JsonError {}

/**
 * Parses JSON with an optional byte order mark. Duplicate keys are an error: `"dryRun": true` followed by `"dryRun":
 * false` would start a real recovery. Length and nesting are checked before parsing.
 * @throws JsonError
 */
export function parseStrictJson(source: string, maxLength: number = maxInputLength): unknown {
  if (source.length > maxLength) throw new JsonError(`longer than ${maxLength} characters`);
  const text = source.replace(/^\ufeff/, '');
  checkNesting(text);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new JsonSyntaxError(`not valid JSON: ${explainSyntax(text, (cause as Error).message)}`);
  }
  checkKeys(text);
  return value;
}

/** Calls `visit` with the range of each string and the offset of each character outside strings. */
function scan(text: string, visit: (character: string, start: number, end: number) => void): void {
  for (let index = 0; index < text.length; index += 1) {
    const start = index;
    const character = text.charAt(start);
    if (character === '"') {
      index += 1;
      while (index < text.length && text[index] !== '"') index += text[index] === '\\' ? 2 : 1;
    }
    visit(character, start, index + 1);
  }
}

function checkNesting(text: string): void {
  let depth = 0;
  let collections = 0;
  scan(text, (character) => {
    if (character === ']' || character === '}') depth -= 1;
    if (character !== '[' && character !== '{') return;
    depth += 1;
    collections += 1;
    if (depth > maxDepth) throw new JsonError(`nested deeper than ${maxDepth} levels`);
    if (collections > maxCollections) throw new JsonError(`made of more than ${maxCollections} objects and lists`);
  });
}

/** In valid JSON a key is the string before a colon. */
function checkKeys(text: string): void {
  const openObjects: Set<string>[] = [];
  let last = { start: 0, end: 0 };
  scan(text, (character, start, end) => {
    if (character === '"') last = { start, end };
    else if (character === '{') openObjects.push(new Set());
    else if (character === '}') openObjects.pop();
    else if (character === ':') {
      const key = JSON.parse(text.slice(last.start, last.end)) as string;
      const keys = openObjects.at(-1);
      if (keys?.has(key)) throw new JsonError(`a field is written twice, at ${formatPosition(text, last.start)}`);
      keys?.add(key);
    }
  });
}

/** The first smart quote or no-break space outside a string. */
function findLookalikeSyntax(text: string): string | null {
  let lookalike: string | null = null;
  scan(text, (character, start) => {
    const found = lookalike === null && character > '~' ? describeLookalike(text, start) : null;
    if (found !== null) lookalike = `${found.given} at ${formatPosition(text, start)}, expected ${found.expected}`;
  });
  return lookalike;
}

function explainSyntax(text: string, message: string): string {
  const located = message.replace(/at position (\d+).*$/, (_, offset) => `at ${formatPosition(text, Number(offset))}`);
  return findLookalikeSyntax(text) ?? located.slice(0, 200);
}

/** For a file of secrets, which the parser's message would quote: ` (line 3, column 7)`, or an empty string if the place is unknown. */
export function locateJsonError(text: string, error: unknown): string {
  const [, position, offset] = /at (?:(line \d+, column \d+)|position (\d+).*)$/.exec((error as Error).message) ?? [];
  const place = findLookalikeSyntax(text) ?? (offset === undefined ? position : formatPosition(text, Number(offset)));
  return place === undefined ? '' : ` (${place})`;
}
