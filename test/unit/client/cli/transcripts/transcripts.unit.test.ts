/** Each JSON file is the `-o json` output of a run in the sandbox, and its text file is what a terminal shows of it. `vitest -u` rewrites those. */

import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { plain } from '../../../../../client/cli/render/format.ts';
import { renderBriefPlan, renderPlan } from '../../../../../client/cli/render/plan.ts';
import { renderBriefProgress } from '../../../../../client/cli/render/progress.ts';
import { renderFixes, renderLosses, renderVerdict } from '../../../../../client/cli/render/readiness-answer.ts';
import { wrapLines } from '../../../../../client/cli/render/wrap.ts';
import { takeOverPlan } from '../../../../../workflows/engine/checkpoints/take-over.ts';

const width = 80;
const names = readdirSync(new URL('.', import.meta.url)).flatMap((file) => /^(.+)\.json$/.exec(file)?.[1] ?? []);

const readRun = (name) => JSON.parse(readFileSync(new URL(`${name}.json`, import.meta.url), 'utf8'));
const toText = (parts) => `${parts.map((lines) => lines.join('\n')).join('\n\n')}\n`;

function render(name) {
  const run = readRun(name);
  if (name === 'readiness')
    return [wrapLines([...renderVerdict(run, plain), ...renderLosses(run, plain), ...renderFixes(run, plain)], width)];
  const ended = renderBriefProgress(run, 0, plain, width);
  // A backup or a check does not ask, so its plan is not shown.
  const asks = run.plan && !['check', 'cluster-backup', 'etcd-backup', 'drill', 'restore-test'].includes(name);
  return asks ? [renderBriefPlan(run.plan, plain, run, width), ended] : [ended];
}

it.each(names)('%s fits the terminal, except for commands', async (name) => {
  const parts = render(name);
  await expect(toText(parts)).toMatchFileSnapshot(`${name}.txt`);
  expect(
    parts.flat().filter((line) => line.length > width && !/^ *(\w+: )?`?(rekindle|kubectl|velero|aws) /.test(line)),
  ).toEqual([]);
});

const ordinary = [
  'pvc',
  'pvc-rollback',
  'namespace',
  'namespace-rollback',
  'nodes',
  'zone',
  'etcd',
  'cluster',
  'failover',
  'config-restore',
];

it.each(ordinary)('%s has a plan of at most 14 lines, also in a dry run, and a result of 6', (name) => {
  const [plan, ended] = render(name);
  const dryRun = { ...readRun(name), steps: [], evidence: [], result: { status: 'planned' } };
  expect(plan.length).toBeLessThanOrEqual(14);
  expect(renderBriefProgress(dryRun, 0, plain, width)).toEqual([...plan, 'planned: Nothing was changed.']);
  // The evacuation has a note on the writes that it has lost.
  expect(ended.slice(ended.indexOf('') + 1).length).toBeLessThanOrEqual(name === 'zone' ? 8 : 6);
});

it.each(ordinary)('the full plan of %s has everything that the brief one omits', (name) => {
  const { plan } = readRun(name);
  const text = renderPlan(plan, plain).join('\n');
  for (const line of [plan.summary, ...plan.warnings, ...(plan.recoveryPoint.losses ?? [])])
    expect(text).toContain(line);
});

it.each(ordinary)('a take-over of %s shows that it is one, with all its warnings', (name) => {
  const lost = { recoveryId: 'lost', checkpointId: 'checkpoint', savedAt: '2026-03-14T09:30:00Z' };
  const plan = takeOverPlan(lost, { plan: readRun(name).plan, effectsOf: 'lost' }, { through: 1, undoing: false });
  const text = renderBriefPlan(plan, plain, {}, 10_000).join('\n');
  for (const line of ['Take over lost run', ...plan.warnings]) expect(text).toContain(line);
});

const scenarioPages = readdirSync('docs/scenarios').flatMap((file) =>
  file === 'README.md' ? [] : `docs/scenarios/${file}`,
);

it.each(['README.md', 'docs/tutorial.md', ...scenarioPages])('%s shows the current output', async (page) => {
  const block = /(<!-- transcript: ([\w-]+) -->\n```text\n).*?^```$/gms;
  const text = readFileSync(page, 'utf8');
  expect(text).toMatch(block);
  const current = text.replaceAll(block, (_all, head, name) => `${head}${toText(render(name))}\`\`\``);
  await expect(current).toMatchFileSnapshot(resolve(page));
});
