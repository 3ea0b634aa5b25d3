import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { AutoScalingRegion, Group } from '../../aws/autoscaling/port.ts';
import type { ManagedNodeGroup } from '../../aws/eks/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { GroupFacts, HoldGroupsInput, RaiseCapacityInput } from './contract.ts';
import {
  conflictingProcesses,
  type FormerGroup,
  formatHoldTag,
  holdTags,
  ownHold,
  ownSuspensions,
  readGroupHold,
} from './group-hold.ts';
import { HeldGroup } from './surge.ts';

/**
 * Records each group's settings in tags, then suspends conflicting processes. The tags come first, so that every later
 * change can be reverted. Fails if a group's size differs from the plan.
 */
export async function holdGroups(
  region: AutoScalingRegion,
  input: HoldGroupsInput,
  signal: AbortSignal,
): Promise<string> {
  const { recoveryId, workflowId } = input;
  const groups = await getGroupsByName(region, input.groups, signal);
  const toFormer = (group: Group): FormerGroup => ({
    ...group,
    suspended: input.tagsOnly ? conflictingProcesses : listUntouchedProcesses(group),
  });
  const fresh: Group[] = [];
  for (const [index, group] of groups.entries()) {
    if (ownHold(group, recoveryId) !== null) continue;
    const planned = input.groups[index];
    const hasPlannedSize = planned?.min === group.min && planned.max === group.max && planned.desired === group.desired;
    if (!hasPlannedSize && !input.tagsOnly) {
      throw new RekindleError(
        'drifted',
        `Auto Scaling group ${group.name} is now ${formatSize(group)}, but the plan expects ${planned && formatSize(planned)}`,
      );
    }
    fresh.push(group);
  }
  if (fresh.length > 0) {
    await region.tag(
      fresh.map((group) => ({
        name: group.name,
        tags: {
          [holdTags.former]: formatHoldTag(toFormer(group)),
          [holdTags.recovery]: recoveryId,
          [holdTags.workflow]: workflowId,
        },
      })),
    );
  }
  for (const group of groups) {
    const missing = ownSuspensions(ownHold(group, recoveryId) ?? toFormer(group)).filter(
      (name) => !group.suspended.includes(name),
    );
    if (missing.length > 0) await region.suspend(group.name, missing);
  }
  return groups.map(({ name, min, max, desired }) => `${name} (${formatSize({ min, max, desired })})`).join(', ');
}

/** Raises the desired capacity, and the maximum size if necessary. A retry finds the raise in the hold's tag. */
export async function raiseCapacity(
  region: AutoScalingRegion,
  input: RaiseCapacityInput,
  pace: ActivityRuntime,
): Promise<string> {
  const raised: string[] = [];
  for (const { name, desired } of input.groups) {
    const group = await getHeldGroup(region, name, pace);
    const surge = desired - (ownHold(group, input.recoveryId)?.desired ?? desired);
    const held = new HeldGroup(region, group, input.recoveryId, surge);
    const count = input.absolute === true ? desired - held.desired : surge - held.added;
    if (count > 0) await held.resize(count);
    raised.push(`${name} to ${held.desired}`);
  }
  return raised.join(', ') || 'no group needs more capacity';
}

/** Reads are eventually consistent, so a hold counts as removed only after several have lacked its tags. */
export async function getHeldGroup(region: AutoScalingRegion, name: string, pace: ActivityRuntime): Promise<Group> {
  for (let reads = 1; ; reads += 1) {
    const [group] = await getGroupsByName(region, [{ name }], pace.signal());
    if (group !== undefined && (readGroupHold(group) !== null || reads === 4)) return group;
    await pace.sleep(500 * reads);
  }
}

/** In the order of the input. */
export async function getGroupsByName(
  region: AutoScalingRegion,
  named: readonly { readonly name: string }[],
  signal: AbortSignal,
): Promise<readonly Group[]> {
  if (named.length === 0) return [];
  const found = await region.groups(
    named.map(({ name }) => name),
    signal,
  );
  return named.map(({ name }) => {
    const group = found.find((one) => one.name === name);
    if (group === undefined)
      throw new RekindleError('group-unknown', `Auto Scaling group ${name} does not exist in ${region.region}`);
    return group;
  });
}

function formatSize({
  min,
  max,
  desired,
}: {
  readonly min: number;
  readonly max: number;
  readonly desired: number;
}): string {
  return `min ${min}, max ${max}, desired ${desired}`;
}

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
function listUntouchedProcesses({ tags, suspended }: Group): readonly string[] {
  return 'eks:nodegroup-name' in tags ? [...new Set(['AZRebalance', ...suspended])] : suspended;
}
