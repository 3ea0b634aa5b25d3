import { cp, mkdir, mkdtemp, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

const here = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
let repository: string;
let madeOf: string;
let builder: {
  bundle(entries: Record<string, string>, folder: string): Promise<readonly string[]>;
  unchangedInputs(file: string): Record<string, string> | null;
};

/** A repository of two modules, with the builder of this one. */
beforeEach(async () => {
  repository = await mkdtemp(join(tmpdir(), 'rekindle-build-'));
  await mkdir(join(repository, 'bin'));
  await cp(here('bin/bundle.js'), join(repository, 'bin', 'bundle.js'));
  await writeFile(join(repository, 'package.json'), '{"type":"module"}');
  await symlink(here('node_modules'), join(repository, 'node_modules'));
  await writeFile(
    join(repository, 'main.ts'),
    "import { word } from './word.ts';\nexport const said: string = word;\n",
  );
  await writeFile(
    join(repository, 'word.ts'),
    "export const word = 'first';\nexport const address = import.meta.url;\n",
  );
  const program = pathToFileURL(join(repository, 'bin', 'bundle.js')).href;
  builder = await import(program);
  madeOf = join(repository, 'out', 'made-of.json');
});
afterEach(() => rm(repository, { recursive: true }));

const build = () => builder.bundle({ main: 'main.ts' }, join(repository, 'out'));

describe('what was built', () => {
  it('is kept while its sources stay as they are, and nothing that was not built is', async () => {
    expect(builder.unchangedInputs(madeOf)).toBeNull();
    await build();
    expect(Object.keys(builder.unchangedInputs(madeOf) ?? {})).toEqual([
      'word.ts',
      'main.ts',
      'node_modules/.package-lock.json',
    ]);
  });

  it.each([
    ['has other content', () => writeFile(join(repository, 'word.ts'), "export const word = 'second';\n")],
    ['came back from an older version', () => utimes(join(repository, 'word.ts'), 1, 1)],
    ['is gone', () => rm(join(repository, 'word.ts'))],
  ])('is made again when a source %s', async (_what, change) => {
    await build();
    await change();
    expect(builder.unchangedInputs(madeOf)).toBeNull();
  });

  it('is made again when a source changed while it was read', async () => {
    const later = Date.now() / 1000 + 60;
    await utimes(join(repository, 'word.ts'), later, later);
    await build();
    expect(builder.unchangedInputs(madeOf)).toBeNull();
  });

  it('uses the punycode package instead of the deprecated built-in module', async () => {
    await writeFile(join(repository, 'main.ts'), "export { toASCII } from 'tr46';\n");
    await build();
    const program = join(repository, 'out', 'main.js');
    expect(await readFile(program, 'utf8')).not.toMatch(/require\("(node:)?punycode"\)/);
    const { toASCII } = await import(pathToFileURL(program).href);
    expect(toASCII('bücher.example')).toBe('xn--bcher-kva.example');
  });

  it('has a module find its files from wherever it is installed', async () => {
    await writeFile(join(repository, 'main.ts'), "export { address } from './word.ts';\n");
    await build();
    await cp(join(repository, 'out'), join(repository, 'moved', 'out'), { recursive: true });
    const { address } = await import(pathToFileURL(join(repository, 'moved', 'out', 'main.js')).href);
    expect(address).toBe(pathToFileURL(join(repository, 'moved', 'word.ts')).href);
    expect(await readFile(join(repository, 'out', 'main.js'), 'utf8')).not.toContain(repository);
  });
});
