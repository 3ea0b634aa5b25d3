import { activityRuntime } from '../runtime/activity-runtime.ts';
import { applyObjects } from './apply/apply-objects.ts';
import { linkOwners } from './apply/link-owners.ts';
import { putBackReplaced, removeReplaced, saveReplaced } from './apply/replaced.ts';
import { takeBackCreated } from './apply/take-back.ts';
import type { RestoreDependencies } from './archive/dependencies.ts';
import type { RestoreActivities } from './core/contract.ts';

import { holdWebhooks, releaseWebhooks } from './plan/webhooks.ts';
import { surveyRestore } from './survey.ts';
import { findBackup } from './velero/find-backup.ts';
import { settleRestores, watchRestore } from './velero/watch.ts';
import { judgeRestored } from './verify/judge.ts';
import { waitRestoredReady } from './verify/readiness.ts';
import { reserveVolumes } from './volumes/reserve-volumes.ts';

export type { RestoreActivities } from './core/contract.ts';

import { stringify } from 'yaml';
import type { RecoveryIdentity } from '../../contracts/recovery/identity.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import { madeBy, recoveryMarks } from '../kubernetes/api/marks.ts';
import type { KubernetesObject, KubernetesPort } from '../kubernetes/api/port.ts';
import type { PutModifiersInput } from './core/contract.ts';

export function createRestoreActivities({
  pace = activityRuntime,
  ...rest
}: Omit<RestoreDependencies, 'pace'> & Partial<Pick<RestoreDependencies, 'pace'>>): RestoreActivities {
  const deps: RestoreDependencies = { ...rest, pace };
  const open = ({ cluster }: { readonly cluster: string }) => deps.clusters.cluster(cluster);
  return {
    /** Safe to retry: reads only. */
    findBackup: (input) => findBackup(deps, input),

    /**
     * Safe to retry: reads only; the list that it stores is named by its content.
     * @throws RekindleError `invalid-input` for a selector or kind that means nothing, `backup-unreadable`, `velero-silent`,
     * `velero-file-damaged`
     */
    surveyRestore: (input) => surveyRestore(deps, input),

    /** Safe to retry: a configuration that this recovery holds is left as it is. */
    holdWebhooks: (input) => holdWebhooks(open(input), input.webhooks, input),

    /** Safe to retry: changes only what this recovery holds. */
    releaseWebhooks: (input) => releaseWebhooks(open(input), input.webhooks, input),

    /** Safe to retry: nothing is deleted before the answer of this was recorded. */
    saveReplaced: (input) => saveReplaced(deps, input),

    /** Safe to retry: deletes by the uid that was saved, so never what was recreated. @throws RekindleError `not-yet` */
    removeReplaced: (input) => removeReplaced(deps, input),

    /** Safe to retry: creates only where nothing is. */
    putBackReplaced: (input) => putBackReplaced(deps, input),

    /** Safe to retry: a ConfigMap of that name with this recovery's mark is its own. @throws RekindleError `already-exists` */
    putResourceModifiers: (input) => putModifiers(open(input), input),

    /** Safe to retry: takes away only the ConfigMap that carries this recovery's mark. */
    removeResourceModifiers: (input) => removeModifiers(open(input), input),

    /** Safe to retry: reads only. @throws RekindleError `not-found` when the restore is gone */
    watchRestore: (input) => watchRestore(open(input), input, pace),

    /** Safe to retry: takes away only a restore of this recovery that has not begun. */
    settleRestores: (input) => settleRestores(deps, input),

    /** Safe to retry: reads only; the list that it stores is named by its content. */
    judgeRestored: (input) => judgeRestored(deps, input),

    /** Safe to retry: reads only. */
    waitRestoredReady: (input) => waitRestoredReady(deps, input),

    /** Safe to retry: a PV that is reserved for its PVC, and a PVC that exists, are left alone. @throws RekindleError `drifted` */
    reserveVolumes: (input) => reserveVolumes(deps, input),

    /** Safe to retry: what this recovery has created carries its mark, and is found by its name. @throws RekindleError `unavailable`, `throttled` */
    applyObjects: (input) => applyObjects(deps, input),

    /** Safe to retry: an object that has an owner is left as it is. */
    linkOwners: (input) => linkOwners(deps, input),

    /** Safe to retry: deletes by uid and version only what this recovery has created. */
    takeBackCreated: (input) => takeBackCreated(deps, input),
  };
}

/** The rules as a ConfigMap in Velero's namespace, marked as this recovery's. */
export async function putModifiers(
  cluster: KubernetesPort,
  { veleroNamespace, name, rules, ...holder }: PutModifiersInput,
): Promise<string> {
  const ref = { namespace: veleroNamespace, name };
  const there = await cluster.read(kinds.configMap, ref);
  if (there !== null && madeBy(there) === holder.recoveryId) return `ConfigMap ${name} is there`;
  if (there !== null) throw new RekindleError('already-exists', `ConfigMap ${name} is there and not of this recovery`);
  const data = { 'rules.yaml': stringify({ version: 'v1', resourceModifierRules: rules }) };
  await cluster.create<KubernetesObject>(kinds.configMap, {
    metadata: { ...ref, annotations: recoveryMarks(holder) },
    data,
  });
  return `${rules.length} rules in ConfigMap ${name}`;
}

export async function removeModifiers(
  cluster: KubernetesPort,
  { veleroNamespace, name, recoveryId }: { veleroNamespace: string; name: string } & RecoveryIdentity,
): Promise<string> {
  const ref = { namespace: veleroNamespace, name };
  const there = await cluster.read(kinds.configMap, ref);
  if (there === null || madeBy(there) !== recoveryId) return `no ConfigMap ${name} of this recovery`;
  await cluster.remove(kinds.configMap, ref, { uid: there.metadata.uid ?? '' });
  return `ConfigMap ${name} is taken away`;
}
