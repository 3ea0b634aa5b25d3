import { type ChildProcess, spawn } from 'node:child_process';
import { getInstallLimitMs, toolEnvironment } from '../environment.ts';
import { listProcesses } from '../processes/process-identity.ts';
import type { Report } from './recipe.ts';

export interface ToolOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** What is being done, for progress: `building etcd 3.6.16 from source`. Without it nothing is reported. */
  readonly task?: string;
  readonly report?: Report;
  /** Default: the limit of a build. */
  readonly timeoutMs?: number;
}

const tellEveryMs = 10_000;
/** Compiling Kubernetes on two cores takes much longer than any download. */
const buildLimitFactor = 6;

export class InstallTimeout extends Error {
  constructor(task: string, limitMs: number, output: readonly string[] = []) {
    const advice = 'Check the network and run the command again, or raise REKINDLE_INSTALL_MINUTES.';
    super([`${task} did not finish within ${limitMs / 1000} s. ${advice}`, ...output].join('\n'));
  }
}

/** Runs a package manager, which can wait forever for its registry. */
export function runInstaller(command: string, args: readonly string[], options: ToolOptions = {}): Promise<string> {
  return runTool(command, args, { ...options, timeoutMs: getInstallLimitMs() });
}

/**
 * Runs a tool with the user's own environment and returns what it printed on stdout. While it runs, reports every ten seconds how
 * long it has taken and its last line. Fails with the end of its output.
 */
export function runTool(command: string, args: readonly string[], options: ToolOptions = {}): Promise<string> {
  const { timeoutMs = buildLimitFactor * getInstallLimitMs() } = options;
  const began = Date.now();
  const child = spawn(command, [...args], {
    cwd: options.cwd,
    env: { ...toolEnvironment(), ...options.env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let stdout = '';
  let tail: string[] = [];
  const remember = (chunk: Buffer): void => {
    tail = [...tail, ...chunk.toString().split('\n').filter(Boolean)].slice(-12);
  };
  child.stdout.on('data', (chunk: Buffer) => {
    stdout += chunk.toString();
    remember(chunk);
  });
  child.stderr.on('data', remember);
  const teller = setInterval(() => {
    if (!options.task) return;
    const seconds = Math.round((Date.now() - began) / 1000);
    options.report?.(`${options.task}: ${seconds} s${tail.length > 0 ? ` (${tail.at(-1)?.slice(0, 100)})` : ''}`);
  }, tellEveryMs);
  let limit: NodeJS.Timeout;
  return new Promise<string>((resolve, reject) => {
    limit = setTimeout(() => {
      killWithDescendants(child);
      reject(new InstallTimeout(options.task ?? command, timeoutMs, tail));
    }, timeoutMs);
    child.once('error', (error) => reject(new Error(`${command} cannot be run: ${error.message}`, { cause: error })));
    child.once('close', (code, signal) => {
      if (code === 0) resolve(stdout);
      else reject(new Error(`${command} ${args[0] ?? ''} ended with ${signal ?? `code ${code}`}:\n${tail.join('\n')}`));
    });
  }).finally(() => {
    clearInterval(teller);
    clearTimeout(limit);
  });
}

/** The tool has no process group of its own, because Ctrl-C must reach it. */
function killWithDescendants(child: ChildProcess): void {
  child.stdout?.destroy();
  child.stderr?.destroy();
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const processes = listProcesses();
  const pids = [child.pid];
  for (const pid of pids) {
    pids.push(...processes.filter(({ parent }) => parent === pid).map((one) => one.pid));
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It has just exited.
    }
  }
}
