import { Option } from 'commander';
import { terminalWishes } from '../../config/environment/environment.ts';
import { shownJson } from '../../lib/shown-text.ts';
import { coloured, plain, printable, type Style } from './render/format.ts';

export interface OutputOptions {
  readonly output: 'text' | 'json';
}

/** `-o json` of every command that prints something for a tool. */
export function outputOption(): Option {
  return new Option('-o, --output <format>', 'what to print').choices(['text', 'json']).default('text');
}

export function printJson(value: unknown): void {
  process.stdout.write(`${shownJson(value)}\n`);
}

export function printText(text: string): void {
  process.stdout.write(text.endsWith('\n') ? text : `${text}\n`);
}

/** For people beside a machine-readable answer: never on standard output. */
export function printAside(text: string): void {
  process.stderr.write(text.endsWith('\n') ? text : `${text}\n`);
}

export function printWarning(message: string): void {
  printAside(printable(`rekindle: warning: ${message}`));
}

/** Colours only for a terminal, and not where NO_COLOR asks for none (https://no-color.org). */
export function styleOf(stream: { readonly isTTY?: boolean }): Style {
  return stream.isTTY === true && terminalWishes().colour ? coloured : plain;
}

/** The command cannot be done as it was given. The message is complete: what was given, what is allowed, what to do next. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
