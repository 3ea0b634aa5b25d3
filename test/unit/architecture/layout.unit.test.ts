import { describe, expect, it } from 'vitest';
import { readRepositoryFile, repositoryPaths, repositorySources } from './source-file.ts';

const paths = repositoryPaths();

const activityGroups = [
  ...[
    'runtime',
    'admission',
    'coordination',
    'notifications',
    'aws',
    'kubernetes',
    'operators',
    'storage',
    'databases',
  ],
  ...[
    'velero',
    'offsite',
    'etcd',
    'restore',
    'protection',
    'kasten',
    'backup-tools',
    'volume-staging',
    'restore-tests',
    'volume-sets',
    'drills',
  ],
  'leftovers',
  'undo',
];

/** Absolute paths of a machine's user, which do not belong into a repository. `/home/postgres` is in Zalando's image. */
function machinePaths(text: string): string[] {
  return text.match(/(?<![\w.~/-])\/(root|home\/(?!postgres\/)[a-z][\w-]*|Users\/\w+)\/[\w.-]+/g) ?? [];
}

describe('the repository', () => {
  it('has activity groups that import only earlier groups', () => {
    const rank = (path) => activityGroups.findIndex((group) => path.startsWith(`activities/${group}/`));
    expect(paths.filter((path) => /^activities\/[^/]+\//.test(path) && rank(path) === -1)).toEqual([]);
    const upwards = repositorySources()
      .filter(({ path }) => rank(path) !== -1)
      .flatMap(({ path, imports }) =>
        imports.filter(({ target }) => rank(target) > rank(path)).map(({ target }) => `${path}: ${target}`),
      );
    expect(upwards).toEqual([]);
  });

  it('names no path of a machine', () => {
    const texts = paths.filter((path) => /\.(ts|js|cjs|md|ya?ml|json)$/.test(path) && path !== 'package-lock.json');
    expect(texts.flatMap((path) => machinePaths(readRepositoryFile(path)).map((found) => `${path}: ${found}`))).toEqual(
      [],
    );
  });
});

describe('the check of paths', () => {
  it.each(['root/x', 'home/jo/x', 'Users/jo/x'])('finds a path below /%s', (below) => {
    const path = `/${below}`;
    expect(machinePaths(`cd ${path}`)).toEqual([path]);
  });

  it('leaves paths below a home that is not named', () => {
    expect(machinePaths('~/.cache/x and $HOME/root/x and workflows/home/x')).toEqual([]);
  });
});
