/** Deeper than any object that people or controllers write; far from where a recursion would end. */
export const deepest = 500;

const [quote, backslash, openList, closeList, openObject, closeObject] = Buffer.from('"\\[]{}');

/** Whether JSON is nested more than `deepest`, before anything walks through it. Pure. */
export function isTooDeep(content: Uint8Array): boolean {
  // Each level takes two characters at least.
  if (content.length <= 2 * deepest) return false;
  let depth = 0;
  for (let index = 0; index < content.length; index += 1) {
    const byte = content[index];
    if (byte === quote) {
      for (index += 1; index < content.length && content[index] !== quote; index += 1)
        if (content[index] === backslash) index += 1;
    } else if (byte === openObject || byte === openList) {
      depth += 1;
      if (depth > deepest) return true;
    } else if (byte === closeObject || byte === closeList) {
      depth -= 1;
    }
  }
  return false;
}
