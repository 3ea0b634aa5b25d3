import { createHash } from 'node:crypto';
import { recoveryAnnotations } from '../api/annotations.ts';
import type { KubernetesObject } from '../api/port.ts';
import type { ImportSnapshotInput } from './contract.ts';

export interface VolumeSnapshot extends KubernetesObject {
  readonly spec: {
    readonly source: { readonly persistentVolumeClaimName?: string; readonly volumeSnapshotContentName?: string };
    readonly volumeSnapshotClassName?: string;
  };
  readonly status?: {
    readonly boundVolumeSnapshotContentName?: string;
    readonly creationTime?: string;
    readonly readyToUse?: boolean;
    readonly restoreSize?: string;
    readonly error?: { readonly message?: string; readonly time?: string } | null;
  };
}

export interface VolumeSnapshotContent extends KubernetesObject {
  readonly spec: {
    readonly deletionPolicy: 'Retain' | 'Delete';
    readonly driver: string;
    readonly source: { readonly volumeHandle?: string; readonly snapshotHandle?: string };
    readonly sourceVolumeMode?: string;
    readonly volumeSnapshotClassName?: string;
    readonly volumeSnapshotRef: { readonly name?: string; readonly namespace?: string; readonly uid?: string };
  };
  readonly status?: {
    readonly snapshotHandle?: string;
    /** Nanoseconds since 1970. */
    readonly creationTime?: number;
    readonly readyToUse?: boolean;
    /** Bytes. */
    readonly restoreSize?: number;
    readonly error?: { readonly message?: string; readonly time?: string } | null;
  };
}

export interface VolumeSnapshotClass extends KubernetesObject {
  readonly driver: string;
  readonly deletionPolicy: 'Retain' | 'Delete';
}

/**
 * The two objects that import a storage snapshot. `Retain` keeps the snapshot when they are deleted. The controller
 * fills in the reference's uid.
 */
export function importedPair(
  input: ImportSnapshotInput,
  snapshotClass: string | null,
): { readonly content: VolumeSnapshotContent; readonly snapshot: VolumeSnapshot } {
  const name = importedName(input.recoveryId, { namespace: input.namespace, name: input.claim });
  const annotations = recoveryAnnotations(input);
  const className = snapshotClass === null ? {} : { volumeSnapshotClassName: snapshotClass };
  return {
    content: {
      metadata: { name, annotations },
      spec: {
        deletionPolicy: 'Retain',
        driver: input.driver,
        source: { snapshotHandle: input.snapshotHandle },
        sourceVolumeMode: input.sourceVolumeMode,
        ...className,
        volumeSnapshotRef: { name, namespace: input.namespace },
      },
    },
    snapshot: {
      metadata: { name, namespace: input.namespace, annotations },
      spec: { source: { volumeSnapshotContentName: name }, ...className },
    },
  };
}

/** Leaves room for the prefix and digest within the 253-character name limit. */
const longestClaim = 200;

/**
 * The name of both objects: stable across retries, unique per recovery. The digest includes the namespace, because the
 * content is cluster-scoped.
 */
export function importedName(recoveryId: string, claim: { readonly namespace: string; readonly name: string }): string {
  const digest = createHash('sha256')
    .update(JSON.stringify([recoveryId, claim.namespace, claim.name]))
    .digest('hex');
  const readable = claim.name.slice(0, longestClaim).replace(/[^a-z0-9]+$/, '');
  return `rekindle-${readable}-${digest.slice(0, 10)}`;
}
