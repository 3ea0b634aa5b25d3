import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

const sessionHours = 12;

/**
 * Who may decode: whoever shows the token, or a browser that logged in with it. Comparisons take the same time whatever was
 * shown. Sessions live in memory: a restart asks for the token again.
 */
export class Access {
  readonly #token: Buffer;
  readonly #now: () => number;
  readonly #sessions = new Map<string, number>();
  /** With TLS the browser itself holds the cookie to this very host: no other host of the domain can set or read it. */
  readonly cookie: string;

  constructor(token: string, secure: boolean, now: () => number = Date.now) {
    this.#token = digest(token);
    this.#now = now;
    this.cookie = secure ? '__Host-rekindle-codec' : 'rekindle-codec';
  }

  accepts(token: string): boolean {
    return timingSafeEqual(digest(token), this.#token);
  }

  hasSession(cookies: string | undefined): boolean {
    const entries = (cookies ?? '').split(';').map((entry) => entry.trim().split('='));
    const session = entries.find(([name]) => name === this.cookie)?.[1];
    const until = session === undefined ? undefined : this.#sessions.get(hex(session));
    return until !== undefined && until > this.#now();
  }

  /** The value of a `Set-Cookie` header that logs a browser in. Scripts cannot read it, other sites cannot send it. */
  login(): string {
    const session = randomBytes(32).toString('base64url');
    const now = this.#now();
    for (const [known, until] of this.#sessions) if (until <= now) this.#sessions.delete(known);
    this.#sessions.set(hex(session), now + sessionHours * 3_600_000);
    const attributes = ['Path=/', 'HttpOnly', 'SameSite=Strict', `Max-Age=${sessionHours * 3600}`];
    return [`${this.cookie}=${session}`, ...attributes, ...(this.cookie.startsWith('__Host-') ? ['Secure'] : [])].join(
      '; ',
    );
  }
}

/** The token of an `Authorization: Bearer` header; null for none, or for another scheme. */
export function bearerOf(authorization: string | undefined): string | null {
  const [scheme, credential] = (authorization ?? '').split(/\s+/, 2);
  return scheme?.toLowerCase() === 'bearer' && credential !== undefined ? credential : null;
}

/** Of equal length for every input, as `timingSafeEqual` needs; also what sessions are kept under. */
function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

function hex(text: string): string {
  return digest(text).toString('hex');
}

/** So many wrong tokens are mistakes; after them each doubles the wait. */
const freeGuesses = 5;
const longestWaitSeconds = 15 * 60;
/** Remembered at most: an attacker with a network of addresses must not fill the memory. */
const mostAddresses = 10_000;

/** Wrong tokens by address. While an address waits, no token of its is looked at, not even the right one. */
export class LoginThrottle {
  readonly #now: () => number;
  readonly #wrong = new Map<string, { readonly count: number; readonly until: number }>();

  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  /** Seconds that the address has to wait; 0: it may try. */
  waitSeconds(address: string): number {
    const until = this.#wrong.get(network(address))?.until ?? 0;
    return Math.max(0, Math.ceil((until - this.#now()) / 1000));
  }

  wrong(address: string): void {
    const from = network(address);
    const count = (this.#wrong.get(from)?.count ?? 0) + 1;
    const seconds = count < freeGuesses ? 0 : Math.min(longestWaitSeconds, 2 ** (count - freeGuesses));
    this.#wrong.delete(from);
    this.#wrong.set(from, { count, until: this.#now() + seconds * 1000 });
    const [oldest] = this.#wrong.keys();
    if (this.#wrong.size > mostAddresses && oldest !== undefined) this.#wrong.delete(oldest);
  }

  right(address: string): void {
    this.#wrong.delete(network(address));
  }
}

/** Whoever has one IPv6 address has its whole network. */
function network(address: string): string {
  return address.includes('.') ? address : address.split(':').slice(0, 4).join(':');
}

export type LoginState = 'asked' | 'wrong' | 'waiting' | 'in';

const sentences: Readonly<Record<LoginState, string>> = {
  asked: 'Paste the token of this codec server, so that the Temporal UI in this browser can read encrypted recoveries.',
  wrong: 'This is not the token. Read it from the file that the codec server was started with.',
  waiting: 'Too many wrong tokens came from this address. Wait some minutes, then try again.',
  in:
    'This browser may read recoveries now. If the Temporal UI still shows them encrypted, open its codec settings (the glasses at the top ' +
    'right): choose “Use my browser setting and ignore Cluster-level setting”, enter the address of this page without /login as the endpoint, ' +
    'and switch on “include cross-origin credentials”. A UI server with TEMPORAL_CODEC_INCLUDE_CREDENTIALS=true needs none of this.',
};

/** A page without scripts; nothing of a request is repeated in it. */
export function loginPage(state: LoginState): string {
  const form =
    state === 'in'
      ? ''
      : `<form method="post" action="/login">
<label>Token <input type="password" name="token" autocomplete="off" required autofocus></label>
<button>Log in</button>
</form>`;
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Rekindle codec server</title>
<style>body{font:1rem/1.5 system-ui;margin:4rem auto;max-width:34rem;padding:0 1rem}input{font:inherit;width:100%}</style>
<h1>Rekindle codec server</h1>
<p>${sentences[state]}</p>
${form}
</html>
`;
}
