import { boundedId } from '../../../contracts/recovery/identity.ts';
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { KastenTransform, RestoreSelection } from '../../../contracts/restore-selection.ts';
import { ownValue } from '../../../lib/objects.ts';

/** Objects of a Velero backup or a Kasten K10 restore point that are to come back. */
export interface NamespaceRestoreInput extends RecoveryInput, RestoreSelection {
  /** `latest` (the newest usable one of either tool that holds the namespaces), or a name. */
  readonly backup: string;
  /** Only this tool is asked; default both. */
  readonly tool?: 'velero' | 'kasten-k10';
  /** Velero only: file-system backups are read in full before anything is changed. */
  readonly verifyFiles?: boolean;
  /** Velero only: custom resources that may act outside the cluster are not restored, as in a drill. If omitted, a namespace copy holds back known kinds. */
  readonly holdBackCustomResources?: boolean;
  /** K10 only: the location profile that an export is read from, `name` or `namespace/name`. */
  readonly profile?: string;
  /** K10 only: changes on the way. */
  readonly transforms?: readonly KastenTransform[];
}

export const workflowType = 'namespaceRestore';

/**
 * One restore of the same namespaces at a time: the id is the cluster and, where they are named, the namespaces as they are called
 * in the cluster. Restores that overlap otherwise exclude each other by their scopes.
 */
export function workflowId({
  cluster,
  namespaces,
  namespaceMapping = {},
}: Pick<NamespaceRestoreInput, 'cluster' | 'namespaces' | 'namespaceMapping'>): string {
  if (namespaces === undefined) return `namespace-restore/${cluster}`;
  const targets = [...new Set(namespaces.map((name) => ownValue(namespaceMapping, name) ?? name))].sort();
  return boundedId(`namespace-restore/${cluster}/${targets.join(',')}`);
}
