import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { launcher } from '../../sandbox/processes/launcher.ts';
import type { Role } from '../../server/auth/caller.ts';
import { digest } from '../../server/auth/tokens.ts';

const program = fileURLToPath(new URL('./server-program.ts', import.meta.url));

/** `rekindle server` in a process of its own: it can be killed, and its memory is its own. */
export interface ServerProcess {
  readonly url: string;
  /** Largest resident set so far, MiB. */
  peakMiB(): number;
  kill(): Promise<void>;
  /** Ends it as Kubernetes does, by SIGTERM; gives its exit code, null where a signal ended it. */
  end(): Promise<number | null>;
}

/** `environment`: what `rekindle server` reads; `args`: what it is called with. What it says beside its address comes to standard error here. */
export async function startServerProcess(
  environment: Readonly<Record<string, string>>,
  args: readonly string[] = [],
): Promise<ServerProcess> {
  const child = spawn(process.execPath, [launcher, program, ...args], {
    stdio: ['pipe', 'ignore', 'pipe'],
    env: { ...process.env, REKINDLE_SERVER_ADDRESS: '127.0.0.1:0', ...environment },
  });
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const url = await new Promise<string>((resolve, reject) => {
    let said = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      said += text;
      const [, address] = /^server at (\S+)$/m.exec(said) ?? [];
      if (address === undefined) return;
      child.stderr.removeAllListeners('data').pipe(process.stderr);
      resolve(address);
    });
    void ended.then(() => reject(new Error(`the server did not start: ${said}`)));
  });
  return {
    url,
    peakMiB: () => Number(/^VmHWM:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]) / 1024,
    async kill() {
      child.kill('SIGKILL');
      await ended;
    },
    async end() {
      child.kill('SIGTERM');
      await ended;
      return child.exitCode;
    },
  };
}

/** Writes a token file with so many callers of a role, each with the pace of its own; gives their tokens. */
export function writeCallers(file: string, role: Role, count: number): string[] {
  const callers = Array.from({ length: count }, (_, index) => `${role}-${`${index}`.padStart(32, '0')}`);
  const tokens = callers.map((token, index) => ({ name: `${role} ${index}`, role, sha256: digest(token) }));
  writeFileSync(file, JSON.stringify({ tokens }), { mode: 0o600 });
  return callers;
}
