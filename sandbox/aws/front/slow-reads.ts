/** Delays the reads of each server whose volume is still initializing. It needs `strace`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { currentWriter } from '../../controllers/kubelet/volume-writer.ts';
import { isInitializing, rates } from '../ec2/sizes.ts';
import type { World } from './world.ts';

/** PostgreSQL reads one page with each call. */
const pageMiB = 8 / 1024;
const delayMicroseconds = Math.round((pageMiB / rates.firstRead) * 1_000_000);

export class SlowReads {
  /** By the process ID of the server. */
  readonly #tracers = new Map<number, ChildProcess>();

  /** Without accounts it ends every delay. */
  update(accounts: readonly World[]): void {
    const cold = accounts
      .filter(({ timing }) => timing.dataSpeed > 0)
      .flatMap((world) =>
        [...world.volumes.values()]
          .filter((volume) => isInitializing(volume, world.now()))
          .flatMap(({ id }) => currentWriter(world.directories.volume(id))?.pid ?? []),
      );
    for (const [pid, tracer] of this.#tracers) {
      if (cold.includes(pid)) continue;
      tracer.kill();
      this.#tracers.delete(pid);
    }
    for (const pid of cold.filter((one) => !this.#tracers.has(one))) {
      const options = ['-fqq', '-e', 'trace=pread64', '-e', `inject=pread64:delay_exit=${delayMicroseconds}`];
      const tracer = spawn('strace', [...options, '-p', String(pid)], { stdio: 'ignore' });
      this.#tracers.set(
        pid,
        tracer.on('error', (error) => console.error('reads cannot be delayed', error)),
      );
    }
  }
}
