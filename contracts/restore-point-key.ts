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

// The target of a restore, as listed in Temporal. Stored targets are parsed to find the namespaces that were fully
// restored, so the wording must not change.

interface Selection {
  readonly namespaces?: readonly string[];
  readonly resources?: readonly string[];
  readonly selector?: string;
}

const narrowed = 'part of ';
const all = 'all namespaces';

/** Whether only some objects of a namespace are selected. */
export function isNarrowed({ resources, selector }: Selection): boolean {
  return resources !== undefined || selector !== undefined;
}

/** `shop, web from backup nightly-1`, `part of shop from backup nightly-1` */
export function restoreTarget(selection: Selection, backup: string): string {
  return `${isNarrowed(selection) ? narrowed : ''}${selection.namespaces?.join(', ') ?? all} from backup ${backup}`;
}

/**
 * The namespaces, by their names in the backup, that were fully restored. Empty for a partial restore, and if none
 * were named, because a backup need not contain every namespace.
 */
export function listFullyRestoredNamespaces(target: string): readonly string[] {
  const [names = '', backup] = target.split(' from backup ');
  return backup === undefined || names === all || names.startsWith(narrowed) ? [] : names.split(', ');
}

/** The backup that a target names; null for `latest`, for `random`, and if no backup was restored. */
export function restoredBackup(target: string): string | null {
  const name = / from backup ([^\s,]+)/.exec(target)?.[1] ?? null;
  return name === 'latest' || name === 'random' ? null : name;
}
