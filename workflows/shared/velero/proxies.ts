import { proxyActivities, sleep } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { RestoreActivities, RestoreSurvey } from '../../../activities/restore/core/contract.ts';
import type { VeleroActivities } from '../../../activities/velero/api/contract.ts';
import { changing, reading, undoing, waiting, writingInBulk } from '../../engine/retries.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';

/** Limits, seconds, each with its reason. */
export const limits = {
  /** A server that runs answers within its next loop. */
  health: 20,
  /** A namespace that ends by itself does so within its pods' grace and the finalizers of its claims. */
  terminating: 60,
  /** EC2 detaches a volume within seconds; one that was in use on a node that is gone is let go by force after six minutes. */
  leavingVolumes: 480,
  /** One look at a restore: short, so that progress shows, long enough for a history of a few hundred events. */
  watch: 30,
  /** Velero's own longest wait for one item is 10 minutes: without any progress for more than that, a person is asked. */
  stall: 900,
  /** Pods, claims and images after a restore. */
  ready: 600,
  /** How long admission webhooks stay disabled for pods to start. Verification then waits with the webhooks enabled. */
  webhookHold: 300,
  /** After a cancel: what one restore of moderate size still takes. */
  settle: 90,
  database: 120,
  /** A part of the plan on a busy API server; a cancel is heard between two objects. */
  applying: 600,
  /** Deleted objects are looked for until they are gone. */
  takingBack: 600,
} as const;

const margin = 30;

/** A backup of many thousand objects is downloaded and compared. */
const surveying = { ...waiting(600), retry: { ...reading.retry, maximumAttempts: 5 } };

export const { readVeleroSettings } = proxyActivities<InventoryActivities>(reading);
export const { readVeleroHealth } = proxyActivities<VeleroActivities>(waiting(limits.health + margin));
export const { findBackup } = proxyActivities<RestoreActivities>(reading);
export const { surveyRestore, judgeRestored } = proxyActivities<RestoreActivities>(surveying);
export const { createRestore } = proxyActivities<VeleroActivities>(changing);
export const { holdWebhooks, saveReplaced, removeReplaced, putResourceModifiers } =
  proxyActivities<RestoreActivities>(changing);
export const { releaseWebhooks, putBackReplaced, removeResourceModifiers } =
  proxyActivities<RestoreActivities>(undoing);
export const { watchRestore } = proxyActivities<RestoreActivities>(waiting(limits.watch + margin));
export const { settleRestores } = proxyActivities<RestoreActivities>(waiting(limits.settle + margin));
export const { reserveVolumes, applyObjects, linkOwners } = proxyActivities<RestoreActivities>(
  writingInBulk(limits.applying),
);
export const { takeBackCreated } = proxyActivities<RestoreActivities>(waiting(limits.takingBack));
export const { waitRestoredReady } = proxyActivities<RestoreActivities>(waiting(limits.ready + margin));

type Settling = Partial<Pick<RestoreSurvey, 'namespaces' | 'claims'>>;

const firstPauseSeconds = 5;
const longestPauseSeconds = 20;

/**
 * Surveys until nothing that is on its way out is in the way: namespaces that terminate, and the PersistentVolumes of claims that are
 * gone, which stay until their volume is detached and deleted. What is still there at its limit is in the survey that is returned.
 */
export async function settledSurvey<Survey extends object & Settling>(
  ask: () => Promise<Survey>,
  context: ScenarioContext,
): Promise<Survey> {
  let pause = firstPauseSeconds;
  for (let waited = 0; ; waited += pause) {
    const survey = await ask();
    const leaving = whatLeaves(survey, waited);
    if (leaving.length === 0) return survey;
    context.report(`waiting for the end of ${leaving.join(', ')}`);
    pause = waited < limits.terminating ? firstPauseSeconds : longestPauseSeconds;
    await sleep(pause * 1000);
  }
}

/** What a survey found on its way out and is worth waiting for after so many seconds. Pure. */
export function whatLeaves({ namespaces = [], claims = [] }: Settling, waitedSeconds: number): string[] {
  const ending = waitedSeconds < limits.terminating ? namespaces.filter(({ state }) => state === 'terminating') : [];
  const leaving = waitedSeconds < limits.leavingVolumes ? claims.filter((claim) => claim.leaving === true) : [];
  return [...ending.map(({ name }) => name), ...leaving.map(({ claim }) => `the former volume of ${claim}`)];
}
