import type { Command } from 'commander';
import { UsageError } from '../output.ts';

const formats = ['text', 'json', 'html'] as const;
export type ReportFormat = (typeof formats)[number];

/** `--output` may be given twice: a format, a file, or both. */
export interface ReportOutput {
  readonly format: ReportFormat;
  readonly file: string | null;
}

export function collectOutput(given: string, before: readonly string[] = []): readonly string[] {
  return [...before, given];
}

/** `--output` of a subcommand of `report`. Commander assigns an option that both declare to the parent. */
export function getSubcommandOutput(command: Command): string | undefined {
  const { output } = command.optsWithGlobals<{ output?: string | readonly string[] }>();
  return typeof output === 'string' ? output : output?.at(-1);
}

/** A mistyped format must not become a file of that name. */
export function parseReportOutput(given: readonly string[] = []): ReportOutput {
  const isFormat = (text: string): text is ReportFormat => (formats as readonly string[]).includes(text);
  const format = given.findLast(isFormat) ?? null;
  const file = given.findLast((text) => !isFormat(text)) ?? null;
  if (file === null) return { format: format ?? 'text', file };
  const chosen = format ?? formatOf(file);
  if (chosen === null) {
    const message = `--output: got ${JSON.stringify(file)}, expected ${formats.join(', ')}, or a file that ends in .md, .json or .html.`;
    throw new UsageError(message);
  }
  return { format: chosen, file };
}

function formatOf(file: string): ReportFormat | null {
  if (/\.html?$/i.test(file)) return 'html';
  if (/\.json$/i.test(file)) return 'json';
  return /\.(md|txt)$/i.test(file) ? 'text' : null;
}
