import type { AutoScalingRegions } from '../aws/autoscaling/port.ts';
import type { Ec2Regions } from '../aws/ec2/port.ts';
import type { DatabaseDependencies } from '../databases/activities.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import { breakCluster, deleteEvacuatedVolumes, resumeReplacement, unmarkedClusterError } from './break-cluster.ts';
import { deleteDrillResources, findDrillResources } from './clean-up.ts';
import type { DrillActivities } from './contract.ts';
import { listEarlierDrills } from './earlier-drills.ts';
import { inspectDrillCluster } from './inspect-cluster.ts';
import { isolate } from './isolate.ts';
import { listProbeTargets, type ProbeSettings, probeProduction } from './probe.ts';

export { defaultMetadataEndpoint, defaultProbeImage } from './probe.ts';

import type { ConsistencyCheck } from '../../config/schema.ts';
import { ownValue } from '../../lib/objects.ts';
import { createDatabaseActivities } from '../databases/activities.ts';
import type { CheckDataInput, CheckedData, InspectDrillClusterInput, WorkerNode } from './contract.ts';

export interface DrillDependencies {
  readonly databases: DatabaseDependencies;
  readonly volumes: Ec2Regions;
  /** The endpoints that a drill of this source must not reach, and the probe image for this drill cluster. */
  readonly probing: (source: string, cluster: string) => ProbeSettings;
  /** Whether the inventory allows fault injection in the cluster. */
  readonly mayBreak: (cluster: string) => boolean;
  /** The inventory's region and account of a cluster. The account is null without `roleArn`. */
  readonly locate?: (cluster: string) => { readonly region: string; readonly accountId: string | null };
  readonly machines: AutoScalingRegions;
  readonly pace?: ActivityRuntime;
}

export function createDrillActivities({
  databases,
  volumes,
  probing,
  mayBreak,
  locate,
  machines,
  pace = activityRuntime,
}: DrillDependencies): DrillActivities {
  const open = (name: string) => databases.clusters.cluster(name);

  /** Counts the nodes in another region than the source, or else those that EC2 finds in another account. */
  async function countElsewhere({ source, cluster }: InspectDrillClusterInput, nodes: readonly WorkerNode[]) {
    if (locate === undefined) return 0;
    const [from, to] = [locate(source), locate(cluster)];
    if (from.region !== to.region) return nodes.filter(({ zone }) => zone.startsWith(to.region)).length;
    if (from.accountId === null || to.accountId === null || from.accountId === to.accountId) return 0;
    const instanceIds = nodes.map(({ instanceId }) => instanceId);
    const found = await machines.region(to.region).machines(instanceIds, pace.signal());
    return found.filter(({ state }) => state !== 'missing' && state !== 'unknown').length;
  }

  return {
    /** Read-only. */
    async surveyDrillGround(input) {
      const [source, drill, settings] = [open(input.source), open(input.cluster), probing(input.source, input.cluster)];
      const [facts, { control, asked }] = await Promise.all([
        inspectDrillCluster(source, drill, input, pace.signal(), (nodes) => countElsewhere(input, nodes)),
        listProbeTargets(source, drill, input, settings, pace.signal()),
      ]);
      const { skipWorkloads = [] } = settings;
      return { ...facts, mayBreak: mayBreak(input.cluster), probed: [control ?? [], asked].flat(), skipWorkloads };
    },

    /** Read-only. */
    findEarlierDrills: (input) => listEarlierDrills(databases, input, pace.signal()),

    /**
     * Safe to retry: reuses the namespaces and policies of this drill. @throws RekindleError `drill-namespace-taken`
     */
    isolateNamespaces: (input) => isolate(open(input.source), open(input.cluster), input, pace.signal()),

    /** Safe to retry: the probe pod has a fixed name, and is deleted with its namespace. */
    probeProduction: (input) =>
      probeProduction(open(input.source), open(input.cluster), input, probing(input.source, input.cluster), pace),

    /**
     * Safe to retry: skips resources that are already stopped or deleted. Permission comes from the worker's
     * inventory, never from the input.
     * @throws RekindleError `drill-cluster-unmarked`
     */
    async breakDrillCluster(input) {
      if (!mayBreak(input.cluster)) throw unmarkedClusterError(input.cluster);
      const cloud = { machines: machines.region(input.region), volumes: volumes.region(input.region) };
      return breakCluster(open(input.cluster), cloud, input, pace);
    },

    /** Idempotent. */
    resumeReplacement: ({ region, groups }) => resumeReplacement(machines.region(region), groups),

    /** Safe to retry: a snapshot, which names its volume, is deleted last. @throws RekindleError `drill-cluster-unmarked` */
    async deleteEvacuatedVolumes(input) {
      if (!mayBreak(input.cluster)) throw unmarkedClusterError(input.cluster);
      return deleteEvacuatedVolumes(open(input.cluster), volumes.region(input.region), input, pace);
    },

    /** Read-only. A retry attaches to a check that is still running. */
    checkDrillData: (input) => checkData({ ...databases, pace }, input),

    /** Read-only. */
    findDrillRemains: (input) => {
      const backups = databases.regions.region(input.store?.region ?? input.region);
      return findDrillResources(open(input.cluster), volumes.region(input.region), backups, input, pace.signal());
    },

    /** Idempotent. @throws RekindleError `not-yet` if resources still exist at the limit */
    removeDrillRemains: (input) => {
      const ec2 = locate && volumes.region(locate(input.cluster).region);
      return deleteDrillResources(open(input.cluster), input, pace, ec2);
    },
  };
}

/** Runs the source's inventory checks against the restored data in the drill cluster. */
async function checkData(
  databases: DatabaseDependencies,
  { source, cluster, namespaces, recoveryId, limitSeconds, depth, checks }: CheckDataInput,
): Promise<readonly CheckedData[]> {
  const declared = databases.checksOf(source).flatMap((check): ConsistencyCheck[] => {
    const namespace = ownValue(namespaces, check.namespace);
    return namespace === undefined ? [] : [{ ...check, namespace }];
  });
  if (declared.length === 0) return [];
  const moved = createDatabaseActivities({ ...databases, checksOf: () => declared });
  const located = await moved.locateChecks({ cluster, namespaces: Object.values(namespaces), checks: null });
  const named = located.checks.filter((check) => check.declared && (checks?.includes(check.name) ?? true));
  return Promise.all(
    named.map(async (check) => {
      const answer = await moved.runCheck({ cluster, recoveryId, check, limitSeconds, ...(depth && { depth }) });
      const [from = check.namespace] = Object.keys(namespaces).filter((name) => namespaces[name] === check.namespace);
      return { check: { ...check, namespace: from }, answer };
    }),
  );
}
