/** Which off-site copies of one cluster another cluster can restore, judging by the inventory alone. */

import type { OffsiteAccess } from '../contracts/backup-source.ts';
import { ownValue } from '../lib/objects.ts';
import { listCopyDestinations } from './copy-destinations.ts';
import type { Cluster, Inventory } from './schema.ts';

/** Null without `roleArn`: the account of the process, which the inventory does not name. */
export function getAccount({ roleArn }: Cluster): string | null {
  return roleArn?.split(':')[4] ?? null;
}

/** Undefined if the source copies nothing to the target's region and account. */
export function findOffsiteAccess(inventory: Inventory, from: string, to: string): OffsiteAccess | undefined {
  const [source, target] = [ownValue(inventory.clusters, from), ownValue(inventory.clusters, to)];
  if (source === undefined || target === undefined || from === to) return undefined;
  const account = getAccount(target);
  const inRegion = listCopyDestinations(inventory, from).filter(({ region }) => region === target.region);
  const exact = inRegion.filter(({ accountId }) => accountId === account);
  const isOtherRegion = source.region !== target.region;
  // An unnamed account may be the same one. If it is not, the target's EC2 finds no snapshot and the plan is refused.
  const possible = isOtherRegion ? inRegion.filter(({ accountId }) => accountId === null || account === null) : [];
  const destinations = [...new Set((exact.length > 0 ? exact : possible).map(({ id }) => id))];
  if (destinations.length === 0) return undefined;
  return { destinations, isDefault: isOtherRegion || getAccount(source) !== account };
}
