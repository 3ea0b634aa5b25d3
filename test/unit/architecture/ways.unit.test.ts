import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseSource, readRepositoryFile } from './source-file.ts';

/** Who follows a symptom into the code at night gives up in the seventh file. */
const mostFiles = 6;

interface Way {
  readonly symptom: string;
  /** The page of the scenario, then the modules in the order in which they are read. */
  readonly files: readonly string[];
  /** `CreateVolume` */
  readonly call: string;
}

/** The rows of the page's table whose cells name modules. */
function waysOf(markdown: string): Way[] {
  return markdown.split('\n').flatMap((row): Way[] => {
    const files = [...row.matchAll(/\]\((scenarios\/[^)]+)|`((?:workflows|activities)\/[^`]+)/g)].map(
      ([, page, module]) => module ?? `docs/${page}`,
    );
    const cells = row.split('|').map((cell) => cell.trim());
    const call = /`(\w+)`$/.exec(cells.at(-2) ?? '')?.[1];
    return files.length > 2 && call !== undefined ? [{ symptom: cells[1] ?? '', files, call }] : [];
  });
}

const typesBefore: Readonly<Record<string, readonly string[]>> = {
  'activities.ts': ['contract.ts', 'host/contract.ts'],
  'client.ts': ['port.ts'],
};

const importsOf = (path: string): readonly string[] =>
  parseSource(path, readRepositoryFile(path)).imports.map(({ target }) => target);

/**
 * A page names the module; a module imports it, or the types between the two: workflows know the types of activities, activities the port of
 * a vendor's client.
 */
function leads(from: string, to: string): boolean {
  if (from.endsWith('.md')) return readRepositoryFile(from).includes(`\`${to}\``);
  const imported = importsOf(from);
  const between = (typesBefore[posix.basename(to)] ?? []).map((file) => posix.join(posix.dirname(to), file));
  return imported.includes(to) || between.some((types) => imported.includes(types) && importsOf(to).includes(types));
}

const ways = waysOf(readRepositoryFile('docs/architecture.md'));

it('the way from the symptom to AWS is described for the three scenarios that call it most', () => {
  const scenarios = ways.map(({ files }) => posix.basename(files[0], '.md'));
  expect(scenarios.sort()).toEqual(['etcd-restore', 'node-replacement', 'volume-rebind']);
});

describe.each(ways)('$symptom', ({ files, call }) => {
  const [page = '', ...modules] = files;

  it(`leads to the call in at most ${mostFiles} modules`, () => {
    expect(readRepositoryFile('docs/scenarios/README.md')).toContain(`](${posix.basename(page)})`);
    expect(modules.length).toBeLessThanOrEqual(mostFiles);
    expect(readRepositoryFile(modules.at(-1) ?? '')).toContain(`new ${call}Command(`);
  });

  it('is a way: each file leads to the next', () => {
    const steps = files.slice(1).map((to, index) => ({ from: files[index] ?? '', to }));
    expect(steps.filter(({ from, to }) => !leads(from, to))).toEqual([]);
  });
});

it('a way that breaks off would be found', () => {
  expect(leads('workflows/shared/volumes/create-volume.ts', 'activities/aws/autoscaling/client.ts')).toBe(false);
});
