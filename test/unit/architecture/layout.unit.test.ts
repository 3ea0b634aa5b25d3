import { describe, expect, it } from 'vitest';
import { slugs } from '../../../contracts/catalogue.ts';
import { machinePaths, missingOfScenarios, scenarioFiles } from './layout.ts';
import { readRepositoryFile, repositoryPaths, repositorySources } from './source-file.ts';

const paths = repositoryPaths();

describe('the repository', () => {
  it('has every file, test and README row of every scenario', () => {
    expect(missingOfScenarios(paths, readRepositoryFile('docs/scenarios/README.md'))).toEqual([]);
  });

  it.each(slugs)('has a page for %s with the standard headings', (slug) => {
    expect(readRepositoryFile(`docs/scenarios/${slug}.md`).match(/(?<=^## ).*/gm)).toEqual([
      ...['When to use', 'Command', 'Input', 'Steps'],
      ...['Rollback', 'Verification', 'Refusals', 'Limits'],
    ]);
  });

  it('matches the code map in docs/architecture.md', () => {
    const map = readRepositoryFile('docs/architecture.md').split('## Code map')[1].split('```')[1];
    let parent = '';
    const mapped = [...map.matchAll(/^( *)([\w-]+\/)/gm)].map(([, indent, name]) => {
      if (indent === '') parent = name;
      return indent === '' ? name : parent + name;
    });
    const folders = paths.flatMap((path) => [path.match(/^[^/]+\//), path.match(/^(activities|workflows)\/[^/]+\//)]);
    const actual = new Set(folders.flatMap((match) => match?.[0] ?? []));
    expect([...mapped, 'bin/', 'docs/', 'release/'].sort()).toEqual([...actual].sort());

    const groups = mapped.filter((folder) => /^activities\/./.test(folder));
    const rank = (path) => groups.findIndex((group) => path.startsWith(group));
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

describe('the check of scenarios', () => {
  const whole = [
    ...scenarioFiles.map((file) => `workflows/scenarios/volume-rebind/${file}`),
    'test/unit/workflows/scenarios/volume-rebind/decide.unit.test.ts',
    'test/sandbox/volume-rebind/recovered.sandbox.test.ts',
    'test/matrix/volume-rebind.ts',
  ];
  const readme = '| [volume-rebind](volume-rebind.md) | a lost volume |';
  const catalogue = ['volume-rebind'];

  it('accepts a scenario that has everything', () => {
    expect(missingOfScenarios(whole, readme, catalogue)).toEqual([]);
  });

  it.each(whole)('finds that %s is missing', (path) => {
    const rest = whole.filter((other) => other !== path);
    expect(missingOfScenarios(rest, readme, catalogue)).toHaveLength(1);
  });

  it('finds a missing row of the table, also when the text names the scenario elsewhere', () => {
    expect(missingOfScenarios(whole, 'See [it](volume-rebind.md).', catalogue)).toHaveLength(1);
  });

  it('finds a folder that is no known slug', () => {
    const renamed = whole.map((path) => path.replace('volume-rebind', 'volume-rebound'));
    expect(missingOfScenarios(renamed, readme.replace('volume-rebind.md', 'volume-rebound.md'), [])).toEqual([
      'volume-rebound is not in contracts/catalogue.ts',
    ]);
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
