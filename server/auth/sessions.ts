import { randomBytes } from 'node:crypto';
import { decryptFor, encryptFor, KeyRing, sameMac } from '../../config/keys/key-ring.ts';
import type { Caller } from './caller.ts';
import type { BegunLogin } from './provider-login.ts';

/** One night on call. The token itself may end earlier, and is asked about at each page. */
const longestMs = 12 * 60 * 60_000;
/** Whom an identity provider has vouched for is asked there again after so long: only then are roles that were taken back known. */
const vouchedMs = 60 * 60_000;
/** For a password, a second factor, and the search for the phone. */
const loginMs = 10 * 60_000;
/** Sessions that were left before their time; they end by themselves soon after. */
const mostLeft = 10_000;

/** Somebody who logged in. */
export interface ConsoleSession {
  /** The token of the API that was shown: what it may do is checked again at each page. Or who it is, by the identity provider. */
  readonly proof: string | Caller;
  /** Known to pages of this session alone; also tells sessions apart. */
  readonly secret: string;
  /** Milliseconds since the epoch. */
  readonly until: number;
}

/**
 * Sessions of the console. A session is its cookie: sealed by the codec keys, so that every server knows it and a restart ends none. It is made at the
 * login and never taken from outside, so nobody can be given one that somebody else knows.
 */
export class Sessions {
  readonly #keys: KeyRing;
  readonly #secure: boolean;
  readonly #now: () => number;
  readonly #left = new Set<string>();

  /**
   * @param keys - null: sessions end with this process
   * @param secure - whether browsers reach the server by TLS
   */
  constructor(keys: KeyRing | null, secure: boolean, now: () => number = Date.now) {
    this.#keys = keys ?? new KeyRing([{ id: 'this-process', bytes: randomBytes(32) }]);
    this.#secure = secure;
    this.#now = now;
  }

  /** The value of `set-cookie` for a new session. */
  begin(proof: string | Caller): string {
    const lasts = typeof proof === 'string' ? longestMs : vouchedMs;
    const session = { proof, secret: randomBytes(24).toString('base64url'), until: this.#now() + lasts };
    return this.#cookie(this.#sealed('session', session), lasts / 1000);
  }

  /** The value of `set-cookie` for whoever is sent to the identity provider; `login` comes back with them. */
  leave(login: BegunLogin): string {
    const kept = { login, until: this.#now() + loginMs };
    return this.#cookie(this.#sealed('login', kept), loginMs / 1000, '-login');
  }

  /** Whoever comes back, with what takes the cookie away; null where nobody was sent, or too long ago. */
  cameBack(cookies: string | undefined): { readonly login: BegunLogin | null; readonly cookie: string } {
    const kept = this.#opened('login', this.#given(cookies, '-login')) as { login: BegunLogin; until: number } | null;
    const login = kept !== null && kept.until > this.#now() ? kept.login : null;
    return { login, cookie: this.#cookie('', 0, '-login') };
  }

  /** The session of a request; null where it has none that counts. */
  of(cookies: string | undefined): ConsoleSession | null {
    const session = this.#opened('session', this.#given(cookies)) as ConsoleSession | null;
    return session === null || session.until <= this.#now() || this.#left.has(session.secret) ? null : session;
  }

  /** Ends a session; gives the value of `set-cookie` that takes its cookie away. */
  end({ secret }: ConsoleSession): string {
    this.#left.add(secret);
    const [oldest] = this.#left;
    if (this.#left.size > mostLeft && oldest !== undefined) this.#left.delete(oldest);
    return this.#cookie('', 0);
  }

  /** Whether a form came from a page of this session. */
  isOwn({ secret }: ConsoleSession, given: string | null): boolean {
    return given !== null && sameMac(given, secret);
  }

  /** Gives a page something to bring back that nobody else can make or change. */
  keep({ secret }: ConsoleSession, value: unknown): string {
    return this.#sealed(secret, value);
  }

  /** Null for what this session was not given. */
  kept({ secret }: ConsoleSession, text: string | null | undefined): unknown {
    return this.#opened(secret, text ?? undefined);
  }

  /** Browsers take a name with this prefix only by TLS and from this very host: no neighbour can set it. */
  get #name(): string {
    return this.#secure ? '__Host-rekindle' : 'rekindle';
  }

  #given(cookies: string | undefined, suffix = ''): string | undefined {
    const name = `${this.#name}${suffix}=`;
    const given = (cookies ?? '').split(/; */).find((cookie) => cookie.startsWith(name));
    return given?.slice(name.length);
  }

  /** Lax: a link in a notification must lead to the recovery, not to the login. */
  #cookie(value: string, seconds: number, suffix = ''): string {
    const secure = this.#secure ? '; Secure' : '';
    return `${this.#name}${suffix}=${value}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Lax${secure}`;
  }

  #sealed(place: string, value: unknown): string {
    const { current } = this.#keys;
    const data = encryptFor(current, 'console', place, Buffer.from(JSON.stringify(value)));
    return `${Buffer.from(current.id).toString('base64url')}.${data.toString('base64url')}`;
  }

  #opened(place: string, text: string | undefined): unknown {
    const [id = '', data = ''] = (text ?? '').split('.');
    const key = this.#keys.get(Buffer.from(id, 'base64url').toString('utf8'));
    if (key === null) return null;
    try {
      return JSON.parse(decryptFor(key, 'console', place, Buffer.from(data, 'base64url')).toString('utf8'));
    } catch {
      return null;
    }
  }
}
