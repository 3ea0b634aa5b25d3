import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { ConfigBackupInput } from './contract.ts';
import { decide, identifyPlan, outlinePlan } from './decide.ts';
import type { ConfigFacts, ConfigPlanData, ConfigStepState } from './model.ts';
import { applyArchive, pruneArchives, saveArchive } from './steps.ts';
import { checks } from './verify.ts';

/** Saves RBAC, NetworkPolicies and kube-system to an encrypted archive, or restores such an archive. */
export async function configBackup(input: ConfigBackupInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<ConfigBackupInput, ConfigFacts, ConfigPlanData, ConfigStepState> = {
  slug: 'config-backup',
  target: ({ cluster }) => `configuration of ${cluster}`,
  assess,
  decide,
  outline: outlinePlan,
  identify: identifyPlan,
  // A backup changes nothing in the cluster, but two restores would overwrite each other.
  scopes: ({ restore }) => (restore === null ? [] : ['configuration']),
  memory: () => ({ saved: null }),
  // For a restore, the new archive is the way to revert.
  steps: (plan, state, context) => [
    saveArchive(plan, state, context),
    plan.restore === null ? pruneArchives(plan, context) : applyArchive(plan, plan.restore, context),
  ],
  verify: checks,
};
