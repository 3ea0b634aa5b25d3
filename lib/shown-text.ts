/**
 * How text from outside (names and messages of a cluster, comments and reasons of people) is shown. Whoever writes it must not move the
 * cursor, reorder or hide what stands beside it, add a line to a report or a plan, or bring Markdown or HTML of their own. Pure.
 */

/**
 * Controls, line and paragraph separators, private characters, and all that Unicode lets a renderer ignore: zero-width characters,
 * marks of direction, tags, fillers. Joiners and variation selectors stay: scripts and emoji need them.
 */
const unseen =
  /(?!\u200C|\u200D|[\uFE00-\uFE0F])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}\p{Default_Ignorable_Code_Point}]/gu;

/** Whether everything in the text shows, on one line. */
export function showsWhole(text: string): boolean {
  return text.search(unseen) === -1;
}

/** The text with what does not show written as escapes of JSON; newlines stay. */
export function escapedText(text: string): string {
  return text.replaceAll(unseen, (found) =>
    found === '\n'
      ? found
      : [...Array(found.length).keys()]
          .map((at) => `\\u${found.charCodeAt(at).toString(16).padStart(4, '0')}`)
          .join(''),
  );
}

/** Most texts, and a hundred times quicker to check than `unseen`. */
const plain = /^[\n -~]*$/;

/** A text that holds lines of its own, such as a report: newlines and tabs stay, whatever else does not show becomes `�`. */
export function shownText(text: string): string {
  if (plain.test(text)) return text;
  return text.replaceAll(unseen, (found) => (found === '\n' || found === '\t' ? found : '�'));
}

/** JSON that reads back as the same value, and shows nothing that is not seen: such characters are written as escapes. */
export function shownJson(value: unknown): string {
  return escapedText(JSON.stringify(value, null, 2) ?? 'null');
}

/** One line, whatever it was before. */
export function shownLine(text: string): string {
  const lines = text.split(/[\n\u0085\u2028\u2029]/);
  const line =
    lines.length === 1
      ? text
      : lines
          .map((one) => one.trim())
          .filter(Boolean)
          .join(' ');
  return shownText(line.replaceAll('\t', ' '));
}

/** Nothing that Markdown or HTML acts on, at the beginning of a line either. */
const harmless = /^[A-Za-z][A-Za-z0-9 ,.:;/()-]*$/;

/**
 * One line that is safe within a line of Markdown: code spans stay, anything else that Markdown or HTML would act on is escaped. Spans
 * are recognised as CommonMark does: a run of backticks ends at the next run of the same length.
 */
export function markdownLine(text: string): string {
  if (harmless.test(text)) return text.trim();
  const parts = shownLine(text).trim().split(/(`+)/);
  let line = '';
  for (let at = 0; at < parts.length; at += 1) {
    const part = parts[at] ?? '';
    if (!part.startsWith('`')) {
      line += escaped(part, line === '');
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

/** Markdown made of our own words, with each value that is put in made safe. */
export function markdown(words: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return words.reduce((text, word, index) => text + markdownLine(String(values[index - 1] ?? '')) + word);
}

function escaped(text: string, first: boolean): string {
  const inline = text
    .replaceAll(/[\\*<[\]]|~(?=~)|&(?=#|\w+;)/g, '\\$&')
    .replaceAll(/(?<![\p{L}\p{N}_])_|_(?![\p{L}\p{N}_])/gu, '\\_');
  // What begins a heading, a quote, a list, a rule or a fence would do so within a list, too.
  return first
    ? inline
        .replace(/^(?:#{1,6}(?=\s|$)|[-+](?=\s|$)|>|=+$|-{2,}|~{3,})/, '\\$&')
        .replace(/^(\d+)(?=[.)](?:\s|$))/, '$1\\')
    : inline;
}
