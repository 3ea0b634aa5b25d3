import { randomUUID } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type CryptoKey, exportJWK, generateKeyPair, SignJWT } from 'jose';

/** A stand-in for a Microsoft Entra ID tenant: it issues access tokens with the claims of Microsoft's reference, and serves its keys on loopback. */
export class EntraTenant {
  readonly id = randomUUID();
  readonly applicationId = randomUUID();
  readonly #key: CryptoKey;
  readonly #server: Server;

  private constructor(key: CryptoKey, server: Server) {
    this.#key = key;
    this.#server = server;
  }

  static async start(): Promise<EntraTenant> {
    const { privateKey, publicKey } = await generateKeyPair('RS256');
    const keys = JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'k1' }] });
    const server = createServer((_request, response) => response.end(keys));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return new EntraTenant(privateKey, server);
  }

  get variables() {
    return {
      REKINDLE_OIDC_ISSUER: `https://login.microsoftonline.com/${this.id}/v2.0`,
      REKINDLE_OIDC_AUDIENCE: this.applicationId,
      REKINDLE_OIDC_JWKS: `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/keys`,
    };
  }

  /** Each token has its own `sub`, as tokens for different applications do. */
  issue(ver: '1.0' | '2.0', claims: object): Promise<string> {
    const target =
      ver === '1.0'
        ? { iss: `https://sts.windows.net/${this.id}/`, aud: `api://${this.applicationId}` }
        : { iss: this.variables.REKINDLE_OIDC_ISSUER, aud: this.applicationId };
    return new SignJWT({ ...target, ver, tid: this.id, sub: randomUUID(), ...claims })
      .setProtectedHeader({ alg: 'RS256', kid: 'k1' })
      .setExpirationTime('1 hour')
      .sign(this.#key);
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
