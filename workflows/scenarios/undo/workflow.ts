import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { reportReplacements } from '../../shared/volumes/replaced.ts';
import { assess } from './assess.ts';
import type { UndoInput } from './contract.ts';
import { decide } from './decide.ts';
import { identifyPlan, listNamespaces, listScopes, outlinePlan } from './describe.ts';
import type { UndoFacts, UndoPlanData, UndoStepState } from './model.ts';
import {
  createVolumeSteps,
  detachFromFormerNodes,
  listChecks,
  listMemberSteps,
  listSecretOwners,
  markOffsiteCopies,
  restartSecretReaders,
  revertSecrets,
  saveCurrentDefinitions,
  snapshotPeers,
  undeleteVolumes,
  waitForPods,
} from './steps.ts';

/** Binds the volumes that a recovery replaced again, and restores the objects that it overwrote. */
export async function undo(input: UndoInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<UndoInput, UndoFacts, UndoPlanData, UndoStepState> = {
  slug: 'undo',
  plansInActivity: true,
  checkpointed: true,
  target: ({ recovery }) => recovery,
  assess,
  decide,
  outline: outlinePlan,
  identify: identifyPlan,
  scopes: listScopes,
  memory: (plan) => ({ volumeId: null, snapshotName: null, secrets: listSecretOwners(plan).map(() => ({})) }),
  steps: listSteps,
  verify: listChecks,
  // Each PVC has its own checks. Only returned objects can affect other workloads.
  outcomeScope: (_input, { failingBefore = [] }, plan) =>
    plan?.objects.length ? { namespaces: listNamespaces(plan), failingBefore } : null,
  report: (_plan, state) => reportReplacements(state),
};

function listSteps(plan: UndoPlanData, state: UndoStepState, context: ScenarioContext): Step[] {
  const undo = { plan, state, context };
  const afterCreate = undeleteVolumes(undo);
  const afterBind = [...detachFromFormerNodes(undo), ...revertSecrets(undo), ...listMemberSteps(undo, 'before')];
  const { machine, volumes } = createVolumeSteps(undo, afterBind);
  return [
    ...saveCurrentDefinitions(undo),
    ...volumes.create({ id: 'retain-old-volume' }),
    ...afterCreate,
    ...volumes.stop({ id: 'stop-workload', label: 'Stop the workload' }),
    ...snapshotPeers(undo),
    ...volumes.bind({ id: 'swap-volume-object', label: 'Bind the PVC' }),
    ...afterBind,
    // The objects are restored between the commit and the start.
    ...volumes.start({ id: 'start-workloads', label: 'Start the workloads' }),
    ...volumes.finishLateSets({ repeats: afterCreate }),
    ...markOffsiteCopies(undo),
    ...waitForPods(undo, machine),
    ...listMemberSteps(undo, 'ready'),
    ...restartSecretReaders(undo),
  ];
}
