/** Deeper than any real object, and far below the stack limit. */
export const maxNestingDepth = 500;

const [quote, backslash, openList, closeList, openObject, closeObject] = Buffer.from('"\\[]{}');

/** Checks the nesting depth of JSON without parsing it. */
export function isTooDeep(content: Uint8Array): boolean {
  // Each level needs at least two characters.
  if (content.length <= 2 * maxNestingDepth) return false;
  let depth = 0;
  for (let index = 0; index < content.length; index += 1) {
    const byte = content[index];
    if (byte === quote) {
      for (index += 1; index < content.length && content[index] !== quote; index += 1)
        if (content[index] === backslash) index += 1;
    } else if (byte === openObject || byte === openList) {
      depth += 1;
      if (depth > maxNestingDepth) return true;
    } else if (byte === closeObject || byte === closeList) {
      depth -= 1;
    }
  }
  return false;
}
