import { spawn } from 'node:child_process';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { confirmAttempt } from '../../../runtime/attempt-fence.ts';

export interface ToolCall {
  readonly program: string;
  readonly args: readonly string[];
  /** The complete environment. Pass credentials here or in files, never in `args`. */
  readonly env: Readonly<Record<string, string>>;
  readonly limitSeconds: number;
  readonly signal?: AbortSignal;
}

export interface ToolResult {
  readonly exitCode: number | null;
  readonly stdout: string;
  /** May contain sensitive data. Never include it in an error message. */
  readonly stderr: string;
}

const keptCharacters = 4_000_000;

/** Runs a program to completion. Throws `host-not-ready` if it cannot be started, and `unavailable` at the limit. */
export async function runTool({ program, args, env, limitSeconds, signal }: ToolCall): Promise<ToolResult> {
  await confirmAttempt();
  return new Promise((resolve, reject) => {
    // A signal that is aborted already fires no event.
    signal?.throwIfAborted();
    const child = spawn(program, args, {
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      if (stdout.length < keptCharacters) stdout += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      if (stderr.length < 20_000) stderr += text;
    });
    const abort = (): void => {
      child.kill('SIGKILL');
    };
    const timer = setTimeout(abort, limitSeconds * 1000);
    signal?.addEventListener('abort', abort, { once: true });
    const settle = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    };
    child.once('error', (cause) => {
      settle();
      reject(new RekindleError('host-not-ready', `${program} cannot be run on this host`, { cause }));
    });
    child.once('close', (exitCode, killedBy) => {
      settle();
      if (signal?.aborted) reject(signal.reason as Error);
      else if (killedBy !== null) {
        reject(
          new RekindleError(
            'unavailable',
            `${program} ${args.find((word) => !word.startsWith('-')) ?? ''} was killed by ${killedBy}`,
          ),
        );
      } else resolve({ exitCode, stdout, stderr });
    });
  });
}
