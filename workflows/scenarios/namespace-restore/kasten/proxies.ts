import { proxyActivities } from '@temporalio/workflow';
import type { KastenRestoreActivities } from '../../../../activities/kasten/contract.ts';
import { proxyReads } from '../../../engine/direct-calls.ts';
import { changing, reading, undoing, waiting } from '../../../engine/retries.ts';

/** Timeouts, in seconds. */
export const limits = {
  /** The first polls of an action. */
  watch: 60,
  /** K10's percentage does not change while it fills a large volume. After an hour the step waits for an operator. */
  stall: 3_600,
  /** K10 acts on a cancel only between phases. */
  cancel: 60,
} as const;

export const { surveyKastenRestore, findKastenRestored } = proxyReads<KastenRestoreActivities>(reading);
export const { startKastenRestore } = proxyActivities<KastenRestoreActivities>(changing);
export const watchKastenRestore: KastenRestoreActivities['watchKastenRestore'] = (input) =>
  proxyActivities<KastenRestoreActivities>(waiting(input.limitSeconds + 4 * limits.watch)).watchKastenRestore(input);
export const { cancelKastenRestore } = proxyActivities<KastenRestoreActivities>(undoing);
