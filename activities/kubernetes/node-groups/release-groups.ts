import {
  type AutoScalingRegion,
  type Group,
  isConfirmedDead,
  isCounted,
  isExternallyManaged,
} from '../../aws/autoscaling/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import type { KubernetesPort } from '../api/port.ts';
import type { ReleaseGroupsInput } from './contract.ts';
import { holdTags, ownHold, ownSuspensions } from './group-hold.ts';
import { getGroupsByName } from './hold-groups.ts';
import { HeldGroup, readyInstances } from './surge.ts';

/**
 * Time for a launch in progress to appear as a member. If it appeared after the release, the group would be too large
 * and would itself choose an instance to terminate.
 */
const settleMs = 5_000;

interface Release {
  readonly port: KubernetesPort;
  readonly region: AutoScalingRegion;
  readonly input: ReleaseGroupsInput;
  readonly wanted: ReleaseGroupsInput['groups'][number];
  readonly pace: ActivityRuntime;
}

/**
 * Reverts this recovery's changes to each group and keeps those of other controllers. Added capacity that cannot be removed safely stays,
 * and is reported.
 */
export async function releaseGroups(
  port: KubernetesPort,
  region: AutoScalingRegion,
  input: ReleaseGroupsInput,
  pace: ActivityRuntime,
): Promise<string> {
  const lines: string[] = [];
  for (const wanted of input.groups) lines.push(await releaseGroup({ port, region, input, wanted, pace }));
  return lines.join('; ');
}

async function releaseGroup(release: Release): Promise<string> {
  const { region, wanted } = release;
  let state = await readHeld(release);
  if (state === null) return `${wanted.name} is not paused`;
  const keepsSurge = wanted.desired !== null;
  let terminated: readonly string[] = [];
  if (!keepsSurge && state.held.added > 0) {
    state = await cancelLaunches(release, state);
    terminated = await findSurplus(release, state);
    await state.held.terminate(terminated);
  }
  const { group, held } = state;
  const max = await held.restoreMax();
  const resumed = ownSuspensions(held.former).filter((name) => group.suspended.includes(name));
  if (resumed.length > 0) await region.resume(group.name, resumed);
  await region.untag([{ name: group.name, keys: [holdTags.recovery, holdTags.workflow, holdTags.former] }]);
  const { added, changedByOthers, desired } = held;
  return [
    `${group.name}: min ${group.min}, max ${max}, desired ${desired}`,
    ...(changedByOthers === 0
      ? []
      : [`kept another controller's change of ${changedByOthers > 0 ? '+' : ''}${changedByOthers}`]),
    ...(terminated.length === 0 ? [] : [`${terminated.length} terminated (${terminated.slice(0, 5).join(', ')})`]),
    ...(keepsSurge || added === 0
      ? []
      : [`${added} added by this recovery still running (drain and terminate if unneeded)`]),
  ].join(', ');
}

interface GroupState {
  readonly group: Group;
  readonly held: HeldGroup;
}

async function readHeld({ region, input, wanted, pace }: Release): Promise<GroupState | null> {
  const [group] = await getGroupsByName(region, [wanted], pace.signal());
  if (group === undefined || ownHold(group, input.recoveryId) === null) return null;
  const dead = listMembers(group).filter((id) => input.dead.some(({ instanceId }) => instanceId === id));
  return { group, held: new HeldGroup(region, group, input.recoveryId, dead.length) };
}

/** Removes added capacity that has no instance yet. Auto Scaling is never left to choose an instance to terminate. */
async function cancelLaunches(release: Release, before: GroupState): Promise<GroupState> {
  const { desired, min } = before.group;
  const count = Math.min(before.held.added, desired - Math.max(min, listMembers(before.group).length));
  if (count <= 0) return before;
  await before.held.resize(-count);
  await release.pace.sleep(settleMs);
  const after = (await readHeld(release)) ?? before;
  const launchedMeanwhile = Math.min(count, listMembers(after.group).length - after.group.desired);
  if (launchedMeanwhile > 0) await after.held.resize(launchedMeanwhile);
  return after;
}

/** The members to terminate: this recovery's launches that are not Ready, then planned instances that EC2 reports as dead. */
async function findSurplus(
  { port, region, input, wanted, pace }: Release,
  { group, held }: GroupState,
): Promise<readonly string[]> {
  const count = Math.min(held.added, held.desired - group.min);
  if (count <= 0) return [];
  const members = group.members
    .filter((member) => isCounted(member) && !isExternallyManaged(member))
    .map(({ instanceId }) => instanceId);
  const dead = new Set(input.dead.map(({ instanceId }) => instanceId));
  const [ready, machines] = await Promise.all([
    readyInstances(port, pace.signal()),
    region.machines(
      members.filter((id) => dead.has(id)),
      pace.signal(),
    ),
  ]);
  const { formerMembers } = wanted;
  const launched = members.filter((id) => !formerMembers.includes(id));
  const notReady = launched.filter((id) => !ready.has(id));
  // Auto Scaling does not record on whose request it launched an instance. New members are ours only if nothing else can have caused one.
  const removed = formerMembers.filter((id) => !members.includes(id));
  const areOurs =
    held.changedByOthers === 0 &&
    formerMembers.length >= held.former.desired &&
    removed.every((id) => wanted.replaced?.includes(id) ?? dead.has(id)) &&
    notReady.length <= held.added;
  const proved = machines.filter((machine) => isConfirmedDead(machine) && !ready.has(machine.instanceId));
  return [...(areOurs ? notReady : []), ...proved.map(({ instanceId }) => instanceId)].slice(0, count);
}

/** The members that the desired capacity counts: with one more, Auto Scaling would launch for each instance in `Standby`. */
function listMembers(group: Group): readonly string[] {
  return group.members.filter(isCounted).map(({ instanceId }) => instanceId);
}
