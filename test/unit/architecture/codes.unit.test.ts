import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { codes } from '../../../errors/codes.ts';
import { repositorySources } from './source-file.ts';

const used = new Set(
  repositorySources()
    .filter(({ path }) =>
      /^((activities|client|config|lib|server|temporal|worker|workflows)\/|errors\/formats\.ts|contracts\/waits\.ts)/.test(
        path,
      ),
    )
    .flatMap(({ strings }) => [...strings]),
);

it.each(Object.keys(codes))('the code %s is raised somewhere', (code) => {
  expect(used.has(code)).toBe(true);
});

it('a code that nobody raises would be found', () => {
  expect(used.has('a-code-that-nobody-raises')).toBe(false);
});

it('the code tables are disjoint, and the registry holds all of them', async () => {
  const directory = new URL('../../../errors/registry/', import.meta.url);
  const definitions: { code: string; file: string }[] = [];
  for (const file of readdirSync(directory)) {
    const tables: Record<string, object> = await import(new URL(file, directory).href);
    definitions.push(...Object.values(tables).flatMap((table) => Object.keys(table).map((code) => ({ code, file }))));
  }
  const duplicates = definitions.filter((one) => definitions.some((other) => other !== one && other.code === one.code));
  expect(duplicates).toEqual([]);
  expect(definitions.map(({ code }) => code).sort()).toEqual(Object.keys(codes).sort());
});
