import type {
  KubernetesDefinition,
  PersistentVolume,
  PersistentVolumeClaim,
} from '../../../activities/kubernetes/api/objects.ts';
import type { ClaimFacts } from '../../../activities/kubernetes/volumes/contract.ts';
import { buildMinimalClaim, claimFromVolume } from '../../shared/volumes/claim-object.ts';
import type { RebindFacts, RebindPlanData } from './model.ts';

/** `going` means terminating, and `gone` deleted. */
export type ClaimLifecycle = 'bound' | 'never-bound' | 'going' | 'gone';

export function getClaimLifecycle(claim: ClaimFacts['claim']): ClaimLifecycle {
  if (claim === null) return 'gone';
  if (claim.terminating) return 'going';
  return claim.volumeName === null ? 'never-bound' : 'bound';
}

export interface FoundDefinition {
  readonly definition: PersistentVolumeClaim;
  /** Its origin, for display. */
  readonly basis: string;
}

/** The most reliable remaining definition of the PVC, or null. Pure. */
export function findClaimDefinition(
  namespace: string,
  name: string,
  facts: ClaimFacts,
  saved: readonly KubernetesDefinition[],
  snapshotSizeGiB: number | null,
): FoundDefinition | null {
  if (facts.claim !== null) return { definition: asClaim(facts.claim.definition), basis: 'its current definition' };
  const kept = saved.find(({ kind }) => kind === 'PersistentVolumeClaim');
  if (kept !== undefined) return { definition: asClaim(kept), basis: 'the definition that an earlier recovery saved' };
  for (const { claimTemplate, kind, name: owner } of facts.consumers) {
    if (claimTemplate !== null)
      return { definition: asClaim(claimTemplate), basis: `the template of ${kind} ${owner}` };
  }
  if (facts.volume !== null) {
    const volume = facts.volume.definition as unknown as PersistentVolume;
    return { definition: claimFromVolume(volume, namespace, name), basis: `PV ${facts.volume.name}` };
  }
  if (snapshotSizeGiB === null) return null;
  const definition = buildMinimalClaim(namespace, name, {
    accessModes: ['ReadWriteOnce'],
    storage: `${snapshotSizeGiB}Gi`,
    ...(facts.storageClass && { storageClassName: facts.storageClass.name }),
  });
  return { definition, basis: 'the size of the snapshot, ReadWriteOnce and the default StorageClass' };
}

/**
 * Warns that a recreated PVC has no ownerReferences: with a deleted owner it would be garbage-collected at once. A
 * StatefulSet restores its own reference. Null if there are no other owners.
 */
export function warnOfDroppedOwners({ metadata }: PersistentVolumeClaim): string | null {
  const lasting = (metadata.ownerReferences ?? []).filter(({ kind }) => kind !== 'StatefulSet');
  const owners = lasting.map(({ kind, name }) => `${kind} ${name}`);
  if (owners.length === 0) return null;
  return `the PVC is recreated without its ownerReference to ${owners.join(', ')}: restore it manually if the owner depends on it`;
}

function asClaim(definition: unknown): PersistentVolumeClaim {
  return definition as PersistentVolumeClaim;
}

/** The PVC, then its PV: the order in which they would be reapplied. */
export function definitionsToSave({ cluster, saved }: RebindFacts): RebindPlanData['save'] {
  const live = [cluster.claim?.definition, cluster.volume?.definition].filter((definition) => definition !== undefined);
  return live.length > 0 ? (live as unknown as RebindPlanData['save']) : saved;
}

export function findDatabase({ cluster }: RebindFacts): RebindPlanData['database'] {
  const found = cluster.consumers.find(({ database }) => database !== null)?.database ?? null;
  return found === null ? null : { kind: found.kind, container: found.container };
}

export function getOldVolume({ volume }: ClaimFacts): RebindPlanData['oldVolume'] {
  if (volume === null) return null;
  const { name, uid, reclaimPolicy, definition } = volume;
  return { name, uid, reclaimPolicy, definition: definition as unknown as PersistentVolume };
}
