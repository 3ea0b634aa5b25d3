/** The pods of a StatefulSet. Pure. */

import type { Pod, Workload } from '../api/objects.ts';
import { isPodReady } from '../health/pods.ts';
import type { Member } from './contract.ts';
import { templateUseOf } from './workload-reference.ts';

/** The names of the pods that a StatefulSet wants, in ordinal order. */
export function listMemberNames({ metadata, spec }: Workload): string[] {
  const start = spec.ordinals?.start ?? 0;
  return Array.from({ length: spec.replicas ?? 1 }, (_, index) => `${metadata.name}-${start + index}`);
}

/** The one pod of a StatefulSet that uses the PVC. Null for other workloads, for a shared PVC, and if the set wants no other pod. */
export function findMember(workload: Workload, claim: string, pods: readonly Pod[]): Omit<Member, 'heldBy'> | null {
  const use = workload.kind === 'StatefulSet' ? templateUseOf(workload, claim) : null;
  if (use === null) return null;
  const pod = `${workload.metadata.name}-${use.ordinal}`;
  const names = listMemberNames(workload);
  if (names.every((name) => name === pod)) return null;
  const ready = new Set(pods.filter(isPodReady).map(({ metadata }) => metadata.name));
  const predecessors =
    workload.spec.podManagementPolicy === 'Parallel' ? [] : names.slice(0, Math.max(0, names.indexOf(pod)));
  return {
    pod,
    readyPeers: names.filter((name) => name !== pod && ready.has(name)).length,
    unreadyPredecessor: predecessors.find((name) => !ready.has(name)) ?? null,
  };
}
