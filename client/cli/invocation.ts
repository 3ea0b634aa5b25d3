/** What happens before a command's action, and after its failure. Help and completion load none of it. */
import type { Command } from 'commander';
import { ConfigError } from '../../config/config-error.ts';
import { EnvironmentError } from '../../config/environment/environment.ts';
import { loadEnvironmentFile } from '../../config/environment/environment-file.ts';
import { readProxy } from '../../config/environment/proxy.ts';
import { chooseServer, readRemoteServer } from '../../config/environment/server-environment.ts';
import { sandboxHint } from '../../config/settings.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { ClientError } from '../recoveries/client-error.ts';
import { expandPathArguments, refuseInvalidArguments } from './check-arguments.ts';
import { display, printWrapped, UsageError } from './output.ts';
import { printable } from './render/format.ts';

/** Commands that use `rekindle server` when one is configured. */
const throughServer = [
  'recover',
  'start',
  'undo',
  'cleanup',
  'test-restore',
  'list',
  'show',
  'watch',
  'approve',
  'pause',
  'resume',
  'cancel',
  'terminate',
  'decide',
  'report',
];

export async function prepareAction(command: Command, acting: Command): Promise<void> {
  refuseInvalidArguments();
  expandPathArguments(acting);
  const { envFile, server } = command.opts<{ envFile?: string; server?: string }>();
  display.isVerbose = command.getOptionValue('verbose') === true;
  if (envFile !== undefined) loadEnvironmentFile(envFile);
  if (server !== undefined) chooseServer(server);
  refuseWithServer(acting, server !== undefined);
  const proxy = readProxy();
  if (proxy !== null) (await import('./proxy-fetch.ts')).proxyFetch(proxy);
}

export function reportFailure(error: unknown): void {
  printWrapped(`rekindle: ${printable(formatError(error))}`.split('\n'), process.stderr);
  const hint = error instanceof ConfigError || isUnreachable(error) ? sandboxHint() : null;
  if (hint !== null) process.stderr.write(`${hint}\n`);
  process.exitCode = 1;
  // The Temporal SDK keeps the process alive after a worker fails to start.
  setTimeout(() => process.exit(), 1_000).unref();
}

/** Expected errors print their message. Any other error is a bug and prints its stack. */
function formatError(error: unknown): string {
  if (error instanceof RekindleError) return `${error.code}: ${error.message}. ${error.next}`;
  const made = [UsageError, ClientError, ConfigError, EnvironmentError];
  if (made.some((kind) => error instanceof kind)) return (error as Error).message;
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/** Rejects options that would be silently ignored with a server. */
function refuseWithServer(command: Command, chosen: boolean): void {
  const name = (command.parent?.parent ?? null) === null ? command.name() : (command.parent?.name() ?? '');
  if (!throughServer.includes(name)) {
    if (chosen) throw new UsageError(`--server is not supported by \`${name}\`. Remove the option.`);
    return;
  }
  const { actor } = command.opts<{ actor?: string }>();
  if (actor === undefined || readRemoteServer() === null) return;
  throw new UsageError(
    '--actor cannot be used with a server, because the token identifies the actor. Remove the option.',
  );
}

function isUnreachable(error: unknown): boolean {
  return error instanceof ClientError && error.code === 'unreachable';
}
