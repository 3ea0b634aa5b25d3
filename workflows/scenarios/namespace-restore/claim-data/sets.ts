/** The volume sets of a restore. Pure. */

import type { PersistentVolume } from '../../../../activities/kubernetes/api/objects.ts';
import type { SetPvc, VolumeSet } from '../../../../activities/volume-sets/contract.ts';
import { getPvcKey, joinSets } from '../../../../contracts/volume-sets.ts';
import { groupBy } from '../../../../lib/objects.ts';
import { claimToCreate } from '../../../shared/volumes/claim-object.ts';
import { toNewVolume } from '../../../shared/volumes/replacement.ts';
import type { PlannedVolume } from '../../../shared/volumes/volume-request.ts';
import type { RestorePlanData, RestoreStepState } from '../model.ts';
import type { ClaimVolumesPlanData } from './model.ts';

export function planSets({ claimData, direct }: RestorePlanData): VolumeSet[] {
  const restored = (direct?.volumes ?? []).map((request): VolumeSet => {
    const pvc = { ...getTaggedPvc(request), bind: 'restore', source: { kind: 'ebs-snapshot', request } } as const;
    return { id: getPvcKey(pvc), pvcs: [pvc], holds: [] };
  });
  return claimData === undefined ? restored : [...planReservedSets(claimData), ...restored];
}

/** The EBS volumes whose PVs the direct engine creates, by the name of the PV. */
export function listCreatedVolumes(
  { direct }: RestorePlanData,
  { newVolumes = {} }: RestoreStepState,
): Record<string, string> {
  return Object.fromEntries(
    (direct?.volumes ?? []).flatMap((request) => {
      const volumeId = newVolumes[getPvcKey(getTaggedPvc(request))]?.volumeId;
      return volumeId === undefined ? [] : [[request.pvName, volumeId]];
    }),
  );
}

type PvcName = Pick<SetPvc, 'namespace' | 'name'>;

/** Only a name for the set: no transition changes this PVC. */
function getTaggedPvc({ tags = {}, pvName }: PlannedVolume): PvcName {
  return {
    namespace: tags['kubernetes.io/created-for/pvc/namespace'] ?? 'default',
    name: tags['kubernetes.io/created-for/pvc/name'] ?? pvName,
  };
}

export function getClaimRef({ spec: { claimRef } }: PersistentVolume): PvcName {
  return { namespace: claimRef?.namespace ?? '', name: claimRef?.name ?? '' };
}

/** The objects of a rollback change at once, so all PVCs that it replaces are one set. */
function planReservedSets(plan: ClaimVolumesPlanData): VolumeSet[] {
  const { replacements, workloads, links, startsLast, clientCount = 0 } = plan;
  const all = [...replacements.map(getPvcKey), ...workloads.map(({ workload }) => workload.uid)];
  const findSet = joinSets(startsLast || links === undefined ? [all, ...(links ?? [])] : links);
  const holds = groupBy(
    workloads.map((hold, index) => (index < clientCount ? { ...hold, isClient: true } : hold)),
    ({ workload }) => findSet(workload.uid),
  );
  return [...groupBy(listPvcs(plan), (pvc) => findSet(getPvcKey(pvc)))].map(([key, pvcs]) => ({
    id: pvcs.map(getPvcKey)[0] ?? key,
    pvcs,
    holds: holds.get(key) ?? [],
  }));
}

function listPvcs({ newVolumes, undeleted = [], replacements }: ClaimVolumesPlanData): SetPvc[] {
  const reserved = [
    ...newVolumes.map((one): SetPvc => ({ ...getClaimRef(one.object.template), ...toNewVolume(one), bind: 'reserve' })),
    ...undeleted
      .filter(({ hasPv }) => !hasPv)
      .map(
        ({ volumeId, desired: definition, formerPolicy }): SetPvc => ({
          ...getClaimRef(definition),
          bind: 'reserve',
          source: { kind: 'ebs-volume', volumeId },
          newPv: { definition, formerPolicy },
        }),
      ),
  ];
  const pvcs = new Map(reserved.map((pvc) => [getPvcKey(pvc), pvc]));
  for (const replacement of replacements) {
    const { namespace, name, uid: replaceUid, desired, currentVolume } = replacement;
    const original =
      replacement.original ?? claimToCreate(desired, currentVolume ? { volumeName: currentVolume.name } : {});
    pvcs.set(getPvcKey(replacement), {
      ...(pvcs.get(getPvcKey(replacement)) ?? { namespace, name, source: { kind: 'pv' } }),
      bind: 'replace-pvc',
      oldPv: currentVolume ?? undefined,
      newPvc: { desired, replaceUid, original },
    });
  }
  return [...pvcs.values()];
}
