import { spawn } from 'node:child_process';
import { inheritedEnvironment } from '../../../sandbox/environment.ts';

export interface RunOptions {
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Default: only 0. */
  readonly exitCodes?: readonly number[];
}

/** Runs a command without the user's credentials, and returns its trimmed stdout. A failure carries the end of both streams. */
export function run([command = '', ...args]: readonly string[], options: RunOptions = {}): Promise<string> {
  const child = spawn(command, args, { env: { ...inheritedEnvironment(), ...options.env } });
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
    });
  }
  // A command may exit without reading its input; its exit code says whether that is a failure.
  child.stdin.on('error', () => {}).end(options.input);
  return new Promise((resolve, reject) => {
    child.once('error', reject).once('close', (code, signal) => {
      if (code !== null && (options.exitCodes ?? [0]).includes(code)) return resolve(output.stdout.trim());
      const tail = `${output.stdout.slice(-6_000)}\n${output.stderr.slice(-6_000)}`.trim();
      reject(new Error(`${command} ${args.join(' ')} exited with ${signal ?? code}:\n${tail}`));
    });
  });
}
