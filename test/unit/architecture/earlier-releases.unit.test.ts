import { expect, it } from 'vitest';
import { readRepositoryFile, repositoryPaths } from './source-file.ts';

function listFilesWith(pattern: RegExp, ...folders: string[]) {
  return repositoryPaths().filter(
    (path) => folders.some((folder) => path.startsWith(folder)) && pattern.test(readRepositoryFile(path)),
  );
}

it('only the flags and the migration ask for a patch marker', () => {
  expect(listFilesWith(/\bpatched\(/, 'workflows/').sort()).toEqual([
    'workflows/engine/flags.ts',
    'workflows/engine/migration/interceptor.ts',
  ]);
});

it('only the engine asks for the migration', () => {
  const files = listFilesWith(/\bfindMigration\b/, 'workflows/');
  expect(files).toContain('workflows/engine/flags.ts');
  expect(files.filter((path) => !path.startsWith('workflows/engine/'))).toEqual([]);
});

it('only the file for stored plans of earlier releases branches on a scenario', () => {
  expect(listFilesWith(/scenario === '/, 'contracts/', 'client/')).toEqual(['contracts/recovery/earlier-releases.ts']);
});
