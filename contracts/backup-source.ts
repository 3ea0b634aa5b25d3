/** Where a restore into another cluster reads from: the source's own bucket and snapshots, or their off-site copies. */
export const backupSources = ['auto', 'original', 'offsite'] as const;

export type BackupSource = (typeof backupSources)[number];

export const backupSourceDescription =
  "`offsite` restores the copies in the target's region and account, and `original` the source's own bucket and snapshots. Default: `auto`, which is `offsite` if a backup policy copies there and the source is in another region or account.";

/** `access` is undefined if no backup policy copies to the target. */
export function usesOffsiteCopies(
  backupSource: BackupSource | undefined,
  access: { readonly isDefault: boolean } | undefined,
): boolean {
  return backupSource === 'offsite' || (backupSource !== 'original' && access?.isDefault === true);
}
