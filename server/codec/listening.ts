import { isIP } from 'node:net';
import { PrivateFileError, readPrivateFile } from '../../config/files/private-file.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';

export interface ListenOptions {
  /** Temporal UI origins that may read responses, such as `http://127.0.0.1:8233`. */
  readonly uiOrigins: readonly string[];
  /** Default: loopback. */
  readonly host?: string;
  /** Public host names of a server that is not on loopback. They must differ from the Temporal UI's. */
  readonly names?: readonly string[];
  readonly tls?: object;
}

export interface Listening {
  readonly host: string;
  /** The Temporal UI's origins. */
  readonly origins: ReadonlySet<string>;
  /** Requests for other hosts are rejected, which prevents DNS rebinding. */
  readonly hosts: ReadonlySet<string>;
}

const loopback = ['localhost', '127.0.0.1', '[::1]'];

/** Validates the listen options. Throws `precondition-unmet` for an insecure combination. */
export function resolveListenOptions({ uiOrigins, host = '127.0.0.1', names = [], tls }: ListenOptions): Listening {
  const origins = uiOrigins.map(parseOrigin);
  if (isLoopback(host)) {
    return { host, origins: new Set(origins), hosts: new Set([...loopback, hostInUrl(host), ...names.map(lower)]) };
  }
  if (tls === undefined) {
    throw createPreconditionError(
      `${host} is not a loopback address, so the token and payloads would cross the network unencrypted: pass --tls-cert and --tls-key`,
    );
  }
  const own = names.map(lower);
  if (own.length === 0)
    throw createPreconditionError(
      `${host} is not a loopback address: pass the host name of this server, such as --name codec.example.com`,
    );
  const shared = origins.map((origin) => new URL(origin).hostname).find((name) => own.includes(name));
  if (shared !== undefined) {
    throw createPreconditionError(
      `${shared} is the host of the Temporal UI, which would receive every session cookie: give the codec server its own host name`,
    );
  }
  return { host, origins: new Set(origins), hosts: new Set(own) };
}

/** The host name of a `Host` header, without its port. */
export function parseHostHeader(header: string | undefined): string {
  return lower((header ?? '').replace(/:\d+$/, ''));
}

const minTokenBits = 128;

/** @throws RekindleError `codec-keys-unusable` */
export function readToken(file: string): string {
  try {
    const token = readPrivateFile(file).trim();
    const bits = Math.floor(estimateEntropyBits(token));
    if (bits >= minTokenBits) return token;
    throw new PrivateFileError(
      file,
      `the token has at most ${bits} bits, expected ${minTokenBits}: generate one with \`openssl rand -hex 32\``,
    );
  } catch (error) {
    if (!(error instanceof PrivateFileError)) throw error;
    throw new RekindleError('codec-keys-unusable', error.message, { details: { file } });
  }
}

/** An upper bound for the token's entropy. A repeated pattern scores low. */
function estimateEntropyBits(token: string): number {
  const distinct = new Set(token).size;
  if (distinct < 8) return token.length * Math.log2(Math.max(1, distinct));
  const alphabet = /^\d+$/.test(token) ? 10 : /^([\da-f]+|[\dA-F]+)$/.test(token) ? 16 : 64;
  return token.length * Math.log2(alphabet);
}

function parseOrigin(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url !== null && /^https?:$/.test(url.protocol)) return url.origin;
  throw createPreconditionError(
    `${JSON.stringify(text.slice(0, 100))} is not a valid Temporal UI origin: expected a URL such as https://temporal.example.com`,
  );
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

function hostInUrl(host: string): string {
  return isIP(host) === 6 ? `[${host}]` : host;
}

function lower(name: string): string {
  return name.toLowerCase();
}

function createPreconditionError(message: string): RekindleError {
  return new RekindleError('precondition-unmet', message);
}
