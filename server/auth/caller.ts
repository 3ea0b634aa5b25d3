import type { Subject } from '../../client/recoveries/scenario-input.ts';
import { type Slug, slugs } from '../../contracts/catalogue.ts';
import { label } from '../../contracts/names.ts';
import type { Account } from '../../contracts/recovery/actor-proof.ts';

/** Each role includes the permissions of the roles before it. */
export const roles = ['viewer', 'operator', 'approver', 'admin'] as const;

export type Role = (typeof roles)[number];

/** A role and its scope. Null means unrestricted. */
export interface Grant {
  readonly role: Role;
  readonly cluster: string | null;
  readonly scenario: Slug | null;
}

/** An authenticated caller. */
export interface Caller {
  /** The name that the recovery records. */
  readonly actor: string;
  readonly grants: readonly Grant[];
  /** `tokens`, or the identity provider's URL. */
  readonly issuer: string;
  /** Absent for a static token that names neither an account nor a service. */
  readonly account?: Account;
  /** The identity provider left the groups out of the token, so roles may be missing. */
  readonly groupsOmitted?: true;
}

export const groupOverage =
  'The identity provider left the groups out of the token, because the user is in too many (group overage). Assign app roles, or emit only the groups assigned to the application.';

export const grantSyntax = `${roles.join(', ')}; or a scoped role such as approver@staging, operator@prod/volume-rebind, operator@*/etcd-backup`;

/**
 * Parses `role`, `role@cluster` or `role@cluster/scenario`, where the cluster may be `*`. Returns null if malformed.
 */
export function parseGrant(text: string): Grant | null {
  const [, word, cluster = '*', slug] = /^([a-z]+)(?:@([^/]+)(?:\/(.+))?)?$/.exec(text) ?? [];
  const role = roles.find((one) => one === word);
  const scenario = slugs.find((one) => one === slug) ?? null;
  if (role === undefined || (slug !== undefined && scenario === null)) return null;
  if (cluster !== '*' && !label.accepts(cluster)) return null;
  return { role, cluster: cluster === '*' ? null : cluster, scenario };
}

export function formatGrant({ role, cluster, scenario }: Grant): string {
  if (cluster === null && scenario === null) return role;
  return `${role}@${cluster ?? '*'}${scenario === null ? '' : `/${scenario}`}`;
}

export function formatRoles({ grants }: Pick<Caller, 'grants'>): string {
  return grants.map(formatGrant).join(', ');
}

function includesRole(role: Role, needed: Role): boolean {
  return roles.indexOf(role) >= roles.indexOf(needed);
}

/** Whether the caller has the role in at least one scope. */
export function hasRoleInAnyScope({ grants }: Pick<Caller, 'grants'>, needed: Role): boolean {
  return grants.some(({ role }) => includesRole(role, needed));
}

/** Whether all of the caller's roles are scoped. */
export function isScoped({ grants }: Pick<Caller, 'grants'>): boolean {
  return !grants.some(isUnscoped);
}

/** Whether the caller may view at least one scenario of the cluster. */
export function canViewCluster({ grants }: Pick<Caller, 'grants'>, cluster: string): boolean {
  return grants.some((grant) => grant.cluster === null || grant.cluster === cluster);
}

function isUnscoped({ cluster, scenario }: Grant): boolean {
  return cluster === null && scenario === null;
}

/** Whether the caller has the role for all of `about`. Null requires an unscoped role. */
export function hasRole({ grants }: Pick<Caller, 'grants'>, needed: Role, about: Subject | null): boolean {
  const strong = grants.filter(({ role }) => includesRole(role, needed));
  if (about === null || about.clusters.length === 0) return strong.some(isUnscoped);
  return about.clusters.every((one) =>
    strong.some(
      ({ cluster, scenario }) =>
        (cluster === null || cluster === one) && (scenario === null || scenario === about.scenario),
    ),
  );
}
