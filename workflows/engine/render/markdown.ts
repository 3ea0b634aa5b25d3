import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { markdown, markdownLine } from '../../../lib/shown-text.ts';

/** Lines of a Markdown table. Cells are made safe: none can end its row or bring Markdown of its own. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(' | ')} |`;
  return [line(header), `|${header.map(() => ':---').join('|')}|`, ...rows.map(line)];
}

function cell(text: string): string {
  return markdownLine(text).replaceAll('|', '\\|');
}

/** One bold sentence on how it ended. */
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

function sentence(text: string): string {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}
