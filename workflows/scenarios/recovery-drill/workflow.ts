import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { scenario as crossClusterRestore } from '../cross-cluster-restore/workflow.ts';
import { assess } from './assess.ts';
import { chaosSteps } from './chaos/steps.ts';
import type { RecoveryDrillInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { DrillFacts } from './model.ts';
import { type DrillPlanData, type DrillStepState, newRecord } from './model.ts';
import {
  checkData,
  checkIsolation,
  checkIsolationAgain,
  checkRestore,
  isolate,
  restoreBackup,
  runUnattended,
} from './steps.ts';
import { verify } from './verify.ts';

/** Restores a cluster's backup into isolated namespaces of another cluster, measures that, and deletes it again. */
export async function recoveryDrill(input: RecoveryDrillInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<RecoveryDrillInput, DrillFacts, DrillPlanData, DrillStepState> = {
  slug: 'recovery-drill',
  plansInActivity: true,
  target: ({ cluster, drillCluster }) => `${cluster} in ${drillCluster}`,
  actsOn: ({ drillCluster }) => drillCluster,
  assess,
  decide,
  identify: identifyPlan,
  // One drill per cluster at a time, so that it can delete the leftovers of others. Recoveries of other namespaces do
  // not conflict.
  scopes: ({ names }) => ['drills', ...Object.values(names).map((name) => `namespaces/${name}`)],
  memory: ({ source, cluster, restore, isolation, previous }) => ({
    restore: crossClusterRestore.memory(restore),
    record: newRecord({ source, cluster, backup: restore.restore.backup, isolation, previous }),
    evidence: [],
    children: [],
    volumeIds: [],
    lostVolume: null,
    heldGroups: [],
  }),
  steps: listSteps,
  verify,
  restoredFrom: (work, memory) => crossClusterRestore.restoredFrom?.(work.restore, memory.restore) ?? [],
};

/** The clean-up is the rollback of `isolate`, and runs however the drill ends. */
function listSteps(plan: DrillPlanData, state: DrillStepState, context: ScenarioContext): Step[] {
  return [
    isolate(plan, state, context),
    checkIsolation(plan, state, context),
    ...restoreBackup(plan, state, context),
    checkRestore(plan, state, context),
    checkData(plan, state, context),
    checkIsolationAgain(plan, state, context),
    ...chaosSteps(plan, state, context),
  ].map((step) => runUnattended(step, plan, state));
}
