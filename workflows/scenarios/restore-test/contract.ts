/** Restores the PVCs of a pod into a scratch namespace, starts only its database, checks it, and deletes everything. */
import type { RecoveryInput } from '../../../contracts/recovery/input.ts';

export { workflowId, workflowType } from '../../../contracts/restore-test.ts';

export interface RestoreTestInput extends RecoveryInput {
  readonly namespace: string;
  /** Tests the pod that mounts it. Default: every pod of the namespace that has a PVC. */
  readonly pvc?: string;
  /** RFC 3339. Default: the newest snapshots. */
  readonly asOf?: string;
  /** Leaves the copy running this long after the test. */
  readonly keepSeconds?: number;
}
