import {
  allowInsecureRequests,
  authorizationCodeGrant,
  buildAuthorizationUrl,
  type Configuration,
  calculatePKCECodeChallenge,
  discovery,
  enableNonRepudiationChecks,
  None,
  randomNonce,
  randomPKCECodeVerifier,
  randomState,
} from 'openid-client';
import type { IdentityProvider } from '../../config/environment/server-environment.ts';
import { readPrivateFile } from '../../config/files/private-file.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Caller } from './caller.ts';
import { callerFromClaims, usesGroups } from './identity.ts';

/** The state of a pending login, kept in an encrypted cookie. A callback without it is rejected. */
export interface PendingLogin {
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
  /** Local path to redirect to after the login. */
  readonly next: string;
  /** The `groups` scope was added because the provider lists it. The provider may still deny it to this client. */
  readonly addedGroups?: true;
}

export interface LoginRedirect {
  readonly address: string;
  readonly begun: PendingLogin;
}

/** Console login through the OIDC authorization code flow with PKCE. */
export class ProviderLogin {
  readonly #provider: IdentityProvider;
  readonly #clientId: string;
  readonly #secretFile: string | null;
  readonly #scopes: readonly string[] | undefined;
  readonly #returnTo: () => string;
  #found: Promise<Configuration> | null = null;

  /** `consoleUrl` is this server's public URL. `<consoleUrl>/login/callback` must be registered at the provider. */
  constructor(provider: IdentityProvider, login: NonNullable<IdentityProvider['login']>, consoleUrl: () => string) {
    this.#provider = provider;
    this.#clientId = login.clientId;
    this.#secretFile = login.secretFile;
    this.#scopes = login.scopes;
    this.#returnTo = () => `${consoleUrl().replace(/\/$/, '')}/login/callback`;
  }

  /** Shown on the login button. */
  get name(): string {
    return new URL(this.#provider.issuer).host;
  }

  /** Throws `unavailable` if the provider is unreachable. */
  async begin(next: string, { mayAddGroups = true } = {}): Promise<LoginRedirect> {
    const found = await this.#configuration();
    // Dex puts groups into a token only for this scope. Entra and Google do not list it, and reject it.
    const listed = found.serverMetadata().scopes_supported?.includes('groups') === true;
    const addedGroups = mayAddGroups && this.#scopes === undefined && listed && usesGroups(this.#provider);
    const scopes = this.#scopes ?? ['openid', 'email', 'profile', ...(addedGroups ? ['groups'] : [])];
    const secrets = { state: randomState(), nonce: randomNonce(), verifier: randomPKCECodeVerifier() };
    const begun: PendingLogin = { ...secrets, next, ...(addedGroups && { addedGroups }) };
    const address = buildAuthorizationUrl(found, {
      redirect_uri: this.#returnTo(),
      scope: scopes.join(' '),
      state: begun.state,
      nonce: begun.nonce,
      code_challenge: await calculatePKCECodeChallenge(begun.verifier),
      code_challenge_method: 'S256',
    });
    return { address: address.href, begun };
  }

  /** Completes the login. Returns null if it failed or grants no role. Throws `caller-unknown` on group overage. */
  async end(query: string, { state, nonce, verifier }: PendingLogin): Promise<Caller | null> {
    const found = await this.#configuration();
    try {
      const tokens = await authorizationCodeGrant(found, new URL(`${this.#returnTo()}?${query}`), {
        pkceCodeVerifier: verifier,
        expectedState: state,
        expectedNonce: nonce,
        idTokenExpected: true,
      });
      const claims = tokens.claims();
      return claims === undefined ? null : callerFromClaims(claims, this.#provider);
    } catch (error) {
      if (error instanceof RekindleError) throw error;
      if (isNetworkFailure(error)) throw this.#unavailable(error);
      return null;
    }
  }

  /** A failed discovery is not cached. */
  async #configuration(): Promise<Configuration> {
    this.#found ??= this.#discover();
    try {
      return await this.#found;
    } catch (error) {
      this.#found = null;
      throw this.#unavailable(error);
    }
  }

  async #discover(): Promise<Configuration> {
    const issuer = new URL(this.#provider.issuer);
    const secret = this.#secretFile === null ? undefined : readPrivateFile(this.#secretFile).trim();
    // The configuration allows plain HTTP only for a loopback issuer.
    const plain = issuer.protocol === 'http:' ? [allowInsecureRequests] : [];
    return discovery(issuer, this.#clientId, secret, secret === undefined ? None() : undefined, {
      execute: [enableNonRepudiationChecks, ...plain],
    });
  }

  #unavailable(cause: unknown): RekindleError {
    return new RekindleError(
      'unavailable',
      `the identity provider ${this.#provider.issuer} is unreachable or misconfigured`,
      {
        cause,
      },
    );
  }
}

/** Whether `fetch` failed or timed out, as opposed to an error response. */
function isNetworkFailure(error: unknown): boolean {
  const cause = error instanceof Error ? (error.cause ?? error) : error;
  return cause instanceof TypeError || (cause instanceof Error && /^(Timeout|Abort)Error$/.test(cause.name));
}
