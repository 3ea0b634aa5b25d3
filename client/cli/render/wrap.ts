/** Wraps text between words. A command stays on one line, so that it can be copied. */

import { stripVTControlCharacters } from 'node:util';
import { Help } from 'commander';
import { columns } from './format.ts';

const programs = '(?:rekindle|kubectl|velero|helm|aws)';
/** In backticks, or from a colon or the margin to the end of the line. */
const command = new RegExp(`\`${programs} [^\`]*\`|(?<=: |^)${programs} .*$`, 'g');
/** A character for private use, which no wrapping takes for a space. */
const glue = '\u{e000}';

/** Continues below the end of `head`, which may be styled. */
export function hang(head: string, text: string, width: number): string[] {
  const indent = stripVTControlCharacters(head).length;
  const help = Object.assign(new Help(), { minWidthToWrap: 10 });
  return help
    .boxWrap(
      text.replaceAll(command, (whole) => whole.replaceAll(' ', glue)),
      width - indent,
    )
    .replaceAll(glue, ' ')
    .split('\n')
    .map((line, index) => `${index === 0 ? head : ' '.repeat(indent)}${line}`.trimEnd());
}

/** A long line continues below its indentation and its label, such as `note:`. */
export function wrapLines(lines: readonly string[], width: number): string[] {
  return lines.flatMap((line) => {
    if (stripVTControlCharacters(line).length <= width) return line;
    const [head = ''] = /^ *(?:[a-z]+: |[!-] )?/.exec(line) ?? [];
    // Without a short label, only the continuation is indented.
    if (head === '') return hang('', line, width - 2).map((part, index) => (index === 0 ? part : `  ${part}`));
    return hang(head, line.slice(head.length), width);
  });
}

/**
 * A table with a heading row. Omits the `optional` columns, in their order, until it fits. If that is not enough, each row
 * becomes a paragraph with all its cells.
 */
export function fitTable(rows: readonly (readonly string[])[], width: number, optional: readonly string[]): string[] {
  const [heading = [], ...body] = rows;
  for (let count = 0; count <= optional.length; count += 1) {
    const omitted = optional.slice(0, count);
    const lines = columns(rows.map((row) => row.filter((_, index) => !omitted.includes(heading[index] ?? ''))));
    if (lines.every(({ length }) => length <= width)) return lines;
  }
  return body.flatMap(([first = '', ...rest]) => {
    const cells = rest.flatMap((cell, index) => (cell === '' ? [] : `${heading[index + 1]}: ${cell}`));
    return [first, ...hang('  ', cells.join(', '), width)];
  });
}
