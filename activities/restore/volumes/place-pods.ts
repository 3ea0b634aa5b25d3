/** Whether the workloads that a restore creates or changes will have nodes. */

import type { Workload } from '../../kubernetes/api/objects.ts';
import { OptionalLists } from '../../kubernetes/api/permissions.ts';
import type { Placement } from '../../kubernetes/scheduler/contract.ts';
import { type Occupants, readOccupants } from '../../kubernetes/scheduler/node-supply.ts';
import { placeWorkloads } from '../../kubernetes/scheduler/place-workloads.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { PlannedObject } from '../core/contract.ts';
import type { SavedOf } from '../core/saved-objects.ts';
import type { Modifiers } from '../transform/modifiers.ts';
import { tryModify } from './place-volumes.ts';
import type { ClaimPlan } from './plan-claims.ts';

/** Reads at the first call only. */
export function createOccupantsReader(
  { clusters, nodeCloudOf, pace }: RestoreDependencies,
  cluster: string,
): () => Promise<Occupants> {
  let read: Promise<Occupants> | undefined;
  return () => {
    read ??= readOccupants(new OptionalLists(clusters.cluster(cluster), pace.signal()), nodeCloudOf?.(cluster));
    return read;
  };
}

interface Sources {
  readonly savedOf: SavedOf;
  readonly modifiers: Modifiers;
  readonly claims: ClaimPlan;
  readonly replacesOriginals: boolean;
  readOccupants(): Promise<Occupants>;
}

/** Undefined if no pod will start. */
export async function placeRestoredWorkloads(
  changed: readonly PlannedObject[],
  sources: Sources,
): Promise<Placement | undefined> {
  const { savedOf, modifiers, claims, replacesOriginals } = sources;
  const workloads = changed.flatMap((planned): Workload[] => {
    const { resource, kind, name } = planned;
    const namespace = replacesOriginals ? planned.from : planned.namespace;
    const saved = /^(deployments|statefulsets)\.apps$/.test(resource) ? savedOf(planned) : undefined;
    const { spec } = saved ? (tryModify(modifiers, resource, saved.object as Workload) as Workload) : {};
    return !spec?.template?.spec || spec.replicas === 0
      ? []
      : [{ kind, metadata: { namespace: namespace ?? '', name }, spec }];
  });
  if (workloads.length === 0) return undefined;
  return placeWorkloads(workloads, claims.listVolumeNeeds(), await sources.readOccupants(), claims.listLiveVolumes());
}
