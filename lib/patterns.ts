import { RE2JS } from 're2js';

/** Longer than any Kubernetes name or realistic pattern. */
const longest = 1_000;

/** A compiled user-supplied pattern. Compiling an invalid one throws an Error. */
export interface Pattern {
  /** Whether the pattern matches anywhere in the string. */
  test(text: string): boolean;
}

/**
 * Compiles RE2 syntax as Velero does, including `(?i)`. Matching takes linear time, so a pattern cannot stall the
 * worker.
 */
export function regularExpression(source: string): Pattern {
  if (source.length > longest) throw new Error(`the regular expression is longer than ${longest} characters`);
  const compiled = RE2JS.compile(source);
  return { test: (text) => compiled.matcher(text).find() };
}

/**
 * Compiles a Velero glob, which must match the whole string. `*` matches any characters but those in `except`, `**`
 * any characters, `?` one character, and `[a-c]` and `{a,b}` one alternative.
 */
export function glob(pattern: string, except = ''): Pattern {
  const one = except === '' ? '(?s:.)' : `[^${RE2JS.quote(except)}]`;
  let alternatives = 0;
  const source = pattern.replace(/\*\*+|\[!?[^\]]+\]|\\?[\s\S]/g, (part) => {
    if (part.startsWith('**')) return '(?s:.)*';
    if (part === '*') return `${one}*`;
    if (part === '?') return one;
    // A character class. An escape sequence has only two characters.
    if (part.length > 2) return part.replace('[!', '[^');
    if (part === '{') {
      alternatives += 1;
      return '(?:';
    }
    if (part === ',' && alternatives > 0) return '|';
    if (part === '}' && alternatives > 0) {
      alternatives -= 1;
      return ')';
    }
    return RE2JS.quote(part.at(-1) ?? '');
  });
  return regularExpression(`^${source}$`);
}
