import { randomBytes } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { decryptFor, encryptFor, KeyRing } from '../../config/keys/key-ring.ts';
import type { Caller } from './caller.ts';
import type { PendingLogin } from './provider-login.ts';

/** One on-call shift. The console also checks the token on every request. */
const tokenSessionMs = 12 * 60 * 60_000;
/** Shorter, because a role that the identity provider revokes is only noticed at the next login. */
const oidcSessionMs = 60 * 60_000;
/** Time to complete a login at the identity provider, including a second factor. */
const loginMs = 10 * 60_000;
/** Maximum number of logged-out sessions to remember. */
const maxRevoked = 10_000;

export interface BrowserSession {
  /** A token, or the caller that the identity provider authenticated. */
  readonly proof: string | Caller;
  /** Identifies the session, and is the secret of its CSRF tokens. */
  readonly secret: string;
  /** Expiry in milliseconds since the epoch. */
  readonly until: number;
}

export interface SessionCookie {
  readonly name: string;
  /** Whether browsers reach the server over TLS. */
  readonly secure: boolean;
  readonly sameSite: 'lax' | 'strict';
}

/**
 * Browser sessions of the console and the codec server, which both register @fastify/cookie. The encrypted cookie holds the whole session, so it
 * works on every replica that has the keys. Each login creates a new session, which prevents session fixation.
 */
export class Sessions {
  readonly #keys: KeyRing;
  readonly #cookie: SessionCookie;
  readonly #revoked = new Set<string>();

  /** Without `keys`, sessions end with the process. */
  constructor(keys: KeyRing | null, cookie: SessionCookie) {
    this.#keys = keys ?? new KeyRing([{ id: 'this-process', bytes: randomBytes(32) }]);
    // Browsers accept a `__Host-` cookie only over TLS and from this exact host, so a sibling domain cannot set it.
    this.#cookie = { ...cookie, name: cookie.secure ? `__Host-${cookie.name}` : cookie.name };
  }

  create(reply: FastifyReply, proof: string | Caller): FastifyReply {
    const lifetimeMs = typeof proof === 'string' ? tokenSessionMs : oidcSessionMs;
    const session = { proof, secret: randomBytes(24).toString('base64url'), until: Date.now() + lifetimeMs };
    return this.#setCookie(reply, this.#encrypt('session', session), lifetimeMs);
  }

  /** Returns null if the session is missing, expired or logged out. */
  find({ cookies }: FastifyRequest): BrowserSession | null {
    const session = this.#decrypt('session', cookies[this.#cookie.name]) as BrowserSession | null;
    return session === null || session.until <= Date.now() || this.#revoked.has(session.secret) ? null : session;
  }

  revoke(reply: FastifyReply, { secret }: BrowserSession): FastifyReply {
    this.#revoked.add(secret);
    const [oldest] = this.#revoked;
    if (this.#revoked.size > maxRevoked && oldest !== undefined) this.#revoked.delete(oldest);
    return this.#setCookie(reply, '', 0);
  }

  /** Stores a pending OIDC login in the browser until the callback. */
  saveLogin(reply: FastifyReply, login: PendingLogin): FastifyReply {
    return this.#setCookie(reply, this.#encrypt('login', { login, until: Date.now() + loginMs }), loginMs, '-login');
  }

  /** Returns the pending OIDC login, or null if it is missing or expired, and clears its cookie. */
  takeLogin({ cookies }: FastifyRequest, reply: FastifyReply): PendingLogin | null {
    const cookie = cookies[`${this.#cookie.name}-login`];
    const saved = this.#decrypt('login', cookie) as { login: PendingLogin; until: number } | null;
    this.#setCookie(reply, '', 0, '-login');
    return saved !== null && saved.until > Date.now() ? saved.login : null;
  }

  /** Encrypts a value that only this session can send back. */
  seal({ secret }: BrowserSession, value: unknown): string {
    return this.#encrypt(secret, value);
  }

  /** Returns null unless `text` was sealed for this session. */
  unseal({ secret }: BrowserSession, text: string | null): unknown {
    return this.#decrypt(secret, text);
  }

  #setCookie(reply: FastifyReply, value: string, lifetimeMs: number, suffix = ''): FastifyReply {
    const { name, ...attributes } = this.#cookie;
    const maxAge = lifetimeMs / 1000;
    return reply.setCookie(`${name}${suffix}`, value, { ...attributes, path: '/', httpOnly: true, maxAge });
  }

  #encrypt(binding: string, value: unknown): string {
    const { current } = this.#keys;
    const data = encryptFor(current, 'console', binding, Buffer.from(JSON.stringify(value)));
    return `${Buffer.from(current.id).toString('base64url')}.${data.toString('base64url')}`;
  }

  #decrypt(binding: string, text: string | null | undefined): unknown {
    const [id = '', data = ''] = (text ?? '').split('.');
    const key = this.#keys.get(Buffer.from(id, 'base64url').toString('utf8'));
    if (key === null) return null;
    try {
      return JSON.parse(decryptFor(key, 'console', binding, Buffer.from(data, 'base64url')).toString('utf8'));
    } catch {
      return null;
    }
  }
}
