/** Decides which errors of a backup concern the selected objects. Pure. */
import { fieldsOf, groupBy } from '../../../lib/objects.ts';
import type { BackedUpItem } from '../../velero/api/contract.ts';
import type { RunMessage } from '../../velero/api/results.ts';
import type { SavedObject } from '../core/saved-objects.ts';

export interface BackupContents {
  /** Velero lists an item before it saves it, so this also has the items that failed. */
  readonly listed: readonly BackedUpItem[];
  readonly saved: readonly SavedObject[];
  readonly selected: readonly SavedObject[];
  /** Null means all. */
  readonly namespaces: readonly string[] | null;
}

/** An error counts unless the backup shows that it is about an object outside the selection. */
export function listRelevantErrors(
  errors: readonly RunMessage[],
  { listed, saved, selected, namespaces }: BackupContents,
): readonly RunMessage[] {
  if (namespaces === null || errors.length === 0) return errors;
  const byName = groupBy(listed, ({ name }) => name);
  const savedByName = groupBy(saved, ({ name }) => name);
  const clusterScoped = new Set(
    selected.flatMap((one) => {
      if (one.resource === 'persistentvolumeclaims') return String(fieldsOf(one.object.spec).volumeName);
      return one.namespace === null ? one.name : [];
    }),
  );
  const isSaved = ({ type, namespace, name }: BackedUpItem) =>
    savedByName.get(name)?.some((one) => one.namespace === namespace && type.endsWith(`/${one.object.kind}`));
  const isSelected = ({ namespace, name }: BackedUpItem) =>
    namespace === null ? clusterScoped.has(name) : namespaces.includes(namespace);
  return errors.flatMap((error) => {
    const { namespace, text } = error;
    if (namespace) return namespaces.includes(namespace) ? error : [];
    // Velero logs the name of an item that failed, but neither its kind nor its namespace.
    const items = byName.get(/(?:^| )name: \/(\S+)/.exec(text)?.[1] ?? '') ?? [];
    const failed = items.filter((item) => !isSaved(item));
    const suspects = failed.length > 0 ? failed : items;
    if (items.length > 0 && !suspects.some(isSelected)) return [];
    const [owner = null, ...others] = new Set(suspects.map((item) => item.namespace));
    return others.length === 0 ? { ...error, namespace: owner } : error;
  });
}
