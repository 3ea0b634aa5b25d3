/** Each JSON file is the `-o json` output of a run in the sandbox, and its text file is what a terminal shows of it. `vitest -u` rewrites those. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { plain } from '../../../../../client/cli/render/format.ts';
import { renderBriefPlan } from '../../../../../client/cli/render/plan.ts';
import { renderBriefProgress } from '../../../../../client/cli/render/progress.ts';
import { renderFixes, renderLosses } from '../../../../../client/cli/render/readiness-answer.ts';
import { wrapLines } from '../../../../../client/cli/render/wrap.ts';

const width = 80;
const names = readdirSync(new URL('.', import.meta.url)).flatMap((file) => /^(.+)\.json$/.exec(file)?.[1] ?? []);

function render(name) {
  const run = JSON.parse(readFileSync(new URL(`${name}.json`, import.meta.url), 'utf8'));
  if (name === 'readiness') return [wrapLines([...renderLosses(run, plain), ...renderFixes(run, plain)], width)];
  const ended = renderBriefProgress(run, 0, plain, width);
  return run.plan ? [renderBriefPlan(run.plan, plain, run, width), ended] : [ended];
}

it.each(names)('%s fits the terminal, except for commands', async (name) => {
  const parts = render(name);
  await expect(`${parts.map((lines) => lines.join('\n')).join('\n\n')}\n`).toMatchFileSnapshot(`${name}.txt`);
  expect(
    parts.flat().filter((line) => line.length > width && !/^ *(\w+: )?`?(rekindle|kubectl|velero|aws) /.test(line)),
  ).toEqual([]);
});

it.each(['pvc', 'pvc-rollback', 'namespace', 'nodes'])(
  '%s has a plan of at most 14 lines, and a result of 6',
  (name) => {
    const [plan, ended] = render(name);
    expect(plan.length).toBeLessThanOrEqual(14);
    expect(ended.slice(ended.indexOf('') + 1).length).toBeLessThanOrEqual(6);
  },
);
