import { Command, InvalidArgumentError } from 'commander';
import { loadSettings } from '../../../config/settings.ts';
import { printText, UsageError } from '../output.ts';

interface CodecServerCommandOptions {
  readonly tokenFile: string;
  readonly uiOrigin: readonly string[];
  readonly host: string;
  readonly name: readonly string[];
  readonly port: number;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
}

export function codecServerCommand(): Command {
  return new Command('codec-server')
    .description(
      'Serve Temporal’s remote codec protocol, so that authenticated users of the Temporal UI can read encrypted payloads.',
    )
    .requiredOption('--token-file <file>', 'File with the access token (at least 128 bits, mode 0600)')
    .option('--ui-origin <url...>', 'Origin of the Temporal UI (default: REKINDLE_UI_URL)', [])
    .option('--host <address>', 'Address to listen on', '127.0.0.1')
    .option('--name <host...>', 'Public host names of this server; they must differ from the Temporal UI’s', [])
    .option('--port <number>', 'Port to listen on; 0 picks a free port', portNumber, 8081)
    .option('--tls-cert <file>', 'TLS certificate')
    .option('--tls-key <file>', 'TLS private key')
    .action(serve);
}

async function serve(options: CodecServerCommandOptions): Promise<void> {
  const { codecKeyFile, environment } = loadSettings();
  if (codecKeyFile === null) {
    throw new UsageError('no codec keys: set codec.keyFile in the inventory or REKINDLE_CODEC_KEYS.');
  }
  const uiOrigins =
    options.uiOrigin.length > 0 ? options.uiOrigin : environment.uiUrl === null ? [] : [environment.uiUrl];
  if (uiOrigins.length === 0)
    throw new UsageError('--ui-origin is required: pass the URL of the Temporal UI, or set REKINDLE_UI_URL.');
  const { tlsCert: certFile, tlsKey: keyFile, tokenFile, host, name: names, port } = options;
  if ((certFile === undefined) !== (keyFile === undefined))
    throw new UsageError('--tls-cert and --tls-key must be used together.');
  const tls = certFile === undefined || keyFile === undefined ? {} : { tls: { certFile, keyFile } };
  const { startCodecServer } = await import('../../../server/codec/server.ts');
  const server = await startCodecServer({ keyFile: codecKeyFile, tokenFile, uiOrigins, host, names, port, ...tls });
  printText(`codec server at ${server.url} for ${uiOrigins.join(', ')}`);
  await new Promise<void>((resolve) => {
    process.once('SIGTERM', () => resolve());
    process.once('SIGINT', () => resolve());
  });
  await server.close();
}

function portNumber(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 0 || value > 65_535) throw new InvalidArgumentError('expected 0 to 65535');
  return value;
}
