import { randomUUID } from 'node:crypto';
import { afterAll, describe, expect, it } from 'vitest';
import { type IdentityProvider, readServerEnvironment } from '../../../../config/environment/server-environment.ts';
import { requireRole } from '../../../../server/auth/authorize.ts';
import { type Caller, formatRoles } from '../../../../server/auth/caller.ts';
import { callerFromClaims, OidcVerifier } from '../../../../server/auth/identity.ts';
import { EntraTenant } from '../../../worlds/integrations/entra.ts';

const tenant = await EntraTenant.start();
afterAll(() => tenant.stop());

function configure(variables: object = {}): IdentityProvider {
  return readServerEnvironment({ ...tenant.variables, ...variables }).identityProvider as IdentityProvider;
}

describe('Microsoft Entra ID', () => {
  const jo = { oid: 'jo-id', roles: ['approver@prod'] };
  const identity = new OidcVerifier(
    configure({ REKINDLE_OIDC_GROUP_ROLES: '{"sre-id": ["viewer", "operator@prod"]}' }),
  );

  it.each([
    ['2.0', { preferred_username: 'jo@example.com', email: 'ceo@example.com' }, 'jo@example.com'],
    ['1.0', { upn: 'Jo.Meyer@example.com', unique_name: 'other' }, 'Jo.Meyer@example.com'],
    ['1.0', { unique_name: 'live.com#jo@example.org' }, 'live.com#jo@example.org'],
    ['2.0', { preferred_username: 'jo\nadmin', azp: 'cli' }, 'jo-id'],
    ['2.0', { sub: 'jo-id', azp: 'bot-id' }, 'app:bot-id'],
  ] as const)('a v%s token with %j has the name %s and the account of tid and oid', async (version, claims, actor) => {
    expect(await identity.callerOf(await tenant.issue(version, { ...jo, ...claims }))).toMatchObject({
      actor,
      account: { issuer: `entra:${tenant.id}`, subject: 'jo-id' },
    });
  });

  it.each([{ iss: `https://sts.windows.net/${randomUUID()}/` }, { aud: `api://${randomUUID()}` }])(
    'refuses a token of another tenant or application (%#)',
    async (claims) => expect(await identity.callerOf(await tenant.issue('1.0', { ...jo, ...claims }))).toBeNull(),
  );

  it('adds the roles of mapped groups to the app roles, and ignores other groups', async () => {
    const token = await tenant.issue('2.0', { ...jo, groups: ['sre-id', 'admin', 'constructor', 7] });
    expect(formatRoles((await identity.callerOf(token)) as Caller)).toBe('approver@prod, viewer, operator@prod');
  });

  it.each([{ _claim_names: { groups: 'src1' } }, { hasgroups: true }])(
    'reports the group overage %j',
    async (overage) => {
      const withoutRole = identity.callerOf(await tenant.issue('2.0', { oid: 'jo-id', ...overage }));
      await expect(withoutRole).rejects.toMatchObject({
        code: 'caller-unknown',
        message: expect.stringContaining('overage'),
      });
      const withAppRole = (await identity.callerOf(await tenant.issue('2.0', { ...jo, ...overage }))) as Caller;
      expect(() => requireRole(withAppRole, 'admin', null, 'this')).toThrow('overage');
    },
  );
});

it.each([
  [{ email: 'jo@example.com', email_verified: true, name: 'jo' }, 'jo@example.com'],
  [{ email: 'ceo@example.com', email_verified: false, name: 'jo' }, 'jo (CgJqbxIEbGRhcA)'],
  [{ preferred_username: 'x'.repeat(199) }, 'CgJqbxIEbGRhcA'],
])('a Dex token with %j has the name %s', (claims, actor) => {
  const issuer = 'https://dex.example.com';
  const provider = configure({ REKINDLE_OIDC_ISSUER: issuer, REKINDLE_OIDC_ROLE_CLAIM: 'groups' });
  const sub = 'CgJqbxIEbGRhcA';
  expect(callerFromClaims({ sub, groups: ['viewer'], ...claims }, provider)).toMatchObject({
    actor,
    account: { issuer, subject: sub },
  });
});

it('refuses to start with a group that is mapped to an unknown role', () => {
  expect(() => new OidcVerifier(configure({ REKINDLE_OIDC_GROUP_ROLES: '{"sre": "root"}' }))).toThrow(
    '"root" for the group "sre"',
  );
});
