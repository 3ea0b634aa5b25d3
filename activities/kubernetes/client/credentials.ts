import { createSecureContext } from 'node:tls';
import { ConfigError } from '../../../config/config-error.ts';
import { readPrivateFile } from '../../../config/files/private-file.ts';
import { readTextFile } from '../../../config/files/text-file.ts';
import type { PemSource, StoredLogin } from '../../../config/kubeconfig/access.ts';
import { warnOnce } from '../../../config/warnings.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';

export interface ClientCertificate {
  /** PEM */
  readonly cert: string;
  /** PEM */
  readonly key: string;
}

/** What a request authenticates with. Never logged. */
export interface Credentials {
  /** Value of the Authorization header. */
  readonly authorization: string | null;
  readonly certificate: ClientCertificate | null;
  /** Milliseconds since the epoch. Null: valid until the API server rejects them. */
  readonly expiresAt: number | null;
  /** The error for a 401, if the source knows more than the API server's reply. */
  explainRejection?(): Promise<CredentialError>;
}

/** Fetches new credentials, within a time limit of its own. `CredentialCache` does the caching. Rejects with CredentialError. */
export type CredentialSource = () => Promise<Credentials>;

/** The login failed, so the request was not sent or had no effect. */
export class CredentialError extends RekindleError {}

/** Whether the worker's own login needs an operator. Such an error says nothing about the object of the request. */
export function isLoginFailure(error: unknown): boolean {
  return error instanceof RekindleError && (error.code === 'unauthenticated' || error.code === 'kubeconfig-unusable');
}

/** Concurrent requests share one fetch and its outcome. A failure is not cached. */
export class CredentialCache {
  readonly #source: CredentialSource;
  #cached: Credentials | null = null;
  #pending: Promise<Credentials> | null = null;

  constructor(source: CredentialSource) {
    this.#source = source;
  }

  async get(): Promise<Credentials> {
    const cached = this.#cached;
    if (cached !== null && Date.now() < (cached.expiresAt ?? Number.POSITIVE_INFINITY)) return cached;
    this.#pending ??= this.#source()
      .then((fetched) => {
        this.#cached = fetched;
        return fetched;
      })
      .finally(() => {
        this.#pending = null;
      });
    return this.#pending;
  }

  /** Discards credentials after a 401, unless another request has already replaced them. */
  invalidate(rejected: Credentials): void {
    if (this.#cached === rejected) this.#cached = null;
  }
}

export function isSameCertificate(left: ClientCertificate | null, right: ClientCertificate | null): boolean {
  return left?.cert === right?.cert && left?.key === right?.key;
}

/** Why TLS cannot use the pair, or null if it can. OpenSSL's message is dropped. */
export function findCertificateProblem(certificate: ClientCertificate): string | null {
  try {
    createSecureContext(certificate);
    return certificate.cert === '' || certificate.key === '' ? 'the client certificate or its key is empty' : null;
  } catch (error) {
    const { code = 'unknown reason' } = error as NodeJS.ErrnoException;
    return `the client certificate and key are not a matching, unencrypted PEM pair (${code})`;
  }
}

/** Whether a token fits into an HTTP header. */
export function isValidToken(token: string): boolean {
  return !/\p{Cc}/u.test(token);
}

/** Files are read again after this time, so that a rotation takes effect. Reading them for each request would slow bulk writes. */
const rereadMs = 1_000;

/**
 * A token, a password or a client certificate from the kubeconfig or from its files. As in client-go, `tokenFile` takes precedence over
 * `token`, and the previous value stays in use while a file is unreadable, such as in the middle of a rotation.
 */
export function storedCredentials(cluster: string, login: StoredLogin): CredentialSource {
  const { tokenFile, username, password } = login;
  let token = login.token || null;
  let certificate: ClientCertificate | null = null;

  function reread<Value>(previous: Value | null, read: () => Value): Value {
    try {
      return read();
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      if (previous === null) throw unusableKubeconfig(cluster, error);
      const problem = error.message.slice(`${error.file}: `.length).replace(/\.$/, '');
      warnOnce({
        file: error.file,
        problem,
        fix: `Cluster ${cluster} uses its previous credentials until this is fixed.`,
      });
      return previous;
    }
  }

  return async () => {
    const sources = login.certificate;
    if (tokenFile !== '') token = reread(token, () => readToken(tokenFile));
    if (sources !== null) certificate = reread(certificate, () => readCertificate(sources, certificate));
    const basic = username === '' ? null : `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
    return { authorization: token === null ? basic : `Bearer ${token}`, certificate, expiresAt: Date.now() + rereadMs };
  };
}

/** The messages of ConfigError are Rekindle's own and quote no credential. */
export function unusableKubeconfig(cluster: string | null, { message }: ConfigError): CredentialError {
  const subject = cluster === null ? 'kubeconfig' : `kubeconfig of cluster ${cluster}`;
  return new CredentialError('kubeconfig-unusable', `${subject}: ${message.replace(/\.$/, '')}`);
}

function readToken(file: string): string {
  const token = readPrivateFile(file).trim();
  if (token === '') throw new ConfigError(file, 'the tokenFile is empty');
  if (!isValidToken(token)) throw new ConfigError(file, 'the tokenFile must hold one token on one line');
  return token;
}

function readCertificate(
  { cert, key }: { readonly cert: PemSource; readonly key: PemSource },
  previous: ClientCertificate | null,
): ClientCertificate {
  const pair = {
    cert: 'data' in cert ? cert.data : readTextFile(cert.file),
    key: 'data' in key ? key.data : readPrivateFile(key.file),
  };
  const problem = isSameCertificate(pair, previous) ? null : findCertificateProblem(pair);
  if (problem !== null) throw new ConfigError('file' in cert ? cert.file : 'client-certificate-data', problem);
  return pair;
}
