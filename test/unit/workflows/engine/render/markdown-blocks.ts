/** Markdown as a reader sees it. Blocks are apart by an empty line: without one a table is a paragraph full of pipes. */
export interface Page {
  readonly headings: readonly string[];
  /** Rows by the names of their columns. */
  readonly tables: readonly (readonly Readonly<Record<string, string>>[])[];
  readonly lists: readonly (readonly string[])[];
  readonly code: readonly string[];
  readonly texts: readonly string[];
}

export function pageOf(markdown: string): Page {
  const page = { headings: [], tables: [], lists: [], code: [], texts: [] } as {
    headings: string[];
    tables: Record<string, string>[][];
    lists: string[][];
    code: string[];
    texts: string[];
  };
  for (const block of markdown.split(/\n{2,}(?=(?:[^`]|`(?!``)|```[^`]*```)*$)/)) {
    const lines = block.split('\n').filter((line) => line !== '');
    const [first = ''] = lines;
    if (lines.length === 0) continue;
    if (/^#+ /.test(first) && lines.length === 1) page.headings.push(first.replace(/^#+ /, ''));
    else if (/^\|(:---\|)+$/.test(lines[1] ?? '')) page.tables.push(rowsOf(lines));
    else if (first.startsWith('```') && lines.at(-1) === '```') page.code.push(lines.slice(1, -1).join('\n'));
    else if (/^`[^`]+`$/.test(first) && lines.length === 1) page.code.push(first.slice(1, -1));
    else if (first.startsWith('- ')) page.lists.push(lines);
    else page.texts.push(lines.join('\n'));
  }
  return page;
}

function rowsOf([header = '', , ...rows]: readonly string[]): Record<string, string>[] {
  const cells = (line: string) => line.slice(2, -2).split(/(?<!\\) \| /);
  const names = cells(header);
  return rows.map((row) => Object.fromEntries(cells(row).map((cell, index) => [names[index] ?? '?', cell])));
}
