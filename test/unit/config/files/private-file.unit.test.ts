import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { PrivateFileError, readPrivateFile } from '../../../../config/files/private-file.ts';
import { type ConfigWarning, redirectWarnings } from '../../../../config/warnings.ts';

let warnings: ConfigWarning[];
let restoreWarnings: () => void;
let folder: string;
let file: string;
beforeEach(() => {
  warnings = [];
  restoreWarnings = redirectWarnings((warning) => warnings.push(warning));
  folder = mkdtempSync(join(tmpdir(), 'rekindle-private-'));
  file = join(folder, 'token');
  writeFileSync(file, 'sesame\n', { mode: 0o600 });
});
afterEach(() => {
  restoreWarnings();
  rmSync(folder, { recursive: true });
});

/** The layout of a Secret volume and of the secrets-store CSI driver. */
function mountSecret(mode: number): string {
  const version = '..2026_01_02_03_04_05.678';
  mkdirSync(join(folder, version), { mode: 0o755 });
  writeFileSync(join(folder, version, 'key'), 'sesame');
  chmodSync(join(folder, version, 'key'), mode);
  symlinkSync(version, join(folder, '..data'));
  symlinkSync('..data/key', join(folder, 'key'));
  chmodSync(folder, 0o3777);
  return join(folder, 'key');
}

describe('the file of a secret', () => {
  it('is read whole', () => {
    expect(readPrivateFile(file)).toBe('sesame\n');
  });

  it.each([0o400, 0o600, 0o700])('may be reached by its owner (mode %o)', (mode) => {
    chmodSync(file, mode);
    expect(readPrivateFile(file)).toBe('sesame\n');
    expect(warnings).toEqual([]);
  });

  it.each([0o640, 0o604, 0o644])('gets one warning when others can read it (mode %o)', (mode) => {
    chmodSync(file, mode);
    expect([readPrivateFile(file), readPrivateFile(file)]).toEqual(['sesame\n', 'sesame\n']);
    expect(warnings).toEqual([
      { file, problem: expect.stringContaining(`0${mode.toString(8)}`), fix: `Run: chmod 600 ${file}` },
    ]);
  });

  it.each([0o620, 0o602, 0o664, 0o777])('is refused when others can modify it (mode %o)', (mode) => {
    chmodSync(file, mode);
    expect(() => readPrivateFile(file)).toThrow(
      `0${mode.toString(8)}, so other users can modify it: chmod 600 ${file}`,
    );
  });

  it.each([
    [0o400, 0],
    [0o440, 0],
    [0o644, 1],
  ])('is read from a Kubernetes volume, without advice to chmod (mode %o)', (mode, count) => {
    expect(readPrivateFile(mountSecret(mode))).toBe('sesame');
    expect(warnings).toHaveLength(count);
    expect(JSON.stringify(warnings)).not.toContain('chmod');
  });

  it('is refused in a Kubernetes volume when others can modify it', () => {
    expect(() => readPrivateFile(mountSecret(0o666))).toThrow('defaultMode');
  });

  it.runIf(process.getuid?.() === 0)('of another owner may be shared through its group without a warning', () => {
    chownSync(file, 65534, 0);
    chmodSync(file, 0o440);
    expect(readPrivateFile(file)).toBe('sesame\n');
    expect(warnings).toEqual([]);
    chmodSync(file, 0o460);
    expect(() => readPrivateFile(file)).toThrow(PrivateFileError);
  });

  it.each(['utf8', 'utf16le'] as const)('is decoded from %s with a BOM', (encoding) => {
    writeFileSync(file, '\ufeffsésame', encoding);
    expect(readPrivateFile(file)).toBe('sésame');
  });

  it('is refused in Latin-1, without being quoted', () => {
    writeFileSync(file, 'sésame', 'latin1');
    expect(() => readPrivateFile(file)).toThrow(PrivateFileError);
    expect(() => readPrivateFile(file)).toThrow(/^(?!.*same).*not valid UTF-8/);
  });

  it('is refused where anybody could put another file in its place, there or where it is linked from', () => {
    const open = join(folder, 'open');
    const link = join(open, 'link');
    mkdirSync(open);
    symlinkSync(file, link);
    expect(readPrivateFile(link)).toBe('sesame\n');
    chmodSync(open, 0o777);
    expect(() => readPrivateFile(link)).toThrow(`the mode of ${open} is 0777: chmod o-w ${open}`);
    chmodSync(open, 0o1777);
    expect(readPrivateFile(link)).toBe('sesame\n');
    chmodSync(folder, 0o777);
    expect(() => readPrivateFile(link)).toThrow(`the mode of ${folder} is 0777`);
  });

  it('is refused when it is none, a folder, or too large for a secret, and never quoted', () => {
    expect(() => readPrivateFile(join(folder, 'none'))).toThrow('none: cannot be read (ENOENT)');
    expect(() => readPrivateFile(folder)).toThrow('not a regular file');
    writeFileSync(file, 'x'.repeat(1024 * 1024));
    expect(readPrivateFile(file)).toHaveLength(1024 * 1024);
    writeFileSync(file, 'x'.repeat(1024 * 1024 + 1));
    expect(() => readPrivateFile(file)).toThrow('1048577 bytes exceed the limit of 1 MiB');
  });
});
