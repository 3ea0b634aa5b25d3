import { defaultExclude, defineConfig } from 'vitest/config';
import { AlternateProjects } from './test/alternate-projects.ts';
import { longFiles } from './test/matrix/long-files.ts';

/**
 * Five kinds of tests, distinguished by file name:
 * `*.unit.test.ts` pure decisions; `*.workflow.test.ts` workflows on a real Temporal server with fakes behind the activities;
 * `*.sandbox.test.ts` everything real, on one sandbox that the global set-up starts and stops;
 * `*.velero.test.ts` what needs Velero or the second cluster: one file after another on one sandbox that has both;
 * `*.faults.test.ts` what breaks parts that all share (the API server, Temporal): each file on a sandbox of its own.
 *
 * All but the first mostly wait, so files run side by side: three on the shared sandbox, and then three of the last two kinds. The sandbox of
 * the latter is started by the first of them: an idle one takes a quarter of a core.
 */
const onSharedParts = { pool: 'forks', maxWorkers: 3, sequence: { groupOrder: 1 } } as const;
/** What is awaited on real parts comes within seconds, and on a busy machine within many. */
const patient = { expect: { poll: { timeout: 60_000, interval: 200 } } } as const;
const onOwnSandboxes = { pool: 'forks', maxWorkers: 3, sequence: { groupOrder: 2 } } as const;

/** `--mode matrix` has the files of `longFiles` as well. */
const leftOut = (mode: string) => [...defaultExclude, ...(mode === 'matrix' ? [] : Object.keys(longFiles))];

export default defineConfig(({ mode }) => ({
  test: {
    reporters: ['default'],
    sequence: { sequencer: AlternateProjects },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.unit.test.ts'],
          pool: 'threads',
          // The modules are loaded once a thread, not once a file: a fifth of the time. So a unit test replaces no module (vi.mock).
          isolate: false,
          // One less than the cores is what vitest takes: on two cores that is half of the machine.
          maxWorkers: 2,
          // A busy machine takes ten times as long as an idle one; a test that hangs shows all the same.
          testTimeout: 60_000,
        },
      },
      {
        test: {
          name: 'workflow',
          include: ['test/**/*.workflow.test.ts'],
          globalSetup: ['test/built.ts', 'test/workflow/global-setup.ts'],
          testTimeout: 120_000,
          hookTimeout: 120_000,
          ...patient,
          ...onSharedParts,
        },
      },
      {
        test: {
          name: 'sandbox',
          include: ['test/**/*.sandbox.test.ts'],
          globalSetup: ['test/built.ts', 'test/sandbox/global-setup.ts'],
          testTimeout: 360_000,
          hookTimeout: 360_000,
          ...patient,
          ...onSharedParts,
        },
      },
      {
        test: {
          name: 'velero',
          include: ['test/**/*.velero.test.ts'],
          exclude: leftOut(mode),
          globalSetup: ['test/built.ts', 'test/sandbox/velero-setup.ts'],
          setupFiles: ['test/sandbox/one-file-at-a-time.ts'],
          testTimeout: 480_000,
          hookTimeout: 480_000,
          ...patient,
          ...onOwnSandboxes,
        },
      },
      {
        test: {
          name: 'faults',
          include: ['test/**/*.faults.test.ts'],
          exclude: leftOut(mode),
          globalSetup: ['test/built.ts'],
          testTimeout: 480_000,
          hookTimeout: 480_000,
          ...patient,
          ...onOwnSandboxes,
        },
      },
    ],
  },
}));
