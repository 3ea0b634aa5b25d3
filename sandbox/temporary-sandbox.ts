import { existsSync, mkdtempSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { testOutputDirectory } from './environment.ts';
import { guardDirectory } from './guard-directory.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';

export interface TemporarySandbox {
  readonly sandbox: Sandbox;
  /** Ends its processes and removes its directory, unless it was there before. */
  remove(): Promise<void>;
}

/**
 * A sandbox in a fresh directory, not started. It goes away with `remove`, and also when this process ends without having called it,
 * by Ctrl-C or SIGKILL say: no test, bench or matrix that is broken off leaves a control plane behind. With `standing`, the sandbox of
 * that directory instead, which is left as it is.
 */
export function temporarySandbox(
  name: string,
  report: (line: string) => void,
  standing: string | undefined,
): TemporarySandbox {
  // Its processes run in folders of their own: a relative path in their files would mean another place there.
  if (standing !== undefined) return { sandbox: openSandbox(resolve(standing), report), remove: async () => {} };
  const dir = mkdtempSync(join(tmpdir(), `rekindle-${name}-`));
  const sandbox = openSandbox(dir, report);
  const release = guardDirectory(dir);
  return {
    sandbox,
    async remove() {
      await sandbox.down();
      const [logs, output] = [join(dir, 'logs'), testOutputDirectory()];
      if (output !== undefined && existsSync(logs)) await cp(logs, join(output, basename(dir)), { recursive: true });
      await rm(dir, { recursive: true, force: true });
      release();
    },
  };
}
