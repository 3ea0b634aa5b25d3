import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { readRepositoryFile, repositoryRoot } from '../../unit/architecture/source-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'rekindle-demo-'));
const env = { ...process.env, REKINDLE_SANDBOX_DIR: directory, NO_COLOR: '1' };
const run = (program, ...args) => promisify(execFile)(program, args, { cwd: repositoryRoot, env });
const npm = (...args) => run('npm', ...args);

afterAll(async () => {
  await npm('run', 'sandbox', '--', 'down');
  rmSync(directory, { recursive: true, force: true });
});

it('`npm run demo` restores the database, and a dry run prints the steps that the README shows', async () => {
  expect((await npm('run', 'demo')).stdout).toContain('all rows restored');

  await npm('run', 'sandbox', '--', 'break', 'volume-deleted');
  const input = '{namespace: production, pvc: data-db-0}';
  const start = ['start', 'volume-rebind', '-c', 'prod', '-i', input, '--dry-run', '--wait'];
  const { stdout } = await run(
    process.execPath,
    '--',
    'bin/rekindle.js',
    '--env-file',
    join(directory, 'env'),
    ...start,
  );
  const excerpt = readRepositoryFile('README.md').split('```text')[1].split('```')[0];
  const rows = excerpt.split('\n').filter((line) => line.includes('  '));
  expect(rows.length).toBeGreaterThan(2);
  const squeeze = (text) => text.replace(/ +/g, ' ');
  for (const row of rows) expect(squeeze(stdout)).toContain(squeeze(row));
  expect(stdout).toMatch(/data loss: \d/);
});
