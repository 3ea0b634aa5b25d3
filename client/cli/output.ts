import { Option } from 'commander';
import { readTerminalOptions } from '../../config/environment/environment.ts';
import { toDisplayJson } from '../../lib/sanitize.ts';
import { coloured, plain, printable, type Style } from './render/format.ts';

export interface OutputOptions {
  readonly output: 'text' | 'json';
}

export function outputOption(): Option {
  return new Option('-o, --output <format>', 'Output format').choices(['text', 'json']).default('text');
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

/** Prints which resource a check of `cluster` is reading, whenever that changes. */
export function createCheckReporter(cluster: string): (resource: string) => void {
  let last = '';
  return (resource) => {
    if (resource !== last) printStderr(printable(`${cluster}: checking ${resource}`));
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
