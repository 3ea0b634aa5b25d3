/** Restores the critical namespaces from Velero, with one child recovery per wave. */

import {
  ApplicationFailure,
  ChildWorkflowCancellationType,
  executeChild,
  ParentClosePolicy,
} from '@temporalio/workflow';
import { type CriticalNamespaces, listRecoverableNamespaces } from '../../../../contracts/critical-namespaces.ts';
import { detailOf, type RecoveryResult } from '../../../../contracts/recovery/result.ts';
import { describeParent } from '../../../engine/child-recovery.ts';
import type { Check, ScenarioContext, Step } from '../../../engine/scenario.ts';
import { findBackup, readVeleroSettings } from '../../../shared/velero/proxies.ts';
import { type NamespaceRestoreInput, workflowId, workflowType } from '../../namespace-restore/contract.ts';
import type { EtcdRestoreInput } from '../contract.ts';
import type { PriorityBackup, RestoreStepState, VeleroPlanData, VeleroWave } from '../model.ts';

export function veleroSteps(work: VeleroPlanData, memory: RestoreStepState, context: ScenarioContext): readonly Step[] {
  return work.waves.map((wave) => ({
    id: wave.id,
    title: wave.resources === null ? 'Restore all remaining resources' : `Restore ${wave.resources.join(', ')}`,
    target: `namespaces ${wave.namespaces.join(', ')}`,
    effect: 'create',
    expectedSeconds: 60,
    startsUnplannedChildren: true,
    skippable: true,
    // The child rolls back its own changes.
    undo: null,
    run: async () => {
      const { result, detail } = await restoreWave(work, wave, context);
      const nothing = result.status === 'refused' && result.reason === 'nothing-selected';
      // The other waves can still be restored; the PVC needs an operator's choice.
      const hasOtherData = result.status === 'refused' && result.reason === 'pvc-holds-other-data';
      if (hasOtherData) {
        memory.waves[wave.id] = { status: 'partial', detail: `${detail}. ${result.next}`, nothing };
        return detail;
      }
      memory.waves[wave.id] = { status: result.status, detail, nothing };
      if (result.status === 'cancelled' || (result.status === 'refused' && !nothingLeft(result))) {
        throw ApplicationFailure.create({ type: 'child-not-recovered', message: detail, nonRetryable: true });
      }
      return detail;
    },
  }));
}

async function restoreWave(
  { cluster, isLatest }: VeleroPlanData,
  { namespaces, backup, resources }: VeleroWave,
  { workflowId: parent, requester, partBegun, partEnded }: ScenarioContext,
): Promise<{ result: RecoveryResult; detail: string }> {
  const input: NamespaceRestoreInput = {
    cluster,
    backup: isLatest && resources !== null ? 'latest' : backup,
    namespaces,
    ...(resources !== null && { resources }),
    // The parent's approved plan already lists the namespaces and the backup.
    approval: 'automatic',
    reason: `etcd of ${cluster} is unreachable`,
    requestedBy: parent,
    ...requester?.(),
  };
  const id = workflowId(input);
  partBegun(id);
  const restore = executeChild<(input: NamespaceRestoreInput) => Promise<RecoveryResult>>(workflowType, {
    workflowId: id,
    args: [input],
    memo: describeParent(),
    cancellationType: ChildWorkflowCancellationType.WAIT_CANCELLATION_COMPLETED,
    parentClosePolicy: ParentClosePolicy.REQUEST_CANCEL,
  });
  let result: RecoveryResult | undefined;
  try {
    result = await restore;
    return { result, detail: `${id} ended ${describeResult(result)}` };
  } finally {
    partEnded(id, result?.status);
  }
}

/** An empty wave is not a failure. Children of earlier releases refuse if there is nothing to do. */
function nothingLeft({ reason }: Extract<RecoveryResult, { status: 'refused' }>): boolean {
  return reason === 'nothing-to-restore' || reason === 'nothing-selected';
}

function describeResult(result: RecoveryResult): string {
  const detail = detailOf(result);
  if (result.status === 'refused') return `refused as ${detail}`;
  if (result.status === 'nothing-to-do') return `with nothing to do: ${detail}`;
  return `${result.status}: ${detail}`;
}

/**
 * One check per wave, from the result of its child recovery. An empty first wave is skipped, because the wave of all
 * kinds covers the same namespaces.
 */
export function veleroChecks({ waves, missing }: VeleroPlanData, memory: RestoreStepState): readonly Check[] {
  const claimed = waves.filter(({ id, resources }) => resources === null || memory.waves[id]?.nothing !== true);
  const restored = claimed.map(({ id, namespaces }): Check => {
    const about = { claim: 'restored', target: `namespaces ${namespaces.join(', ')} (${id})` } as const;
    return {
      ...about,
      run: async () => {
        const ended = memory.waves[id];
        const source = 'namespace-restore';
        if (ended === undefined) return { ...about, source, outcome: 'unknown', detail: 'the restore did not run' };
        const fine = ['recovered', 'nothing-to-do', 'refused'].includes(ended.status);
        // A namespace without any object is not in the backup.
        const outcome = fine && !ended.nothing ? 'proved' : 'disproved';
        return { ...about, source, outcome, detail: ended.detail };
      },
    };
  });
  return [...restored, ...missing.map(missingNamespaceCheck)];
}

function missingNamespaceCheck(namespace: string): Check {
  const about = { claim: 'restored', target: `namespace ${namespace}` } as const;
  const next = 'Choose another backup with `backup`, or restore the namespace manually.';
  return {
    ...about,
    run: async () => ({
      ...about,
      outcome: 'disproved',
      detail: 'no completed backup contains the namespace',
      source: 'GET backups',
      next,
    }),
  };
}

/**
 * Resolves the backup of each priority once, so that the plan names it and all its waves use it. Empty unless the
 * fallback was requested.
 */
export async function findBackupsByPriority(
  { cluster, fallback, backup = 'latest' }: EtcdRestoreInput,
  critical: CriticalNamespaces,
): Promise<readonly PriorityBackup[]> {
  const criticalNamespaces = listRecoverableNamespaces(critical);
  if (fallback !== 'velero' || criticalNamespaces.length === 0) return [];
  const { veleroNamespace } = await readVeleroSettings({ cluster });
  const priorities = [...new Set(criticalNamespaces.map(({ priority }) => priority))].sort((a, b) => a - b);
  return Promise.all(
    priorities.map(async (priority) => {
      const namespaces = criticalNamespaces.filter((one) => one.priority === priority).map(({ name }) => name);
      // Each restore judges the errors of a PartiallyFailed backup by its own selection.
      const found = await findBackup({ cluster, veleroNamespace, backup, namespaces, flawed: [] });
      return { priority, namespaces, found };
    }),
  );
}
