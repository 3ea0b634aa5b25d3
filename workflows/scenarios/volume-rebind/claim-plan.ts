import type { PersistentVolume, PersistentVolumeClaim } from '../../../activities/kubernetes/api/objects.ts';
import type { ClaimFacts } from '../../../activities/kubernetes/volumes/contract.ts';
import { formatList } from '../../../lib/text.ts';
import { refuse } from '../../engine/scenario.ts';
import { buildMinimalClaim, claimFromVolume } from '../../shared/volumes/claim-object.ts';
import { quiesce } from '../../shared/volumes/quiesce.ts';
import type { DraftParts } from './draft.ts';
import type { RebindFacts, RebindPlanData, RebindRequest, Refusal } from './model.ts';

/** `going` means terminating, and `gone` deleted. */
export type ClaimLifecycle = 'bound' | 'never-bound' | 'going' | 'gone';

export function getClaimLifecycle(claim: ClaimFacts['claim']): ClaimLifecycle {
  if (claim === null) return 'gone';
  if (claim.terminating) return 'going';
  return claim.volumeName === null ? 'never-bound' : 'bound';
}

/** The parts of a plan that do not depend on the source of the data. */
export interface PreparedPlan extends FoundDefinition {
  readonly kind: 'prepared';
  readonly work: Pick<
    RebindPlanData,
    'cluster' | 'region' | 'bucket' | 'namespace' | 'claim' | 'oldVolume' | 'workloads' | 'save' | 'database'
  >;
  readonly draft: Pick<DraftParts, 'targetSeconds' | 'workloads' | 'consumers' | 'dryRun' | 'unread'>;
}

/** `sizeGiB`: that of the data, for a PVC of which no definition remains. Pure. */
export function preparePlan(
  { input: { cluster, namespace, pvc }, settings }: RebindRequest,
  facts: RebindFacts,
  sizeGiB: number | null,
): PreparedPlan | Refusal {
  const { claim, consumers } = facts.cluster;
  const stop = quiesce(consumers, claim?.accessModes ?? []);
  if (stop.kind === 'impossible') return refuse('workload-not-quiescable', stop.message);
  const found = findClaimDefinition(namespace, pvc, facts, sizeGiB);
  if (found === null)
    return refuse('definition-unknown', `PVC ${namespace}/${pvc}: no definition of the PVC was found`);
  const { workloads } = stop;
  return {
    ...{ ...found, kind: 'prepared' },
    work: {
      ...{ cluster, region: settings.region, bucket: settings.artefactBucket, namespace, claim: pvc, workloads },
      ...{ oldVolume: getOldVolume(facts.cluster), save: definitionsToSave(facts), database: findDatabase(facts) },
    },
    draft: {
      targetSeconds: settings.targets.recoveryPointSeconds,
      workloads,
      consumers,
      dryRun: facts.dryRun,
      unread: facts.cluster.unread,
    },
  };
}

export function warnOfKeptVolume({ volume }: ClaimFacts): string | null {
  return (
    volume &&
    `the old PV ${volume.name} is kept, Released and with the reclaim policy Retain; delete it when you no longer need it`
  );
}

/** For a volume whose zone its driver chooses. A full zone may get new nodes, so this only needs approval. */
export function listPlacementDoubts({ zones }: ClaimFacts): string[] {
  const hasRoom = zones.some(({ fittingNodes, shortage }) => fittingNodes > 0 && shortage === undefined);
  if (zones.length === 0 || hasRoom) return [];
  const causes = new Set(zones.flatMap(({ reasons, shortage }) => shortage ?? reasons));
  return [`no node can run the pods now (${formatList([...causes])}); they stay Pending until one can`];
}

interface FoundDefinition {
  readonly definition: PersistentVolumeClaim;
  /** Its origin, for display. */
  readonly basis: string;
}

/** The most reliable remaining definition of the PVC, or null. Pure. */
export function findClaimDefinition(
  namespace: string,
  name: string,
  facts: RebindFacts,
  snapshotSizeGiB: number | null,
): FoundDefinition | null {
  const { backedUp, cluster } = facts;
  const known = findOwnDefinition(namespace, name, facts);
  if (backedUp !== undefined && (known === null || isSameStorage(known.definition, asClaim(backedUp.claim))))
    return { definition: asClaim(backedUp.claim), basis: `its definition in backup ${backedUp.backup}` };
  if (known !== null || snapshotSizeGiB === null) return known;
  const definition = buildMinimalClaim(namespace, name, {
    accessModes: ['ReadWriteOnce'],
    storage: `${snapshotSizeGiB}Gi`,
    ...(cluster.storageClass && { storageClassName: cluster.storageClass.name }),
  });
  return { definition, basis: 'the size of the snapshot, ReadWriteOnce and the default StorageClass' };
}

/** Otherwise the PVC was recreated since the backup, and the saved one would not bind its PV. A template may name no class. */
function isSameStorage({ spec }: PersistentVolumeClaim, { spec: saved }: PersistentVolumeClaim): boolean {
  return (
    (spec.storageClassName ?? saved.storageClassName) === saved.storageClassName &&
    (spec.volumeMode === 'Block') === (saved.volumeMode === 'Block') &&
    (saved.accessModes ?? []).every((mode) => spec.accessModes?.includes(mode))
  );
}

/** From the cluster, or from an earlier recovery. */
function findOwnDefinition(
  namespace: string,
  name: string,
  { cluster: facts, saved }: RebindFacts,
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
  return null;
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
function definitionsToSave({ cluster, saved }: RebindFacts): RebindPlanData['save'] {
  const live = [cluster.claim?.definition, cluster.volume?.definition].filter((definition) => definition !== undefined);
  return live.length > 0 ? (live as unknown as RebindPlanData['save']) : saved;
}

function findDatabase({ cluster }: RebindFacts): RebindPlanData['database'] {
  const found = cluster.consumers.find(({ database }) => database !== null)?.database ?? null;
  return found === null ? null : { kind: found.kind, container: found.container };
}

function getOldVolume({ volume }: ClaimFacts): RebindPlanData['oldVolume'] {
  if (volume === null) return null;
  const { name, uid, reclaimPolicy, definition } = volume;
  return { name, uid, reclaimPolicy, definition: definition as unknown as PersistentVolume };
}
