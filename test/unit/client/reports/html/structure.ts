const tag = /<(\/?)([a-z][a-z0-9]*)((?:\s+[a-zA-Z][a-zA-Z0-9:-]*="[^"<>]*")*)\s*(\/?)>/g;

export interface Element {
  readonly name: string;
  readonly attributes: string;
}

/**
 * The elements of a page in their order. Throws where the page is not well-formed: an element that is not closed in its turn, a bracket
 * or an ampersand that belongs to no tag and no entity.
 */
export function elementsOf(page: string): readonly Element[] {
  const body = page.replace(/^<!doctype html>/, '');
  const rest = body.replaceAll(tag, '').replaceAll(/&(amp|lt|gt|quot|#39);/g, '');
  const stray = /[<>&]/.exec(rest);
  if (stray !== null)
    throw new Error(`stray ${stray[0]} in ${JSON.stringify(rest.slice(stray.index, stray.index + 60))}`);
  const open: string[] = [];
  const elements: Element[] = [];
  for (const [, closes, name = '', attributes = '', alone] of body.matchAll(tag)) {
    if (closes === '/') {
      const last = open.pop();
      if (last !== name) throw new Error(`</${name}> closes <${last}>`);
      continue;
    }
    elements.push({ name, attributes });
    if (alone !== '/') open.push(name);
  }
  if (open.length > 0) throw new Error(`never closed: ${open.join(', ')}`);
  return elements;
}

export function namesOf(page: string): readonly string[] {
  return elementsOf(page).map(({ name }) => name);
}
