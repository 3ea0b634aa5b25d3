import type { Ec2Regions } from '../../aws/ec2/port.ts';
import { type ActivityRuntime, activityRuntime } from '../../runtime/activity-runtime.ts';
import { kinds } from '../api/kinds.ts';
import type { Pod } from '../api/objects.ts';
import type { KubernetesClusters, KubernetesPort } from '../api/port.ts';
import { listClaimsAndVolumes } from '../volumes/volume-state.ts';
import type { LossActivities } from './contract.ts';
import { findDeletedClaims, findRecreatedClaims, getStates, lostClaims, readEbsVolumes } from './lost-claims.ts';

export type { LossActivities } from './contract.ts';

export interface LossDependencies {
  readonly clusters: Pick<KubernetesClusters, 'cluster'>;
  readonly regions: Ec2Regions;
  readonly pace?: ActivityRuntime;
}

export function createLossActivities({ clusters, regions, pace = activityRuntime }: LossDependencies): LossActivities {
  return {
    async findLosses({ cluster, region, namespaces }) {
      const [port, ec2, signal] = [clusters.cluster(cluster), regions.region(region), pace.signal()];
      // Before the PVCs: a controller creates a PVC before the pod that uses it.
      const pending = await port.list<Pod>(kinds.pod, { fieldSelector: 'status.phase=Pending' }, signal);
      const objects = await listClaimsAndVolumes(port, {}, signal);
      const ebsVolumes = await readEbsVolumes(objects, ec2, signal);
      return {
        claims: [
          ...lostClaims(objects, getStates(ebsVolumes)),
          ...findDeletedClaims(pending, objects),
          ...(await findRecreatedClaims(objects, ebsVolumes, { ec2, signal, now: pace.now() })),
        ],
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
