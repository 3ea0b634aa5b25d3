/**
 * Restores Kubernetes objects from a Velero backup, directly or through a Velero Restore. A restore reads the backup
 * (`archive/`), plans (`plan/`, `volumes/`, `application/`), rewrites objects (`transform/`), creates them (`apply/`) and checks the
 * result (`verify/`).
 */

import { plural } from '../../lib/text.ts';
import { cleanDefinition } from '../kubernetes/api/definitions.ts';
import { activityRuntime } from '../runtime/activity-runtime.ts';
import { poll } from '../runtime/polling.ts';
import { applyObjects } from './apply/apply-objects.ts';
import { linkOwners } from './apply/link-owners.ts';
import { putBackReplaced, removeReplaced, revertUpdated, saveReplaced } from './apply/replaced.ts';
import { takeBackCreated } from './apply/rollback.ts';
import type { RestoreDependencies } from './archive/dependencies.ts';
import { openSaved } from './archive/open-saved.ts';
import type { ChangeActivities } from './changes/contract.ts';
import { listBackupChanges } from './changes/list-changes.ts';
import { findInEarlierBackups } from './changes/search-earlier.ts';
import type { RestoreActivities } from './core/contract.ts';
import { restoreCompletedJobs } from './finish/completed-jobs.ts';
import type { FinishActivities } from './finish/contract.ts';
import { restoreFieldManagers } from './finish/field-managers.ts';
import { recordHelmRollback } from './finish/helm-rollback.ts';
import { findHookPod, runRestoreHook } from './finish/hooks.ts';
import { replaceOutdatedPods, restorePartition } from './finish/outdated-pods.ts';
import { findStalePods, restartStalePod } from './finish/restart-readers.ts';
import { findBackendProblem, holdWebhooks, releaseWebhooks } from './plan/webhooks.ts';
import { findChangedSecrets } from './secrets/of-volume.ts';
import { findUnrevertedSecrets, revertSecrets } from './secrets/revert-secrets.ts';
import { surveyRestore } from './survey/survey.ts';
import { findBackup } from './velero/find-backup.ts';
import { settleRestores, watchRestore } from './velero/watch.ts';
import { waitRestoredReady } from './verify/readiness.ts';
import { judgeRestored } from './verify/verify-restore.ts';
import { reserveVolumes } from './volumes/reserve-volumes.ts';

export type { RestoreActivities } from './core/contract.ts';

import { stringify } from 'yaml';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { getRecoveryId, recoveryAnnotations } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import type { PutModifiersInput } from './core/contract.ts';

export function createRestoreActivities({
  pace = activityRuntime,
  ...rest
}: Omit<RestoreDependencies, 'pace'> & Partial<Pick<RestoreDependencies, 'pace'>>): RestoreActivities &
  FinishActivities &
  ChangeActivities {
  const deps: RestoreDependencies = { ...rest, pace };
  const open = ({ cluster }: { readonly cluster: string }) => deps.clusters.cluster(cluster);
  return {
    /** Safe to retry: reads only. */
    findBackup: (input) => findBackup(deps, input),

    /** Safe to retry: reads only. */
    async readSavedClaim({ claim, ...wanted }) {
      const { objects } = await openSaved(deps, wanted);
      const saved = objects.find(
        ({ resource, namespace, name }) =>
          resource === 'persistentvolumeclaims' && namespace === claim.namespace && name === claim.name,
      );
      return saved === undefined ? null : cleanDefinition(saved.object);
    },

    /**
     * Safe to retry: only reads, and stores a content-addressed list.
     * @throws RekindleError `invalid-input` for an invalid selector or kind, `backup-unreadable`, `velero-silent`,
     * `velero-file-damaged`
     */
    surveyRestore: (input) => surveyRestore(deps, input),

    /** Safe to retry: reads only. */
    listBackupChanges: (input) => listBackupChanges(deps, input),

    /** Safe to retry: reads only. */
    findInEarlierBackups: (input) => findInEarlierBackups(deps, input),

    /** Safe to retry: skips configurations that this recovery has already changed. */
    holdWebhooks: (input) => holdWebhooks(open(input), input.webhooks, input),

    /** Safe to retry: reverts only this recovery's changes. */
    releaseWebhooks: (input) => releaseWebhooks(open(input), input.webhooks, input),

    /** Safe to retry: nothing is deleted until this result is recorded. */
    saveReplaced: (input) => saveReplaced(deps, input),

    /** Safe to retry: deletes by the saved uid, so never a recreated object. @throws RekindleError `not-yet` */
    removeReplaced: (input) => removeReplaced(deps, input),

    /** Safe to retry: creates only missing objects. */
    putBackReplaced: (input) => putBackReplaced(deps, input),

    /** Safe to retry: changes only objects that this recovery has updated. */
    revertUpdated: (input) => revertUpdated(deps, input),

    /** Safe to retry: reuses this recovery's ConfigMap. @throws RekindleError `already-exists` */
    putResourceModifiers: (input) => putModifiers(open(input), input),

    /** Safe to retry: deletes only a ConfigMap that this recovery created. */
    removeResourceModifiers: (input) => removeModifiers(open(input), input),

    /** Safe to retry: reads only. @throws RekindleError `not-found` if the Restore was deleted */
    watchRestore: (input) => watchRestore(open(input), input, pace),

    /** Safe to retry: deletes only this recovery's Restores that have not started. */
    settleRestores: (input) => settleRestores(deps, input),

    /** Safe to retry: only reads, and stores a content-addressed list. */
    judgeRestored: (input) => judgeRestored(deps, input),

    /** Safe to retry: reads only. */
    waitRestoredReady: (input) => waitRestoredReady(deps, input),

    /** Safe to retry: a PV that is reserved for its PVC, and a PVC that exists, are left alone. @throws RekindleError `drifted` */
    reserveVolumes: (input) => reserveVolumes(deps, input),

    /**
     * Safe to retry: recognizes its own objects by their annotation. @throws RekindleError `unavailable`, `throttled`
     */
    applyObjects: (input) => applyObjects(deps, input),

    /** Safe to retry: skips objects that have an owner. */
    linkOwners: (input) => linkOwners(deps, input),

    /** Safe to retry: deletes only objects that this recovery created, by uid and resourceVersion. */
    takeBackCreated: (input) => takeBackCreated(deps, input),

    waitForBackends: (input) =>
      poll(pace, input.limitSeconds, 'webhook-backends', async () => {
        const problems = await Promise.all(
          input.services.map((one) => findBackendProblem(open(input), one, pace.signal())),
        );
        const missing = problems.filter((problem) => problem !== null).join('; ');
        return missing === '' ? { done: `${plural(problems.length, 'Service')} ready` } : { missing };
      }),
    restoreFieldManagers: (input) => restoreFieldManagers(deps, input),
    recordHelmRollback: (input) => recordHelmRollback(deps, input),
    restoreCompletedJobs: (input) => restoreCompletedJobs(deps, input),
    findHookPod: (input) => findHookPod(deps, input),
    runRestoreHook: (input) => runRestoreHook(deps, input),
    replaceOutdatedPods: (input) => replaceOutdatedPods(open(input), input.rollout, input.deleted, pace),
    restorePartition: (input) => restorePartition(open(input), input.rollout, pace.signal()),
    findChangedSecrets: (input) => findChangedSecrets(deps, input),
    revertSecrets: (input) => revertSecrets(deps, input),
    findUnrevertedSecrets: (input) => findUnrevertedSecrets(deps, input),
    findStalePods: (input) => findStalePods(open(input), input, pace.signal()),
    restartStalePod: (input) => restartStalePod(open(input), input, pace),
  };
}

/** Stores the rules in a ConfigMap in Velero's namespace. */
export async function putModifiers(
  cluster: KubernetesPort,
  { veleroNamespace, name, rules, ...holder }: PutModifiersInput,
): Promise<string> {
  const ref = { namespace: veleroNamespace, name };
  const there = await cluster.read(kinds.configMap, ref);
  if (there !== null && getRecoveryId(there) === holder.recoveryId) return `ConfigMap ${name} already exists`;
  if (there !== null)
    throw new RekindleError('already-exists', `ConfigMap ${name} already exists and was not created by this recovery`);
  const data = { 'rules.yaml': stringify({ version: 'v1', resourceModifierRules: rules }) };
  await cluster.create<KubernetesObject>(kinds.configMap, {
    metadata: { ...ref, annotations: recoveryAnnotations(holder) },
    data,
  });
  return `stored ${plural(rules.length, 'rule')} in ConfigMap ${name}`;
}

export async function removeModifiers(
  cluster: KubernetesPort,
  { veleroNamespace, name, recoveryId }: { veleroNamespace: string; name: string } & RecoveryIdentity,
): Promise<string> {
  const ref = { namespace: veleroNamespace, name };
  const there = await cluster.read(kinds.configMap, ref);
  if (there === null || getRecoveryId(there) !== recoveryId) return `this recovery has no ConfigMap ${name} to delete`;
  await cluster.remove(kinds.configMap, ref, { uid: there.metadata.uid ?? '' });
  return `deleted ConfigMap ${name}`;
}
