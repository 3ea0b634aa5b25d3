/**
 * For projects whose process goes on to the next file: the libraries stay loaded, which saves seconds a file, while our own modules and the
 * environment are new for each, as in a process of its own.
 */
import { afterAll, vi } from 'vitest';

vi.resetModules();
afterAll(() => {
  vi.unstubAllEnvs();
});
