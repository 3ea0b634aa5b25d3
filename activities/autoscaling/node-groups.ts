/** What differs for the Auto Scaling group of an EKS managed node group. Pure. */
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { ManagedNodeGroup } from '../eks/port.ts';
import type { GroupFacts } from './contract.ts';
import type { Group } from './port.ts';

/** In these states EKS changes the group's sizes itself. */
const busyStatuses: readonly string[] = ['CREATING', 'UPDATING', 'DELETING'];

export function findBusyNodeGroup(nodeGroups: readonly ManagedNodeGroup[], group: string): GroupFacts['busyNodeGroup'] {
  const owner = nodeGroups.find(({ autoScalingGroups }) => autoScalingGroups.includes(group));
  return owner && busyStatuses.includes(owner.status) ? { name: owner.name, status: owner.status } : undefined;
}

export function requireNoNodeGroupUpdate(
  nodeGroups: readonly ManagedNodeGroup[],
  groups: readonly { readonly name: string }[],
): void {
  const busy = groups.flatMap(({ name }) => findBusyNodeGroup(nodeGroups, name) ?? []);
  if (busy.length === 0) return;
  const message = busy.map(({ name, status }) => `EKS managed node group ${name} is ${status}`).join('; ');
  throw new RekindleError('node-group-updating', message);
}

/**
 * Processes that a hold must neither suspend nor resume. EKS needs AZRebalance during an update, and suspends it during a zonal shift; either
 * can begin while the group is held.
 */
export function listUntouchedProcesses({ tags, suspended }: Group): readonly string[] {
  return 'eks:nodegroup-name' in tags ? [...new Set(['AZRebalance', ...suspended])] : suspended;
}
