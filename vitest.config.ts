import { defaultExclude, defineConfig } from 'vitest/config';
import { FileOrder } from './test/file-order.ts';
import { longFiles } from './test/matrix/long-files.ts';

/**
 * Five kinds of tests, distinguished by file name:
 * `*.unit.test.ts` pure decisions; `*.workflow.test.ts` workflows on a real Temporal server with fakes behind the activities;
 * `*.sandbox.test.ts` everything real, on one sandbox that the global set-up starts and stops;
 * `*.velero.test.ts` what needs Velero or the second cluster: one file after another on one sandbox that has both;
 * `*.faults.test.ts` what breaks parts that all share (the API server, Temporal): each file on a sandbox of its own.
 *
 * Those on real parts wait half of the time, so files run side by side, in two rounds: first those of the shared sandbox, then all
 * others. More at once is slower (docs/decisions/tests-on-real-components.md).
 */
function onRealParts(round: 1 | 2, mode: string) {
  // `--mode matrix` has the long files and tests as well.
  const whole = mode === 'matrix';
  return {
    pool: 'forks',
    maxWorkers: round === 1 ? 4 : 3,
    sequence: { groupOrder: round },
    exclude: [...defaultExclude, ...(whole ? [] : Object.keys(longFiles))],
    tags: [{ name: 'matrix', description: 'Runs in `npm run matrix`.', skip: !whole }],
    // What is awaited on real parts comes within seconds, and on a busy machine within many.
    expect: { poll: { timeout: 60_000, interval: 200 } },
  };
}

/** Loading the libraries takes five seconds. A file of the other kinds seldom follows one of its own, and would gain nothing. */
const inKeptProcesses = { isolate: false, setupFiles: ['test/fresh-modules.ts'] };

/** Commands that read stored reports look for AWS credentials. Tests without a sandbox must not find those of the developer or the CI host. */
const withoutAwsCredentials = {
  AWS_EC2_METADATA_DISABLED: 'true',
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
  ...{ AWS_ACCESS_KEY_ID: '', AWS_PROFILE: '', AWS_WEB_IDENTITY_TOKEN_FILE: '' },
  ...{ AWS_CONTAINER_CREDENTIALS_FULL_URI: '', AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '' },
};

export default defineConfig(({ mode }) => ({
  test: {
    reporters: ['default'],
    sequence: { sequencer: FileOrder },
    // A module is compiled again only when it has changed.
    experimental: { fsModuleCache: true },
    projects: [
      {
        test: {
          name: 'unit',
          include: ['test/**/*.unit.test.ts'],
          env: withoutAwsCredentials,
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
          env: withoutAwsCredentials,
          testTimeout: 120_000,
          hookTimeout: 120_000,
          ...onRealParts(2, mode),
          ...inKeptProcesses,
        },
      },
      {
        test: {
          name: 'sandbox',
          include: ['test/**/*.sandbox.test.ts'],
          globalSetup: ['test/built.ts', 'test/sandbox/global-setup.ts'],
          testTimeout: 360_000,
          hookTimeout: 360_000,
          ...onRealParts(1, mode),
          ...inKeptProcesses,
        },
      },
      {
        test: {
          name: 'velero',
          include: ['test/**/*.velero.test.ts'],
          globalSetup: ['test/built.ts', 'test/sandbox/velero-setup.ts'],
          setupFiles: ['test/sandbox/one-file-at-a-time.ts'],
          testTimeout: 480_000,
          hookTimeout: 480_000,
          ...onRealParts(2, mode),
        },
      },
      {
        test: {
          name: 'faults',
          include: ['test/**/*.faults.test.ts'],
          globalSetup: ['test/built.ts'],
          testTimeout: 480_000,
          hookTimeout: 480_000,
          ...onRealParts(2, mode),
        },
      },
    ],
  },
}));
