import { expect, it } from 'vitest';
import { slugs } from '../../../contracts/catalogue.ts';
import { filesWithLongTests, longFiles } from '../../matrix/long-files.ts';
import { readRepositoryFile, repositoryPaths } from './source-file.ts';

const paths = repositoryPaths();
const inEveryRun = paths.filter((path) => path.endsWith('.test.ts') && !(path in longFiles));

it.each(Object.entries(longFiles))('%s exists, and `npm test` runs what holds its subject', (file, heldBy) => {
  expect(paths).toContain(file);
  expect(inEveryRun.some((path) => path.startsWith(heldBy))).toBe(true);
});

it('`npm run matrix` runs every file in which `npm test` skips a test', () => {
  const skipping = inEveryRun.filter((path) => /\btags: \[?'matrix'/.test(readRepositoryFile(path)));
  expect(skipping.sort()).toEqual(Object.keys(filesWithLongTests).sort());
});

it.each(Object.entries(filesWithLongTests))(
  '`npm test` runs what holds the subjects that it skips in %s',
  (_file, heldBy) => {
    expect(heldBy).not.toEqual([]);
    expect(inEveryRun).toEqual(expect.arrayContaining([...heldBy]));
  },
);

it.each(slugs)('`npm test` runs %s on real parts', (slug) => {
  expect(inEveryRun.some((path) => path.startsWith(`test/sandbox/${slug}/`))).toBe(true);
});
