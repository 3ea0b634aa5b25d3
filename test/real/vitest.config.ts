import { defineConfig, type TestProjectConfiguration } from 'vitest/config';

/** The files of one round run side by side, and the rounds one after another. */
function round(groupOrder: number, files: readonly string[]): TestProjectConfiguration {
  return {
    test: {
      name: `round ${groupOrder}`,
      include: files.map((file) => `test/real/${file}.real.test.ts`),
      sequence: { groupOrder },
      maxWorkers: 2,
      testTimeout: 15 * 60_000,
      hookTimeout: 10 * 60_000,
      expect: { poll: { timeout: 180_000, interval: 1_000 } },
    },
  };
}

/** All share one cluster, except the Compose test, which has a host of its own. */
export default defineConfig({
  test: {
    projects: [
      round(1, ['volume-rebind']),
      round(2, ['power-loss']),
      round(3, ['etcd-restore', 'compose']),
      round(4, ['acceptance']),
      round(5, ['large-database']),
      round(6, ['denied-driver']),
      round(7, ['restore-test']),
      round(8, ['cloudnative-pg']),
    ],
  },
});
