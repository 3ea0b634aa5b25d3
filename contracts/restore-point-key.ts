/**
 * The keys under which a recovery records the restore points that it used, so that listings can show which were
 * verified.
 */

/** A whole Velero backup, or its data of one PVC (`shop/data`). */
export function veleroKey(backup: string, claim: string | null = null): string {
  return keyOf('velero', backup, claim);
}

/** Uses the RestorePointContent name, because RestorePoint names repeat across namespaces. */
export function kastenKey(content: string, claim: string | null = null): string {
  return keyOf('kasten-k10', content, claim);
}

/** Uses the snapshot id of EC2, the CSI driver or kopia. */
export function snapshotKey(handle: string): string {
  return keyOf('snapshot', handle, null);
}

function keyOf(tool: string, name: string, claim: string | null): string {
  return claim === null ? `${tool} ${name}` : `${tool} ${name} ${claim}`;
}
