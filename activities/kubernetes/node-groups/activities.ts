import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Machine } from '../../aws/autoscaling/contract.ts';
import {
  type AutoScalingRegion,
  type AutoScalingRegions,
  isCounted,
  isExternallyManaged,
  isHealthyMachine,
  isTerminating,
} from '../../aws/autoscaling/port.ts';
import type { ManagedNodeGroup } from '../../aws/eks/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import type { KubernetesClusters } from '../api/port.ts';
import { hasRoomElsewhere } from '../scheduler/leaving-pods.ts';
import {
  type AutoscalingActivities,
  type GroupFacts,
  getJoinPatienceSeconds,
  type ReadGroupsInput,
} from './contract.ts';
import { placeDrainedPods, previewDrain } from './drain-placement.ts';
import { readGroupHold } from './group-hold.ts';
import { findBusyNodeGroup, holdGroups, raiseCapacity, requireNoNodeGroupUpdate } from './hold-groups.ts';
import { releaseGroups } from './release-groups.ts';
import { retireMachines } from './retire.ts';
import { waitReplacements } from './wait-replacements.ts';

export type { AutoscalingActivities } from './contract.ts';

export interface AutoscalingDependencies {
  readonly regions: AutoScalingRegions;
  readonly clusters: KubernetesClusters;
  /** Auto Scaling groups that the inventory names for a cluster. */
  groupsOf(cluster: string): readonly string[];
  /** The cluster's EKS managed node groups; none unless the inventory has `eks.name`. */
  listNodeGroups?(cluster: string): Promise<readonly ManagedNodeGroup[]>;
  readonly pace?: ActivityRuntime;
}

/** Older launch failures are ignored. */
const freshMs = 3_600_000;

export function createAutoscalingActivities(dependencies: AutoscalingDependencies): AutoscalingActivities {
  const { regions, clusters, groupsOf, listNodeGroups = async () => [], pace = activityRuntime } = dependencies;
  const freshFailure = async (region: AutoScalingRegion, group: string): Promise<string | null> => {
    const [latest] = await region.failures(group, pace.signal());
    return latest !== undefined && latest.at > pace.now() - freshMs ? latest.message : null;
  };
  return {
    /** Safe to retry: reads only. */
    hasRoomElsewhere: async (input) => hasRoomElsewhere(clusters.cluster(input.cluster), input, pace),

    /** Safe to retry: reads only. */
    previewDrain: async (input) => previewDrain(clusters.cluster(input.cluster), input, pace.signal()),

    /** Safe to retry: reads only. */
    placeDrainedPods: async (input) =>
      placeDrainedPods(clusters.cluster(input.cluster), regions.region(input.region), input, pace),

    /** Safe to retry: reads only. */
    async readGroups(input) {
      const region = regions.region(input.region);
      const nodeGroups = await listNodeGroups(input.cluster);
      const named = input.groups ?? groupsOf(input.cluster);
      const discovered = input.groups === null ? nodeGroups.flatMap(({ autoScalingGroups }) => autoScalingGroups) : [];
      const names = [...new Set([...named, ...discovered])];
      if (names.length === 0 && input.allowNoGroups !== true) {
        throw new RekindleError('group-unknown', `no Auto Scaling group is configured for cluster ${input.cluster}`);
      }
      // Without names, DescribeAutoScalingGroups would return every group of the account.
      const groups = names.length === 0 ? [] : await region.groups(names, pace.signal());
      const facts = groups.map(async (group): Promise<GroupFacts> => {
        const { members, tags: _tags, ...rest } = group;
        const busyNodeGroup = findBusyNodeGroup(nodeGroups, group.name);
        return {
          ...rest,
          memberIds: members.filter(isCounted).map(({ instanceId }) => instanceId),
          endingIds: members.filter(isTerminating).map(({ instanceId }) => instanceId),
          leftAlone: members
            .filter(isExternallyManaged)
            .map(({ instanceId, lifecycle }) => ({ instanceId, lifecycle })),
          launchHooks: await region.launchHooks(group.name, pace.signal()),
          refresh: await region.refresh(group.name, pace.signal()),
          lastFailure: await freshFailure(region, group.name),
          heldBy: readGroupHold(group)?.recoveryId ?? null,
          ...(busyNodeGroup !== undefined && { busyNodeGroup }),
        };
      });
      const ids = new Set([
        ...input.instanceIds,
        ...groups.flatMap(({ members }) => members.map(({ instanceId }) => instanceId)),
      ]);
      const [all, machines] = await Promise.all([Promise.all(facts), region.machines([...ids], pace.signal())]);
      const known = new Set(groups.map(({ name }) => name));
      const memberIds = new Set(all.flatMap((group) => group.memberIds));
      const unhealthy = machines.filter(
        (machine) => !(isHealthyMachine(machine) && (machine.group === null || memberIds.has(machine.instanceId))),
      );
      return {
        groups:
          input.instanceIds.length === 0 ? all : all.map((group) => withUnjoined(group, machines, input, pace.now())),
        unknown: named.filter((name) => !known.has(name)),
        machines: unhealthy,
        well: machines.length - unhealthy.length,
      };
    },

    /**
     * Safe to retry: reuses a hold that has this recovery's tag. @throws RekindleError `group-held`, `drifted`,
     * `node-group-updating`
     */
    async holdGroups(input) {
      if (!input.tagsOnly) requireNoNodeGroupUpdate(await listNodeGroups(input.cluster), input.groups);
      return holdGroups(regions.region(input.region), input, pace.signal());
    },

    /** Safe to retry: the hold's tag records what was already added. @throws RekindleError `node-group-updating` */
    async raiseCapacity(input) {
      requireNoNodeGroupUpdate(await listNodeGroups(input.cluster), input.groups);
      return raiseCapacity(regions.region(input.region), input, pace);
    },

    /**
     * Safe to retry: reads only.
     * @throws RekindleError `capacity-missing`, `quota-exceeded`, `launch-failed`, `lifecycle-hook-waiting`, `nodes-do-not-join`
     */
    waitReplacements: async (input) =>
      waitReplacements(clusters.cluster(input.cluster), regions.region(input.region), input, pace),

    /**
     * Safe to retry: skips members that are terminating or terminated.
     * @throws RekindleError `machine-alive` or `node-not-empty` before any termination; `not-terminated-yet` on
     * timeout
     */
    retireMachines: async (input) =>
      retireMachines(clusters.cluster(input.cluster), regions.region(input.region), input, pace),

    /** Safe to retry: skips groups without this recovery's tag, and deletes the tag last. */
    releaseGroups: async (input) =>
      releaseGroups(clusters.cluster(input.cluster), regions.region(input.region), input, pace),
  };
}

function withUnjoined(
  group: GroupFacts,
  machines: readonly Machine[],
  input: ReadGroupsInput,
  now: number,
): GroupFacts {
  const joined = new Set(input.instanceIds);
  const unjoined = machines
    .filter(
      ({ instanceId, state }) => state === 'running' && !joined.has(instanceId) && group.memberIds.includes(instanceId),
    )
    .filter(({ instanceId }) => !group.leftAlone.some((one) => one.instanceId === instanceId))
    .filter(({ launchedAt = now }) => now - launchedAt >= getJoinPatienceSeconds() * 1000)
    .map(({ instanceId, zone }) => ({ instanceId, zone }));
  return unjoined.length === 0 || group.launchHooks.length > 0 ? group : { ...group, unjoined };
}
