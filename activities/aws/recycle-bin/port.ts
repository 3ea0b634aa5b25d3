import type { BinnedSnapshot, BinnedVolume, RetentionRule } from './contract.ts';

/** The Recycle Bin of one account and region. Methods throw only `RekindleError` or a cancellation. */
export interface RecycleBin {
  /** All of them: EC2 has no filters here, and does not document its reply to an ID that is not in the bin. */
  listVolumes(signal?: AbortSignal): Promise<readonly BinnedVolume[]>;
  listSnapshots(signal?: AbortSignal): Promise<readonly BinnedSnapshot[]>;
  listRules(signal?: AbortSignal): Promise<readonly RetentionRule[]>;
  /** Not idempotent: EC2 accepts no client token here. */
  restoreVolume(volumeId: string): Promise<void>;
  restoreSnapshot(snapshotId: string): Promise<void>;
}

export interface RecycleBins {
  region(name: string): RecycleBin;
}
