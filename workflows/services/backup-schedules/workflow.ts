import { proxyActivities } from '@temporalio/workflow';
import type { BackupPolicyFacts, InventoryActivities } from '../../../activities/admission/contract.ts';
import type { BackupActivities, EnsureOutcome } from '../../../activities/velero/backup/contract.ts';
import { failure } from '../../engine/failure.ts';
import { ownIdentity, runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import { changing, reading } from '../../engine/retries.ts';
import { evaluateVeleroHealth } from '../../shared/velero/health.ts';
import { backupSpec, planPolicyObjects, scheduleName } from '../../shared/velero/policy-objects.ts';
import { limits, readVeleroHealth } from '../../shared/velero/proxies.ts';
import type { BackupSchedule, BackupSchedulesInput } from './contract.ts';

const { readBackupPolicy, readBackupStanding, readVeleroInstallation } = proxyActivities<
  InventoryActivities & BackupActivities
>(reading);
const { ensureBackupSchedule, ensureVolumePolicy } = proxyActivities<BackupActivities>(changing);

export function clusterBackupSchedules({ cluster, policies, apply }: BackupSchedulesInput): Promise<BackupSchedule[]> {
  return runReadOnlyWorkflow(async (report) => {
    report('the Velero Schedules');
    const all = await Promise.all(policies.map((policy) => readBackupPolicy({ cluster, policy })));
    const [first] = all;
    if (first === undefined) return [];
    const outcomes = apply ? await Promise.all(all.map((policy) => applySchedule(cluster, policy))) : [];
    const { schedules } = await readBackupStanding({ cluster, veleroNamespace: first.veleroNamespace });
    return all.map(({ name: policy, schedule: wanted }, index) => ({
      ...{ policy, wanted, ...(outcomes[index] && { outcome: outcomes[index] }) },
      schedule: schedules.find(({ name }) => name === scheduleName(policy)) ?? null,
    }));
  });
}

async function applySchedule(cluster: string, policy: BackupPolicyFacts): Promise<EnsureOutcome> {
  const place = { cluster, veleroNamespace: policy.veleroNamespace };
  const owned = { ...place, ...ownIdentity(), policy: policy.name };
  if (policy.schedule === null)
    return (await ensureBackupSchedule({ ...owned, name: scheduleName(policy.name), spec: null })).outcome;
  const health = await readVeleroHealth({ ...place, ...ownIdentity(), limitSeconds: limits.health });
  const verdict = evaluateVeleroHealth(health, { cluster, location: null, access: 'write' });
  if (verdict.kind === 'ill') throw failure(verdict.code, verdict.message);
  const installation = await readVeleroInstallation(place);
  const { volumePolicy, schedule } = planPolicyObjects(
    policy,
    installation,
    backupSpec(policy, verdict.location.name, installation),
  );
  await ensureVolumePolicy({ ...owned, ...volumePolicy });
  return (await ensureBackupSchedule({ ...owned, ...schedule })).outcome;
}
