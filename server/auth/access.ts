/**
 * Authentication and authorization for the API, the console and the codec server. It covers tokens, client
 * certificates, OIDC, roles, sessions, rate limits and the audit log.
 */
import type { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Caller } from './caller.ts';
import type { OidcVerifier } from './identity.ts';
import { digest, type KnownCallers, NoTokensError, readTokens } from './tokens.ts';

/** Maximum delay until a token that was removed from the file is rejected. */
const reloadIntervalMs = 2_000;

const noCallers: KnownCallers = { tokens: new Map(), certificates: new Map() };

/** Authenticates callers against the token file, which is reloaded when it changes, and the identity provider. */
export class Authenticator {
  readonly #file: string | null;
  readonly #identity: OidcVerifier | null;
  readonly #trouble: (message: string) => void;
  #known: KnownCallers;
  #changed = '';
  #lookedAt = Date.now();

  /** Emptying or deleting the file revokes its callers; an invalid file leaves them valid. Both call `trouble`. */
  constructor(file: string | null, identity: OidcVerifier | null, trouble: (message: string) => void) {
    this.#file = file;
    this.#identity = identity;
    this.#trouble = trouble;
    this.#changed = file === null ? '' : fingerprintFile(file);
    this.#known = file === null ? noCallers : readTokens(file);
  }

  /** Whether the file identifies any caller by client certificate. */
  get knowsCertificates(): boolean {
    return this.#known.certificates.size > 0;
  }

  /** `certificate` is used only if there is no token. Throws `caller-unknown`. */
  async callerOf(authorization: string | undefined, certificate: X509Certificate | null = null): Promise<Caller> {
    this.#reread();
    const token = parseBearerToken(authorization);
    if (token === null) return this.#certified(certificate);
    const known = this.#known.tokens.get(digest(token)) ?? (await this.#identity?.callerOf(token)) ?? null;
    if (known === null)
      throw new RekindleError('caller-unknown', 'the token is unknown, has expired or grants no role');
    return known;
  }

  /** Matches the common name or a DNS name exactly. Wildcard names match nothing. */
  #certified(certificate: X509Certificate | null): Caller {
    if (certificate === null) throw new RekindleError('caller-unknown', 'the request has no bearer token');
    for (const [name, caller] of this.#known.certificates) {
      if (certificate.checkHost(name, { subject: 'always', wildcards: false }) !== undefined) return caller;
    }
    throw new RekindleError('caller-unknown', 'no name in the client certificate is listed in the token file');
  }

  #reread(): void {
    if (this.#file === null || Date.now() - this.#lookedAt < reloadIntervalMs) return;
    this.#lookedAt = Date.now();
    const state = fingerprintFile(this.#file);
    if (state === this.#changed) return;
    this.#changed = state;
    try {
      this.#known = readTokens(this.#file);
    } catch (error) {
      if (state === 'gone' || error instanceof NoTokensError) {
        this.#known = noCallers;
        this.#trouble(
          `the token file ${this.#file} is empty or was deleted, so all its tokens and certificates are revoked`,
        );
        return;
      }
      this.#trouble(`cannot reload the token file, so the previous tokens remain valid: ${(error as Error).message}`);
    }
  }
}

/**
 * Converts Basic authentication into a bearer token, for webhook senders that support nothing else. Other routes must
 * not accept it: browsers resend Basic credentials on cross-site requests.
 */
export function basicToBearer(authorization: string | undefined): string | undefined {
  const [, credentials = ''] = /^basic +([A-Za-z0-9+/=]+)$/i.exec(authorization ?? '') ?? [];
  const text = Buffer.from(credentials, 'base64').toString('utf8');
  const colon = text.indexOf(':');
  return colon === -1 ? authorization : `Bearer ${text.slice(colon + 1)}`;
}

/** The token of an `Authorization: Bearer` header. Null if the header is absent or has another scheme. */
export function parseBearerToken(authorization: string | undefined): string | null {
  const [scheme, credential] = (authorization ?? '').split(/\s+/, 2);
  return scheme?.toLowerCase() === 'bearer' && credential !== undefined ? credential : null;
}

function fingerprintFile(file: string): string {
  const found = statSync(file, { throwIfNoEntry: false });
  return found === undefined ? 'gone' : `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`;
}
