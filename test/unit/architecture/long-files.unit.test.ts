import { expect, it } from 'vitest';
import { slugs } from '../../../contracts/catalogue.ts';
import { longFiles } from '../../matrix/long-files.ts';
import { repositoryPaths } from './source-file.ts';

const paths = repositoryPaths();
const inEveryRun = paths.filter((path) => path.endsWith('.test.ts') && !(path in longFiles));

it.each(Object.entries(longFiles))('%s exists, and `npm test` runs what holds its subject', (file, heldBy) => {
  expect(paths).toContain(file);
  expect(inEveryRun.some((path) => path.startsWith(heldBy))).toBe(true);
});

it.each(slugs)('`npm test` runs %s on real parts', (slug) => {
  expect(inEveryRun.some((path) => path.startsWith(`test/sandbox/${slug}/`))).toBe(true);
});
