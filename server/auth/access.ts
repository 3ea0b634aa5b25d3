import type { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { bearerOf } from '../../temporal/codec-server/access.ts';
import type { Caller } from './caller.ts';
import type { Identity } from './identity.ts';
import { digest, type KnownCallers, readTokens } from './tokens.ts';

/** How soon a token that was taken out of the file opens nothing any more. */
const freshMs = 2_000;

/** Who may call: whoever shows a token of the file, which may change while the server runs, or one of the identity provider. */
export class Access {
  readonly #file: string | null;
  readonly #identity: Identity | null;
  readonly #trouble: (message: string) => void;
  #known: KnownCallers;
  #changed = '';
  #lookedAt = Date.now();

  /** `trouble` is called for a file that can no longer be used; then its last tokens stay. */
  constructor(file: string | null, identity: Identity | null, trouble: (message: string) => void) {
    this.#file = file;
    this.#identity = identity;
    this.#trouble = trouble;
    this.#changed = file === null ? '' : stateOf(file);
    this.#known = file === null ? { tokens: new Map(), certificates: new Map() } : readTokens(file);
  }

  /** Whether the file names anybody by a certificate. */
  get knowsCertificates(): boolean {
    return this.#known.certificates.size > 0;
  }

  /** `certificate`: what counts for a caller without a token. Throws `caller-unknown`. */
  async callerOf(authorization: string | undefined, certificate: X509Certificate | null = null): Promise<Caller> {
    this.#reread();
    const token = bearerOf(authorization);
    if (token === null) return this.#certified(certificate);
    const known = this.#known.tokens.get(digest(token)) ?? (await this.#identity?.callerOf(token)) ?? null;
    if (known === null) throw new RekindleError('caller-unknown', 'the token is unknown, over, or gives no role');
    return known;
  }

  /** By its common name or one of its DNS names, letter by letter: `*.example.com` in a certificate is nobody's name. */
  #certified(certificate: X509Certificate | null): Caller {
    if (certificate === null) throw new RekindleError('caller-unknown', 'the call carries no token');
    for (const [name, caller] of this.#known.certificates) {
      if (certificate.checkHost(name, { subject: 'always', wildcards: false }) !== undefined) return caller;
    }
    throw new RekindleError('caller-unknown', 'the certificate has no name that the server knows');
  }

  #reread(): void {
    if (this.#file === null || Date.now() - this.#lookedAt < freshMs) return;
    this.#lookedAt = Date.now();
    const state = stateOf(this.#file);
    if (state === this.#changed) return;
    this.#changed = state;
    try {
      this.#known = readTokens(this.#file);
    } catch (error) {
      this.#trouble(`the tokens stay as they were: ${(error as Error).message}`);
    }
  }
}

/**
 * The header of a webhook, whose sender may know no other way than to give the token as the password of basic authentication. No other route
 * takes that: a browser that was given a password sends it by itself, also for a page of somebody else.
 */
export function asBearer(authorization: string | undefined): string | undefined {
  const [, credentials = ''] = /^basic +([A-Za-z0-9+/=]+)$/i.exec(authorization ?? '') ?? [];
  const text = Buffer.from(credentials, 'base64').toString('utf8');
  const colon = text.indexOf(':');
  return colon === -1 ? authorization : `Bearer ${text.slice(colon + 1)}`;
}

function stateOf(file: string): string {
  const found = statSync(file, { throwIfNoEntry: false });
  return found === undefined ? 'gone' : `${found.ino} ${found.size} ${found.mtimeMs} ${found.ctimeMs}`;
}
