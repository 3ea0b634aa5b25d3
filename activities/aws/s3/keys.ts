import type { ObjectInfo } from './port.ts';

/**
 * Identifies a PVC in the artefact bucket. The PVC is part of the key, so a prefix listing finds everything saved for
 * it, even after its deletion.
 * Keys: `definitions/<cluster>/<namespace>/<claim>/<recovery>/<digest>.yaml`, `<prefix>/report.json`,
 * `<prefix>/report.md`.
 */
export interface ClaimOfCluster {
  readonly cluster: string;
  readonly claim: { readonly namespace: string; readonly name: string };
}

/** The prefix for a PVC, or for one recovery of it. Ends in a slash, so that `a` does not match `ab`. */
export function definitionsPrefix(of: ClaimOfCluster, recoveryId?: string | null): string {
  const parts = ['definitions', of.cluster, of.claim.namespace, of.claim.name, ...(recoveryId ? [recoveryId] : [])];
  return `${parts.map(encodeURIComponent).join('/')}/`;
}

/** Content-addressed: a retry writes the same key, and different content never overwrites. */
export function definitionsKey(of: ClaimOfCluster, recoveryId: string, sha256: string): string {
  return `${definitionsPrefix(of, recoveryId)}${sha256.slice(0, 16)}.yaml`;
}

export function reportKeys(prefix: string): { readonly json: string; readonly markdown: string } {
  const folder = prefix.replace(/^\/+|\/+$/g, '');
  return { json: `${folder}/report.json`, markdown: `${folder}/report.md` };
}

export function s3Uri(bucket: string, key: string): string {
  return `s3://${bucket}/${key}`;
}

/** S3 times have a resolution of one second. The key breaks ties, so that the order is stable. */
export function newestFirst(left: ObjectInfo, right: ObjectInfo): number {
  if (left.storedAt !== right.storedAt) return left.storedAt < right.storedAt ? 1 : -1;
  return left.key < right.key ? 1 : -1;
}

/** Velero's folder for backups or restores. Trims the prefix's slashes as Velero does. */
export function folderOf(
  { prefix = '' }: { readonly prefix?: string | undefined },
  what: 'backups' | 'restores',
): string {
  const trimmed = prefix.replace(/^\/+|\/+$/g, '');
  return trimmed === '' ? `${what}/` : `${trimmed}/${what}/`;
}
