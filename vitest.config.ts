import { createHash } from 'node:crypto';
import { defineConfig } from 'vitest/config';
import { slugs } from './contracts/catalogue.ts';
import { type Project, projects } from './test/tiers/tiers.ts';

/** A file's suffix names its project: see docs/testing.md. In one Vitest process, the projects run one after another. */
function select(name: Project) {
  return {
    name,
    include: [`test/**/*.${name}.test.ts`],
    maxWorkers: projects[name].workers,
    sequence: { groupOrder: Object.keys(projects).indexOf(name) + 1 },
  };
}

/** Real components react within seconds, but a busy machine needs many times that. */
const onRealComponents = { pool: 'forks', expect: { poll: { timeout: 60_000, interval: 200 } } };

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

const scenarioDigest = createHash('sha256').update(slugs.join()).digest('hex').slice(0, 8);

export default defineConfig({
  test: {
    reporters: ['default'],
    // A module is compiled again only when it has changed.
    // The compiled imports by scenario name list the scenarios, so each set of them has its own cache.
    experimental: { fsModuleCache: true, fsModuleCachePath: `node_modules/.cache/vitest-${scenarioDigest}` },
    projects: [
      {
        test: {
          ...select('unit'),
          env: withoutAwsCredentials,
          pool: 'threads',
          // The modules are loaded once a thread, not once a file: a fifth of the time. So a unit test replaces no module (vi.mock).
          isolate: false,
          // A busy machine takes ten times as long as an idle one; a test that hangs shows all the same.
          testTimeout: 60_000,
        },
      },
      {
        test: {
          ...select('workflow'),
          globalSetup: ['test/built.ts', 'test/workflow/global-setup.ts'],
          env: withoutAwsCredentials,
          testTimeout: 120_000,
          hookTimeout: 120_000,
          ...onRealComponents,
          ...inKeptProcesses,
        },
      },
      {
        test: {
          ...select('sandbox'),
          globalSetup: ['test/built.ts', 'test/sandbox/global-setup.ts'],
          testTimeout: 360_000,
          hookTimeout: 360_000,
          ...onRealComponents,
          ...inKeptProcesses,
        },
      },
      {
        test: {
          ...select('velero'),
          globalSetup: ['test/built.ts', 'test/sandbox/velero-setup.ts'],

          testTimeout: 480_000,
          hookTimeout: 480_000,
          ...onRealComponents,
        },
      },
      {
        test: {
          ...select('faults'),
          globalSetup: ['test/built.ts'],
          testTimeout: 480_000,
          hookTimeout: 480_000,
          ...onRealComponents,
        },
      },
    ],
  },
});
