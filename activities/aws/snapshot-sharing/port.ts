import type { Ec2Region } from '../ec2/port.ts';

/** The permissions and tags of EBS snapshots in one account and region. Every method throws `RekindleError` only, and can be repeated. */
export interface SnapshotPermissions {
  /** Account IDs, and `all` for a public snapshot. */
  listAccounts(snapshotId: string): Promise<readonly string[]>;
  setShared(snapshotId: string, accountId: string, isShared: boolean): Promise<void>;
  /** Throws if IAM would deny `setShared`. */
  checkMayShare(snapshotId: string, accountId: string): Promise<void>;
  /** Null deletes the tag. */
  setTag(snapshotId: string, key: string, value: string | null): Promise<void>;
  isAwsManagedKey(kmsKeyId: string): Promise<boolean>;
}

/** The account of one cluster. */
export interface SnapshotAccount {
  readonly cluster: string;
  readonly ec2: Ec2Region;
  readonly permissions: SnapshotPermissions;
}
