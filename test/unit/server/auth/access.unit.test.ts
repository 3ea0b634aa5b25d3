import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { readServerEnvironment } from '../../../../config/environment/server-environment.ts';
import { AuditLog } from '../../../../server/auth/audit-log.ts';
import { formatRoles, parseGrant } from '../../../../server/auth/caller.ts';
import { OidcVerifier } from '../../../../server/auth/identity.ts';
import { digest, parseTokens } from '../../../../server/auth/tokens.ts';

const long = (text: string) => text.padEnd(24, '-');

describe('the token file', () => {
  it('gives a token for each role, or for each person', () => {
    const plain = parseTokens(JSON.stringify({ viewer: long('v'), admin: long('a') }), 'f');
    expect(plain.tokens.get(digest(long('a')))).toEqual({
      actor: 'token:admin',
      grants: [{ role: 'admin', cluster: null, scenario: null }],
      issuer: 'tokens',
    });
    expect(plain.tokens.size).toBe(2);
    const tokens = [{ name: 'jo@example.com', role: 'approver', sha256: digest('secret') }];
    expect(parseTokens(JSON.stringify({ tokens }), 'f').tokens.get(digest('secret'))?.actor).toBe('jo@example.com');
  });

  it('binds a role to clusters and scenarios, and refuses one that nobody has', () => {
    const rolesIn = (role: unknown) => {
      const tokens = [{ name: 'jo', role, sha256: digest('secret') }];
      const jo = parseTokens(JSON.stringify({ tokens }), 'f').tokens.get(digest('secret'));
      return jo === undefined ? '' : formatRoles(jo);
    };
    const bound = ['viewer', 'approver@staging', 'operator@prod/volume-rebind', 'admin@*/etcd-backup'];
    expect(rolesIn(bound)).toBe(bound.join(', '));
    expect(rolesIn('operator@*')).toBe('operator');
    for (const wrong of ['root', 'admin@', 'admin@Prod', 'admin@prod/none', 'admin@prod/', 'admin prod', [], 7]) {
      expect(() => rolesIn(wrong)).toThrow('role');
    }
  });

  it.each([
    ['no token', '{}', 'no token'],
    ['a token that can be guessed', '{"viewer": "hunter2"}', 'viewer: expected a token of 20'],
    ['an unknown role', `{"root": "${long('x')}"}`, 'viewer, operator, approver, admin'],
    ['one token for two roles', `{"viewer": "${long('x')}", "admin": "${long('x')}"}`, 'twice'],
    [
      'a service with an account',
      JSON.stringify({
        tokens: [
          { name: 'jo', role: 'admin', sha256: digest('a'), service: true, account: { issuer: 'i', subject: 's' } },
        ],
      }),
      'not both',
    ],
    ['something else than JSON', `hunter2 ${long('x')}`, 'not valid JSON'],
  ])('with %s is refused, and not quoted', (_what, text, expected) => {
    expect(() => parseTokens(text, 'f')).toThrow(expected);
    expect(() => parseTokens(text, 'f')).not.toThrow(/hunter2|x---/);
  });
});

describe('a token of the identity provider', () => {
  let provider: Server;
  let keys: Awaited<ReturnType<typeof generateKeyPair>>;
  let identity: OidcVerifier;
  const published: object[] = [];
  const issuer = 'https://id.example.com';

  beforeAll(async () => {
    keys = await generateKeyPair('ES256');
    published.push({ ...(await exportJWK(keys.publicKey)), kid: 'k1', alg: 'ES256' });
    provider = createServer((_request, response) => response.end(JSON.stringify({ keys: published })));
    await new Promise<void>((resolve) => provider.listen(0, '127.0.0.1', resolve));
    const { port } = provider.address() as AddressInfo;
    const environment = readServerEnvironment({
      REKINDLE_OIDC_ISSUER: issuer,
      REKINDLE_OIDC_AUDIENCE: 'rekindle',
      REKINDLE_OIDC_JWKS: `http://127.0.0.1:${port}/keys`,
    });
    if (environment.identityProvider === null) throw new Error('no identity provider');
    identity = new OidcVerifier(environment.identityProvider);
  });
  afterAll(() => {
    provider.closeAllConnections();
    provider.close();
  });

  const signed = (claims: object, over: { issuer?: string; audience?: string; expires?: string } = {}) =>
    new SignJWT({ sub: 'u-1', roles: ['staff', 'viewer', 'approver@prod', 'admin@', 7], ...claims })
      .setProtectedHeader({ alg: 'ES256', kid: 'k1' })
      .setIssuer(over.issuer ?? issuer)
      .setAudience(over.audience ?? 'rekindle')
      .setExpirationTime(over.expires ?? '5 minutes')
      .sign(keys.privateKey);

  it('gives its roles, also bound ones, and an address only where it is verified', async () => {
    expect(await identity.callerOf(await signed({ email: 'jo@example.com', email_verified: true }))).toEqual({
      actor: 'jo@example.com',
      grants: ['viewer', 'approver@prod'].map(parseGrant),
      issuer,
      account: { issuer, subject: 'u-1', aliases: ['u-1', 'jo@example.com'] },
    });
    expect((await identity.callerOf(await signed({ email: 'root@example.com' })))?.actor).toBe('u-1');
  });

  it('counts also when it was signed with a key that the provider has made since', async () => {
    expect(await identity.callerOf(await signed({}))).not.toBeNull();
    const next = await generateKeyPair('ES256');
    published.push({ ...(await exportJWK(next.publicKey)), kid: 'k2', alg: 'ES256' });
    const rotated = await new SignJWT({ sub: 'u-1', roles: 'viewer' })
      .setProtectedHeader({ alg: 'ES256', kid: 'k2' })
      .setIssuer(issuer)
      .setAudience('rekindle')
      .setExpirationTime('5 minutes')
      .sign(next.privateKey);
    // Whoever sends tokens of unknown keys must not have the provider asked each time: half a minute lies between two questions.
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 31_000 });
    try {
      expect((await identity.callerOf(rotated))?.actor).toBe('u-1');
    } finally {
      vi.useRealTimers();
    }
  });

  it('proves nothing when it is over, of or for somebody else, without a role, or changed', async () => {
    const tokens = await Promise.all([
      signed({}, { expires: '-1 minute' }),
      signed({}, { issuer: 'https://evil.example.com' }),
      signed({}, { audience: 'another' }),
      signed({ roles: ['staff'] }),
    ]);
    const [header, payload] = (await signed({})).split('.');
    const none = Buffer.from('{"alg":"none"}').toString('base64url');
    for (const token of [...tokens, `${header}.${payload}.AAAA`, `${none}.${payload}.`, 'no-token']) {
      expect(await identity.callerOf(token)).toBeNull();
    }
  });
});

it('the audit log holds the digest of each line in the next, also after a restart', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rekindle-audit-'));
  try {
    const file = join(folder, 'audit.jsonl');
    writeFileSync(file, '');
    for (const target of ['a', 'b', 'c']) {
      const log = new AuditLog(file);
      const entry = { requestId: 'r', actor: 'jo', issuer: 'tokens', role: 'admin', address: '::1', action: 'pause' };
      log.write({ ...entry, target, outcome: 'done', status: 200, code: null });
      log.close();
    }
    const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line).previous)).toEqual(['', ...lines.slice(0, 2).map(digest)]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

const oidc = { REKINDLE_OIDC_ISSUER: 'a', REKINDLE_OIDC_AUDIENCE: 'b', REKINDLE_OIDC_JWKS: 'https://id.example.com' };

it.each([
  [{ REKINDLE_SERVER_ADDRESS: '8090' }, /REKINDLE_SERVER_ADDRESS/],
  [{ REKINDLE_OIDC_ISSUER: 'https://id.example.com' }, /all three/],
  [{ REKINDLE_OIDC_ISSUER: 'a', REKINDLE_OIDC_AUDIENCE: 'b', REKINDLE_OIDC_JWKS: 'http://id.example.com' }, /https/],
  [{ ...oidc, REKINDLE_OIDC_SCOPES: '"groups"' }, /REKINDLE_OIDC_SCOPES: got/],
  [{ ...oidc, REKINDLE_OIDC_GROUP_ROLES: 'sre=admin' }, /REKINDLE_OIDC_GROUP_ROLES: got/],
  [{ ...oidc, REKINDLE_OIDC_GROUP_ROLES: '{"sre": "viewer", "sre": "admin"}' }, /each group once/],
])('the environment %j is refused', (variables, expected) => {
  expect(() => readServerEnvironment(variables)).toThrow(expected);
});
