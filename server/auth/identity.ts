import { createRemoteJWKSet, errors, type JWTPayload, jwtVerify } from 'jose';
import { EnvironmentError } from '../../config/environment/environment.ts';
import type { IdentityProvider } from '../../config/environment/server-environment.ts';
import { isPlainLine } from '../../contracts/names.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type Caller, type Grant, grantSyntax, groupOverage, parseGrant } from './caller.ts';

/** Asymmetric only: with a shared secret, any verifier could also issue tokens. */
const algorithms = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];

/** Maximum number of values read from a claim. Group lists can be long, and every request scans them. */
const maxClaimValues = 1_000;

/** Errors that mean an invalid token. The caller is not told which one occurred. */
const invalidTokenErrors = [
  errors.JWTExpired,
  errors.JWTClaimValidationFailed,
  errors.JWTInvalid,
  errors.JWSInvalid,
  errors.JWSSignatureVerificationFailed,
  errors.JOSEAlgNotAllowed,
  errors.JOSENotSupported,
  errors.JWKSNoMatchingKey,
  errors.JWKSMultipleMatchingKeys,
];

/** Verifies OIDC tokens. The provider's keys are cached, and fetched again when it signs with a new one. */
export class OidcVerifier {
  readonly #provider: IdentityProvider;
  readonly #keys: ReturnType<typeof createRemoteJWKSet>;

  /** Throws EnvironmentError for a group that is mapped to an unknown role. */
  constructor(provider: IdentityProvider) {
    for (const [group, roles] of provider.groupRoles ?? []) {
      const unknown = roles.find((role) => parseGrant(role) === null);
      if (unknown === undefined) continue;
      throw new EnvironmentError(
        `REKINDLE_OIDC_GROUP_ROLES: got ${JSON.stringify(unknown)} for the group ${JSON.stringify(group)}, expected ${grantSyntax}.`,
      );
    }
    this.#provider = provider;
    this.#keys = createRemoteJWKSet(provider.keysUrl);
  }

  /**
   * Returns null for an invalid token. Throws `unavailable` if the keys cannot be fetched, and `caller-unknown` on
   * group overage.
   */
  async callerOf(token: string): Promise<Caller | null> {
    const options = { ...listAccepted(this.#provider), algorithms, requiredClaims: ['exp', 'sub'] };
    const verified = await jwtVerify(token, this.#keys, options).catch((cause: unknown) => {
      if (invalidTokenErrors.some((kind) => cause instanceof kind)) return null;
      throw new RekindleError('unavailable', `cannot fetch the signing keys of ${this.#provider.issuer}`, { cause });
    });
    return verified === null ? null : callerFromClaims(verified.payload, this.#provider);
  }
}

const guid = '([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})';
const entraIssuer = new RegExp(`^https://(?:login\\.microsoftonline\\.com|sts\\.windows\\.net)/${guid}/(?:v2\\.0)?$`);
const entraAudience = new RegExp(`^(?:api://)?${guid}$`);

/** Entra issues v1.0 access tokens by default, also at its v2.0 endpoint. They spell the same tenant and application differently. */
function listAccepted({ issuer, audience }: IdentityProvider): { issuer: string[]; audience: string[] } {
  const tenant = entraIssuer.exec(issuer)?.[1];
  if (tenant === undefined) return { issuer: [issuer], audience: [audience] };
  const application = entraAudience.exec(audience)?.[1];
  return {
    issuer: [`https://login.microsoftonline.com/${tenant}/v2.0`, `https://sts.windows.net/${tenant}/`],
    audience: application === undefined ? [audience] : [application, `api://${application}`],
  };
}

export function usesGroups({ roleClaim, groupRoles }: IdentityProvider): boolean {
  return roleClaim === 'groups' || groupRoles !== undefined;
}

/** The caller of a verified token. Null without a role or a usable subject. Throws `caller-unknown` if group overage leaves it without a role. */
export function callerFromClaims(payload: JWTPayload, provider: IdentityProvider): Caller | null {
  const grants = listGrants(payload, provider);
  const claimNames = payload._claim_names as { readonly groups?: unknown } | null | undefined;
  const groupsOmitted = usesGroups(provider) && (claimNames?.groups !== undefined || payload.hasgroups === true);
  if (grants.length === 0 && groupsOmitted) throw new RekindleError('caller-unknown', groupOverage);
  const person = identify(payload, provider.issuer);
  if (grants.length === 0 || person === null) return null;
  return { ...person, grants, issuer: provider.issuer, ...(groupsOmitted && { groupsOmitted }) };
}

/** A group that is named like a role grants it only if `groups` is the role claim. */
function listGrants(payload: JWTPayload, { roleClaim, groupRoles }: IdentityProvider): Grant[] {
  const list = (claim: string) =>
    [payload[claim]]
      .flat()
      .slice(0, maxClaimValues)
      .filter((one) => typeof one === 'string');
  const claimed = list(roleClaim);
  const mapped = [...claimed, ...list('groups')].flatMap((group) => groupRoles?.get(group) ?? []);
  return [...new Set([...claimed, ...mapped])].map(parseGrant).filter((grant) => grant !== null);
}

/** The name is for people to read. The account is the identity. */
function identify(payload: JWTPayload, issuer: string): Pick<Caller, 'actor' | 'account'> | null {
  const read = (claim: string, longest = 200) => {
    const value = payload[claim];
    return isShowable(value, longest) ? value : undefined;
  };
  const [sub, tid, oid] = [read('sub', 255), read('tid'), read('oid')];
  if (sub === undefined) return null;
  const aliases = [
    ...new Set(['sub', 'email', 'preferred_username', 'upn', 'unique_name'].flatMap((claim) => read(claim) ?? [])),
  ];
  const verifiedEmail = payload.email_verified === true ? read('email') : undefined;
  const username = read('preferred_username');
  if (tid !== undefined && oid !== undefined) {
    // Entra: `sub` differs between applications, and only an administrator can change a user principal name.
    const application = sub === oid ? (read('azp', 100) ?? read('appid', 100)) : undefined;
    const name = username ?? read('upn') ?? read('unique_name') ?? (application && `app:${application}`);
    return { actor: verifiedEmail ?? name ?? oid, account: { issuer: `entra:${tid}`, subject: oid, aliases } };
  }
  // A user may be able to choose the other names, so they are shown only together with the subject.
  const unverified = username ?? read('name');
  const actor = [verifiedEmail, unverified && `${unverified} (${sub})`, sub].find((name) => isShowable(name, 200));
  return actor === undefined ? null : { actor, account: { issuer, subject: sub, aliases } };
}

function isShowable(value: unknown, longest: number): value is string {
  return typeof value === 'string' && value.trim() !== '' && value.length <= longest && isPlainLine(value);
}
