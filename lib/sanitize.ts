/**
 * Sanitizes untrusted text, such as cluster messages and user comments, for display. It must not move the cursor,
 * reorder or hide other text, add lines, or inject Markdown or HTML.
 */

/**
 * Control characters, line separators, private-use characters and Unicode default ignorables. Joiners and variation
 * selectors are allowed, because scripts and emoji need them.
 */
const invisible =
  /(?!\u200C|\u200D|[\uFE00-\uFE0F])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}\p{Default_Ignorable_Code_Point}]/gu;

/** Whether the string is a single line of visible characters. */
export function isPrintableLine(text: string): boolean {
  return text.search(invisible) === -1;
}

/** Replaces invisible characters with JSON escapes. Keeps newlines. */
export function escapeInvisible(text: string): string {
  return text.replaceAll(invisible, (found) =>
    found === '\n'
      ? found
      : [...Array(found.length).keys()]
          .map((at) => `\\u${found.charCodeAt(at).toString(16).padStart(4, '0')}`)
          .join(''),
  );
}

/** A fast path for most strings: a hundred times faster than the Unicode pattern. */
const plain = /^[\n -~]*$/;

/** Replaces invisible characters with `�`. Keeps newlines and tabs. */
export function sanitizeText(text: string): string {
  if (plain.test(text)) return text;
  return text.replaceAll(invisible, (found) => (found === '\n' || found === '\t' ? found : '�'));
}

/** Lossless JSON with invisible characters escaped. */
export function toDisplayJson(value: unknown): string {
  return escapeInvisible(JSON.stringify(value, null, 2) ?? 'null');
}

/** Sanitizes and joins into one line. */
export function sanitizeLine(text: string): string {
  const lines = text.split(/[\n\u0085\u2028\u2029]/);
  const line =
    lines.length === 1
      ? text
      : lines
          .map((one) => one.trim())
          .filter(Boolean)
          .join(' ');
  return sanitizeText(line.replaceAll('\t', ' '));
}

/** Strings without Markdown or HTML syntax, even at the start of a line. */
const harmless = /^[A-Za-z][A-Za-z0-9 ,.:;/()-]*$/;

/**
 * Escapes Markdown and HTML in one line, but keeps code spans. As in CommonMark, a run of backticks ends at the next
 * run of the same length.
 */
export function markdownLine(text: string): string {
  if (harmless.test(text)) return text.trim();
  const parts = sanitizeLine(text).trim().split(/(`+)/);
  let line = '';
  for (let at = 0; at < parts.length; at += 1) {
    const part = parts[at] ?? '';
    if (!part.startsWith('`')) {
      line += escapeInline(part, line === '');
      continue;
    }
    const end = parts.indexOf(part, at + 1);
    if (end === -1) {
      line += part.replaceAll('`', '\\`');
    } else {
      line += parts.slice(at, end + 1).join('');
      at = end;
    }
  }
  return line;
}

/** A template tag that escapes each interpolated value. */
export function markdown(words: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return words.reduce((text, word, index) => text + markdownLine(String(values[index - 1] ?? '')) + word);
}

function escapeInline(text: string, first: boolean): string {
  const inline = text
    .replaceAll(/[\\*<[\]]|~(?=~)|&(?=#|\w+;)/g, '\\$&')
    .replaceAll(/(?<![\p{L}\p{N}_])_|_(?![\p{L}\p{N}_])/gu, '\\_');
  // Heading, quote, list, rule and fence markers also apply inside a list item.
  return first
    ? inline
        .replace(/^(?:#{1,6}(?=\s|$)|[-+](?=\s|$)|>|=+$|-{2,}|~{3,})/, '\\$&')
        .replace(/^(\d+)(?=[.)](?:\s|$))/, '$1\\')
    : inline;
}
