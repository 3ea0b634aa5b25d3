import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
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

it('`npm run demo` restores the database and protects the cluster, and the README’s command plans what the README shows', async () => {
  const demo = (await npm('run', 'demo')).stdout;
  expect(demo.split('\n').slice(-12).join('\n')).toContain('all rows restored');
  const report = await run('sh', '-c', /^full report +(.+)/m.exec(demo)[1]);
  expect(report.stdout).toContain('# volume-rebind');

  const link = new URL(/http:\S+\/login\/link\S+/.exec(demo)[0]);
  const cookie = (await fetch(link, { redirect: 'manual' })).headers.get('set-cookie').split(';')[0];
  const open = async (path) => (await fetch(new URL(path, link), { headers: { cookie } })).text();
  expect(demo).toContain('prod: ready');
  await expect.poll(() => open('/'), { timeout: 180_000, interval: 2_000 }).toContain('Readiness score: 100 of 100');
  expect(await open('/history?result=recovered&from=2020-01-01')).toContain('volume-rebind: ');
  const points = '/restore-points?namespace=production&pvc=data-db-0';
  await expect.poll(() => open(points), { interval: 2_000 }).toMatch(/Verified 20.*name="input.snapshotId"/s);
  for (const file of ['state.json', 'logs/rekindle-console.log'])
    expect(readFileSync(join(directory, file), 'utf8')).not.toContain(link.searchParams.get('code'));

  await npm('run', 'sandbox', '--', 'break', 'volume-deleted');
  const readme = readRepositoryFile('README.md');
  const transcript = readme.split('```text')[1].split('```')[0];
  const command = /`rekindle (recover .+?) -n \w+`.*`(-n \w+)`/.exec(readme).slice(1).join(' ');
  const launcher = `'${process.execPath}' -- bin/rekindle.js --env-file '${join(directory, 'env')}'`;
  const { stdout } = await run('sh', '-c', `${launcher} ${command} --dry-run`);
  expect(stdout).toContain(/Action +(.+? snap-)/.exec(transcript)[1]);
  expect(stdout).toMatch(/Data loss +\d/);

  await npm('run', 'sandbox', '--', 'down');
  await expect(fetch(link)).rejects.toThrow();
});
