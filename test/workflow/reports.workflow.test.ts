import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, inject, it, vi } from 'vitest';
import { elementsOf } from '../unit/client/reports/html/structure.ts';
import { CliWorld } from './cli/cli-world.ts';

const address = inject('temporalAddress');
let world: CliWorld;
let folder: string;

// Each command is a process of its own.
vi.setConfig({ testTimeout: 150_000 });

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'rekindle-reports-'));
  world = await CliWorld.open(address, `reports-${randomBytes(3).toString('hex')}`);
});
afterEach(async () => {
  await world?.close();
  await rm(folder, { recursive: true });
});

it('writes a recovery as a page, and an index that links it and replaces nothing that is not ours', async () => {
  await world.startWorker();
  const { runId } = JSON.parse((await world.start('--reason', '<b>disk</b> gone', '--wait', '-o', 'json')).stdout);
  const file = join(folder, 'report.html');
  expect(await world.rekindle('report', world.workflowId, '--output', file)).toMatchObject({ code: 0, stdout: '' });
  const page = await readFile(file, 'utf8');
  expect(elementsOf(page).filter(({ name }) => name === 'b')).toEqual([]);
  expect(page).toContain('&lt;b&gt;disk&lt;/b&gt; gone');

  const index = () => world.rekindle('report', 'index', '--cluster', world.cluster, '--output', join(folder, 'all'));
  // Temporal lists a run a moment after it ended.
  await expect
    .poll(async () => ((await index()).code === 0 ? readdir(join(folder, 'all')) : []))
    .toContain(`${runId}.html`);
  const listed = await readFile(join(folder, 'all', 'index.html'), 'utf8');
  elementsOf(listed);
  expect(listed).toContain(`href="${runId}.html"`);

  await writeFile(join(folder, 'all', 'index.html'), '<h1>a web site</h1>');
  expect(await index()).toMatchObject({ code: 1, stderr: expect.stringContaining('was not written by Rekindle') });
});

it('prints a finished run exactly as it was saved, without a worker and without access to the bucket', async () => {
  await world.startWorker();
  const { report } = JSON.parse((await world.start('--wait', '-o', 'json')).stdout);
  await world.stopWorker();
  const [saved] = world.ladder.reports;
  expect(report).toEqual(JSON.parse(saved?.json ?? ''));
  const json = await world.rekindle('report', world.workflowId, '-o', 'json');
  expect([json.code, json.stderr, JSON.parse(json.stdout)]).toEqual([0, '', report]);
  expect((await world.rekindle('report', world.workflowId)).stdout.trimEnd()).toBe(saved?.markdown.trimEnd());
  const shown = await world.rekindle('show', world.workflowId, '-o', 'json');
  expect(JSON.parse(shown.stdout)).toMatchObject({ status: 'completed', plan: report.plan, result: report.result });
  expect(await world.rekindle('watch', world.workflowId)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Report saved'),
  });
});
