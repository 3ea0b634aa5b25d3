import { expect, it } from 'vitest';
import type { NodesRecovery } from '../../bench/measure-nodes.ts';
import { renderNodes } from '../../bench/render-nodes.ts';
import { renderHeading, sectionOf } from '../../bench/sections.ts';
import { readRepositoryFile } from '../architecture/source-file.ts';

const recovery = (count: number, awsReads: number): NodesRecovery => ({
  count,
  awsReads,
  waves: 1,
  seconds: 10,
  plainSeconds: 100,
  plainSample: 3,
  awsEffects: { SuspendProcesses: 3 },
  kubernetesReads: 1,
  kubernetesEffects: { 'patch nodes': count },
  runs: 1,
  events: 1,
  historyBytes: 1,
  workerBytes: 1,
  profile: new Map([['clearNodes', 10]]),
  used: { worker: 1, temporal: 1, controlPlane: 1, standIns: 1 },
});
const slug = 'node-replacement';

it('keeps the sizes of earlier runs in the table, in order, and replaces those that were measured again', () => {
  const first = renderNodes(slug, [recovery(500, 9), recovery(10, 5)], null);
  expect(first).toContain('| Dead nodes | 10 | 500 |\n|---|---:|---:|\n');
  const document = `# Benchmarks\n\n${first}\n## other\n\n| a | b |\n`;
  const second = renderNodes(slug, [recovery(100, 7), recovery(500, 8)], sectionOf(document, slug));
  expect(second).toContain('| Dead nodes | 10 | 100 | 500 |\n|---|---:|---:|---:|\n');
  expect(second).toContain('| AWS reads/writes | 5/3 | 7/3 | 8/3 |\n');
});

it('keeps nothing of a table with other rows', () => {
  const table = `## ${slug}\n\n| Dead nodes | 10 |\n|---|---:|\n| something else | 1 |\n`;
  expect(renderNodes(slug, [recovery(100, 7)], table)).toContain('| Dead nodes | 100 |\n');
});

it('keeps the sizes that docs/benchmarks.md has', () => {
  const published = sectionOf(readRepositoryFile('docs/benchmarks.md'), slug);
  expect(renderNodes(slug, [recovery(1, 7)], published)).toMatch(/\| Dead nodes \| 1 \| \d+ \|/);
});

it('states the command and the hardware, but no local path', () => {
  const [, , conditions] = renderHeading(slug, [slug, '--sandbox', '/var/tmp/mine', '--sizes', '10']);
  expect(conditions).toMatch(/^`npm run bench -- node-replacement --sandbox DIR --sizes 10` \(\d+ cores, \d+ GiB, /);
});
