import type { OperatorRow } from '../../../contracts/operators/table.ts';
import type { AutoScalingRegions } from '../../aws/autoscaling/port.ts';
import type { Ec2Regions } from '../../aws/ec2/port.ts';
import type { ZonalShiftActivities } from '../../aws/zonal-shift/contract.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { kinds } from '../api/kinds.ts';
import type { Node } from '../api/node-objects.ts';
import type { Pod } from '../api/objects.ts';
import type { KubernetesClusters, KubernetesPort } from '../api/port.ts';
import { listClaimsAndVolumes } from '../volumes/volume-state.ts';
import type { ZoneActivities } from '../zones/contract.ts';
import type { LossActivities } from './contract.ts';
import { detectImpairedZones, omitZones } from './impaired-zones.ts';
import {
  findDeletedClaims,
  findRecreatedClaims,
  findTerminatingClaims,
  getStates,
  keepOnePerDatabase,
  lostClaims,
  readEbsVolumes,
} from './lost-claims.ts';

export type { LossActivities } from './contract.ts';

export interface LossDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly regions: Ec2Regions;
  readonly machines: AutoScalingRegions;
  readonly zones: Pick<ZonalShiftActivities, 'readZoneStatus'> & Pick<ZoneActivities, 'readZoneGroups'>;
  readonly pace?: ActivityRuntime;
  operatorsOf?(cluster: string): readonly OperatorRow[];
}

export function createLossActivities({
  clusters,
  regions,
  machines,
  zones,
  operatorsOf,
  pace = activityRuntime,
}: LossDependencies): LossActivities {
  return {
    async findImpairedZones({ cluster, region }) {
      const [port, signal] = [clusters.cluster(cluster), pace.signal()];
      const [nodes, objects, status, pendingPods] = await Promise.all([
        port.list<Node>(kinds.node, {}, signal),
        listClaimsAndVolumes(port, {}, signal),
        zones.readZoneStatus({ cluster }),
        port.list<Pod>(kinds.pod, { fieldSelector: 'status.phase=Pending' }, signal),
      ]);
      return detectImpairedZones(nodes, objects, status, {
        machines: machines.region(region),
        readGroups: (zone) => zones.readZoneGroups({ cluster, region, zone }),
        now: pace.now(),
        pendingPods,
        signal,
      });
    },

    async findLosses({ cluster, region, namespaces, skipZones = [], volumesOnly }) {
      const [port, ec2, signal] = [clusters.cluster(cluster), regions.region(region), pace.signal()];
      // Before the PVCs: a controller creates a PVC before the pod that uses it.
      const pending = volumesOnly
        ? []
        : await port.list<Pod>(kinds.pod, { fieldSelector: 'status.phase=Pending' }, signal);
      const all = await listClaimsAndVolumes(port, {}, signal);
      const objects = omitZones(all, skipZones);
      const ebsVolumes = await readEbsVolumes(objects, ec2, signal);
      return {
        claims: keepOnePerDatabase(all, [
          ...lostClaims(objects, getStates(ebsVolumes)),
          ...findDeletedClaims(pending, all),
          ...(volumesOnly ? [] : await findTerminatingClaims(objects, port, signal)),
          ...(volumesOnly
            ? []
            : await findRecreatedClaims(objects, ebsVolumes, {
                port,
                ec2,
                signal,
                now: pace.now(),
                operators: operatorsOf?.(cluster),
              })),
        ]),
        namespaces: await findLostNamespaces(namespaces, port, signal),
      };
    },
  };
}

/** Namespaces that are deleted or Terminating. */
async function findLostNamespaces(
  namespaces: readonly string[],
  port: KubernetesPort,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (namespaces.length === 0) return [];
  const active = (await port.list(kinds.namespace, {}, signal)).filter(({ metadata }) => !metadata.deletionTimestamp);
  return namespaces.filter((name) => !active.some(({ metadata }) => metadata.name === name));
}
