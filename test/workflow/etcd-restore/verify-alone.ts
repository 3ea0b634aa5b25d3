/** The verification of etcd's scenarios by itself, on work and memory as a test wants them. */

import type { Plan, Precondition } from '../../../contracts/recovery/plan.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { readOnlyContext } from '../../../workflows/engine/scenario.ts';
import { verifyAll } from '../../../workflows/engine/verify.ts';
import type { BackupPlanData, BackupStepState } from '../../../workflows/scenarios/etcd-backup/model.ts';
import * as backup from '../../../workflows/scenarios/etcd-backup/verify.ts';
import type { RestorePlanData, RestoreStepState } from '../../../workflows/scenarios/etcd-restore/model.ts';
import { checks } from '../../../workflows/scenarios/etcd-restore/verify.ts';

export async function verifyRestore(
  work: RestorePlanData,
  memory: RestoreStepState,
  losses: readonly string[],
): Promise<readonly Evidence[]> {
  const plan = { recoveryPoint: { seconds: 0, basis: '', losses } } as unknown as Plan;
  const settings = {} as never;
  const run = { ...readOnlyContext, recoveryId: 'r', workflowId: 'w' };
  return verifyAll(checks(work, memory, { ...run, settings, plan: () => plan, report: () => {} })).then(
    ({ evidence }) => evidence,
  );
}

export async function verifyBackup(
  work: BackupPlanData,
  memory: BackupStepState,
  preconditions: readonly Precondition[],
): Promise<readonly Evidence[]> {
  return verifyAll(backup.checks(work, memory, { plan: () => ({ preconditions }) as unknown as Plan })).then(
    ({ evidence }) => evidence,
  );
}
