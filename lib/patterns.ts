import { RE2JS } from 're2js';

/** Longer than any name that Kubernetes allows, and than any pattern that a person writes for one. */
const longest = 1_000;

/** A pattern that somebody wrote. Throws an Error with the reason for one that does not compile. */
export interface Pattern {
  /** Whether it is found anywhere in the text. */
  test(text: string): boolean;
}

/**
 * A regular expression as Velero (Go, RE2) takes it, `(?i)` included, found in time linear in the text: what somebody else wrote never keeps the
 * worker busy.
 */
export function regularExpression(source: string): Pattern {
  if (source.length > longest) throw new Error(`a regular expression of more than ${longest} characters`);
  const compiled = RE2JS.compile(source);
  return { test: (text) => compiled.matcher(text).find() };
}

/**
 * A glob as Velero takes it: `*` stands for any text, or for any but the characters of `except`, which `**` includes; `?` for one character,
 * `[a-c]` and `{a,b}` for one of these. The whole text must fit.
 */
export function glob(pattern: string, except = ''): Pattern {
  const one = except === '' ? '(?s:.)' : `[^${RE2JS.quote(except)}]`;
  let alternatives = 0;
  const source = pattern.replace(/\*\*+|\[!?[^\]]+\]|\\?[\s\S]/g, (part) => {
    if (part.startsWith('**')) return '(?s:.)*';
    if (part === '*') return `${one}*`;
    if (part === '?') return one;
    // A class; what is escaped has two characters.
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
