/** The defaults and short forms that only the command line accepts. */
import { getAwsClusterName } from '../../config/aws-access.ts';
import type { Inventory } from '../../config/schema.ts';
import { catalogue, type Slug } from '../../contracts/catalogue.ts';
import { clusterFields } from '../recoveries/scenario-input.ts';
import { expandTime } from './expand-time.ts';
import { UsageError } from './output.ts';

type Clusters = Pick<Inventory, 'clusters'>;

/** The inventory's name of the cluster with this EKS name. Other names are returned unchanged. Throws UsageError. */
export function resolveClusterName({ clusters }: Clusters, name: string): string {
  if (Object.hasOwn(clusters, name)) return name;
  const matches = Object.entries(clusters).flatMap(([key, one]) => (getAwsClusterName(key, one) === name ? [key] : []));
  if (matches.length > 1)
    throw new UsageError(`${name} is the EKS name of ${matches.join(' and ')}. Use one of those.`);
  return matches[0] ?? name;
}

/** There is no inventory with a server. Throws UsageError. */
export function completeInput(
  slug: Slug,
  given: Readonly<Record<string, unknown>>,
  inventory: Clusters | undefined,
): Record<string, unknown> {
  const input = { ...given };
  for (const field of clusterFields) {
    const name = input[field];
    if (inventory !== undefined && typeof name === 'string') input[field] = resolveClusterName(inventory, name);
  }
  const { clusterField, latestBackup } = catalogue[slug].defaults ?? {};
  if (input.cluster === undefined) input.cluster = (clusterField && input[clusterField]) || getOnlyCluster(inventory);
  if (clusterField && input[clusterField] === undefined) input[clusterField] = input.cluster;
  if (typeof input.asOf === 'string') input.asOf = expandTime(input.asOf, Date.now());
  const needsBackup = latestBackup && input.asOf === undefined;
  if ((needsBackup && input.backup === undefined) || input.backup === 'Latest') input.backup = 'latest';
  return input;
}

function getOnlyCluster(inventory: Clusters | undefined): string {
  const names = Object.keys(inventory?.clusters ?? {});
  if (names.length === 1 && names[0] !== undefined) return names[0];
  const cause = inventory === undefined ? 'a server has no default cluster' : `the inventory has ${names.join(', ')}`;
  throw new UsageError(`no cluster was named, and ${cause}. Add --cluster NAME. Nothing was started.`);
}
