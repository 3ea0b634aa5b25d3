import type { TestProject } from 'vitest/node';
import { standingTestSandbox } from '../../sandbox/environment.ts';
import type { UpOptions } from '../../sandbox/sandbox.ts';
import { temporarySandbox } from '../../sandbox/temporary-sandbox.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    /** The state directory of the sandbox that the tests share. */
    sandboxDirectory: string;
    /** For the projects that run later: the directory of a sandbox that no test needs any more. */
    finishedSandbox?: string;
  }
}

/**
 * One sandbox for all files of a project, in a fresh directory, gone without a trace afterwards; or the one that
 * REKINDLE_TEST_SANDBOX names, which is left running. `options`: what it has; null: the first file starts it.
 */
export async function shareSandbox(project: TestProject, options: UpOptions | null): Promise<() => Promise<void>> {
  const report = (line: string) => console.log(`sandbox: ${line}`);
  const { sandbox, remove } = temporarySandbox('sandbox', report, standingTestSandbox());
  try {
    if (options !== null) await sandbox.up(options);
  } catch (error) {
    await remove();
    throw error;
  }
  project.provide('sandboxDirectory', sandbox.dir);
  return remove;
}

export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const remove = await shareSandbox(project, {});
  if (standingTestSandbox() === undefined && !project.vitest.config.watch) {
    project.vitest.provide('finishedSandbox', project.getProvidedContext().sandboxDirectory);
  }
  return remove;
}
