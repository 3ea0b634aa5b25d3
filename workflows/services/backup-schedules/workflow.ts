import { proxyActivities } from '@temporalio/workflow';
import type { BackupPolicyFacts, InventoryActivities } from '../../../activities/admission/contract.ts';
import type { VeleroTarget } from '../../../activities/velero/api/contract.ts';
import type { BackupActivities, EnsureOutcome, ScheduleFacts } from '../../../activities/velero/backup/contract.ts';
import { failure, failureFacts } from '../../engine/failure.ts';
import { flags } from '../../engine/flags.ts';
import { ownIdentity, runReadOnlyWorkflow } from '../../engine/read-only-workflow.ts';
import { changing, reading } from '../../engine/retries.ts';
import { evaluateVeleroHealth } from '../../shared/velero/health.ts';
import { backupSpec, planPolicyObjects, scheduleName } from '../../shared/velero/policy-objects.ts';
import { limits, readVeleroHealth, readVeleroSettings } from '../../shared/velero/proxies.ts';
import type { BackupSchedule, BackupSchedulesInput } from './contract.ts';
import { removeFollowUp } from './remove-follow-up.ts';

const { readBackupPolicy, readBackupStanding, readVeleroInstallation } = proxyActivities<
  InventoryActivities & BackupActivities
>(reading);
const { ensureBackupSchedule, ensureVolumePolicy } = proxyActivities<BackupActivities>(changing);

type PolicySchedule = Pick<BackupPolicyFacts, 'name' | 'schedule'>;

export function clusterBackupSchedules({ cluster, policies, apply }: BackupSchedulesInput): Promise<BackupSchedule[]> {
  return runReadOnlyWorkflow(async (report) => {
    report('the Velero Schedules');
    const all = await Promise.all(policies.map((policy) => readBackupPolicy({ cluster, policy })));
    const removes = flags.removesUndeclaredPolicies.isOn();
    if (all.length === 0 && !removes) return [];
    const { veleroNamespace } = all[0] ?? (await readVeleroSettings({ cluster }));
    const place = { cluster, veleroNamespace };
    const applied = apply ? all.filter(({ schedule }) => schedule !== null || !removes) : [];
    const results = await Promise.all(applied.map((policy) => applySchedule(cluster, policy)));
    const outcomes = new Map(applied.map(({ name }, index) => [name, results[index]]));
    const { schedules } = await readBackupStanding(place);
    const byName = new Map(schedules.map((schedule) => [schedule.name, schedule]));
    const undeclared = removes ? await listUndeclared(cluster, schedules, policies) : [];
    const found: BackupSchedule[] = [];
    for (const { name: policy, schedule: wanted } of [...all, ...undeclared]) {
      const schedule = byName.get(scheduleName(policy)) ?? null;
      const outcome = outcomes.get(policy);
      if (apply && removes && wanted === null && schedule?.policy === policy)
        found.push({ policy, wanted, schedule: null, outcome: await removeSchedule(place, policy) });
      else found.push({ policy, wanted, schedule, ...(outcome && { outcome }) });
    }
    return found;
  });
}

/** The policies that have a Velero Schedule, but are not in the client's inventory. The worker's may still have them. */
function listUndeclared(
  cluster: string,
  schedules: readonly ScheduleFacts[],
  declared: readonly string[],
): Promise<PolicySchedule[]> {
  const known = new Set(declared);
  const policies = schedules.flatMap(({ name, policy }) =>
    policy !== undefined && name === scheduleName(policy) && !known.has(policy) ? policy : [],
  );
  const read = (policy: string): Promise<PolicySchedule> =>
    readBackupPolicy({ cluster, policy }).catch((error: unknown) => {
      if (failureFacts(error).code !== 'policy-unknown') throw error;
      return { name: policy, schedule: null };
    });
  return Promise.all(policies.map(read));
}

/** The Schedule goes last, so that another `apply` finds a policy that was removed only in part. */
async function removeSchedule(place: VeleroTarget, policy: string): Promise<EnsureOutcome> {
  await removeFollowUp(place, policy);
  const name = scheduleName(policy);
  return (await ensureBackupSchedule({ ...place, ...ownIdentity(), policy, name, spec: null })).outcome;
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
