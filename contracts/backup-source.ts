/** Where a restore into another cluster reads from: the source's own bucket and snapshots, or their off-site copies. */
export const backupSources = ['auto', 'original', 'offsite'] as const;

export type BackupSource = (typeof backupSources)[number];

export const backupSourceDescription =
  "`offsite` restores the copies in the target's region and account, and `original` the source's own bucket and snapshots. Default: `auto`, which is `offsite` if a backup policy copies there and the source is in another region or account.";

/** The off-site copies of a source cluster in the region and account of a target. */
export interface OffsiteAccess {
  /** IDs of the destinations. */
  readonly destinations: readonly string[];
  /** The source's own snapshots are in another region or account, so a restore uses the copies unless told otherwise. */
  readonly isDefault: boolean;
}

/** `access` is undefined if no backup policy copies to the target. */
export function usesOffsiteCopies(backupSource: BackupSource | undefined, access: OffsiteAccess | undefined): boolean {
  return backupSource === 'offsite' || (backupSource !== 'original' && access?.isDefault === true);
}
