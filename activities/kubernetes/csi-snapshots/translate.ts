import { quantityBytes } from '../../../contracts/quantity.ts';
import { readableMembers } from '../../../lib/readable-members.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import { getRecoveryId } from '../api/annotations.ts';
import type {
  ClusterSnapshot,
  ClusterSnapshots,
  ListClusterSnapshotsInput,
  SnapshotContent,
  SnapshotObject,
} from './contract.ts';
import type { VolumeSnapshot, VolumeSnapshotClass, VolumeSnapshotContent } from './objects.ts';

const defaultClassAnnotation = 'snapshot.storage.kubernetes.io/is-default-class';

export function objectOf(snapshot: VolumeSnapshot): SnapshotObject {
  const { metadata, spec, status } = snapshot;
  return {
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    uid: metadata.uid ?? '',
    claim: spec.source.persistentVolumeClaimName ?? null,
    snapshotClass: spec.volumeSnapshotClassName ?? null,
    contentName: status?.boundVolumeSnapshotContentName ?? spec.source.volumeSnapshotContentName ?? null,
    readyToUse: status?.readyToUse === true,
    restoreSizeBytes: quantityBytes(status?.restoreSize),
    createdAt: status?.creationTime ?? null,
    error: getErrorMessage(status?.error),
    madeByRecovery: getRecoveryId(snapshot),
  };
}

export function contentOf(content: VolumeSnapshotContent): SnapshotContent {
  const { metadata, spec, status } = content;
  const { name, namespace } = spec.volumeSnapshotRef;
  return {
    name: metadata.name,
    uid: metadata.uid ?? '',
    driver: spec.driver,
    deletionPolicy: spec.deletionPolicy,
    snapshotHandle: status?.snapshotHandle ?? spec.source.snapshotHandle ?? null,
    volumeHandle: spec.source.volumeHandle ?? null,
    sourceVolumeMode: spec.sourceVolumeMode ?? null,
    snapshotClass: spec.volumeSnapshotClassName ?? null,
    readyToUse: status?.readyToUse === true,
    restoreSizeBytes: status?.restoreSize ?? null,
    createdAt: status?.creationTime === undefined ? null : new Date(status.creationTime / 1e6).toISOString(),
    boundTo: name && namespace ? { namespace, name } : null,
    error: getErrorMessage(status?.error),
    madeByRecovery: getRecoveryId(content),
  };
}

/**
 * A PVC's snapshots, newest first. A content can outlive its VolumeSnapshot, so it also matches by volume handle. An
 * imported snapshot matches only by name, because it may hold another PVC's data.
 */
export function claimSnapshots(
  contents: readonly VolumeSnapshotContent[],
  snapshots: readonly VolumeSnapshot[],
  by: ListClusterSnapshotsInput,
): Omit<ClusterSnapshots, 'supported'> {
  const { objects, contents: readable, skipped } = readSnapshots(contents, snapshots);
  const found = readable
    .filter((content) => !by.driver || content.driver === by.driver)
    .map((content) => {
      const object = objects.find((one) => boundTogether(content, one)) ?? null;
      return { content, object, matches: matchesOf(content, object, by) };
    })
    .filter(({ matches }) => matches.length > 0)
    .sort((left, right) => newestFirst(left.content, right.content));
  return { snapshots: found, skipped };
}

/** Converts both kinds. Malformed objects are skipped and reported. */
export function readSnapshots(contents: readonly VolumeSnapshotContent[], snapshots: readonly VolumeSnapshot[]) {
  const read = readableMembers(snapshots, objectOf, labelOf('VolumeSnapshot'));
  const behind = readableMembers(contents, contentOf, labelOf('VolumeSnapshotContent'));
  return { objects: read.values, contents: behind.values, skipped: [...behind.skipped, ...read.skipped] };
}

function labelOf(kind: string) {
  return ({ metadata }: VolumeSnapshot | VolumeSnapshotContent) => `${kind} ${metadata.name}`;
}

/** The driver's default class, or its only one. Null if that is ambiguous. */
export function classFor(driver: string, classes: readonly VolumeSnapshotClass[]): string | null {
  const own = classes.filter((one) => one.driver === driver);
  const byDefault = own.filter((one) => one.metadata.annotations?.[defaultClassAnnotation] === 'true');
  const chosen = byDefault.length > 0 ? byDefault : own;
  return chosen.length === 1 ? (chosen[0]?.metadata.name ?? null) : null;
}

export function boundTogether(content: SnapshotContent, object: SnapshotObject): boolean {
  const { boundTo } = content;
  return object.contentName === content.name && boundTo?.namespace === object.namespace && boundTo.name === object.name;
}

function matchesOf(
  content: SnapshotContent,
  object: SnapshotObject | null,
  by: ListClusterSnapshotsInput,
): ClusterSnapshot['matches'] {
  const matches: ('claim' | 'volume-handle' | 'named')[] = [];
  if (by.named && [content.name, content.snapshotHandle, object?.name].includes(by.named)) matches.push('named');
  if (content.madeByRecovery !== null) return matches;
  if (object?.namespace === by.claim.namespace && object.claim === by.claim.name) matches.push('claim');
  if (by.volumeHandle && content.volumeHandle === by.volumeHandle) matches.push('volume-handle');
  return matches;
}

function newestFirst(left: SnapshotContent, right: SnapshotContent): number {
  const [leftTime, rightTime] = [left.createdAt ?? '', right.createdAt ?? ''];
  if (leftTime !== rightTime) return leftTime < rightTime ? 1 : -1;
  return left.name < right.name ? -1 : 1;
}

function getErrorMessage(error: { readonly message?: string } | null | undefined): string | null {
  return error?.message === undefined ? null : vendorMessage(error.message);
}
