import { isCancellation, patched, proxyActivities } from '@temporalio/workflow';
import type { InventoryActivities } from '../../../activities/admission/contract.ts';
import type { DrillActivities } from '../../../activities/drills/contract.ts';
import type { Notice, NotificationSettings } from '../../../contracts/notifications/contract.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import { failureFacts } from '../../engine/failure.ts';
import { handNotice } from '../../engine/notifications/hand-notice.ts';
import { reading } from '../../engine/retries.ts';
import { clusterReadiness } from '../readiness/workflow.ts';
import type { Watched, WatchInput } from './contract.ts';
import {
  drillFinding,
  type Finding,
  failedCheckFinding,
  incidentOf,
  protectionFinding,
  readinessFinding,
  resolvedFinding,
} from './findings.ts';

const { admitRecovery } = proxyActivities<InventoryActivities>(reading);
/** A short timeout is enough, because the schedule runs the check again. */
const { findEarlierDrills } = proxyActivities<DrillActivities>({
  ...reading,
  scheduleToCloseTimeout: '1 minute',
});

/**
 * Checks a cluster and hands the findings to its notifications workflow, which suppresses repeats and ends with a
 * resolution notice. A failed check is a finding.
 */
export async function clusterWatch({ cluster, drillCluster }: WatchInput): Promise<Watched> {
  const { settings } = await admitRecovery({ slug: 'cluster-recovery', input: { cluster, dryRun: true } });
  const readiness = await readinessOf(cluster);
  const drill = drillCluster === null ? null : await drillOf(cluster, drillCluster, settings);
  const wrong = [readiness, drill].filter((one) => one !== null);
  if (settings.notifications !== undefined) await notify(cluster, wrong, settings.notifications);
  return { notReady: readiness?.urgent === true, drillOverdue: drill !== null };
}

async function readinessOf(cluster: string): Promise<Finding | null> {
  try {
    const found = await clusterReadiness({ cluster, proofs: null });
    return readinessFinding(found) ?? (patched('notifies-of-backup-gaps') ? protectionFinding(found) : null);
  } catch (error) {
    if (isCancellation(error)) throw error;
    return failedCheckFinding(cluster, failureFacts(error));
  }
}

async function drillOf(source: string, cluster: string, settings: RunSettings): Promise<Finding | null> {
  const { region, artefactBucket: bucket } = settings;
  const earlier = await findEarlierDrills({ source, cluster, region, bucket }).catch((error: unknown) => {
    if (isCancellation(error)) throw error;
    return null;
  });
  return drillFinding(source, earlier, Date.now());
}

async function notify(cluster: string, wrong: readonly Finding[], settings: NotificationSettings): Promise<void> {
  const recovery = incidentOf(cluster);
  const now = Date.now();
  const notices = (wrong.length === 0 ? [resolvedFinding(cluster)] : wrong).map(
    (finding, index): Notice => ({
      id: `${recovery.recoveryId}-${now.toString(36)}-${index + 1}`,
      at: new Date(now).toISOString(),
      recovery,
      result: null,
      ...finding,
    }),
  );
  for (const notice of notices) {
    const handed = handNotice(notice, settings, wrong.length > 0);
    // The notifications workflow exists only if there was an earlier finding.
    await (wrong.length > 0 ? handed : handed.catch(() => {}));
  }
}
