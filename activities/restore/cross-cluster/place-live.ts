/** Whether a move's target could run the workloads as they are in the source now. No backup is needed. */

import { ownValue } from '../../../lib/objects.ts';
import { kinds } from '../../kubernetes/api/kinds.ts';
import type { PersistentVolume, Workload } from '../../kubernetes/api/objects.ts';
import type { Placement } from '../../kubernetes/scheduler/contract.ts';
import { placeWorkloads } from '../../kubernetes/scheduler/place-workloads.ts';
import { zoneOfVolume } from '../../kubernetes/volumes/volume-state.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { readModifiers } from '../transform/modifiers.ts';
import { mergeRules } from '../transform/patches.ts';
import { createOccupantsReader } from '../volumes/place-pods.ts';
import { tryModify } from '../volumes/place-volumes.ts';
import type { PlaceLiveInput } from './contract.ts';
import { chooseZones, listTargetZones } from './relocate.ts';
import { listRequiredZones, zoneChanges } from './zones.ts';

const movedKinds = {
  'statefulsets.apps': kinds.statefulSet,
  'deployments.apps': kinds.deployment,
  'cronjobs.batch': kinds.cronJob,
} as const;

export async function placeLiveWorkloads(deps: RestoreDependencies, input: PlaceLiveInput): Promise<Placement> {
  const { clusters, pace } = deps;
  const [objects, sourcePvs, targetPvs, target] = await Promise.all([
    listActiveWorkloads(deps, input),
    clusters.cluster(input.fromCluster).list<PersistentVolume>(kinds.volume, {}, pace.signal()),
    clusters.cluster(input.cluster).list<PersistentVolume>(kinds.volume, {}, pace.signal()),
    createOccupantsReader(deps, input.cluster)(),
  ]);
  const bound = sourcePvs.filter(({ status }) => status?.phase === 'Bound');
  const sourceZones = [
    ...bound.flatMap((pv) => zoneOfVolume(pv) ?? []),
    ...objects.flatMap((one) => listRequiredZones(one)),
  ];
  const defaults = input.regions && chooseZones(sourceZones, listTargetZones(target), input.zones);
  const relocation = mergeRules(zoneChanges(objects, { ...defaults, ...input.zones, ...input.regions }));
  const modifiers = readModifiers([...input.modifiers, ...relocation]);
  // The restore chooses the zone of every volume that the operator has not mapped.
  const needs = new Map(
    bound.map((pv) => [
      `${pv.spec.claimRef?.namespace}/${pv.spec.claimRef?.name}`,
      { zone: ownValue(input.zones, zoneOfVolume(pv) ?? '') },
    ]),
  );
  const workloads = objects.map(
    ({ resource, object }) => tryModify(modifiers, resource, object as Workload) as Workload,
  );
  return placeWorkloads(workloads, needs, target, targetPvs);
}

/** Each with the replicas that work now. The others need not work after the move either. */
async function listActiveWorkloads(
  { clusters, pace }: RestoreDependencies,
  { fromCluster, namespaces }: PlaceLiveInput,
): Promise<SavedObject[]> {
  const found: SavedObject[] = [];
  for (const namespace of namespaces) {
    for (const [resource, kind] of Object.entries(movedKinds)) {
      for (const { metadata, spec, status } of await clusters
        .cluster(fromCluster)
        .list<Workload>(kind, { namespace }, pace.signal())) {
        const replicas = spec.jobTemplate
          ? Number(!spec.suspend)
          : Math.min(spec.replicas ?? 1, status?.readyReplicas ?? 0);
        const object = { apiVersion: kind.apiVersion, kind: kind.kind, metadata, spec: { ...spec, replicas } };
        found.push({ resource, namespace, name: metadata.name, object });
      }
    }
  }
  return found;
}
