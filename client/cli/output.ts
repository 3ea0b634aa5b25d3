import { Option } from 'commander';
import { readTerminalOptions } from '../../config/environment/environment.ts';
import { toDisplayJson } from '../../lib/sanitize.ts';
import { coloured, plain, printable, type Style } from './render/format.ts';
import { wrapLines } from './render/wrap.ts';

export interface OutputOptions {
  readonly output: 'text' | 'json';
}

export function outputOption(): Option {
  return new Option('-o, --output <format>', 'Output format').choices(['text', 'json']).default('text');
}

/** Set once, by `--verbose`. */
export const display = { isVerbose: false };

/** A pipe has no limit, so that `grep` finds whole lines. */
export function widthOf(stream: NodeJS.WriteStream): number {
  return stream.isTTY ? stream.columns || 80 : Infinity;
}

/** For prose, which a terminal would break inside words. */
export function printWrapped(lines: readonly string[], stream: NodeJS.WriteStream = process.stdout): void {
  stream.write(`${wrapLines(lines, widthOf(stream)).join('\n')}\n`);
}

export function printJson(value: unknown): void {
  process.stdout.write(`${toDisplayJson(value)}\n`);
}

export function printText(text: string): void {
  process.stdout.write(text.endsWith('\n') ? text : `${text}\n`);
}

/** Writes to standard error, so that standard output stays machine-readable. */
export function printStderr(text: string): void {
  process.stderr.write(text.endsWith('\n') ? text : `${text}\n`);
}

export function printWarning(message: string): void {
  printStderr(printable(`rekindle: warning: ${message}`));
}

/** Prints which resource a check of `cluster` is reading, whenever that changes. A terminal gets only the first line. */
export function createCheckReporter(cluster: string): (resource: string) => void {
  let last = '';
  return (resource) => {
    const isShown = last === '' || display.isVerbose || !process.stderr.isTTY;
    if (resource !== last && isShown) printStderr(printable(`${cluster}: checking ${resource}`));
    last = resource;
  };
}

/** Uses colour only on a terminal, and honours NO_COLOR (https://no-color.org). */
export function styleOf(stream: { readonly isTTY?: boolean }): Style {
  return stream.isTTY === true && readTerminalOptions().colour ? coloured : plain;
}

/** Invalid usage. The message says what was given, what is allowed and how to fix it. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
