/** Which cluster an AWS call is for, and so which role makes it. See docs/accounts.md. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { getAwsAccess } from '../../../config/aws-access.ts';
import type { Cluster, Inventory } from '../../../config/schema.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { ownValue } from '../../../lib/objects.ts';
import type { AwsAccess, AwsRole } from './port.ts';

const scope = new AsyncLocalStorage<string | null>();

/** Every `regions.region(...)` within `run` returns the clients of this cluster. */
export function withAwsCluster<Result>(cluster: string | null, run: () => Result): Result {
  return scope.run(cluster, run);
}

export function getAwsCluster(): string | null {
  return scope.getStore() ?? null;
}

/** Returns the role for the current call. Null: the credentials of the process. */
export type RoleResolver = () => AwsRole | null;

export function formatRole(role: AwsRole | null): string {
  return role === null ? '' : JSON.stringify([role.roleArn, role.externalId]);
}

/** Undefined if the clusters differ in role. */
export function findCommonRole(clusters: readonly Cluster[]): AwsRole | null | undefined {
  const roles = clusters.map((cluster) => getAwsAccess(cluster).role);
  return new Set(roles.map(formatRole)).size > 1 ? undefined : (roles[0] ?? null);
}

/** The role of the current cluster. It never guesses: in another account every volume and instance would seem to be deleted. */
export function clusterRoles({ clusters }: Pick<Inventory, 'clusters'>): RoleResolver {
  const common = findCommonRole(Object.values(clusters));
  return () => {
    if (common !== undefined) return common;
    const name = getAwsCluster();
    const cluster = name === null ? undefined : ownValue(clusters, name);
    if (cluster !== undefined) return getAwsAccess(cluster).role;
    const cause = name === null ? 'the call names no cluster' : `${name} is not in the inventory`;
    throw new RekindleError(
      'aws-role-unknown',
      `Cannot choose an IAM role: clusters have different roles, and ${cause}`,
    );
  };
}

/** One set of clients for each region and role, created on first use. Shared reads live in the clients, so accounts share none. */
export function clientsByAccess<Clients extends { close(): void }>(
  getRole: RoleResolver,
  connect: (access: AwsAccess) => Clients,
): { region(name: string): Clients; close(): void } {
  const opened = new Map<string, Clients>();
  return {
    region(region) {
      const role = getRole();
      const key = `${region} ${formatRole(role)}`;
      const clients = opened.get(key) ?? connect({ region, role });
      opened.set(key, clients);
      return clients;
    },
    close() {
      for (const clients of opened.values()) clients.close();
      opened.clear();
    },
  };
}
