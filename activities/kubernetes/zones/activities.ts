import { type Group, isCounted } from '../../aws/autoscaling/port.ts';
import type { Ec2Regions } from '../../aws/ec2/port.ts';
import type { ManagedNodeGroup } from '../../aws/eks/port.ts';
import { activityRuntime } from '../../runtime/activity-runtime.ts';
import type { AutoscalingDependencies } from '../node-groups/activities.ts';
import { readGroupHold } from '../node-groups/group-hold.ts';
import { findBusyNodeGroup } from '../node-groups/hold-groups.ts';
import type { NodeCloud } from '../scheduler/node-supply.ts';
import type { ZoneActivities, ZoneGroup } from './contract.ts';
import { fenceZone, unfenceZone } from './fence.ts';
import { releaseZoneVolumes, returnZoneVolumes } from './hold-volumes.ts';
import { stopZonePods, waitZoneEvacuated } from './pods.ts';
import { readZoneVolumes, snapshotZoneVolumes } from './snapshots.ts';
import { surveyZone } from './survey.ts';
import { ZoneState } from './zone-state.ts';

export interface ZoneDependencies extends AutoscalingDependencies {
  readonly ec2: Ec2Regions;
  nodeCloudOf?(cluster: string): NodeCloud;
}

export function createZoneActivities(dependencies: ZoneDependencies): ZoneActivities {
  const { clusters, regions, ec2, groupsOf, listNodeGroups = async () => [], pace = activityRuntime } = dependencies;
  const open = ({ cluster }: { readonly cluster: string }) => clusters.cluster(cluster);
  return {
    /** Safe to retry: reads only. */
    surveyZone: async (input) =>
      surveyZone(open(input), input.zone, input.groups ?? [], pace.signal(), dependencies.nodeCloudOf?.(input.cluster)),

    /** Safe to retry: reads only. */
    readZoneVolumes: async (input) => readZoneVolumes(ec2.region(input.region), input, pace.signal()),

    /** Safe to retry: reads only. Unlike `readGroups`, it describes no instance, which may fail during the outage. */
    async readZoneGroups({ cluster, region, zone }) {
      const nodeGroups = await listNodeGroups(cluster);
      const names = [...new Set([...groupsOf(cluster), ...nodeGroups.flatMap((one) => one.autoScalingGroups)])];
      const groups = names.length === 0 ? [] : await regions.region(region).groups(names, pace.signal());
      return groups.map((group) => toZoneGroup(group, zone, nodeGroups)).sort((a, b) => (a.name < b.name ? -1 : 1));
    },

    /** Safe to retry: skips nodes that have the taint. */
    fenceZone: async (input) => fenceZone(open(input), input, pace.signal()),

    /** Safe to retry: changes only nodes that an evacuation has annotated or tainted. */
    unfenceZone: async (input) => unfenceZone(open(input), input, pace.signal()),

    /** Safe to retry: finds the PVs that it created, and the input suffices to create one after a crash. */
    releaseZoneVolumes: async (input) =>
      releaseZoneVolumes(open(input), input, pace, await ZoneState.read(open(input), input.zone, pace.signal())),

    /** Safe to retry: finishes a set that it has begun. */
    returnZoneVolumes: async (input) => returnZoneVolumes(open(input), input, pace),

    /** Safe to retry: deletes only pods in the zone, by uid. */
    stopZonePods: async (input) => stopZonePods(open(input), input, pace),

    /** Safe to retry: finds its snapshots by their tags, and its deadline counts from the first attempt. */
    snapshotZoneVolumes: async (input) => snapshotZoneVolumes(ec2.region(input.region), input, pace),

    /** Safe to retry: reads only. */
    waitZoneEvacuated: async (input) => waitZoneEvacuated(open(input), input, pace),
  };
}

const nodeTemplatePrefix = 'k8s.io/cluster-autoscaler/node-template/';

function toZoneGroup(group: Group, zone: string, nodeGroups: readonly ManagedNodeGroup[]): ZoneGroup {
  const { name, min, max, desired, zones, suspended } = group;
  const members = group.members.filter(isCounted);
  const hold = readGroupHold(group);
  const busy = findBusyNodeGroup(nodeGroups, name);
  const suspension = suspended.includes('Launch') ? 'its Launch process is suspended' : null;
  return {
    ...{ name, min, max, desired, zones },
    memberIds: members.map(({ instanceId }) => instanceId),
    zoneMemberIds: members.filter((member) => member.zone === zone).map(({ instanceId }) => instanceId),
    nodeTemplate: describeNewNode(
      group,
      nodeGroups.find(({ autoScalingGroups }) => autoScalingGroups.includes(name)),
    ),
    heldBy: hold?.recoveryId ?? null,
    desiredBeforeHold: hold?.former.desired ?? null,
    obstacle: busy === undefined ? suspension : `EKS managed node group ${busy.name} is ${busy.status}`,
  };
}

/** EKS does not copy the labels and taints of a managed node group to the tags. */
function describeNewNode({ tags }: Group, managed: ManagedNodeGroup | undefined): Record<string, string> {
  const { labels = {}, taints = [] } = managed ?? {};
  const tagged = Object.entries(tags).filter(([key]) => key.startsWith(nodeTemplatePrefix));
  return Object.fromEntries([
    ...tagged.map(([key, value]) => [key.slice(nodeTemplatePrefix.length), value]),
    ...Object.entries(labels).map(([key, value]) => [`label/${key}`, value]),
    ...taints.map(({ key, value, effect }) => [`taint/${key}`, `${value}:${effect}`]),
  ]);
}
