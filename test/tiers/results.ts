/** A Vitest reporter that saves each file's result, and the summary of those results. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Reporter, TestModule, Vitest } from 'vitest/node';

export interface FileResult {
  readonly file: string;
  readonly passed: number;
  readonly failed: number;
  readonly seconds: number;
  /** The first failure: the test, its message and its location. */
  readonly cause?: string | undefined;
}

function describeFailure(module: TestModule): string | undefined {
  const [test] = module.children.allTests('failed');
  const [error] = test?.result().errors ?? [module, ...module.children.allSuites()].flatMap((one) => one.errors());
  if (error === undefined) return undefined;
  const line = error.stacks?.find(({ file }) => file === module.moduleId)?.line;
  const place = `${test?.fullName ?? 'outside a test'}${line === undefined ? '' : ` (line ${line})`}`;
  return `${place}: ${error.message.replace(/\s+/g, ' ').slice(0, 600)}`;
}

export default class ResultsReporter implements Reporter {
  #path = '';

  onInit({ config }: Vitest): void {
    this.#path = String(config.outputFile);
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const results = modules.map((module): FileResult => {
      const { duration, setupDuration, collectDuration } = module.diagnostic();
      const count = (state: 'passed' | 'failed') => [...module.children.allTests(state)].length;
      return {
        file: module.relativeModuleId,
        passed: count('passed'),
        // A file whose import or hook throws has no failed test.
        failed: count('failed') || Number(module.state() === 'failed'),
        seconds: Math.ceil((duration + setupDuration + collectDuration) / 1000),
        cause: describeFailure(module),
      };
    });
    writeFileSync(this.#path, JSON.stringify(results));
  }
}

export function getReporterArguments(path: string): string[] {
  return ['--reporter=./test/tiers/results.ts', `--outputFile=${path}`];
}

export function toFailure(cause: string): FileResult {
  return { file: cause, passed: 0, failed: 1, seconds: 0 };
}

/** An expected file that passed no test, and a run that failed outside its tests, each count as a failure. */
export function readResults(path: string, exitCode: number | null, expected: readonly string[] = []): FileResult[] {
  const results: FileResult[] = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : [];
  const ran = new Set(results.filter(({ passed, failed }) => passed + failed > 0).map(({ file }) => file));
  results.push(...expected.filter((file) => !ran.has(file)).map((file) => toFailure(`${file} ran no test`)));
  const isUnexplained = exitCode !== 0 && results.every(({ failed }) => failed === 0);
  return isUnexplained ? [...results, toFailure(`Vitest exited with ${exitCode} outside a test`)] : results;
}

/** The text ends with `N passed, M failed`. */
export function summarize(results: readonly FileResult[]): { text: string; exitCode: number } {
  const sum = (field: 'passed' | 'failed') => results.reduce((total, result) => total + result[field], 0);
  const failures = results
    .filter(({ failed }) => failed > 0)
    .map(({ file, cause }) => `FAILED ${file}${cause ? ` > ${cause}` : ''}\n`);
  return {
    text: `${failures.join('')}${sum('passed')} passed, ${sum('failed')} failed`,
    exitCode: failures.length === 0 && sum('passed') > 0 ? 0 : 1,
  };
}
