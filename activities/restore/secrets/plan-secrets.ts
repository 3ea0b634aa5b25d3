import { findMissingPermissions } from '../../kubernetes/api/permissions.ts';
import type { RestoreDependencies } from '../archive/dependencies.ts';
import type { SavedBackup } from '../archive/open-saved.ts';
import type { ChangedSecret, SecretObstacle } from '../core/changed-secret.ts';
import type { PlannedObject, SecretPlan, SurveyInput } from '../core/contract.ts';
import { storeList } from '../core/stored-list.ts';
import { findConfigReaders } from '../plan/config-readers.ts';

type SecretRequest = Pick<
  SurveyInput,
  'cluster' | 'veleroNamespace' | 'lists' | 'recoveryId' | 'workflowId' | 'changedSecrets'
>;

/** Decides which of the changed Secrets are reverted. Null if there are none. */
export async function planSecrets(
  deps: RestoreDependencies,
  input: SecretRequest,
  found: readonly ChangedSecret[],
  saved: Pick<SavedBackup, 'backup' | 'content'> | undefined,
): Promise<SecretPlan | null> {
  if (found.length === 0) return null;
  const isKept = input.changedSecrets === 'keep';
  const obstacle = isKept ? 'kept' : await findWorkerObstacle(deps, input.cluster);
  const changed = found.map((one) => (obstacle && !one.obstacle ? { ...one, obstacle } : one));
  const reverted = changed.filter((one) => !one.obstacle).map(toPlannedUpdate);
  if (reverted.length === 0 || saved === undefined) return { changed, isKept };
  const revert = {
    source: { veleroNamespace: input.veleroNamespace, backup: saved.backup.metadata.name, content: saved.content },
    list: await storeList(deps.regions, input.lists, input, 'secrets', reverted),
    readers: await findConfigReaders(deps.clusters.cluster(input.cluster), reverted, deps.pace.signal()),
  };
  return { changed, isKept, revert };
}

export function toPlannedUpdate({
  namespace,
  from,
  name,
}: Pick<ChangedSecret, 'namespace' | 'from' | 'name'>): PlannedObject {
  return { resource: 'secrets', kind: 'Secret', from, namespace, name, action: 'update' };
}

/** The current values open the replaced volume, so they are never overwritten without an encrypted copy. */
async function findWorkerObstacle(
  { clusters, sealing }: RestoreDependencies,
  cluster: string,
): Promise<SecretObstacle | undefined> {
  if (sealing() === null) return 'no-codec-key';
  const missing = await findMissingPermissions(clusters.cluster(cluster), [
    { verb: 'patch', group: '', resource: 'secrets' },
  ]);
  return missing.length === 0 ? undefined : 'forbidden';
}
