import { execFile } from 'node:child_process';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import { z } from 'zod';
import { scenarios } from '../../../workflows/scenarios/index.ts';
import { findBrokenLinks } from '../../unit/docs/broken-links.ts';
import { installPacked } from '../../worlds/packed-package.ts';
import { CliWorld } from '../cli/cli-world.ts';

const run = promisify(execFile);
const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));
let folder: string;
let installed: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rekindle-packed-'));
  installed = await installPacked(folder);
}, 300_000); // packing builds everything
afterAll(() => rm(folder, { recursive: true, force: true }));

const rekindle = (...args: string[]) =>
  run(process.execPath, [join(installed, 'bin', 'rekindle.js'), ...args], { cwd: folder });

/** Rejects with the compiler's messages. */
async function compile(...files: string[]): Promise<void> {
  const strict = ['--strict', '--noEmit', '--skipLibCheck', 'false', '--types', ''];
  const compiler = here('../../../node_modules/typescript/bin/tsc');
  const args = [compiler, ...strict, '--module', 'nodenext', '--target', 'es2023', ...files];
  await run(process.execPath, args, { cwd: folder }).catch(({ stdout }) => Promise.reject(new Error(stdout)));
}

async function readShipped(pattern: RegExp): Promise<(readonly [path: string, text: string])[]> {
  const files = await readdir(installed, { recursive: true });
  const own = files.filter((file) => pattern.test(file) && !file.startsWith('node_modules'));
  return Promise.all(own.map(async (file) => [file, await readFile(join(installed, file), 'utf8')] as const));
}

describe('the package, in a folder that has nothing else', () => {
  it('holds no source, and says what was joined into it', async () => {
    const files = await readdir(installed, { recursive: true });
    expect(files.filter((file) => /\.ts$/.test(file) && !file.endsWith('.d.ts'))).toEqual([]);
    expect(files).toContain(join('dist', 'bom.json'));
  });

  it('has no dead link in its docs. Add the target to `files` of package.json, or name a module without a link', async () => {
    const pages = await readShipped(/\.md$/);
    expect(pages.map(([path]) => path)).toEqual(expect.arrayContaining(['README.md', join('docs', 'cli.md')]));
    const dead = pages.flatMap(([path, text]) =>
      findBrokenLinks(installed, path, text).map((link) => `${path}: ${link}`),
    );
    expect(dead).toEqual([]);
  });

  it('never advises a script of the checkout', async () => {
    const programs = await readShipped(/^dist.*\.js$/);
    expect(programs.length).toBeGreaterThan(2);
    const advising = programs.filter(([, text]) => /npm run (sandbox|demo)/.test(text.replaceAll('\\\n', '')));
    expect(advising.map(([path]) => path)).toEqual([]);
  });

  it('can be loaded with require', async () => {
    const program = "require('rekindle/client').connect().catch(({ message }) => console.log(message))";
    const env = { ...process.env, REKINDLE_CONFIG: 'missing.yaml' };
    const { stdout } = await run(process.execPath, ['--eval', program], { cwd: folder, env });
    expect(stdout).toContain('missing.yaml');
  });

  it('has types that accept every field of every scenario, and reject a misspelt one', async () => {
    const calls = scenarios.map(({ slug, schema }) => {
      const fields = Object.keys(z.toJSONSchema(schema, { io: 'input' }).properties ?? {});
      return `rekindle.start('${slug}', { ${fields.map((field) => `${field}: value`).join(', ')} });`;
    });
    const program = await readFile(here('./start-inputs.mts'), 'utf8');
    await writeFile(join(folder, 'inputs.mts'), [program, 'declare const value: never;', ...calls].join('\n'));
    await expect(compile('inputs.mts')).resolves.toBeUndefined();
  });

  it('lists its commands, and checks an inventory', async () => {
    expect((await rekindle('--help')).stdout).toMatch(/^ +start +Start a recovery/m);
    const example = join(installed, 'config', 'rekindle.example.yaml');
    expect((await rekindle('config', 'check', example)).stdout).toContain('valid');
  });

  it('lets a program start, approve and watch a recovery, with types', async () => {
    await cp(here('./recovers-by-program.mts'), join(folder, 'recovers.mts'));
    await compile('recovers.mts');
    const world = await CliWorld.open(inject('temporalAddress'));
    try {
      await world.startWorker();
      const env = { ...process.env, ...world.environment };
      const tsx = here('../../../node_modules/tsx/dist/cli.mjs');
      const args = [tsx, join(folder, 'recovers.mts'), world.cluster, world.namespace];
      const { stdout } = await run(process.execPath, args, { cwd: folder, env });
      expect(JSON.parse(stdout)).toMatchObject({ result: { status: 'recovered' }, approvedBy: 'tool@example.com' });
    } finally {
      await world.close();
    }
  });
});
