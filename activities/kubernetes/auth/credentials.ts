import { createSecureContext } from 'node:tls';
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
