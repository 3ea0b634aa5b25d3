import { isCancellation } from '@temporalio/workflow';
import type { BackupSummary } from '../../../activities/velero/api/contract.ts';
import type { BackupInventory, SavedVolume } from '../../../activities/velero/backup/contract.ts';
import { marks } from '../../../contracts/marks.ts';
import { plural } from '../../../lib/text.ts';
import { failureFacts } from '../../engine/failure.ts';
import { getPollSeconds } from '../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { formatBackupName } from './contract.ts';
import type { BackupPlanData, BackupStepState, ClaimRoute } from './model.ts';
import {
  createBackup,
  ensureBackupSchedule,
  ensureVolumePolicy,
  limits,
  readBackupOutcome,
  readBackupStanding,
  readVeleroHealth,
  waitBackup,
} from './proxies.ts';
import { waitForSnapshots } from './safeguards.ts';

/** Repeated Velero restarts during one backup point to a persistent problem. */
const mostAttempts = 3;

export function updateVolumePolicy(
  { cluster, veleroNamespace, policy, volumePolicy }: BackupPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const place = { cluster, veleroNamespace, recoveryId, workflowId };
  return {
    id: 'volume-policy',
    label: 'Update the volume policy',
    title: "Create or update Velero's volume policy",
    target: `ConfigMap ${veleroNamespace}/${volumePolicy.name}`,
    effect: 'change',
    expectedSeconds: 1,
    skippable: false,
    undo: null,
    run: async () => (await ensureVolumePolicy({ ...place, policy, ...volumePolicy })).outcome,
  };
}

export function syncSchedule(
  { cluster, veleroNamespace, policy, schedule }: BackupPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const place = { cluster, veleroNamespace, recoveryId, workflowId };
  return {
    id: 'schedule',
    label: 'Sync the Velero Schedule',
    title:
      schedule.spec === null
        ? "Delete the policy's Velero Schedule, if it exists"
        : "Create or update the policy's Velero Schedule",
    target: `Schedule ${veleroNamespace}/${schedule.name}`,
    effect: schedule.spec === null ? 'delete' : 'change',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => (await ensureBackupSchedule({ ...place, policy, ...schedule })).outcome,
  };
}

export function backUp(work: BackupPlanData, memory: BackupStepState, context: ScenarioContext): Step {
  return {
    id: 'backup',
    title: 'Create the Velero Backup',
    target: `${work.backupPrefix} of ${work.cluster}`,
    effect: 'create',
    expectedSeconds: 60,
    skippable: false,
    undo: null,
    run: () => takeBackup(work, memory, context),
  };
}

export function readBackup(
  work: BackupPlanData,
  memory: BackupStepState,
  { recoveryId, workflowId }: ScenarioContext,
): Step {
  const place = { cluster: work.cluster, veleroNamespace: work.veleroNamespace, recoveryId, workflowId };
  return {
    id: 'judge',
    label: 'Check the backup',
    title: "Read the backup's content and wait for its EBS snapshots",
    target: 'the new backup',
    effect: 'read',
    expectedSeconds: 5,
    skippable: false,
    undo: null,
    run: async () => {
      const name = formatBackupName(work.backupPrefix, recoveryId, memory.attempt);
      const outcome = await readBackupOutcome({ ...place, name });
      memory.outcome = outcome;
      const { completed, pending } = await waitForSnapshots(work.region, outcome.volumes);
      memory.completedSnapshots = completed;
      memory.pendingSnapshots = pending;
      // A PVC that is missing from the backup may have been deleted after planning.
      if (listPvcsNotInBackup(work.claims, outcome.volumes).length > 0) {
        memory.gone = listDeletedPvcs(
          work.claims,
          outcome.volumes,
          await readBackupStanding({ cluster: place.cluster, veleroNamespace: place.veleroNamespace }),
        );
      }
      return `${plural(outcome.items, 'item')} in ${plural(outcome.namespaces.length, 'namespace')}, ${plural(outcome.volumes.length, 'volume')}`;
    },
  };
}

/** If a Velero restart abandons the Backup, another one is created under a new name. */
async function takeBackup(work: BackupPlanData, memory: BackupStepState, context: ScenarioContext): Promise<string> {
  const { cluster, veleroNamespace, policy, spec } = work;
  const { recoveryId, workflowId } = context;
  for (;;) {
    const name = formatBackupName(work.backupPrefix, recoveryId, memory.attempt);
    await createBackup({
      ...{ cluster, veleroNamespace, recoveryId, workflowId, name, spec },
      labels: { [marks.backupPolicy]: policy },
    });
    const summary = await awaitBackup({ cluster, veleroNamespace, name, recoveryId, workflowId }, context);
    if (!summary.abandoned || memory.attempt >= mostAttempts) {
      const given =
        memory.attempt === 1 ? '' : `, after ${plural(memory.attempt - 1, 'attempt')} interrupted by a Velero restart`;
      return `${name}: ${summary.phase}${given}`;
    }
    memory.attempt += 1;
  }
}

/** The planned PVCs that are not in the backup. */
export function listPvcsNotInBackup(
  claims: readonly ClaimRoute[],
  volumes: readonly SavedVolume[],
): readonly ClaimRoute[] {
  const held = new Set(volumes.map(({ namespace, claim }) => `${namespace}/${claim}`));
  return claims.filter(({ namespace, name }) => !held.has(`${namespace}/${name}`));
}

/** The PVCs (`namespace/name`) that are not in the backup and no longer exist, and so need no protection. */
export function listDeletedPvcs(
  claims: readonly ClaimRoute[],
  volumes: readonly SavedVolume[],
  now: Pick<BackupInventory, 'claims'>,
): readonly string[] {
  const there = new Set(now.claims.map(({ namespace, name }) => `${namespace}/${name}`));
  return listPvcsNotInBackup(claims, volumes)
    .map(({ namespace, name }) => `${namespace}/${name}`)
    .filter((claim) => !there.has(claim));
}

interface AwaitedBackup {
  readonly cluster: string;
  readonly veleroNamespace: string;
  readonly name: string;
  readonly recoveryId: string;
  readonly workflowId: string;
}

/**
 * Polls a backup until it ends, and reports its progress. If two polls show no progress, checks Velero's health: a
 * backup whose server died ends only when another server starts.
 */
async function awaitBackup(backup: AwaitedBackup, context: ScenarioContext): Promise<BackupSummary> {
  const { cluster, veleroNamespace, name } = backup;
  const beganAt = Date.now();
  const deadline = beganAt + limits.backup * 1000;
  let last = '';
  for (;;) {
    try {
      return await waitBackup({ cluster, veleroNamespace, name, limitSeconds: getPollSeconds(limits.look, beganAt) });
    } catch (error) {
      if (isCancellation(error)) throw error;
      const { code, message } = failureFacts(error);
      // `unavailable` means that the worker died while polling.
      if ((code !== 'not-yet' && code !== 'unavailable') || Date.now() > deadline) throw error;
      context.report(message === last ? await describeStall(backup, message) : message);
      last = message;
    }
  }
}

async function describeStall({ name: _name, ...place }: AwaitedBackup, message: string): Promise<string> {
  const { server } = await readVeleroHealth({ ...place, limitSeconds: limits.health });
  return server === null
    ? `${message}; Velero is not responding, and the backup continues when its server is back`
    : message;
}
