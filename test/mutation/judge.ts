/** A thread that runs unit tests against mutants; `verdicts.ts` starts it, and another one when a mutant never ends. */
import { setTimeout } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { type LoadedTests, loaderOf } from './collected-tests.ts';

export interface Coverage {
  /** Mutants that the loading of a test file runs into: they may change any of its tests. */
  readonly loading: ReadonlySet<string>;
  /** For each test of the file, those that it runs into. Null where it fails without any mutant. */
  readonly tests: readonly (ReadonlySet<string> | null)[];
  /** How long they took. */
  readonly ms: number;
}

export interface JudgeData {
  readonly code: string;
  /** Those that load the least first. */
  readonly testFiles: readonly string[];
  /** Of an earlier judge. */
  readonly coverage: ReadonlyMap<string, Coverage> | null;
  /** Shared with the main thread: how many tests have begun, and the index of the current test file. */
  readonly progress: Int32Array;
}

/** By which test file a mutant was noticed. */
export type Verdict = { readonly killedBy: string } | 'survived' | 'not covered';

/** What Stryker's switches read and write. */
const switches: {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  mutantCoverage: { static: Record<string, number>; perTest: Record<string, Record<string, number>> };
  hitCount: number;
  hitLimit: number;
} = { mutantCoverage: { static: {}, perTest: {} }, hitCount: 0, hitLimit: 5_000_000 };
Object.assign(globalThis, { __stryker__: switches });

const { code, testFiles, coverage: known, progress } = workerData as JudgeData;
const load = await loaderOf(code);

async function passes(test: LoadedTests['tests'][number]): Promise<boolean> {
  Atomics.add(progress, 0, 1);
  switches.hitCount = 0;
  try {
    await test.run();
    return true;
  } catch {
    return false;
  }
}

/** Waits for what never comes here, such as a fake of vitest's own; it says nothing of any mutant. */
const neverMs = 60_000;

async function passesInTime(test: LoadedTests['tests'][number], name: string): Promise<boolean> {
  const settled = new AbortController();
  const late = setTimeout(neverMs, 'late', { signal: settled.signal }).catch(() => 'late');
  const outcome = await Promise.race([passes(test), late]);
  settled.abort();
  if (outcome === 'late') console.log(`never ends here, and is not asked: ${name}`);
  return outcome === true;
}

async function coverageOf(testFile: string): Promise<Coverage> {
  const { mutantCoverage } = switches;
  mutantCoverage.static = {};
  mutantCoverage.perTest = {};
  const began = performance.now();
  const loaded = await load(testFile);
  const loading = new Set(Object.keys(mutantCoverage.static));
  const tests: (ReadonlySet<string> | null)[] = [];
  for (const [index, test] of loaded.tests.entries()) {
    switches.currentTestId = `test ${index}`;
    const passed = await passesInTime(test, `${testFile}, test ${index + 1}`);
    switches.currentTestId = undefined;
    tests.push(passed ? new Set(Object.keys(mutantCoverage.perTest[`test ${index}`] ?? {})) : null);
  }
  await loaded.end();
  return { loading, tests, ms: performance.now() - began };
}

/** Every mutant gets modules of its own, so none sees what another one left behind. */
async function notices(testFile: string, { loading, tests }: Coverage, mutant: string): Promise<boolean> {
  Atomics.store(progress, 1, testFiles.indexOf(testFile));
  switches.activeMutant = mutant;
  switches.hitCount = 0;
  let loaded: LoadedTests | null = null;
  try {
    loaded = await load(testFile);
    if (loaded.tests.length !== tests.length) return true;
    for (const [index, test] of loaded.tests.entries()) {
      const covers = tests[index] !== null && (loading.has(mutant) || tests[index]?.has(mutant));
      if (covers && !(await passes(test))) return true;
    }
    return false;
  } catch {
    return true;
  } finally {
    switches.activeMutant = undefined;
    await loaded?.end().catch(() => {});
  }
}

const mostLoading = 10;
const coverage = new Map(known);
if (known === null) for (const testFile of testFiles) coverage.set(testFile, await coverageOf(testFile));
const kills = new Map<string, number>();

async function judge(mutant: string): Promise<Verdict> {
  const runInto = [...coverage].filter(([, { tests }]) => tests.some((test) => test?.has(mutant)));
  // What changes while a module loads, half of all tests may see: those are asked that load the least beside it.
  const loading = [...coverage].filter((one) => one[1].loading.has(mutant) && !runInto.includes(one));
  const covering = [...runInto, ...loading.slice(0, mostLoading)];
  if (covering.length === 0) return 'not covered';
  // What noticed the neighbours of a mutant mostly notices it as well, and is asked first unless it takes much longer than others.
  const promise = ([testFile, { ms }]: readonly [string, Coverage]) => ((kills.get(testFile) ?? 0) + 0.2) / ms;
  covering.sort((one, other) => promise(other) - promise(one));
  for (const [testFile, covered] of covering) {
    if (!(await notices(testFile, covered, mutant))) continue;
    for (const [name, count] of kills) kills.set(name, count * 0.9);
    kills.set(testFile, (kills.get(testFile) ?? 0) + 1);
    return { killedBy: testFile };
  }
  return 'survived';
}

parentPort?.on('message', async (mutant: string) => parentPort?.postMessage({ mutant, verdict: await judge(mutant) }));
parentPort?.postMessage({ coverage });
