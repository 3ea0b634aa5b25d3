import { expect, it } from 'vitest';
import { waits } from '../../../contracts/waits.ts';
import { readRepositoryFile, repositoryPaths } from '../architecture/source-file.ts';

const rows = [...readRepositoryFile('docs/waits.md').matchAll(/^\| `([a-z0-9-]+)` \|(.*)\|$/gm)].map(
  ([, name, cells]) => [name, ...cells.split('|').map((cell) => cell.trim())],
);

it('the manual has a row for each wait', () => {
  expect(rows.map(([name]) => name)).toEqual(Object.keys(waits));
});

it.each(rows)('the row of %s has its signs of progress and of being stuck', (name, subject, progress, stuck) => {
  expect([subject, progress, stuck]).toEqual(Array(3).fill(expect.stringMatching(/\w/)));
  expect(/no change|no pod is created/i.test(stuck) || !waits[name].whenStill).toBe(true);
  expect(/outage/i.test(stuck)).toBe(waits[name].reportsOutage === true);
});

it('an activity uses each wait', () => {
  const sources = repositoryPaths()
    .filter((path) => /^activities\/.*\.ts$/.test(path))
    .map(readRepositoryFile)
    .join();
  expect(Object.keys(waits).filter((name) => !sources.includes(`'${name}',`))).toEqual([]);
});
