import type { SnapshotFacts, SnapshotFetch, VolumeFacts, VolumeHealth, VolumeShape } from './contract.ts';

/** A volume as EC2 describes it. */
export interface Ec2Volume
  extends Pick<VolumeFacts, 'volumeId' | 'state' | 'createdAt' | 'sourceSnapshotId' | 'attachments' | 'tags'> {
  readonly shape: VolumeShape;
  readonly zone: string;
}

export type Ec2Snapshot = SnapshotFacts;

/** Conditions that must all hold; the values of one are alternatives and are taken literally. */
export interface SnapshotQuery {
  /** Account ids: those of them that the caller may use. */
  readonly owner: 'self' | 'anyone' | readonly string[];
  readonly filters: Readonly<Record<string, readonly string[]>>;
  /** Of 500 snapshots each; default: all. */
  readonly mostPages?: number;
}

/** As `SnapshotQuery.filters`, for volumes: all must hold, the values of one are alternatives and taken literally. */
export type VolumeQuery = Readonly<Record<string, readonly string[]>>;

/** What CreateVolume is asked for, already valid for the type: no IOPS where the type takes none. */
export interface VolumeRequest {
  readonly clientToken: string;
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
 * EC2 and STS in one region, as narrow as the recoveries need. Every method throws `RekindleError` alone (or a cancellation).
 * Reads take a signal and may be given up at any moment; effects do not, so that their outcome is always learnt.
 */
export interface Ec2Region {
  readonly region: string;
  callerAccountId(signal?: AbortSignal): Promise<string>;
  /** `notFound` holds EC2's own words. */
  volume(volumeId: string, signal?: AbortSignal): Promise<Ec2Volume | { readonly notFound: string }>;
  /** All pages, in no particular order. */
  volumesLike(query: VolumeQuery, signal?: AbortSignal): Promise<readonly Ec2Volume[]>;
  volumesTagged(tags: Readonly<Record<string, string>>, signal?: AbortSignal): Promise<readonly Ec2Volume[]>;
  /** A refusal of the call is thrown as any other. */
  volumeStatus(volumeId: string, signal?: AbortSignal): Promise<Pick<VolumeFacts, 'initialization' | 'health'>>;
  /** Every volume of the region whose status is `impaired`, by id. */
  impairedVolumes(signal?: AbortSignal): Promise<ReadonlyMap<string, VolumeHealth>>;
  /** In no particular order. */
  snapshots(query: SnapshotQuery, signal?: AbortSignal): Promise<readonly Ec2Snapshot[]>;
  fastRestoreZones(snapshotId: string, signal?: AbortSignal): Promise<readonly string[]>;
  /** EC2's word on the last move between tiers, such as `temporary-restore-in-progress`; null where there was none. */
  tieringStatus(snapshotId: string, signal?: AbortSignal): Promise<string | null>;
  /** Returns the snapshot to wait for. Not repeatable: EC2 takes no client token here. `tags` are for a copy. */
  fetchSnapshot(fetch: SnapshotFetch, tags: Readonly<Record<string, string>>, dryRun: boolean): Promise<string>;
  /** One that is gone is done. */
  deleteSnapshot(snapshotId: string): Promise<void>;
  /** Repeatable under one client token. */
  createVolume(request: VolumeRequest): Promise<Ec2Volume>;
  /** What EC2 would say to the same call, without its effect. Throws what the call would throw. */
  rehearseCreateVolume(request: VolumeRequest): Promise<void>;
  deleteVolume(volumeId: string): Promise<'accepted' | 'already-gone'>;
  /** Without the consent of the system that uses it: what was not written yet is lost. One that is not attached there stays as it is. */
  tearOffVolume(volumeId: string, instanceId: string): Promise<void>;
}

export interface Ec2Regions {
  region(name: string): Ec2Region;
}
