/** Leaves a database that a recovery has only sampled to a consistency-check, which outlives that recovery. */

import { isCancellation, workflowInfo } from '@temporalio/workflow';
import type { LocatedCheck } from '../../../activities/databases/contract.ts';
import { workflowId, workflowType } from '../../../contracts/consistency-check.ts';
import { formatStartCommand } from '../../../contracts/recovery/advice.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import type { Remarks } from '../../../contracts/recovery/result.ts';
import { startFollowUp } from '../../engine/child-recovery.ts';
import type { BaselineRequest } from './baselines.ts';
import { describeCheck } from './evaluate.ts';

/** A drill deletes its copy when it ends, so nothing could scan it later. */
export function mustAwaitFullScan({ namespace }: LocatedCheck, { requireDataChecks = [] }: RunSettings): boolean {
  const info = workflowInfo();
  return requireDataChecks.includes(namespace) || (info.root ?? info).workflowId.startsWith('recovery-drill/');
}

/** Returns the note for the result, with the scan's command if it was not started. */
export async function startFullScan(
  check: LocatedCheck,
  coverage: string,
  { cluster, recoveryId, baselines, dataFrom }: BaselineRequest & { readonly recoveryId: string },
  settings: RunSettings,
): Promise<Remarks> {
  const {
    namespace,
    name,
    declared,
    claims: [pvc = ''],
  } = check;
  const input = { cluster, namespace, ...(declared ? { checks: [name] } : { pvc }), afterRestore: true };
  const sampled = `${describeCheck(check)} ${coverage}`;
  if (settings.fullScanAfterRecovery !== false) {
    const id = `${workflowId(input)}/${recoveryId.slice(-8)}`;
    try {
      await startFollowUp({ workflowType, workflowId: id, input }, {
        cluster,
        baselines,
        dataFrom,
      } satisfies BaselineRequest);
      return { notes: [`${sampled}. A full scan follows: \`rekindle show ${id}\``] };
    } catch (error) {
      if (isCancellation(error)) throw error;
    }
  }
  const action = { scenario: 'consistency-check', input };
  return { notes: [`${sampled}. To read the rest, run \`${formatStartCommand(action)}\``], nextActions: [action] };
}
