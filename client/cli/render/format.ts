/**
 * Renders command output for a terminal. This file has the shared styles, tables and escaping; the other files each
 * render one view.
 */
import { stripVTControlCharacters } from 'node:util';
import { getBorderCharacters, table } from 'table';
import { sanitizeLine, sanitizeText } from '../../../lib/sanitize.ts';

/** `plain` is for pipes and NO_COLOR. */
export interface Style {
  bold(text: string): string;
  dim(text: string): string;
  good(text: string): string;
  bad(text: string): string;
  warn(text: string): string;
}

const same = (text: string) => text;
export const plain: Style = { bold: same, dim: same, good: same, bad: same, warn: same };

const code = (open: number, close: number) => (text: string) => `\u001b[${open}m${text}\u001b[${close}m`;
export const coloured: Style = {
  bold: code(1, 22),
  dim: code(2, 22),
  good: code(32, 39),
  bad: code(31, 39),
  warn: code(33, 39),
};

const borderless = {
  border: getBorderCharacters('void'),
  columnDefault: { paddingLeft: 0, paddingRight: 2 },
  drawHorizontalLine: (): boolean => false,
};

/** Aligns rows of unstyled text in columns, two spaces apart. Line breaks in a cell become spaces. */
export function columns(rows: readonly (readonly string[])[]): string[] {
  const length = rows.reduce((most, row) => Math.max(most, row.length), 0);
  if (length === 0) return [];
  const cells = rows.map((row) =>
    Array.from({ length }, (_, index) => sanitizeLine((row[index] ?? '').replaceAll(/\s*\n\s*|\t/g, ' '))),
  );
  return table(cells, borderless)
    .split('\n', rows.length)
    .map((line) => line.trimEnd());
}

/** `2026-01-01 04:30` from an ISO 8601 time in UTC. */
export function formatMinute(at: string): string {
  return at.slice(0, 16).replace('T', ' ');
}

/**
 * Escapes control characters, so that text from a cluster or a user cannot move the cursor or add or hide a line of a
 * plan. A top-level string keeps its line breaks; nested strings become one line each.
 */
export function printable<T>(value: T): T {
  return (typeof value === 'string' ? sanitizeText(value) : cleaned(value)) as T;
}

function cleaned(value: unknown): unknown {
  if (typeof value === 'string') return sanitizeLine(value);
  if (Array.isArray(value)) return value.map(cleaned);
  if (value === null || typeof value !== 'object' || value instanceof Date) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, cleaned(inner)]));
}

export interface ScreenSize {
  readonly columns: number;
  readonly rows: number;
}

const styling = /\p{Cc}\[[0-9;]*m/uy;
const unstyled = '\u001b[0m';

/** Truncates lines so that they neither wrap nor scroll and can be redrawn. Keeps the first line and the last ones. */
export function fitToScreen(lines: readonly string[], { columns, rows }: ScreenSize): string[] {
  const shown = lines
    .flatMap((line) => line.split('\n'))
    .map((line) => (nextCommand.test(line) ? line : cut(line, columns)));
  const room = rows - 1 - (countRows(shown, columns) - shown.length);
  if (shown.length <= room || room < 4) return shown.slice(0, Math.max(room, 1));
  const last = room - 2;
  return [...shown.slice(0, 1), `  … ${shown.length - 1 - last} more lines`, ...shown.slice(-last)];
}

/** It is meant to be copied, so the terminal wraps it. */
const nextCommand = /^next: rekindle /;

/** The rows that the lines take on a terminal, which wraps the long ones. */
export function countRows(lines: readonly string[], columns: number): number {
  return lines.reduce(
    (sum, line) => sum + Math.max(1, Math.ceil([...stripVTControlCharacters(line)].length / columns)),
    0,
  );
}

/** Truncates to `width` visible characters. Escape sequences do not count, and styling is reset at the cut. */
function cut(line: string, width: number): string {
  let visible = 0;
  let styled = false;
  let kept = 0;
  for (let at = 0; at < line.length; ) {
    styling.lastIndex = at;
    const style = styling.exec(line)?.[0];
    if (style !== undefined) {
      styled = true;
      at += style.length;
      continue;
    }
    const length = String.fromCodePoint(line.codePointAt(at) ?? 0).length;
    visible += 1;
    at += length;
    if (visible === width - 1) kept = at;
    if (visible > width) return `${line.slice(0, kept)}…${styled ? unstyled : ''}`;
  }
  return line;
}
