/**
 * For projects whose files share what bears one test at a time: each waits until the sandbox is free, and beside it other projects run. The first
 * one starts it: both clusters, each with its Velero.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, inject } from 'vitest';
import { withLock } from '../../sandbox/processes/exclusive-lock.ts';
import { openSandbox } from '../../sandbox/sandbox.ts';
import { sharedSandbox } from './shared-sandbox.ts';

let leave: () => void = () => {};
const left = new Promise<void>((resolve) => {
  leave = resolve;
});
let held: Promise<void> = Promise.resolve();

await new Promise<void>((resolve, reject) => {
  const lock = join(inject('sandboxDirectory'), 'test-file.lock');
  held = withLock(
    lock,
    () => {},
    () => {
      resolve();
      return left;
    },
  );
  held.catch(reject);
});

const started = join(inject('sandboxDirectory'), 'test-sandbox.started');
if (!existsSync(started)) {
  // Vitest would leave it running to the end, where it takes a quarter of a core for nothing.
  const finished = inject('finishedSandbox');
  if (finished !== undefined) await openSandbox(finished).down();
  await sharedSandbox().up({ extras: ['dr'] });
  writeFileSync(started, '');
}

afterAll(async () => {
  leave();
  await held;
});
