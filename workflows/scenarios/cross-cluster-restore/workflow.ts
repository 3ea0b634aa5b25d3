import { restoreTarget } from '../../../contracts/recovery/earlier-releases.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { withMeasuredDuration } from '../../engine/eta.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { getRestoreOutcomeScope } from '../../shared/velero/selection.ts';
import { reportReplacements } from '../../shared/volumes/replaced.ts';
import { dryRunVolumes } from '../namespace-restore/claim-data/verify.ts';
import { restoredFromVelero } from '../namespace-restore/plan-identity.ts';
import { needsVelero } from '../namespace-restore/steps.ts';
import { checkTestsOfBackup } from '../namespace-restore/verify.ts';
import { listRestoreSteps } from '../namespace-restore/workflow.ts';
import { assess } from './assess.ts';
import type { CrossClusterRestoreInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { CrossFacts, CrossPlanData, CrossStepState } from './model.ts';
import {
  createMove,
  leaseSource,
  type Move,
  promoteTarget,
  restoreFinalBackup,
  startTarget,
  stopSource,
  stopTarget,
  takeEarlyBackups,
  takeFinalBackup,
  verifyTarget,
} from './move/steps.ts';
import { toMovedSet } from './move-volumes.ts';
import { outlinePlan } from './outline.ts';
import { sharingSteps } from './share-snapshots.ts';
import { locationSteps, prepareNeutralisation, promoteRestore, reinstateFiles } from './steps.ts';
import { verify } from './verify.ts';

/** Restores another cluster's backup without its side effects, promotes that restore, or moves a running application. */
export async function crossClusterRestore(
  input: CrossClusterRestoreInput,
  carry?: ContinueAsNewState,
): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<CrossClusterRestoreInput, CrossFacts, CrossPlanData, CrossStepState> = {
  slug: 'cross-cluster-restore',
  plansInActivity: true,
  checkpointed: true,
  target: (input) =>
    input.promote === true
      ? `what was restored from ${input.fromCluster}`
      : restoreTarget(input, `${input.move ? 'a final backup' : (input.backup ?? 'latest')} of ${input.fromCluster}`),
  assess,
  decide,
  async dryRun(work, context) {
    if (work.kind !== 'restore') return [];
    // Another account's snapshots are shared only while the recovery runs.
    const volumes = work.sharing ? [] : await dryRunVolumes(work.restore, context);
    return [...volumes, ...(await checkTestsOfBackup(work.restore, context))];
  },
  outline: outlinePlan,
  identify: identifyPlan,
  scopes: (work) => {
    if (work.kind === 'move') return work.namespaces.map((name) => `namespaces/${name}`);
    if (work.kind === 'promote')
      return [...new Set(work.objects.map(({ namespace }) => `namespaces/${namespace}`))].sort();
    return work.restore.targets?.map((name) => `namespaces/${name}`) ?? [''];
  },
  memory: () => ({ attempts: [], restores: [], saved: null, judgement: null }),
  steps(plan, state, context) {
    if (plan.kind === 'promote') return [promoteRestore(plan, state, context)];
    return plan.kind === 'move'
      ? moveApplication(createMove(plan, state, context))
      : restoreBackup(plan, state, context);
  },
  verify,
  outcomeScope: (input, { survey, neutralised, move }) => {
    if (move !== undefined) return { namespaces: input.namespaces ?? [], failingBefore: move.failingBefore };
    const promoted = [...new Set(neutralised?.map(({ namespace }) => namespace))];
    return promoted.length > 0 ? { namespaces: promoted } : getRestoreOutcomeScope(input, survey);
  },
  report: (_work, memory) => reportReplacements(memory),
  restoredFrom: (work, memory) => (work.kind === 'restore' ? restoredFromVelero(work.restore, memory) : []),
};

/** Adds the source's bucket as a read-only storage location, then continues as namespace-restore does. */
function restoreBackup(
  plan: CrossPlanData & { kind: 'restore' },
  state: CrossStepState,
  context: ScenarioContext,
): Step[] {
  return [
    ...(needsVelero(plan.restore) ? [...reinstateFiles(plan), ...locationSteps(plan, context)] : []),
    ...prepareNeutralisation(plan, context),
    ...sharingSteps(plan, context),
    ...listRestoreSteps(plan.restore, state, context, plan.moves.map(toMovedSet)),
  ].map((step) => withMeasuredDuration(step, plan.rehearsed));
}

/**
 * Invariants:
 * 1. The source is stopped from before its final backup on, and the target until that backup is restored.
 * 2. A rollback restarts the source only after the target has stopped again.
 * 3. The promotion is the point of no return, because the target accepts traffic from then on.
 */
function moveApplication(move: Move): Step[] {
  return [
    leaseSource(move),
    ...takeEarlyBackups(move),
    stopTarget(move),
    stopSource(move),
    takeFinalBackup(move),
    restoreFinalBackup(move),
    startTarget(move),
    verifyTarget(move),
    promoteTarget(move),
  ];
}
