import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '@temporalio/client';
import { recoveryAttributes } from '../../contracts/recovery/search-attributes.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { serverSettingFlags } from '../../temporal/server-settings.ts';

export interface EmbeddedServer {
  /** `host:port` on loopback. */
  readonly address: string;
  stop(): Promise<void>;
}

/** Generous, for a busy machine. */
const startLimitMs = 90_000;
/** How long to wait for the server of a killed command to exit. */
const previousExitLimitMs = 15_000;
/** Short, because all state is already on disk. */
const stopLimitMs = 5_000;

/**
 * Starts Temporal's development server on `folder/temporal.db`. The caller must hold the directory lock. Every
 * transaction is synced to disk before it is acknowledged.
 */
export async function startServer(program: string, folder: string): Promise<EmbeddedServer> {
  const portFile = join(folder, 'port');
  await waitForPreviousServer(portFile);
  const port = await freePort();
  writeFileSync(portFile, `${port}`);
  const logFile = join(folder, 'temporal.log');
  const log = openSync(logFile, 'w', 0o600);
  const attributes = Object.values(recoveryAttributes).flatMap(({ name, type }) => {
    const spoken = type.toLowerCase().replace(/^./, (letter) => letter.toUpperCase());
    return ['--search-attribute', `${name}=${spoken}`];
  });
  const args = [
    ...['server', 'start-dev', '--disable-config-file', '--disable-config-env', '--headless', '--log-level', 'warn'],
    ...['--ip', '127.0.0.1', '--port', `${port}`, '--db-filename', join(folder, 'temporal.db')],
    ...['--sqlite-pragma', 'journal_mode=wal', '--sqlite-pragma', 'synchronous=2'],
    ...serverSettingFlags,
    ...attributes,
  ];
  const { child, stop } = spawnTied(program, args, log);
  closeSync(log);
  const address = `127.0.0.1:${port}`;
  const limit = Date.now() + startLimitMs;
  while (!(await isReady(address))) {
    if (child.exitCode !== null || child.signalCode !== null || Date.now() > limit) {
      await stop(0);
      const last = readFileSync(logFile, 'utf8').trimEnd().split('\n').at(-1) ?? '';
      throw new RekindleError(
        'precondition-unmet',
        `Temporal’s development server failed to start: ${last} (${logFile})`,
      );
    }
    await sleep(100);
  }
  return { address, stop: () => stop(stopLimitMs) };
}

async function isReady(address: string): Promise<boolean> {
  try {
    const connection = await Connection.connect({ address, connectTimeout: '2s' });
    try {
      await connection.workflowService.describeNamespace({ namespace: 'default' });
      return true;
    } finally {
      await connection.close();
    }
  } catch {
    return false;
  }
}

/** Two servers must never open the same database. */
async function waitForPreviousServer(portFile: string): Promise<void> {
  let port: number;
  try {
    port = Number(readFileSync(portFile, 'utf8'));
  } catch {
    return; // first run in this directory
  }
  for (const limit = Date.now() + previousExitLimitMs; await isListening(port); await sleep(50)) {
    if (Date.now() < limit) continue;
    const message = `port ${port}, used by the previous \`rekindle run\`, is still in use: stop that Temporal server, or delete ${portFile} if another program has the port`;
    throw new RekindleError('precondition-unmet', message);
  }
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}

function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer().once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const { port } = server.address() as AddressInfo;
      server.close(() => resolve(port));
    });
  });
}

export interface TiedProcess {
  readonly child: ChildProcess;
  /** Resolves when the process has exited or failed to start. */
  readonly ended: Promise<void>;
  /** Sends SIGTERM, then SIGKILL after `limitMs`. */
  stop(limitMs: number): Promise<void>;
}

/**
 * Leaves a watchdog shell that reads standard input, then execs the program. If the parent dies, the pipe closes and
 * the watchdog kills the program. A line on the pipe dismisses the watchdog.
 */
const script = `
exec 3<&0
( read -r ended <&3 || kill -9 "$$" ) >/dev/null 2>&1 &
exec "$0" "$@" 3<&- </dev/null
`;

/**
 * Starts a program that never outlives this process, in its own session so that Ctrl-C does not reach it. `log` is the
 * file descriptor for its output.
 */
export function spawnTied(program: string, args: readonly string[], log: number): TiedProcess {
  const child = spawn('/bin/sh', ['-c', script, program, ...args], { detached: true, stdio: ['pipe', log, log] });
  const { stdin } = child;
  stdin?.on('error', () => {}); // the watchdog has exited
  const ended = new Promise<void>((resolve) => {
    child.once('exit', () => resolve()).once('error', () => resolve());
  }).then(() => {
    stdin?.end('ended\n');
  });
  return {
    child,
    ended,
    async stop(limitMs) {
      child.kill('SIGTERM');
      const late = setTimeout(() => child.kill('SIGKILL'), limitMs);
      await ended;
      clearTimeout(late);
    },
  };
}
