import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRepositoryFile, repositoryPaths, repositoryRoot } from '../architecture/source-file.ts';
import { findBrokenLinks } from './broken-links.ts';

const pages = repositoryPaths().filter((path) => path.endsWith('.md'));

it('finds a link to a page or a heading that is not there', () => {
  expect(
    findBrokenLinks(repositoryRoot, 'docs/x.md', '[a](nowhere.md) [b](cli.md#no-such) [c](cli.md) `[d](gone.md)`'),
  ).toEqual(['nowhere.md', 'cli.md#no-such']);
});

it.each(pages)('%s links to what is there', (path) => {
  expect(findBrokenLinks(repositoryRoot, path, readRepositoryFile(path))).toEqual([]);
});

// The package ships the pages and no source, so a page names a module by its path and does not link to it.
it.each(pages)('%s names only modules that exist', (path) => {
  const named =
    readRepositoryFile(path).match(
      /(?<=`)(?:activities|client|contracts|lib|server|test|worker|workflows)\/[\w./-]+\.ts(?=`)/g,
    ) ?? [];
  expect(named.filter((module) => !existsSync(join(repositoryRoot, module)))).toEqual([]);
});
