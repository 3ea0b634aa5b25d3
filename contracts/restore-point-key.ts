/** How a recovery names the restore points that it has read, so that a later list of them can say which were proved. Pure. */

/** A Velero backup as a whole, or what it holds of one claim (`shop/data`). */
export function veleroKey(backup: string, claim: string | null = null): string {
  return keyOf('velero', backup, claim);
}

/** By the name of the RestorePointContent: the names of RestorePoints repeat from namespace to namespace. */
export function kastenKey(content: string, claim: string | null = null): string {
  return keyOf('kasten-k10', content, claim);
}

/** By the id that EC2, the CSI driver or kopia gave the snapshot. */
export function snapshotKey(handle: string): string {
  return keyOf('snapshot', handle, null);
}

function keyOf(tool: string, name: string, claim: string | null): string {
  return claim === null ? `${tool} ${name}` : `${tool} ${name} ${claim}`;
}
