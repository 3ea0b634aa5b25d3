import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { ClusterBackupInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { decideKasten } from './kasten/decide.ts';
import { kastenChecks, kastenSteps } from './kasten/steps.ts';
import type {
  BackupFacts,
  BackupPlanData,
  BackupStepState,
  CopyPlanData,
  KastenFacts,
  KastenPlanData,
  OffsiteFacts,
} from './model.ts';
import { decideCopies, offsiteChecks, offsiteSteps } from './offsite.ts';
import { restoreTestStep } from './restore-test.ts';
import { keepStep } from './safeguards.ts';
import { backUp, readBackup, syncSchedule, updateVolumePolicy } from './steps.ts';
import { verify } from './verify.ts';

/** Backs up a cluster by one policy, with Velero or Kasten K10, or only copies its backups off-site. */
export async function clusterBackup(input: ClusterBackupInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<
  ClusterBackupInput,
  BackupFacts | KastenFacts | OffsiteFacts,
  BackupPlanData | KastenPlanData | CopyPlanData,
  BackupStepState
> = {
  slug: 'cluster-backup',
  plansInActivity: true,
  target: ({ cluster, policy = 'default' }) => `${cluster} by policy ${policy}`,
  assess,
  decide: (admitted, facts, now) => {
    if ('copyOnly' in facts) return decideCopies(admitted.input, facts);
    return 'runs' in facts ? decideKasten(admitted, facts, now) : decide(admitted, facts, now);
  },
  identify: identifyPlan,
  scopes: ({ policy }) => [`velero/backups/${policy}`],
  memory: () => ({ attempt: 1, outcome: null, completedSnapshots: [], gone: [] }),
  steps: (plan, ...rest) => {
    if ('copyOnly' in plan) return offsiteSteps(plan, ...rest);
    return 'runs' in plan ? kastenSteps(plan, ...rest) : backUpWithVelero(plan, ...rest);
  },
  verify: (work, memory) => {
    if ('copyOnly' in work) return offsiteChecks(work, memory);
    return 'runs' in work ? kastenChecks(work, memory) : verify(work, memory);
  },
};

function backUpWithVelero(plan: BackupPlanData, state: BackupStepState, context: ScenarioContext): Step[] {
  return [
    updateVolumePolicy(plan, context),
    syncSchedule(plan, context),
    backUp(plan, state, context),
    readBackup(plan, state, context),
    ...keepStep(plan, state, context),
    ...offsiteSteps(plan, state, context),
    ...restoreTestStep(plan, state, context),
  ];
}
