import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { readRepositoryFile, repositoryRoot } from '../../unit/architecture/source-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'rekindle-demo-'));
const env = { ...process.env, REKINDLE_SANDBOX_DIR: directory, NO_COLOR: '1' };
const npm = (...args) => promisify(execFile)('npm', args, { cwd: repositoryRoot, env });

afterAll(async () => {
  await npm('run', 'sandbox', '--', 'down');
  rmSync(directory, { recursive: true, force: true });
});

it('`npm run demo` restores the database, with the steps that the README shows', async () => {
  // The demo exits 1 unless every row is back.
  const { stdout } = await npm('run', 'demo');
  const plan = readRepositoryFile('README.md').split('```text')[1].split('```')[0];
  const titles = plan.match(/(?<=^ *\d+\. +)[A-Z].*?(?= {2}|$)/gm);
  expect(titles.length).toBeGreaterThan(2);
  for (const title of titles) expect(stdout).toContain(title);
});
