/** Reverts Secrets together with the data that they open, in every scenario and with either restore engine. */

import type { ConfigReader, ListLocation, SecretPlan, StoredList } from '../../../activities/restore/core/contract.ts';
import type { SavedSecretsInput } from '../../../activities/restore/secrets/contract.ts';
import type { BackupStore } from '../../../activities/velero/api/contract.ts';
import { describeObject, formatList, plural } from '../../../lib/text.ts';
import { runLimited } from '../../engine/concurrency.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { revertUpdated } from '../velero/proxies.ts';
import { type RestartProgress, restartPods, workloadsAtOnce } from '../velero/restart-pods.ts';
import { saveObjects } from '../velero/save-objects.ts';
import { listReverted, nameReaders, nameSecret } from './describe.ts';
import { revertSecrets } from './proxies.ts';

export interface SecretWork {
  readonly cluster: string;
  /** The bucket of another cluster's backup. */
  readonly store?: BackupStore;
  readonly secrets?: SecretPlan;
}

export interface SecretStepState {
  /** The Secrets before they were reverted. */
  savedSecrets?: StoredList;
  /** The workloads that were running at that time. */
  secretReaders?: (RestartProgress & { readonly reader: ConfigReader })[];
}

interface RevertOptions {
  readonly lists: ListLocation;
  /** False if the PVCs are missing. A cancel then keeps whatever data they have got, and so their Secrets too. */
  readonly hasOldVolumes: boolean;
}

/** Null if no Secret is reverted. */
export function buildSecretsInput(
  { cluster, store, secrets }: SecretWork,
  { recoveryId, workflowId }: ScenarioContext,
): SavedSecretsInput | null {
  if (secrets?.revert === undefined) return null;
  return {
    ...secrets.revert.source,
    cluster,
    recoveryId,
    workflowId,
    secrets: listReverted(secrets),
    ...(store && { store }),
  };
}

/** They belong between the bind and the commit, so that a cancel restores the Secrets before the pods start on their old volumes. */
export function listSecretRevertSteps(
  work: SecretWork,
  { lists, hasOldVolumes }: RevertOptions,
  memory: SecretStepState,
  context: ScenarioContext,
): Step[] {
  const input = buildSecretsInput(work, context);
  if (input === null || work.secrets?.revert === undefined) return [];
  const { cluster, recoveryId, workflowId } = input;
  const { list, readers } = work.secrets.revert;
  const listed = { cluster, recoveryId, workflowId, lists, list };
  const target = formatList(listReverted(work.secrets).map(nameSecret));
  const count = plural(list.objects, 'Secret');
  const undo = async (isPastNoReturn?: boolean): Promise<string | { left: string }> => {
    if (memory.savedSecrets === undefined) return 'no Secret was changed';
    if (isPastNoReturn || !hasOldVolumes)
      return { left: `${target} stays as the restored data needs it${describeStale(memory)}` };
    await revertUpdated({ ...listed, saved: memory.savedSecrets });
    return `restored ${count}`;
  };
  return [
    {
      id: 'save-secrets',
      label: 'Save the current Secrets',
      title: 'Save the current values of the Secrets, encrypted',
      target,
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: null,
      run: async () => {
        memory.savedSecrets ??= await saveObjects({ ...listed, action: 'update' }, context);
        return `saved ${count}`;
      },
    },
    {
      id: 'revert-secrets',
      label: 'Revert the Secrets',
      title: `Overwrite the changed keys of the Secrets with those of backup ${input.backup}`,
      target,
      effect: 'change',
      expectedSeconds: 1,
      skippable: true,
      undo: { kind: 'revert-or-finish', title: 'Restore the previous values of the Secrets', run: undo },
      run: async () => {
        memory.secretReaders = (await revertSecrets(input)).map(({ reader, uids, minHealthy }) => ({
          reader: limitToApproved(reader, readers),
          remaining: uids,
          minHealthy,
          problem: null,
        }));
        return `reverted ${count}`;
      },
    },
  ];
}

/** Only the plan may override a PodDisruptionBudget. */
function limitToApproved(reader: ConfigReader, planned: readonly ConfigReader[]): ConfigReader {
  const approved = planned.find((one) => describeObject(one) === describeObject(reader));
  return { ...reader, overridesBudget: approved?.overridesBudget ?? false };
}

function describeStale({ secretReaders = [] }: SecretStepState): string {
  const stale = secretReaders.flatMap(({ reader, remaining }) => (remaining.length > 0 ? reader : []));
  return stale.length === 0 ? '' : `; restart the pods of ${nameReaders(stale)}`;
}

/** It follows the start of the workloads, because a client may need its database to become Ready. */
export function listSecretRestartSteps({ cluster, secrets }: SecretWork, memory: SecretStepState): Step[] {
  if (secrets?.revert === undefined) return [];
  return [
    {
      id: 'restart-secret-readers',
      label: 'Restart the clients',
      title: 'Restart the other pods that read a reverted Secret, one at a time per workload',
      target: nameReaders(secrets.revert.readers) || 'pods that start before the Secrets are reverted',
      effect: 'change',
      expectedSeconds: 10,
      skippable: true,
      undo: null,
      run: async () => {
        const managed = memory.secretReaders?.filter(({ reader }) => reader.kind !== 'Pod') ?? [];
        await runLimited(managed, workloadsAtOnce, (progress) => restartPods(cluster, progress.reader, progress));
        return `${managed.filter(({ problem }) => problem === null).length} of ${plural(managed.length, 'workload')} restarted`;
      },
    },
  ];
}
