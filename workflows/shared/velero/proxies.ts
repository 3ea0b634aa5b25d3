/**
 * Workflow code shared by the scenarios that use Velero. It covers health checks, backup selection, coverage and the
 * restore activities.
 */

import { proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { ChangeActivities } from '../../../activities/restore/changes/contract.ts';
import type { RestoreActivities, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { BackupStoreActivities } from '../../../activities/restore/cross-cluster/contract.ts';
import type { FinishActivities } from '../../../activities/restore/finish/contract.ts';
import type { VeleroActivities } from '../../../activities/velero/api/contract.ts';
import { stillSeconds } from '../../../contracts/waits.ts';
import { proxyReads, sleepBetweenReads } from '../../engine/direct-calls.ts';
import { changing, reading, surveying, undoing, waiting, writingInBulk } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';

/** Timeouts, in seconds. */
export const limits = {
  /** A running server responds within one reconcile loop. */
  health: 20,
  /** Covers the pods' grace period and the PVCs' finalizers. */
  terminating: 60,
  /** EC2 detaches a volume in seconds. A volume on a dead node is force-detached after six minutes. */
  leavingVolumes: 480,
  /** The first polls of a Restore. */
  watch: 30,
  /** Velero waits up to 10 minutes for one item. After this long without progress, the step waits for an operator. */
  stall: 900,
  /** Covers binding PVCs, pulling images and starting pods. */
  ready: 600,
  /** How long admission webhooks stay disabled for pods to start. Verification then waits with the webhooks enabled. */
  webhookHold: 300,
  /** How long a cancel waits for a running Restore to finish. */
  settle: 90,
  database: 120,
  /** One batch on a busy API server. A cancel takes effect between objects. */
  applying: 600,
  /** Includes waiting for deleted objects to disappear. */
  takingBack: 600,
} as const;

const margin = 30;

export const { readVeleroSettings } = proxyReads<InventoryActivities>(reading);
export const { readVeleroHealth } = proxyReads<VeleroActivities>(waiting(limits.health + margin));
export const { findBackup } = proxyReads<RestoreActivities>(reading);
export const { listBackupChanges, findInEarlierBackups } = proxyReads<ChangeActivities>(surveying);
export const { surveyRestore, judgeRestored } = proxyReads<RestoreActivities>(surveying);
export const { createRestore } = proxyActivities<VeleroActivities>(changing);
export const { holdWebhooks, saveReplaced, removeReplaced, putResourceModifiers } =
  proxyActivities<RestoreActivities>(changing);
export const { releaseWebhooks, putBackReplaced, revertUpdated, removeResourceModifiers } =
  proxyActivities<RestoreActivities>(undoing);
export const watchRestore: RestoreActivities['watchRestore'] = (input) =>
  proxyActivities<RestoreActivities>(waiting(input.limitSeconds + stillSeconds + 2 * margin)).watchRestore(input);
export const { settleRestores } = proxyActivities<RestoreActivities>(waiting(limits.settle + margin));
export const { reserveVolumes, applyObjects, linkOwners } = proxyActivities<RestoreActivities>(
  writingInBulk(limits.applying),
);
export const { takeBackCreated } = proxyActivities<RestoreActivities>(waiting(limits.takingBack));
export const { waitRestoredReady } = proxyActivities<RestoreActivities>(waiting(limits.ready + margin));
export const { ensureIngressClass } = proxyActivities<BackupStoreActivities>(changing);
export const { waitForBackends } = proxyActivities<FinishActivities>(waiting(limits.webhookHold + margin));
export const { restoreFieldManagers, recordHelmRollback } = proxyActivities<FinishActivities>(
  writingInBulk(limits.applying),
);

type Settling = Partial<Pick<RestoreSurvey, 'namespaces' | 'claims' | 'claimData'>>;

const firstPauseSeconds = 5;
const longestPauseSeconds = 20;

/**
 * Repeats the survey while namespaces are terminating or the PVs of deleted PVCs still exist. After the timeout, the
 * returned survey still contains them.
 */
export async function surveyUntilSettled<Survey extends object & Settling>(
  runSurvey: () => Promise<Survey>,
  context: ScenarioContext,
): Promise<Survey> {
  let pause = firstPauseSeconds;
  for (let waited = 0; ; waited += pause) {
    const survey = await runSurvey();
    const leaving = listTerminating(survey, waited);
    if (leaving.length === 0) return survey;
    context.report(`waiting for the deletion of ${leaving.join(', ')}`);
    pause = waited < limits.terminating ? firstPauseSeconds : longestPauseSeconds;
    await sleepBetweenReads(pause * 1000);
  }
}

/** The terminating objects that are still worth waiting for. Pure. */
export function listTerminating(
  { namespaces = [], claims = [], claimData }: Settling,
  waitedSeconds: number,
): string[] {
  const ending = waitedSeconds < limits.terminating ? namespaces.filter(({ state }) => state === 'terminating') : [];
  const released = claims.flatMap(({ claim, leaving }) => (leaving === true ? claim : []));
  const leaving = waitedSeconds < limits.leavingVolumes ? new Set([...released, ...(claimData?.leaving ?? [])]) : [];
  return [...ending.map(({ name }) => name), ...[...leaving].map((claim) => `the former volume of ${claim}`)];
}
