/** The former PVs of recovered PVCs that the CSI driver fails to delete. Each would make the next Velero backup fail. */

import { getPvcKey } from '../../contracts/volume-sets.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { PersistentVolume } from '../kubernetes/api/objects.ts';
import { finishPvDeletion } from '../kubernetes/volumes/deleted-volumes.ts';
import { excludeFromBackups } from '../kubernetes/volumes/leftover-label.ts';
import type { RecordInput } from './contract.ts';
import type { SetContext } from './each-set.ts';

export async function removeStuckPvs(context: SetContext, { pvcs }: RecordInput): Promise<void> {
  const { port, pace } = context;
  const recovered = new Set(pvcs.map(({ namespace, pvc }) => getPvcKey({ namespace, name: pvc })));
  for (const pv of await port.list<PersistentVolume>(kinds.volume, {}, pace.signal())) {
    const { namespace = '', name = '' } = pv.spec.claimRef ?? {};
    if (!recovered.has(getPvcKey({ namespace, name }))) continue;
    if ((await finishPvDeletion(context, pv)) === 'kept') await excludeFromBackups(port, pv);
  }
}
