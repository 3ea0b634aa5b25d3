import type { DetachStrayVolumesInput } from '../../../activities/kubernetes/volumes/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { setLimits } from '../../../contracts/volume-sets.ts';
import { formatList } from '../../../lib/text.ts';
import type { Step } from '../../engine/scenario.ts';
import { detachStrayVolumes } from './proxies.ts';

/** For volumes that may still be attached to the node that they had before an evacuation. */
export function createDetachStep(
  cluster: string,
  volumes: DetachStrayVolumesInput['volumes'],
  { recoveryId, workflowId }: RecoveryIdentity,
): Step {
  return {
    id: 'detach-volumes',
    title: 'Detach the volumes from their former nodes',
    target: formatList(volumes.map(({ pvName, node }) => `PV ${pvName} on ${node}`)),
    effect: 'change',
    expectedSeconds: 15,
    skippable: true,
    undo: null,
    run: () => detachStrayVolumes({ cluster, recoveryId, workflowId, volumes, limitSeconds: setLimits.stop }),
  };
}
