/** Optional reads of Velero's backups. A rebind works without Velero, and without the permission to read it. */

import type { InventoryActivities } from '../../../../activities/admission/contract.ts';
import type { KubernetesObject } from '../../../../activities/kubernetes/api/objects.ts';
import type { RestoreActivities } from '../../../../activities/restore/core/contract.ts';
import type { BackupSummary } from '../../../../activities/velero/api/contract.ts';
import type { BackupActivities } from '../../../../activities/velero/backup/contract.ts';
import type { RecoveryIdentity } from '../../../../contracts/recovery/identity.ts';
import { normalizeAsOf } from '../../../../contracts/restore-points/as-of.ts';
import { proxyReads } from '../../../engine/direct-calls.ts';
import { surveying, tryRead } from '../../../engine/retries.ts';
import type { VolumeRebindInput } from '../contract.ts';
import type { RebindPoint } from '../model.ts';

/** A Velero that is down costs 20 s for each attempt, and must not hold up the recovery. */
const maximumAttempts = 3;

const { readVeleroSettings, findBackup, readSavedClaim, readSavedVolumes } = proxyReads<
  InventoryActivities & RestoreActivities & BackupActivities
>({ ...surveying, retry: { ...surveying.retry, maximumAttempts } });

/** Null for a snapshot that Velero took through the CSI driver, because no tag names its backup. */
export function getBackupName(point: RebindPoint): string | null {
  return point.kind === 'tool-copy' && point.copy.from.kind !== 'kasten' ? point.copy.name : point.backup;
}

/** The named backup, or for `latest` the one that a restore of the namespace would try first. */
export async function findVeleroBackup(
  { cluster, namespace }: VolumeRebindInput,
  backup: string,
  asOf?: string,
): Promise<BackupSummary | null> {
  const read = await tryRead(async () => {
    const { veleroNamespace } = await readVeleroSettings({ cluster });
    const time = asOf === undefined ? {} : { asOf: normalizeAsOf(asOf) };
    return findBackup({
      cluster,
      veleroNamespace,
      backup,
      namespaces: [namespace],
      resources: null,
      flawed: [],
      ...time,
    });
  });
  return read.kind === 'answer' ? read.answer.backup : null;
}

export async function readBackedUpPvc(
  { cluster, namespace, pvc: name }: VolumeRebindInput,
  backup: string,
  { recoveryId, workflowId }: RecoveryIdentity,
): Promise<KubernetesObject | null> {
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  return readSavedClaim({ cluster, veleroNamespace, recoveryId, workflowId, backup, claim: { namespace, name } });
}

export async function listSnapshotHandles(
  { cluster }: VolumeRebindInput,
  backup: string,
  { recoveryId, workflowId }: RecoveryIdentity,
): Promise<string[]> {
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const volumes = await readSavedVolumes({ cluster, veleroNamespace, recoveryId, workflowId, backup });
  return volumes.flatMap(({ handle }) => handle ?? []);
}
