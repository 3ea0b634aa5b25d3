import { proxyActivities } from '@temporalio/workflow';
import type { KastenRestoreActivities } from '../../../../activities/kasten/contract.ts';
import { changing, reading, undoing, waiting } from '../../../engine/retries.ts';

/** Limits, seconds, each with its reason. */
export const limits = {
  /** One look at an action: a restore of hours stays a history of a few thousand events. */
  watch: 60,
  /** K10's percentage stands still while a large volume is filled; after an hour of that a person is asked. */
  stall: 3_600,
  /** K10 hears a cancel between two phases. */
  cancel: 60,
} as const;

export const { surveyKastenRestore, findKastenRestored } = proxyActivities<KastenRestoreActivities>(reading);
export const { startKastenRestore } = proxyActivities<KastenRestoreActivities>(changing);
export const { watchKastenRestore } = proxyActivities<KastenRestoreActivities>(waiting(5 * limits.watch));
export const { cancelKastenRestore } = proxyActivities<KastenRestoreActivities>(undoing);
