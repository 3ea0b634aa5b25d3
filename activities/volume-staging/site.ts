import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { actionKinds } from '../kasten/kinds.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../kubernetes/api/port.ts';
import { podVolumeRestore } from '../restore/velero/file-volumes.ts';
import type { ActivityRuntime } from '../runtime/activity-runtime.ts';
import { backupKinds } from '../velero/backup/objects.ts';

/** A cluster, and what the inventory says of it. */
export interface Site {
  readonly port: KubernetesPort;
  readonly pace: ActivityRuntime;
  readonly veleroNamespace: string;
  /** Any image with `sleep`. */
  readonly image: string;
}

export const notBackedUp = 'velero.io/exclude-from-backup';

/** The object that asks each tool for the data. */
export const requestKinds = {
  files: podVolumeRestore,
  moved: backupKinds.dataDownload,
  kasten: actionKinds.restore,
  snapshot: kinds.volumeSnapshot,
} as const;

/** Of the pod and of K10's objects; `namespace` is the scratch namespace. */
export function stagingRef({ recoveryId }: Pick<RecoveryIdentity, 'recoveryId'>) {
  return { namespace: `rekindle-staging-${recoveryId}`, name: 'staging' };
}

/** By the uid of the scratch namespace: a request for an earlier one of the same name proves nothing. */
export function veleroRequestRef({ veleroNamespace }: Site, namespaceUid: string) {
  return { namespace: veleroNamespace, name: `rekindle-${namespaceUid}` };
}
