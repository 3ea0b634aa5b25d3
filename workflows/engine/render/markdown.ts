import { sentence } from '../../../contracts/recovery/report-view.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { markdown, markdownLine } from '../../../lib/sanitize.ts';

/** The lines of a Markdown table. Cells are escaped, so they cannot end the row or inject Markdown. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(' | ')} |`;
  return [line(header), `|${header.map(() => ':---').join('|')}|`, ...rows.map(line)];
}

function cell(text: string): string {
  return markdownLine(text).replaceAll('|', '\\|');
}

/** The result in one line, starting with its label in bold. */
export function resultLine(result: RecoveryResult | null): string {
  if (result === null) return '**Running.**';
  switch (result.status) {
    case 'recovered':
      return markdown`**Recovered.** ${result.summary}`;
    case 'planned':
      return markdown`**Planned, nothing changed.** ${result.summary}`;
    case 'nothing-to-do':
      return markdown`**Nothing to do: ${result.reason}.** ${sentence(result.message)} ${result.next}`;
    case 'refused':
      return markdown`**Refused: ${result.reason}.** ${sentence(result.message)} ${result.next}`;
    case 'partial':
      return markdown`**Partly recovered: ${result.problems.length} problem(s).**`;
    case 'cancelled':
      return markdown`**Cancelled.** ${result.reason}. ${result.undone.length} undone, ${result.left.length} left.`;
  }
}
