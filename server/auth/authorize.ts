import { selectClusters } from '../../client/readiness/readiness.ts';
import type { Subject } from '../../client/recoveries/scenario-input.ts';
import type { Inventory } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type Caller, formatRoles, groupOverage, hasRole, hasRoleInAnyScope, type Role } from './caller.ts';

/** Requires the role in at least one scope, which can be checked before the body is read. Throws `role-too-low`. */
export function requireRoleInAnyScope(caller: Caller | null, role: Role, id: string): asserts caller is Caller {
  if (caller === null) throw new RekindleError('caller-unknown', 'the request is not authenticated');
  if (!hasRoleInAnyScope(caller, role)) throw createRoleError(caller, role, id);
}

/** Requires the role for `about`, or for all clusters if it is null. Throws `role-too-low`. */
export function requireRole(caller: Caller, role: Role, about: Subject | null, id: string): void {
  if (!hasRole(caller, role, about)) throw createRoleError(caller, role, id, about);
}

/** The named cluster, or all clusters that the caller may view in full. */
export function listVisibleClusters(
  caller: Caller,
  inventory: Inventory,
  cluster: string | undefined,
): readonly string[] {
  const names = selectClusters(inventory, cluster);
  const visible = names.filter((name) => hasRole(caller, 'viewer', { scenario: null, clusters: [name] }));
  if (visible.length === 0) throw createRoleError(caller, 'viewer', 'this', { scenario: null, clusters: names });
  return visible;
}

function createRoleError(caller: Caller, role: Role, id: string, about?: Subject | null): RekindleError {
  const scenario = about?.scenario ? `/${about.scenario}` : '';
  const clusters = about === undefined ? [] : about?.clusters.length ? about.clusters : ['*'];
  const where = clusters.map((cluster) => `${cluster}${scenario}`).join(' and ');
  return new RekindleError(
    'role-too-low',
    `${id} requires the role ${role}${where && ` for ${where}`}, but ${caller.actor} has ${formatRoles(caller) || 'no role'}; nothing was changed${caller.groupsOmitted ? `. ${groupOverage}` : ''}`,
  );
}
