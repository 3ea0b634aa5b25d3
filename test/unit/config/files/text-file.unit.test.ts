import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { decodeText, readTextFile } from '../../../../config/files/text-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'text-file-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const text = 'role: on-call\r\nname: Jürgen 山田 🚒\r\n';
const utf16 = (content: string) => Buffer.from(content, 'utf16le');

describe('decodeText', () => {
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a BOM', Buffer.from(`\ufeff${text}`)],
    ['UTF-16LE with a BOM', utf16(`\ufeff${text}`)],
    ['UTF-16BE with a BOM', utf16(`\ufeff${text}`).swap16()],
    ['UTF-16LE without a BOM', utf16(text)],
    ['UTF-16BE without a BOM', utf16(text).swap16()],
  ])('reads %s', (_name, bytes) => {
    expect(decodeText(bytes, 'f')).toBe(text);
  });

  it.each([
    ['Latin-1', Buffer.from('a: 1\r\nb: Jürgen', 'latin1'), /not valid UTF-8 at line 2, column 5.*Latin-1.*iconv/],
    ['Latin-1 with CR line ends', Buffer.from('a\rb\rü', 'latin1'), /line 3, column 1/],
    ['invalid bytes after a real U+FFFD', Buffer.concat([Buffer.from('\ufffd\n'), Buffer.of(0xfc)]), /line 2/],
    ['truncated UTF-16', utf16(`\ufeff${text}`).subarray(0, -5), /not valid UTF-16LE at line 2/],
    ['a lone surrogate', utf16('\ufeffa\n\ud83d'), /not valid UTF-16LE at line 2/],
    ['UTF-16 appended to UTF-8', Buffer.concat([Buffer.from('a: 1\n'), utf16('b: 2')]), /NUL byte at line 2/],
    ['UTF-32', Buffer.from('fffe000061000000', 'hex'), /UTF-32/],
    ['zeros', Buffer.alloc(16), /not a text file/],
  ])('refuses %s', (_name, bytes, message) => {
    expect(() => decodeText(bytes, 'f')).toThrow(message);
  });

  it('accepts invalid UTF-8 in comments only', () => {
    const blankComments = (all: string) => all.replace(/#.*/g, (comment) => ' '.repeat(comment.length));
    expect(decodeText(Buffer.from('# für\na: 1', 'latin1'), 'f', { blankComments })).toMatch(/\na: 1$/);
    expect(() => decodeText(Buffer.from('# für\na: ü', 'latin1'), 'f', { blankComments })).toThrow('line 2');
  });
});

describe('readTextFile', () => {
  it('follows a symbolic link', () => {
    symlinkSync(write('target', text), join(folder, 'link'));
    expect(readTextFile(join(folder, 'link'))).toBe(text);
  });

  it('returns the content of a pipe, also the second time', () => {
    const pipe = join(folder, 'pipe');
    execFileSync('mkfifo', [pipe]);
    spawn('cp', [write('piped', text), pipe]);
    expect([readTextFile(pipe), readTextFile(pipe)]).toEqual([text, text]);
  });

  it('accepts a file at the limit and refuses one byte more', () => {
    expect(readTextFile(write('five', '12345'), { maxBytes: 5 })).toBe('12345');
    expect(() => readTextFile(write('six', '123456'), { maxBytes: 5 })).toThrow('6 bytes exceed the limit of 5 bytes');
  });

  it('refuses a huge file by its size and an endless device at the limit', () => {
    truncateSync(write('huge', ''), 5e9);
    expect(() => readTextFile(join(folder, 'huge'))).toThrow('5000000000 bytes exceed the limit of 1 MiB');
    expect(() => readTextFile('/dev/zero')).toThrow('exceeds the limit of 1 MiB');
  });

  it('names a directory, a missing file and a link loop', () => {
    symlinkSync('loop', join(folder, 'loop'));
    expect(() => readTextFile(folder)).toThrow('is a directory');
    expect(() => readTextFile(join(folder, 'missing'))).toThrow('no such file');
    expect(() => readTextFile(join(folder, 'loop'))).toThrow('form a loop');
  });
});
