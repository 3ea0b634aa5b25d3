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

// What a restore from a Velero backup acts on, as its recovery is listed by Temporal; and back, for those who ask which namespaces were
// ever restored whole. Pure.

interface Selection {
  readonly namespaces?: readonly string[];
  readonly resources?: readonly string[];
  readonly selector?: string;
}

const narrowed = 'part of ';
const all = 'all namespaces';

/** Whether only some of a namespace's objects are asked for. */
export function isNarrowed({ resources, selector }: Selection): boolean {
  return resources !== undefined || selector !== undefined;
}

/** `shop, web from backup nightly-1`, `part of shop from backup nightly-1` */
export function restoreTarget(selection: Selection, backup: string): string {
  return `${isNarrowed(selection) ? narrowed : ''}${selection.namespaces?.join(', ') ?? all} from backup ${backup}`;
}

/**
 * Namespaces, as the backup has them, that were restored with everything in them. None where a part was restored, and none where nobody
 * named them: a backup need not hold every namespace.
 */
export function restoredWhole(target: string): readonly string[] {
  const [names = '', backup] = target.split(' from backup ');
  return backup === undefined || names === all || names.startsWith(narrowed) ? [] : names.split(', ');
}

/** The backup that a target names; null where it was chosen by the recovery, as the latest is, or none was restored. */
export function restoredBackup(target: string): string | null {
  const name = / from backup ([^\s,]+)/.exec(target)?.[1] ?? null;
  return name === 'latest' || name === 'random' ? null : name;
}
