/** What a drill may have left, found past everything of the product. */
import { kinds } from '../../activities/kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../activities/kubernetes/api/port.ts';
import { configMapKind, restoreKind, veleroNamespace } from './restores/restore-world.ts';

/** One sentence for each object of any kind that names the drill, in whatever field. */
export async function remainsOf(dr: KubernetesPort, recoveryId: string): Promise<string[]> {
  const lists = await Promise.all([
    dr.list(kinds.namespace),
    dr.list(kinds.volume),
    dr.list(configMapKind, { namespace: veleroNamespace }),
    dr.list(restoreKind, { namespace: veleroNamespace }),
    dr.list({ ...restoreKind, kind: 'BackupStorageLocation', plural: 'backupstoragelocations' }),
  ]);
  return (
    lists
      .flat()
      // A location that another recovery has begun to read from stays for it.
      .filter(({ metadata }) => metadata.annotations?.['rekindle.io/shared-with'] === undefined)
      .filter((object) => JSON.stringify(object).includes(recoveryId))
      .map(({ kind, metadata }) => `${kind ?? 'object'} ${metadata.name} is left`)
  );
}
