import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Runtime } from '@temporalio/worker';
import { RekindleError } from '../../errors/rekindle-error.ts';

/** The oldest tested server version. */
const oldestServer = [1, 29] as const;

/** Finds the Temporal CLI in PATH or the cache, or downloads it through the SDK. Throws `precondition-unmet`. */
export async function findTemporalCli(cacheFolder: string, report: (line: string) => void): Promise<string> {
  const fetched = join(cacheFolder, 'temporal');
  const known = [
    'temporal',
    ...filesIn(join(cacheFolder, 'parts'), /^temporal-[\d.]+$/, 'temporal'),
    ...filesIn(join(cacheFolder, 'parts'), /^temporal-conda-[\d.]+$/, 'conda', 'bin', 'temporal'),
    ...filesIn(fetched),
  ];
  for (const program of known) if (await isUsable(program)) return program;
  report('downloading Temporal’s development server (first run only)');
  mkdirSync(fetched, { recursive: true });
  const failure = await fetchInto(fetched);
  for (const program of filesIn(fetched)) if (await isUsable(program)) return program;
  const message =
    `Temporal’s development server is neither on PATH nor in ${cacheFolder}, and could not be downloaded (${failure ?? 'it does not run on this machine'}). ` +
    'Install the Temporal CLI: https://docs.temporal.io/cli';
  throw new RekindleError('precondition-unmet', message);
}

function filesIn(folder: string, names = /^temporal.*[^.]$/, ...below: readonly string[]): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => names.test(name))
      .map((name) => join(folder, name, ...below));
  } catch {
    return []; // nothing is cached yet
  }
}

async function isUsable(program: string): Promise<boolean> {
  try {
    const { stdout } = await promisify(execFile)(program, ['--version'], { timeout: 20_000 });
    const [, major = 0, minor = 0] = /Server (\d+)\.(\d+)/.exec(stdout)?.map(Number) ?? [];
    return major > oldestServer[0] || (major === oldestServer[0] && minor >= oldestServer[1]);
  } catch {
    return false;
  }
}

/**
 * The SDK downloads the CLI only when it starts a server, so one is started and stopped. Returns the error message, or
 * null.
 */
async function fetchInto(downloadDir: string): Promise<string | null> {
  const { version } = createRequire(import.meta.url)('@temporalio/worker/package.json') as { version: string };
  const runtime = Runtime.instance();
  try {
    const server = await runtime.createEphemeralServer({
      type: 'dev-server',
      exe: {
        type: 'cached-download',
        downloadDir,
        version: 'default',
        ttl: 0,
        sdkName: 'sdk-typescript',
        sdkVersion: version,
      },
      namespace: 'default',
      ip: '127.0.0.1',
      port: null,
      uiPort: null,
      dbFilename: null,
      ui: false,
      log: { format: 'pretty', level: 'error' },
      extraArgs: [],
    });
    await runtime.shutdownEphemeralServer(server);
    return null;
  } catch (error) {
    return error instanceof Error ? (error.message.split('\n')[0] ?? '') : String(error);
  }
}
