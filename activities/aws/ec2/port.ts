import type { SnapshotFacts, SnapshotFetch, VolumeFacts, VolumeHealth, VolumeShape } from './contract.ts';

export interface Ec2Volume
  extends Pick<VolumeFacts, 'volumeId' | 'state' | 'createdAt' | 'sourceSnapshotId' | 'attachments' | 'tags'> {
  readonly shape: VolumeShape;
  readonly zone: string;
}

export type Ec2Snapshot = SnapshotFacts;

/** Filters are ANDed. The values of one filter are ORed and matched literally. */
export interface SnapshotQuery {
  /** With account IDs: only their snapshots that the caller may restore. `anyone` takes only the filter `snapshot-id`. */
  readonly owner: 'self' | 'anyone' | readonly string[];
  readonly filters: Readonly<Record<string, readonly string[]>>;
  /** Pages have up to 500 snapshots, and empty ones do not count. Default: all. */
  readonly mostPages?: number;
}

/** Like `SnapshotQuery.filters`. */
export type VolumeQuery = Readonly<Record<string, readonly string[]>>;

/** CreateVolume parameters, already valid for the volume type. */
export interface VolumeRequest {
  readonly clientToken: string;
  /** Empty only in a dry run that tests the permission. */
  readonly snapshotId: string;
  readonly zone: string;
  readonly sizeGiB: number;
  readonly type: string;
  readonly iops: number | null;
  readonly throughputMiBps: number | null;
  readonly encrypted: boolean;
  readonly kmsKeyId: string | null;
  readonly multiAttach: boolean;
  readonly initializationRateMiBps: number | null;
  readonly tags: Readonly<Record<string, string>>;
}

/**
 * EC2 and STS in one region. Methods throw only `RekindleError` or a cancellation. Reads can be aborted; writes
 * cannot, so that their outcome is always known.
 */
export interface Ec2Region {
  readonly region: string;
  callerAccountId(signal?: AbortSignal): Promise<string>;
  /** `notFound` is EC2's error message. */
  volume(volumeId: string, signal?: AbortSignal): Promise<Ec2Volume | { readonly notFound: string }>;
  /** All pages, in no particular order. */
  volumesLike(query: VolumeQuery, signal?: AbortSignal): Promise<readonly Ec2Volume[]>;
  volumesTagged(tags: Readonly<Record<string, string>>, signal?: AbortSignal): Promise<readonly Ec2Volume[]>;
  volumeStatus(volumeId: string, signal?: AbortSignal): Promise<Pick<VolumeFacts, 'initialization' | 'health'>>;
  /** Every volume of the region whose status is `impaired`, by id. */
  impairedVolumes(signal?: AbortSignal): Promise<ReadonlyMap<string, VolumeHealth>>;
  /** In no particular order. */
  snapshots(query: SnapshotQuery, signal?: AbortSignal): Promise<readonly Ec2Snapshot[]>;
  fastRestoreZones(snapshotId: string, signal?: AbortSignal): Promise<readonly string[]>;
  /** The last tiering status, such as `temporary-restore-in-progress`; null if there is none. */
  tieringStatus(snapshotId: string, signal?: AbortSignal): Promise<string | null>;
  /** Returns the snapshot to wait for. Not idempotent: EC2 accepts no client token here. `tags` apply to a copy. */
  fetchSnapshot(fetch: SnapshotFetch, tags: Readonly<Record<string, string>>, dryRun: boolean): Promise<string>;
  /** Not idempotent: EC2 accepts no client token here. */
  createSnapshot(volumeId: string, tags: Readonly<Record<string, string>>): Promise<Ec2Snapshot>;
  /** Succeeds if the snapshot is already deleted. */
  deleteSnapshot(snapshotId: string): Promise<void>;
  /** Idempotent per client token. */
  createVolume(request: VolumeRequest): Promise<Ec2Volume>;
  /** A dry run. Throws what the real call would throw. */
  rehearseCreateVolume(request: VolumeRequest): Promise<void>;
  deleteVolume(volumeId: string): Promise<'accepted' | 'already-gone'>;
  /** Throws what the real call would throw, as far as EC2 checks it in a dry run: a snapshot's lock may not show. */
  dryRunDeletion(kind: 'volume' | 'snapshot', id: string): Promise<void>;
  /** Force-detaches the volume, which loses unflushed writes. Does nothing if it is not attached to that instance. */
  forceDetachVolume(volumeId: string, instanceId: string): Promise<void>;
}

export interface Ec2Regions {
  region(name: string): Ec2Region;
}
