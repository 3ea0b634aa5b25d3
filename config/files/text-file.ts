/**
 * Reads files that users write: text, YAML, JSON and secrets. Every reader bounds time and memory, and reports the
 * position of an error.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, existsSync, fstatSync, openSync, readSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { ConfigError } from '../config-error.ts';

/** A file cannot be read as text. The message names the cause and the fix and never quotes the content, which may be a secret. */
export class TextFileError extends ConfigError {
  /** The message without the file name. */
  readonly reason: string;
  /** The system's error code, such as ENOENT; null if the content is at fault. */
  readonly code: string | null;

  constructor(file: string, reason: string, code: string | null = null) {
    super(file, reason);
    this.reason = reason;
    this.code = code;
  }
}

export interface DecodeOptions {
  /**
   * Replaces the comments of the file's format with spaces. Invalid UTF-8 in a comment changes no value, so it is accepted.
   */
  readonly blankComments?: (text: string) => string;
}

export interface ReadOptions extends DecodeOptions {
  /** Default: 1 MiB. */
  readonly maxBytes?: number;
}

/** For formats in which a line that starts with `#` is a comment. */
export function blankCommentLines(text: string): string {
  return text.replaceAll(/^[ \t]*#.*/gm, (comment) => ' '.repeat(comment.length));
}

export const mebibyte = 1024 * 1024;

/** Reads and decodes a file that a user wrote. See `readBytes` and `decodeText`. Throws TextFileError. */
export function readTextFile(file: string, options: ReadOptions = {}): string {
  return decodeText(readBytes(file, options.maxBytes), file, options);
}

/** A pipe can be read only once, but a command may load its inventory several times. */
const pipeContents = new Map<string, Buffer>();

/** Reads a file, a symlink's target, a pipe or a device, and stops at `maxBytes`. Throws TextFileError. */
export function readBytes(file: string, maxBytes: number = mebibyte): Buffer {
  const piped = pipeContents.get(file);
  if (piped !== undefined) return piped;
  let descriptor: number;
  try {
    descriptor = openSync(file, 'r');
  } catch (cause) {
    // Standard input may be a socket, which Linux cannot open by name.
    if (file !== '/dev/stdin' || errorCode(cause) !== 'ENXIO') throw unreadable(file, cause);
    descriptor = 0;
  }
  try {
    const bytes = readDescriptor(descriptor, file, maxBytes);
    const stats = fstatSync(descriptor);
    if (stats.isFIFO() || stats.isSocket()) pipeContents.set(file, bytes);
    return bytes;
  } finally {
    if (descriptor !== 0) closeSync(descriptor);
  }
}

/** Reads an open descriptor (0 for standard input) to its end, and stops at `maxBytes`. `name` is for errors. Throws TextFileError. */
export function readDescriptor(descriptor: number, name: string, maxBytes: number = mebibyte): Buffer {
  const stats = fstatSync(descriptor);
  const limit = `the limit of ${formatSize(maxBytes)}. Check that this is the right file.`;
  if (stats.isDirectory())
    throw new TextFileError(name, 'cannot be read (EISDIR): it is a directory, not a file.', 'EISDIR');
  if (stats.size > maxBytes) throw new TextFileError(name, `is too large: ${stats.size} bytes exceed ${limit}`);
  // The size of a pipe, a device or a file that still grows is known only at its end.
  const chunks: Buffer[] = [];
  const chunk = Buffer.alloc(64 * 1024);
  for (let total = 0; total <= maxBytes; ) {
    const length = readChunk(descriptor, name, chunk);
    if (length === 0) return Buffer.concat(chunks);
    chunks.push(Buffer.from(chunk.subarray(0, length)));
    total += length;
  }
  throw new TextFileError(name, `is too large: it exceeds ${limit}`);
}

function readChunk(descriptor: number, name: string, chunk: Buffer): number {
  for (;;) {
    try {
      return readSync(descriptor, chunk);
    } catch (cause) {
      if (errorCode(cause) !== 'EAGAIN') throw unreadable(name, cause);
      // An inherited descriptor may be non-blocking; its writer has not sent more yet.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
  }
}

const systemReasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file (ENOENT).',
  EACCES: 'cannot be read (EACCES): permission denied. Check the owner and mode of the file and its directories.',
  ENOTDIR: 'cannot be read (ENOTDIR): a part of the path is not a directory.',
  ELOOP: 'cannot be read (ELOOP): its symbolic links form a loop.',
};

function unreadable(file: string, cause: unknown): TextFileError {
  const code = errorCode(cause);
  return new TextFileError(file, systemReasons[code] ?? `cannot be read (${code}).`, code);
}

function errorCode(cause: unknown): string {
  return (cause as NodeJS.ErrnoException).code ?? 'unknown reason';
}

/** `4 MiB`, `64 KiB` or `100 bytes`. */
export function formatSize(bytes: number): string {
  if (bytes % mebibyte === 0) return `${bytes / mebibyte} MiB`;
  return bytes % 1024 === 0 ? `${bytes / 1024} KiB` : `${bytes} bytes`;
}

export type Encoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE' | 'UTF-32';

/** By the byte order mark (BOM). Without one, by the NUL bytes of an ASCII first character, as YAML 1.2 section 5.2 specifies. */
export function detectEncoding(bytes: Uint8Array): Encoding {
  const start = Buffer.from(bytes.subarray(0, 4)).toString('hex');
  if (/^(fffe0000|0000feff|(?!00)..000000|000000(?!00)..)/.test(start)) return 'UTF-32';
  if (/^(fffe|(?!00)[0-7].00)/.test(start)) return 'UTF-16LE';
  return /^(feff|00(?!00)[0-7].)/.test(start) ? 'UTF-16BE' : 'UTF-8';
}

/**
 * Decodes UTF-8 or UTF-16 and removes the BOM; line ends stay as they are. Anything else is refused with its line: Latin-1,
 * Windows-1251 and Shift JIS cannot be told apart, and a guess would garble names. `name` is for errors. Throws TextFileError.
 */
export function decodeText(bytes: Uint8Array, name: string, options: DecodeOptions = {}): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const encoding = detectEncoding(buffer);
  if (encoding === 'UTF-32') throw new TextFileError(name, 'is UTF-32 or binary data. Save it as UTF-8.');
  const text = encoding === 'UTF-8' ? buffer.toString('utf8') : decodeUtf16(buffer, name, encoding);
  const nul = text.indexOf('\0');
  if (nul !== -1) {
    throw new TextFileError(
      name,
      `is not a text file: it has a NUL byte at ${formatPosition(text, nul)}. ` +
        'It is binary, or mixes UTF-8 with UTF-16. Save it as UTF-8.',
    );
  }
  if (encoding === 'UTF-8' && !isUtf8(buffer)) refuseInvalidUtf8(buffer, name, options);
  return text.replace(/^\ufeff+/, '');
}

function decodeUtf16(bytes: Buffer, name: string, encoding: 'UTF-16LE' | 'UTF-16BE'): string {
  const units = Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2)));
  const text = (encoding === 'UTF-16BE' ? units.swap16() : units).toString('utf16le');
  const invalid = units.length < bytes.length ? text.length : text.search(/\p{Surrogate}/u);
  if (invalid === -1) return text;
  throw new TextFileError(
    name,
    `starts as ${encoding} but is not valid ${encoding} at ${formatPosition(text, invalid)}. ` +
      'It is truncated, or mixes encodings. Save it as UTF-8.',
  );
}

function refuseInvalidUtf8(bytes: Buffer, name: string, { blankComments }: DecodeOptions): void {
  // Decoding marks invalid bytes with U+FFFD, so a U+FFFD that is really in the file is masked first.
  const text = Buffer.from(bytes.toString('latin1').replaceAll('\xef\xbf\xbd', '?'), 'latin1').toString('utf8');
  const invalid = (blankComments?.(text) ?? text).indexOf('\ufffd');
  if (invalid === -1) return;
  throw new TextFileError(
    name,
    `is not valid UTF-8 at ${formatPosition(text, invalid)}; the encoding may be Latin-1 or Windows-1252. ` +
      'Save it as UTF-8, or convert it with `iconv -f WINDOWS-1252 -t UTF-8`.',
  );
}

/** Line and column of an offset, both from 1. LF, CRLF and CR each end a line. */
export function findPosition(text: string, offset: number): { line: number; column: number } {
  let line = 1;
  let lineStart = 0;
  for (let index = 0; index < offset; index += 1) {
    if (text[index] !== '\n' && (text[index] !== '\r' || text[index + 1] === '\n')) continue;
    line += 1;
    lineStart = index + 1;
  }
  return { line, column: offset - lineStart + 1 };
}

/** `line 3, column 7`. */
export function formatPosition(text: string, offset: number): string {
  const { line, column } = findPosition(text, offset);
  return `line ${line}, column ${column}`;
}

const homePrefix = /^(?:~|\$HOME|\$\{HOME\})(?=\/|$)/;
/** What only a shell expands: `~jo`, `${NAME}`, `$(command)`, and `$NAME` or `%NAME%` at the start of a path segment. */
const shellSyntax = /^~[^/]+|\$\{[^}/]*\}?|\$\([^)/]*\)?|(?<=^|\/)(?:\$[A-Za-z_]\w*|%[A-Za-z_]\w*%)/;

/** Replaces a leading `~`, `$HOME` or `${HOME}` with the home directory. */
export function expandHome(path: string, variables: NodeJS.ProcessEnv = process.env): string {
  const prefix = homePrefix.exec(path)?.[0];
  return prefix === undefined ? path : join(variables.HOME?.trim() || homedir(), path.slice(prefix.length));
}

/**
 * A path that a user wrote where no shell expanded it. The home directory is expanded; other shell syntax is refused, unless a file
 * or directory below `folder` really has that name. `source` names the field, variable or flag in the ConfigError.
 */
export function expandPath(
  path: string,
  source: string,
  variables: NodeJS.ProcessEnv = process.env,
  folder = '.',
): string {
  const expanded = expandHome(path, variables);
  const found = shellSyntax.exec(expanded);
  if (found === null) return expanded;
  const segmentEnd = expanded.indexOf('/', found.index);
  if (existsSync(resolve(folder, segmentEnd === -1 ? expanded : expanded.slice(0, segmentEnd)))) return expanded;
  throw new ConfigError(
    source,
    `the path ${path.slice(0, 200)} contains ${found[0].slice(0, 100)}, which is not expanded. Write the path out; only a leading ~ or $HOME is expanded.`,
  );
}

/** The directory at which the relative paths in `file` start. A pipe (`<(...)`, `/dev/stdin`) has none, so it is the working directory. */
export function baseFolder(file: string): string {
  return /^\/(dev\/(stdin|fd\/\d+)|proc\/self\/fd\/\d+)$/.test(file) ? resolve() : dirname(resolve(file));
}
