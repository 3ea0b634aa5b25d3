/**
 * Lists, imports and removes CSI snapshots (snapshot.storage.k8s.io/v1). Recoveries use them for drivers whose
 * snapshots are accessible only through the cluster.
 */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  claimName,
  identity,
  listingDepth,
  name,
  objectName,
  ofCluster,
  seconds,
  text,
} from '../../runtime/input-fields.ts';

export interface SnapshotObject {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  /** The source PVC. Null for pre-provisioned content. */
  readonly claim: string | null;
  readonly snapshotClass: string | null;
  readonly contentName: string | null;
  readonly readyToUse: boolean;
  readonly restoreSizeBytes: number | null;
  readonly createdAt: string | null;
  /** The snapshot controller's error message. */
  readonly error: string | null;
  readonly madeByRecovery: string | null;
}

export interface SnapshotContent {
  readonly name: string;
  readonly uid: string;
  readonly driver: string;
  readonly deletionPolicy: 'Retain' | 'Delete';
  readonly snapshotHandle: string | null;
  /** The source volume. Null for pre-provisioned content. */
  readonly volumeHandle: string | null;
  readonly sourceVolumeMode: string | null;
  readonly snapshotClass: string | null;
  readonly readyToUse: boolean;
  readonly restoreSizeBytes: number | null;
  readonly createdAt: string | null;
  readonly boundTo: { readonly namespace: string; readonly name: string } | null;
  readonly error: string | null;
  readonly madeByRecovery: string | null;
}

/** One storage snapshot: its content, and the VolumeSnapshot bound to it, if any. */
export interface ClusterSnapshot {
  readonly content: SnapshotContent;
  readonly object: SnapshotObject | null;
  /** How it is linked to the PVC. */
  readonly matches: readonly ('claim' | 'volume-handle' | 'named')[];
}

/** `supported: false`: the cluster has no snapshot CRDs. */
export interface ClusterSnapshots {
  readonly supported: boolean;
  /** Newest first. */
  readonly snapshots: readonly ClusterSnapshot[];
  /** Objects that could not be read, each with its reason. */
  readonly skipped?: readonly string[];
}

/** A snapshot of any PVC in the cluster. */
export interface CsiSnapshotSummary {
  /** `namespace/name`, or the content's name if the VolumeSnapshot was deleted. */
  readonly name: string;
  readonly claim: { readonly namespace: string; readonly name: string } | null;
  /** Null while the snapshot has no content. */
  readonly driver: string | null;
  readonly handle: string | null;
  /** CSI handle of the source volume. */
  readonly volumeHandle: string | null;
  readonly readyToUse: boolean;
  readonly createdAt: string | null;
  readonly restoreSizeBytes: number | null;
  readonly error: string | null;
}

/** Empty if the cluster has no snapshot CRDs. */
export interface CsiSnapshotSummaries {
  /** The newest snapshots of each PVC, and its newest ready one; newest first. */
  readonly snapshots: readonly CsiSnapshotSummary[];
  readonly omitted: number;
  /** Objects that could not be read, each with its reason. */
  readonly skipped: readonly string[];
}

/** Use `snapshotName` as the new PVC's dataSource. */
export interface ImportedSnapshot {
  readonly contentName: string;
  readonly snapshotName: string;
  readonly namespace: string;
  readonly alreadyThere: boolean;
}

/** `failed` is final: waiting longer would not help. */
export type SnapshotWaitResult =
  | { readonly outcome: 'ready'; readonly object: SnapshotObject }
  | { readonly outcome: 'failed'; readonly message: string };

/** Only the objects that this recovery created are deleted, never the storage snapshot. */
export interface RemovedSnapshotObjects {
  readonly removed: readonly string[];
  readonly alreadyGone: readonly string[];
}

export interface SnapshotActivities {
  listClusterSnapshots(input: ListClusterSnapshotsInput): Promise<ClusterSnapshots>;
  /** Lists the snapshots of all PVCs. */
  surveyClusterSnapshots(input: Input<typeof snapshotInputs.surveyClusterSnapshots>): Promise<CsiSnapshotSummaries>;
  importClusterSnapshot(input: ImportSnapshotInput): Promise<ImportedSnapshot>;
  waitClusterSnapshotReady(input: WaitSnapshotInput): Promise<SnapshotWaitResult>;
  removeImportedSnapshot(input: RemoveImportedSnapshotInput): Promise<RemovedSnapshotObjects>;
}

const forClaim = { ...ofCluster, ...identity, namespace: name, claim: objectName } as const;

export const importSnapshot = z.strictObject({
  ...forClaim,
  driver: text,
  snapshotHandle: text,
  sourceVolumeMode: z.enum(['Filesystem', 'Block']),
  /** Default: the driver's default or only class. Drivers read their credentials from the class. */
  snapshotClass: z.exactOptional(objectName.nullable()),
});

export const snapshotInputs = {
  listClusterSnapshots: z.strictObject({
    ...ofCluster,
    claim: claimName,
    /** CSI handle of the lost volume. */
    volumeHandle: z.exactOptional(text.nullable()),
    driver: z.exactOptional(text.nullable()),
    /** A VolumeSnapshot name, VolumeSnapshotContent name or snapshot handle from the operator. */
    named: z.exactOptional(text.nullable()),
  }),
  surveyClusterSnapshots: z.strictObject({ ...ofCluster, ...listingDepth }),
  importClusterSnapshot: importSnapshot,
  waitClusterSnapshotReady: z.strictObject({
    ...ofCluster,
    namespace: name,
    snapshotName: objectName,
    limitSeconds: seconds,
  }),
  removeImportedSnapshot: z.strictObject(forClaim),
};

export type ListClusterSnapshotsInput = Input<typeof snapshotInputs.listClusterSnapshots>;
export type ImportSnapshotInput = Input<typeof importSnapshot>;
export type WaitSnapshotInput = Input<typeof snapshotInputs.waitClusterSnapshotReady>;
export type RemoveImportedSnapshotInput = Input<typeof snapshotInputs.removeImportedSnapshot>;
