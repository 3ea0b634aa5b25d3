import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { ClusterBackupInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { decideKasten } from './kasten/decide.ts';
import { kastenChecks, kastenSteps } from './kasten/steps.ts';
import type { BackupFacts, BackupPlanData, BackupStepState, KastenFacts, KastenPlanData } from './model.ts';
import { steps } from './steps.ts';
import { verify } from './verify.ts';

const scenario: Scenario<
  ClusterBackupInput,
  BackupFacts | KastenFacts,
  BackupPlanData | KastenPlanData,
  BackupStepState
> = {
  slug: 'cluster-backup',
  target: ({ cluster, policy = 'default' }) => `${cluster} by policy ${policy}`,
  assess,
  decide: (admitted, facts, now) =>
    'runs' in facts ? decideKasten(admitted, facts, now) : decide(admitted, facts, now),
  identify: identifyPlan,
  scopes: ({ policy }) => [`velero/backups/${policy}`],
  memory: () => ({ attempt: 1, outcome: null, completedSnapshots: [], gone: [] }),
  steps: (work, ...rest) => ('runs' in work ? kastenSteps(work, ...rest) : steps(work, ...rest)),
  verify: (work, memory) => ('runs' in work ? kastenChecks(work, memory) : verify(work, memory)),
};

export async function clusterBackup(input: ClusterBackupInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}
