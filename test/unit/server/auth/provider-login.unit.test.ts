import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { InjectOptions } from 'fastify';
import Provider from 'oidc-provider';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readServerEnvironment } from '../../../../config/environment/server-environment.ts';
import { ProviderLogin } from '../../../../server/auth/provider-login.ts';
import { startBrokenServer } from '../api/broken-server.ts';
import { served } from '../api/served.ts';

const consoleUrl = 'https://rekindle.example.com';
const accounts: Record<string, object> = {
  jo: { email: 'jo@example.com', email_verified: true, roles: ['staff', 'approver@prod'] },
  kim: { roles: ['staff'] },
  lee: { email: 'lee@example.com', email_verified: true, roles: ['viewer'], groups: ['sre', 'admin'] },
  max: { _claim_names: { groups: 'src1' }, _claim_sources: { src1: { endpoint: 'https://graph.example.com' } } },
};
/** Who sits before the browser. */
let person = 'jo';
let provider: Server;
let issuer: string;

/** A real provider, which asks nobody for a password. */
beforeAll(async () => {
  provider = createServer();
  await new Promise<void>((resolve) => provider.listen(0, '127.0.0.1', resolve));
  issuer = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
  const oidc = new Provider(issuer, {
    clients: [
      { client_id: 'console', redirect_uris: [`${consoleUrl}/login/callback`], token_endpoint_auth_method: 'none' },
      {
        client_id: 'no-groups',
        redirect_uris: [`${consoleUrl}/login/callback`],
        token_endpoint_auth_method: 'none',
        scope: 'openid email profile',
      },
    ],
    // As in Dex: discovery lists the `groups` scope, and only that scope adds the claim.
    scopes: ['openid', 'email', 'profile', 'groups'],
    claims: {
      openid: ['sub', 'roles', '_claim_names'],
      email: ['email', 'email_verified'],
      profile: ['name'],
      groups: ['groups'],
    },
    conformIdTokenClaims: false,
    cookies: { keys: ['of this test'] },
    features: { devInteractions: { enabled: false } },
    interactions: { url: (_context, { uid }) => `/interaction/${uid}` },
    findAccount: (_context, sub) => ({ accountId: sub, claims: async () => ({ sub, ...accounts[sub] }) }),
    async loadExistingGrant({ oidc: { client, account } }) {
      const grant = new oidc.Grant({ clientId: client?.clientId ?? '', accountId: account?.accountId ?? '' });
      grant.addOIDCScope('openid email profile groups');
      await grant.save();
      return grant;
    },
  });
  const answer = oidc.callback();
  provider.on('request', (request, response) => {
    if (!request.url?.startsWith('/interaction/')) return answer(request, response);
    return oidc.interactionFinished(request, response, { login: { accountId: person } });
  });
});
afterAll(() => {
  provider.closeAllConnections();
  provider.close();
});

function consoleOf(provider: string, variables: object = {}) {
  const { identityProvider } = readServerEnvironment({
    REKINDLE_OIDC_ISSUER: provider,
    REKINDLE_OIDC_AUDIENCE: 'rekindle',
    REKINDLE_OIDC_JWKS: `${provider}/jwks`,
    REKINDLE_OIDC_CLIENT_ID: 'console',
    ...variables,
  });
  if (!identityProvider?.login) throw new Error('nobody can log in');
  return served({ provider: new ProviderLogin(identityProvider, identityProvider.login, () => consoleUrl) });
}

type Console = ReturnType<typeof consoleOf>['server'];

function cookiesOf(header: string | string[] | undefined): string {
  return [header ?? []]
    .flat()
    .map((one) => one.split(';')[0])
    .join('; ');
}

/** As a browser goes: from the button to the provider, and as far as that sends it back. */
async function toProvider(server: Console, from: InjectOptions = { url: '/login/provider?next=/readiness' }) {
  const left = await server.inject(from);
  let at = String(left.headers.location);
  const scope = new URL(at).searchParams.get('scope');
  const jar = new Map<string, string>();
  while (at.startsWith(issuer)) {
    const cookie = [...jar].map(([name, value]) => `${name}=${value}`).join('; ');
    const answer = await fetch(at, { redirect: 'manual', headers: { cookie } });
    for (const one of answer.headers.getSetCookie()) {
      const [, name = '', value = ''] = /^([^=]+)=([^;]*)/.exec(one) ?? [];
      jar.set(name, value);
    }
    at = new URL(answer.headers.get('location') ?? 'about:blank', at).href;
  }
  expect(at).toMatch(/^https:\/\/rekindle\.example\.com\/login\/callback\?(code|error)=/);
  const cookie = cookiesOf([left.headers['set-cookie'] ?? []].flat().slice(-1));
  return { cookie, scope, back: at.slice(consoleUrl.length) };
}

/** The first page after the callback: a page of the session, or the login page with its error. */
async function finishLogin(server: Console, { cookie, back }: { cookie: string; back: string }): Promise<string> {
  const answer = await server.inject({ url: back, headers: { cookie } });
  if (answer.statusCode !== 303) return answer.body;
  return (await server.inject({ url: '/start', headers: { cookie: cookiesOf(answer.headers['set-cookie']) } })).body;
}

it('whoever the provider vouches for is logged in with the roles that it says, and nobody else by the same answer', async () => {
  person = 'jo';
  const { server } = consoleOf(issuer);
  expect((await server.inject('/login')).body).toContain(`Log in with ${new URL(issuer).host}`);
  const { cookie, back } = await toProvider(server);
  const another = await toProvider(server);
  for (const stolen of ['', another.cookie]) {
    const refused = await server.inject({ url: back, headers: { cookie: stolen } });
    expect([refused.statusCode, cookiesOf(refused.headers['set-cookie'])]).toEqual([401, 'rekindle-login=']);
  }
  const back2 = await server.inject({ url: back, headers: { cookie } });
  expect([back2.statusCode, back2.headers.location]).toEqual([303, '/readiness']);
  const session = cookiesOf(back2.headers['set-cookie']);
  const page = await server.inject({ url: '/start', headers: { cookie: session } });
  expect(page.body).toContain('jo@example.com, approver@prod');
  // A code counts once.
  expect((await server.inject({ url: back, headers: { cookie } })).statusCode).toBe(401);
});

it('whom the provider gives no role gets no session', async () => {
  person = 'kim';
  const { server } = consoleOf(issuer);
  const { cookie, back } = await toProvider(server);
  const refused = await server.inject({ url: back, headers: { cookie } });
  expect([refused.statusCode, cookiesOf(refused.headers['set-cookie'])]).toEqual([401, 'rekindle-login=']);
  expect(refused.body).toContain('no Rekindle role');
});

it('a provider that is away keeps nobody from logging in with a token', async () => {
  const { server } = consoleOf(await startBrokenServer());
  const away = await server.inject('/login/provider');
  expect([away.statusCode, away.body.includes('unreachable')]).toEqual([503, true]);
  const payload = 'token=viewer&next=/';
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  expect((await server.inject({ method: 'POST', url: '/login', payload, headers })).statusCode).toBe(303);
});

const mapping = { REKINDLE_OIDC_GROUP_ROLES: '{"sre": "approver@prod"}' };

it.each([
  [{}, 'openid email profile', 'viewer'],
  [mapping, 'openid email profile groups', 'viewer, approver@prod'],
  [{ REKINDLE_OIDC_ROLE_CLAIM: 'groups' }, 'openid email profile groups', 'admin'],
  [{ ...mapping, REKINDLE_OIDC_SCOPES: 'email' }, 'openid email', 'viewer'],
])('with %j the login requests "%s" and gives %s', async (variables, scope, roles) => {
  person = 'lee';
  const { server } = consoleOf(issuer, variables);
  const login = await toProvider(server);
  expect(login.scope).toBe(scope);
  expect(await finishLogin(server, login)).toContain(`lee@example.com, ${roles}<`);
});

it('retries without the groups scope if the provider denies it to the client', async () => {
  person = 'lee';
  const { server } = consoleOf(issuer, { ...mapping, REKINDLE_OIDC_CLIENT_ID: 'no-groups' });
  const { back, cookie } = await toProvider(server);
  expect(back).toContain('error=invalid_scope');
  const retry = await toProvider(server, { url: back, headers: { cookie } });
  expect(await finishLogin(server, retry)).toContain('lee@example.com, viewer<');
});

it('names the setting if the provider rejects a configured scope', async () => {
  const { server } = consoleOf(issuer, { REKINDLE_OIDC_SCOPES: 'groups', REKINDLE_OIDC_CLIENT_ID: 'no-groups' });
  expect(await finishLogin(server, await toProvider(server))).toContain('REKINDLE_OIDC_SCOPES');
});

it('reports group overage on the login page', async () => {
  person = 'max';
  const { server } = consoleOf(issuer, mapping);
  expect(await finishLogin(server, await toProvider(server))).toContain('group overage');
});
