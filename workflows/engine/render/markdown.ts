import type { Report } from '../../../contracts/recovery/report.ts';
import { sentence } from '../../../contracts/recovery/report-view.ts';
import { resultLabel } from '../../../contracts/recovery/result.ts';
import { describeResult } from '../../../contracts/recovery/wording/result.ts';
import { markdown, markdownLine } from '../../../lib/sanitize.ts';
import { plural } from '../../../lib/text.ts';

/** The lines of a Markdown table. Cells are escaped, so they cannot end the row or inject Markdown. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const line = (cells: readonly string[]) => `| ${cells.map(cell).join(' | ')} |`;
  return [line(header), `|${header.map(() => ':---').join('|')}|`, ...rows.map(line)];
}

function cell(text: string): string {
  return markdownLine(text).replaceAll('|', '\\|');
}

/** The result in one line, starting with its label in bold. */
export function resultLine({ slug, result, plan }: Pick<Report, 'slug' | 'result' | 'plan'>): string {
  if (result === null) return '**Running.**';
  const label = resultLabel(slug, result.status, plan);
  switch (result.status) {
    case 'recovered':
    case 'planned':
      return markdown`**${label}.** ${describeResult(result, { plan })}`;
    case 'nothing-to-do':
    case 'refused':
      return markdown`**${label}: ${result.reason}.** ${sentence(result.message)} ${result.next}`;
    case 'partial':
      return markdown`**${label}: ${plural(result.problems.length, 'problem')}.**`;
    case 'cancelled':
      return markdown`**${label}.** ${sentence(result.reason)} Changes rolled back: ${result.undone.length}; left in place: ${result.left.length}.`;
  }
}
