import type { AutoScalingRegions } from '../aws/autoscaling/port.ts';
import type { Ec2Regions } from '../aws/ec2/port.ts';
import type { DatabaseDependencies } from '../databases/activities.ts';
import { type ActivityRuntime, activityRuntime } from '../runtime/activity-runtime.ts';
import { breakCluster, resumeReplacement, unmarked } from './break-cluster.ts';

import type { DrillActivities } from './contract.ts';
import { findEarlier } from './earlier-drills.ts';
import { isolate } from './isolate.ts';
import { type ProbeSettings, probeProduction } from './probe.ts';
import { findRemains, removeRemains } from './remove-remains.ts';
import { surveyGround } from './survey-ground.ts';

export { defaultProbeImage } from './probe.ts';

import type { ConsistencyCheck } from '../../config/schema.ts';
import { ownValue } from '../../lib/objects.ts';
import { createDatabaseActivities } from '../databases/activities.ts';
import type { CheckDataInput, CheckedData } from './contract.ts';

export interface DrillDependencies {
  readonly databases: DatabaseDependencies;
  readonly volumes: Ec2Regions;
  /** What must be out of reach from a drill of that source, and how it is tried in that drill cluster. */
  readonly probing: (source: string, cluster: string) => ProbeSettings;
  /** Whether the inventory marks the cluster as one that drills may break on purpose. */
  readonly mayBreak: (cluster: string) => boolean;
  readonly machines: AutoScalingRegions;
  readonly pace?: ActivityRuntime;
}

export function createDrillActivities({
  databases,
  volumes,
  probing,
  mayBreak,
  machines,
  pace = activityRuntime,
}: DrillDependencies): DrillActivities {
  const open = (name: string) => databases.clusters.cluster(name);
  return {
    /** Safe to retry: reads only. */
    surveyDrillGround: async (input) => ({
      ...(await surveyGround(open(input.source), open(input.cluster), input, pace.signal())),
      mayBreak: mayBreak(input.cluster),
    }),

    /** Safe to retry: reads only. */
    findEarlierDrills: (input) => findEarlier(databases, input, pace.signal()),

    /**
     * Safe to retry: a namespace with the mark of this drill, and its policy, are its own work.
     * @throws RekindleError `drill-namespace-taken`
     */
    isolateNamespaces: (input) => isolate(open(input.source), open(input.cluster), input, pace.signal()),

    /** Safe to retry: its pod is found again by its name, and goes with its namespace. */
    probeProduction: (input) =>
      probeProduction(open(input.source), open(input.cluster), input, probing(input.source, input.cluster), pace),

    /**
     * Safe to retry: what is stopped or gone is passed over. Whatever the input says, it asks the worker's own inventory whether it may.
     * @throws RekindleError `drill-cluster-unmarked`
     */
    async breakDrillCluster(input) {
      if (!mayBreak(input.cluster)) throw unmarked(input.cluster);
      const cloud = { machines: machines.region(input.region), volumes: volumes.region(input.region) };
      return breakCluster(open(input.cluster), cloud, input, pace);
    },

    /** Safe to retry: what runs already is left as it is. */
    resumeReplacement: ({ region, groups }) => resumeReplacement(machines.region(region), groups),

    /** Safe to retry: reads only, and finds a check again that a dead worker began. */
    checkDrillData: (input) => checkData({ ...databases, pace }, input),

    /** Safe to retry: reads only. */
    findDrillRemains: (input) => {
      const backups = databases.regions.region(input.store.region);
      return findRemains(open(input.cluster), volumes.region(input.region), backups, input, pace.signal());
    },

    /**
     * Safe to retry: what is gone is passed over.
     * @throws RekindleError `not-yet` for what is still there at the limit
     */
    removeDrillRemains: (input) => removeRemains(open(input.cluster), input, pace),
  };
}

/** The checks that the inventory names for the source, asked of what came back in the drill cluster. */
async function checkData(
  databases: DatabaseDependencies,
  { source, cluster, namespaces, recoveryId, limitSeconds }: CheckDataInput,
): Promise<readonly CheckedData[]> {
  const declared = databases.checksOf(source).flatMap((check): ConsistencyCheck[] => {
    const namespace = ownValue(namespaces, check.namespace);
    return namespace === undefined ? [] : [{ ...check, namespace }];
  });
  if (declared.length === 0) return [];
  const moved = createDatabaseActivities({ ...databases, checksOf: () => declared });
  const located = await moved.locateChecks({ cluster, namespaces: Object.values(namespaces), checks: null });
  const named = located.checks.filter((check) => check.declared);
  return Promise.all(
    named.map(async (check) => {
      const answer = await moved.runCheck({ cluster, recoveryId, check, limitSeconds });
      const [from = check.namespace] = Object.keys(namespaces).filter((name) => namespaces[name] === check.namespace);
      return { check: { ...check, namespace: from }, answer };
    }),
  );
}
