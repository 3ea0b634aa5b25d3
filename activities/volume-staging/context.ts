import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { getScratchNamespace } from '../../contracts/restore-test.ts';
import { actionKinds } from '../kasten/kinds.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { podVolumeRestore } from '../restore/velero/file-volumes.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { backupKinds } from '../velero/backup/objects.ts';

/** A cluster with its inventory settings. */
export interface StagingContext {
  readonly port: KubernetesPort;
  readonly pace: ActivityRuntime;
  readonly veleroNamespace: string;
  /** Any image with `sleep`. */
  readonly image: string;
}

/** The kind that requests the data from each tool. */
export const requestKinds = {
  files: podVolumeRestore,
  moved: backupKinds.dataDownload,
  kasten: actionKinds.restore,
  snapshot: kinds.volumeSnapshot,
} as const;

/** The scratch namespace, and the name of the pod and of K10's objects. */
export function stagingRef({ recoveryId }: Pick<RecoveryIdentity, 'recoveryId'>) {
  return { namespace: getScratchNamespace(recoveryId), name: 'staging' };
}

/** Includes the scratch namespace's uid, so that a request for an earlier namespace of the same name is not reused. */
export function veleroRequestRef({ veleroNamespace }: StagingContext, namespaceUid: string) {
  return { namespace: veleroNamespace, name: `rekindle-${namespaceUid}` };
}
