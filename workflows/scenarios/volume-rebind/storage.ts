import type { KubernetesDefinition, PersistentVolume } from '../../../activities/kubernetes/api/objects.ts';
import type { ClaimFacts, VolumeSource } from '../../../activities/kubernetes/volumes/contract.ts';
import { ebsDriver, inTreeEbs, isEbsDriver, parseVolumeHandle } from '../../../contracts/ebs-driver.ts';
import { type History, readPvcHistory } from '../../../contracts/restore-points/history/read-history.ts';
import type { PvcIdentity } from '../../../contracts/restore-points/lineage.ts';
import { listAncestors } from '../../../contracts/restore-points/lineage.ts';
import type { ParsedLineage, SavedRecord } from '../../../contracts/restore-points/lineage-record.ts';
import { readLineage, readSavedLineage } from '../../../contracts/restore-points/lineage-record.ts';
import type { RebindFacts } from './model.ts';

/** How the PVC's storage is restored: through EC2, through VolumeSnapshots, or not at all. */
export type StorageRoute =
  | { readonly kind: 'ebs'; readonly driver: string }
  | { readonly kind: 'csi'; readonly driver: string; readonly handle: string | null }
  | { readonly kind: 'unsupported'; readonly what: string };

/** Uses the PV, or else the saved PV, or else the StorageClass. Defaults to EBS. */
export function storageRoute(
  { volume, storageClass }: Pick<ClaimFacts, 'volume' | 'storageClass'>,
  saved: readonly KubernetesDefinition[],
): StorageRoute {
  const source = volume?.source ?? savedSource(saved);
  if (source !== null) return routeOf(source);
  const provisioner = storageClass?.provisioner ?? ebsDriver;
  if (isEbsDriver(provisioner)) return { kind: 'ebs', driver: provisioner };
  if (provisioner === inTreeEbs) return { kind: 'ebs', driver: ebsDriver };
  if (provisioner.startsWith('kubernetes.io/')) return { kind: 'unsupported', what: `provisioner ${provisioner}` };
  return { kind: 'csi', driver: provisioner, handle: null };
}

function routeOf(source: VolumeSource): StorageRoute {
  switch (source.kind) {
    case 'in-tree-ebs':
      return { kind: 'ebs', driver: ebsDriver };
    case 'csi':
      return isEbsDriver(source.driver)
        ? { kind: 'ebs', driver: source.driver }
        : { kind: 'csi', driver: source.driver, handle: source.handle };
    case 'other':
      return { kind: 'unsupported', what: `a ${source.plugin} volume` };
  }
}

/** Drops a saved PV if the PVC now names another one. */
export function dropStaleVolume(
  saved: readonly KubernetesDefinition[],
  claim: ClaimFacts['claim'],
): readonly KubernetesDefinition[] {
  const named = claim?.volumeName ?? null;
  return saved.filter(({ kind, metadata }) => kind !== 'PersistentVolume' || named === null || metadata.name === named);
}

export function savedVolume(saved: readonly KubernetesDefinition[]): PersistentVolume | null {
  const found = saved.find(({ kind }) => kind === 'PersistentVolume');
  return found === undefined ? null : (found as unknown as PersistentVolume);
}

function savedSource(saved: readonly KubernetesDefinition[]): VolumeSource | null {
  const spec = savedVolume(saved)?.spec;
  if (spec?.csi) return { kind: 'csi', driver: spec.csi.driver, handle: spec.csi.volumeHandle };
  if (spec?.awsElasticBlockStore) return { kind: 'in-tree-ebs', handle: spec.awsElasticBlockStore.volumeID };
  return null;
}

/** The EBS volume id in the live or saved PV, and its source. Pure. */
export function knownVolumeId(
  volume: ClaimFacts['volume'],
  saved: readonly KubernetesDefinition[],
): { readonly volumeId: string; readonly basis: 'PersistentVolume' | 'saved definition' } | null {
  const live = idOf(volume?.source ?? null);
  if (live !== null) return { volumeId: live, basis: 'PersistentVolume' };
  const kept = idOf(savedSource(saved));
  return kept === null ? null : { volumeId: kept, basis: 'saved definition' };
}

function idOf(source: VolumeSource | null): string | null {
  return source === null || source.kind === 'other' ? null : (parseVolumeHandle(source.handle)?.volumeId ?? null);
}

/** The EBS volume id or CSI handle that the PVC has, or last had. */
export function findCurrentVolume({ cluster, saved, ec2Volume }: RebindFacts): string | null {
  const route = storageRoute(cluster, saved);
  return route.kind === 'csi' ? route.handle : (ec2Volume?.volumeId ?? null);
}

export function readLiveLineage({ cluster }: RebindFacts): ParsedLineage {
  return readLineage([cluster.volume?.definition, cluster.claim?.definition]);
}

export function getSavedRecord({ savedRecord, saved }: RebindFacts): SavedRecord {
  return savedRecord ?? readSavedLineage(saved as readonly never[]);
}

/** The history as far as the records alone show it, which decides whose restore points are the PVC's. */
export function readRecords(facts: RebindFacts): Pick<History<never>, 'record'> {
  return readPvcHistory({ onObjects: [readLiveLineage(facts)], saved: facts.savedRecord });
}

export function getPvcIdentity(facts: RebindFacts): PvcIdentity {
  const { cluster, ec2Volume, volumeIdBasis } = facts;
  return {
    claimCreatedAt: cluster.claim?.createdAt ?? null,
    pvName: cluster.volume?.name ?? cluster.claim?.volumeName ?? null,
    // An id that was read from a snapshot cannot confirm that snapshot.
    volumeId: volumeIdBasis === 'PersistentVolume' ? (ec2Volume?.volumeId ?? null) : null,
    ancestors: listAncestors(readRecords(facts).record),
  };
}
