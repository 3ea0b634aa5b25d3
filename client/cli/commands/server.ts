import { Command } from 'commander';
import { readServerEnvironment } from '../../../config/environment/server-environment.ts';
import { withSession } from '../../session.ts';
import { printStderr, printText, UsageError } from '../output.ts';

interface ServerCommandOptions {
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly clientCa?: string;
  readonly behindProxy?: boolean;
  readonly describe?: boolean;
}

export function serverCommand(): Command {
  return new Command('server')
    .description(
      'Serve the HTTP API and console at REKINDLE_SERVER_ADDRESS (default 127.0.0.1:8090). Callers authenticate with a token from REKINDLE_API_TOKENS or with OIDC. ' +
        'Mutating calls are logged to REKINDLE_AUDIT_LOG, or to standard output.',
    )
    .option('--tls-cert <file>', 'TLS certificate')
    .option('--tls-key <file>', 'TLS private key')
    .option('--client-ca <file>', 'CA bundle for authenticating webhooks by client certificate')
    .option('--behind-proxy', 'The server is reachable only through a proxy that terminates TLS')
    .option('--describe', 'Print the OpenAPI document and exit')
    .action(serve);
}

async function serve({
  tlsCert,
  tlsKey,
  clientCa,
  behindProxy = false,
  describe,
}: ServerCommandOptions): Promise<void> {
  if (describe === true) {
    const { description } = await import('../../../server/api/routes/operations.ts');
    printText(JSON.stringify(description(), null, 2));
    return;
  }
  if ((tlsCert === undefined) !== (tlsKey === undefined))
    throw new UsageError('--tls-cert and --tls-key must be used together.');
  const tls =
    tlsCert === undefined || tlsKey === undefined
      ? null
      : { certFile: tlsCert, keyFile: tlsKey, clientCaFile: clientCa ?? null };
  if (clientCa !== undefined && tls === null) throw new UsageError('--client-ca needs --tls-cert and --tls-key.');
  const { startServer } = await import('../../../server/main.ts');
  await withSession(async (session) => {
    const server = await startServer(session, readServerEnvironment(), { tls, behindProxy });
    printStderr(`server at ${server.url}`);
    await new Promise<void>((resolve) => {
      process.once('SIGTERM', () => resolve());
      process.once('SIGINT', () => resolve());
    });
    await server.close();
  });
}
