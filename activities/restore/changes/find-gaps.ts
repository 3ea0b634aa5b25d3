/** Finds what a backup's workloads need, and neither the backup nor the cluster has. */

import { createYielder } from '../../../lib/concurrency.ts';
import { fieldsOf, objectsOf, ownValue } from '../../../lib/objects.ts';
import { clusterManaged } from '../apply/rollback.ts';
import { listConfigReferences } from '../core/config-references.ts';
import type { BackupGaps } from '../core/contract.ts';
import type { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';
import { describeSaved, findPodSpec, indexSavedObjects, nameOf } from '../core/saved-objects.ts';
import { getSkipReason } from '../transform/skipped-objects.ts';

const maxNeeded = 50;

export async function findNeededObjects(
  { saved, selected }: Readonly<Record<'saved' | 'selected', readonly SavedObject[]>>,
  live: LiveKinds,
  mapping: Readonly<Record<string, string>>,
): Promise<BackupGaps['needed']> {
  const savedOf = indexSavedObjects(saved, {});
  const needed = new Map<string, BackupGaps['needed'][number]>();
  const pause = createYielder();
  for (const user of selected) {
    const spec = findPodSpec(user);
    const { namespace } = user;
    if (spec === undefined || namespace === null) continue;
    await pause();
    for (const reference of listRequired(spec)) {
      const [kind = '', name = ''] = reference.split(' ');
      const resource = `${kind.toLowerCase()}s`;
      if (savedOf({ resource, from: namespace, name }) || clusterManaged.test(`${resource} ${name}`)) continue;
      if (getSkipReason(user, { usesCsiSnapshots: false }) !== null) break;
      const exists = (await live.find(resource, ownValue(mapping, namespace) ?? namespace, name)) !== null;
      const entry = { kind, namespace, name, user: describeSaved(user), userResource: user.resource };
      if (!exists) needed.set(nameOf(entry), entry);
    }
  }
  return [...needed.values()].slice(0, maxNeeded);
}

/** As `Secret name`. */
function listRequired(spec: Readonly<Record<string, unknown>>): string[] {
  const toNames = (kind: string, names: readonly unknown[]): string[] =>
    names.flatMap((name) => (typeof name === 'string' && name !== '' ? `${kind} ${name}` : []));
  const pvcs = objectsOf(spec.volumes).map(({ persistentVolumeClaim }) => fieldsOf(persistentVolumeClaim).claimName);
  return [
    ...listConfigReferences({ spec }, 'required'),
    ...toNames(
      'Secret',
      objectsOf(spec.imagePullSecrets).map(({ name }) => name),
    ),
    ...toNames('ServiceAccount', [spec.serviceAccountName]),
    ...toNames('PersistentVolumeClaim', pvcs),
  ];
}
