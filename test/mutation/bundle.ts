import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';

/** Test files and all that they import of this repository, as one script: evaluating it again gives fresh modules in milliseconds. */
export interface Bundle {
  readonly code: string;
  /** For each test file, the modules that it imports, directly or not. */
  readonly imports: ReadonlyMap<string, ReadonlySet<string>>;
}

export async function bundle(testFiles: readonly string[], mutated: ReadonlyMap<string, string>): Promise<Bundle> {
  const contents = testFiles.map((file) => `${JSON.stringify(file)}: () => import(${JSON.stringify(`./${file}`)})`);
  const built = await build({
    stdin: { contents: `export const testFiles = {${contents.join(',\n')}}`, resolveDir: resolve('.'), loader: 'ts' },
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    packages: 'external',
    logLevel: 'error',
    plugins: [mutatedModules(mutated)],
  });
  const inputs = new Map(Object.entries(built.metafile.inputs).map(([name, { imports }]) => [name, imports]));
  const reach = (name: string, seen = new Set<string>()): ReadonlySet<string> => {
    for (const { path, external } of inputs.get(name) ?? []) {
      if (external || seen.has(path)) continue;
      seen.add(path);
      reach(path, seen);
    }
    return seen;
  };
  return { code: built.outputFiles[0]?.text ?? '', imports: new Map(testFiles.map((file) => [file, reach(file)])) };
}

/** They wait while they load, which no module of a bundle can: they are loaded once, for all mutants, and so have none themselves. */
export const loadedOnce: readonly string[] = [
  ...['workflows/scenarios/index.ts', 'client/runbook/procedures.ts', 'test/matrix/scenarios.ts'],
].map((path) => resolve(path));

const mutatedModules = (mutated: ReadonlyMap<string, string>): Plugin => ({
  name: 'mutated-modules',
  setup(build) {
    build.onResolve({ filter: /\/(scenarios|scenarios\/index|procedures)\.ts$/ }, ({ path, resolveDir }) => {
      const module = resolve(resolveDir, path);
      return loadedOnce.includes(module) ? { path: module, external: true } : null;
    });
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const text = mutated.get(path.slice(resolve('.').length + 1)) ?? readFileSync(path, 'utf8');
      // A bundle has one address, and its modules look for files beside their own. Both words may also stand in a text.
      const place = { url: pathToFileURL(path).href, dirname: dirname(path) };
      const contents = `const placeOfModule = ${JSON.stringify(place)}; ${text.replaceAll('import.meta.', 'placeOfModule.')}`;
      return { contents, loader: 'ts' };
    });
  },
});
