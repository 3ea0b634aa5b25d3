/**
 * Restores the data of one PVC whose volume is lost, from a snapshot, a backup or a surviving volume. The PVC is kept
 * if it still exists and its storage is EBS.
 */

import { boundedId } from '../../../contracts/recovery/identity.ts';
import type { InitializationInput, RecoveryInput } from '../../../contracts/recovery/input.ts';
import type { SecretPolicy } from '../../../contracts/restore-selection.ts';

export interface VolumeRebindInput extends RecoveryInput, InitializationInput {
  readonly namespace: string;
  /** Name of the PersistentVolumeClaim. */
  readonly pvc: string;
  /** Snapshot to use instead of the newest: an EBS snapshot id, or for other drivers the name or handle of a CSI snapshot. */
  readonly snapshotId?: string;
  /** Existing EBS volume to bind instead of restoring a snapshot. */
  readonly volumeId?: string;
  /** The PVC of a running PostgreSQL or Redis replica, whose fresh snapshot is restored. */
  readonly fromReplica?: string;
  /** Velero backup or K10 restore point whose copy of the PVC is restored. */
  readonly backup?: string;
  /** RFC 3339. Restores the newest restore point at or before this time, even if the volume still exists. */
  readonly asOf?: string;
  /** With `asOf`: whether the pod's other PVCs go back too. Default: true. */
  readonly withSiblings?: boolean;
  /** Default `revert`, which needs approval. */
  readonly changedSecrets?: SecretPolicy;
  /** Default: the newest data that is usable within the RTO. */
  readonly prefer?: 'newest' | 'fastest';
  /** Availability Zone of the new volume. Default: the old zone, if the pods can run there. */
  readonly zone?: string;
  /** Treats the data as lost, even if the volume exists or its loss cannot be confirmed. */
  readonly force?: boolean;
}

export const workflowType = 'volumeRebind';

/** Allows one run at a time for each PVC. */
export function workflowId({
  cluster,
  namespace,
  pvc,
}: Pick<VolumeRebindInput, 'cluster' | 'namespace' | 'pvc'>): string {
  return boundedId(`volume-rebind/${cluster}/${namespace}/${pvc}`);
}
