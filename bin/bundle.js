// TypeScript programs of this repository as plain JavaScript, made by esbuild. A process that was killed must be back within a second
// or two, and loading thousands of files takes longer than that.
import { mkdirSync, readFileSync, realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
/** These stay outside: they carry native code, or find files of their own beside them. Those of the product are its dependencies. For croner, see prepare.js. */
const outside = ['@temporalio/*', 'croner', 'tsx', 'esbuild', 'vite', 'vitest'];
/** Stands for all libraries: npm writes it with each installation. */
const installed = 'node_modules/.package-lock.json';

/** Makes `<outdir>/<name>.js` of each entry, and keeps what it was made of in `<outdir>/made-of.json`. Returns the files; `plugins` are esbuild's. */
export async function bundle(entryPoints, outdir, plugins = []) {
  const startedAt = Date.now();
  const { build, stop } = await import('esbuild');
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints,
    outdir,
    bundle: true,
    splitting: true,
    write: false,
    metafile: true,
    platform: 'node',
    mainFields: ['module', 'main'], // of the AWS SDK, only its modules can be joined without the hundreds of commands that nobody calls
    format: 'esm',
    target: 'node20',
    sourcemap: 'linked',
    sourcesContent: false,
    legalComments: 'none',
    // A process keeps its source in memory, at two bytes a letter once a comment has one beyond Latin-1. Names stay, for stack traces.
    minifyWhitespace: true,
    lineLimit: 200,
    logLevel: 'error',
    external: outside,
    banner: {
      js: "import { createRequire as $require } from 'node:module'; const require = $require(import.meta.url);",
    },
    plugins: [
      { name: 'own-address', setup: (build) => keepAddresses(build, outdir) },
      { name: 'load-on-use', setup: loadOnUse },
      { name: 'unused-models', setup: dropUnusedModels },
      { name: 'userland-punycode', setup: useUserlandPunycode },
      ...plugins,
    ],
  });
  await stop(); // its service would stay as long as the program
  // The programs come last: whoever starts one meanwhile finds the former, whose parts are still there.
  const isProgram = ({ path }) => basename(path, '.js') in entryPoints;
  for (const { path, contents } of outputFiles.sort((left, right) => isProgram(left) - isProgram(right))) {
    writeWhole(path, contents);
  }
  keepInputs(join(outdir, 'made-of.json'), Object.keys(metafile.inputs), startedAt);
  return outputFiles.map(({ path }) => path);
}

/**
 * Temporal's packages take most of a command's start, and help or completion never calls them. Each is required when one of its exports
 * is first used, which also spares Node.js from scanning its files for exports.
 */
function loadOnUse(build) {
  const namespace = 'load-on-use';
  build.onResolve({ filter: /^@temporalio\/(client|common|proto|workflow)(\/|$)/ }, ({ path, kind }) =>
    kind === 'import-statement' ? { path, namespace } : undefined,
  );
  build.onLoad({ filter: /^/, namespace }, ({ path }) => ({
    contents: `let loaded;
      for (const name of ${JSON.stringify(Object.keys(createRequire(import.meta.url)(path)))})
        Object.defineProperty(exports, name, { enumerable: true, get: () => (loaded ??= require(${JSON.stringify(path)}))[name] });`,
  }));
}

/** The Kubernetes client has 700 generated modules that only declare classes, and does not say that they can be left out. */
function dropUnusedModels(build) {
  build.onResolve({ filter: /^\..*\.js$/ }, ({ path, resolveDir }) =>
    resolveDir.includes(join('@kubernetes', 'client-node', 'dist'))
      ? { path: join(resolveDir, path), sideEffects: false }
      : undefined,
  );
}

/** The Kubernetes client's node-fetch 2 requires the built-in `punycode`, which prints a deprecation warning from Node.js 21 on. */
function useUserlandPunycode(build) {
  build.onResolve({ filter: /^punycode$/ }, ({ kind }) =>
    build.resolve('punycode/punycode.js', { kind, resolveDir: root }),
  );
}

/** A module of ours finds the files beside it by its own address, not by that of the program, wherever both are installed. */
function keepAddresses(build, outdir) {
  build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
    if (path.includes('node_modules')) return undefined;
    const address = `new URL(${JSON.stringify(relative(outdir, path))}, import.meta.url).href`;
    const source = readFileSync(path, 'utf8').replaceAll('import.meta.url', address);
    // Only a namespace import lets esbuild omit the unused parts of zod, such as its translations.
    return { contents: source.replace("import { z } from 'zod'", "import * as z from 'zod'"), loader: 'ts' };
  });
}

/** Never half a file, also for those who read it at this moment. */
export function writeWhole(path, contents) {
  mkdirSync(dirname(path), { recursive: true });
  const scratch = `${path}.${process.pid}.tmp`;
  writeFileSync(scratch, contents);
  renameSync(scratch, path);
}

/** Writes down time and size of each input, a path from the root; what changed after `startedAt` will count as changed. */
export function keepInputs(file, inputs, startedAt) {
  const ours = inputs.filter((path) => !path.includes('node_modules') && !path.startsWith('load-on-use:'));
  const marks = [...ours, installed].map((path) => [path, markOf(path, startedAt)]);
  writeWhole(file, JSON.stringify(Object.fromEntries(marks)));
}

/** What something was made of, by path, as `keepInputs` left it; null when any of it is another file now, or nothing was made yet. */
export function unchangedInputs(file) {
  try {
    const marks = JSON.parse(readFileSync(file, 'utf8'));
    return Object.entries(marks).every(([path, mark]) => markOf(path) === mark) ? marks : null;
  } catch {
    return null;
  }
}

function markOf(path, startedAt = Number.POSITIVE_INFINITY) {
  const { mtimeMs, size } = statSync(join(root, path));
  return mtimeMs > startedAt ? 'changed while it was read' : `${mtimeMs} ${size}`;
}
