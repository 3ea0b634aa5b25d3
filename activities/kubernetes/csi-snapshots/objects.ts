import { createHash } from 'node:crypto';
import { recoveryMarks } from '../api/marks.ts';
import type { KubernetesObject } from '../api/port.ts';
import type { ImportSnapshotInput } from './contract.ts';

/** The kinds of `snapshot.storage.k8s.io/v1`, as far as they are read or written here. */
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
 * The pair that makes a physical snapshot known to the cluster. `Retain` on the content is what keeps the physical snapshot when
 * the pair is deleted; it is never anything else. The reference comes without a uid: the controller fills it in.
 */
export function importedPair(
  input: ImportSnapshotInput,
  snapshotClass: string | null,
): { readonly content: VolumeSnapshotContent; readonly snapshot: VolumeSnapshot } {
  const name = importedName(input.recoveryId, { namespace: input.namespace, name: input.claim });
  const annotations = recoveryMarks(input);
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

/** Longest part of a claim's name that fits, with the rest, into the 253 characters of an object's name. */
const longestClaim = 200;

/**
 * Name of the VolumeSnapshot and of its VolumeSnapshotContent: the same for each try of one recovery, another for each recovery.
 * The content is cluster-scoped, so the namespace is part of the digest.
 */
export function importedName(recoveryId: string, claim: { readonly namespace: string; readonly name: string }): string {
  const digest = createHash('sha256')
    .update(JSON.stringify([recoveryId, claim.namespace, claim.name]))
    .digest('hex');
  const readable = claim.name.slice(0, longestClaim).replace(/[^a-z0-9]+$/, '');
  return `rekindle-${readable}-${digest.slice(0, 10)}`;
}
