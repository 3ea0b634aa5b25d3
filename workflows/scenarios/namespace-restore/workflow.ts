import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { restoreTarget } from '../../../contracts/recovery/earlier-releases.ts';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { chooseRoute, type Route } from '../../engine/scenario.ts';
import { listArchiveRecordSteps } from '../../shared/operators/databases.ts';
import { listSecretRestartSteps } from '../../shared/secrets/steps.ts';
import { getRestoreOutcomeScope } from '../../shared/velero/selection.ts';
import { listMarkSteps } from '../../shared/volumes/mark-copies.ts';
import { listPeerSnapshotSteps } from '../../shared/volumes/peer-snapshots.ts';
import { reportReplacements } from '../../shared/volumes/replaced.ts';
import { listSnapshotUndeleteSteps } from './claim-data/recycle-bin.ts';
import { listClaimDataSteps } from './claim-data/steps.ts';
import { dryRunVolumes } from './claim-data/verify.ts';
import { listCompletedJobSteps } from './completed-jobs.ts';
import type { NamespaceRestoreInput } from './contract.ts';
import { applyStep, ownersStep } from './direct-steps.ts';
import { listFinishSteps } from './finish-steps.ts';
import { kastenChecks, kastenSteps } from './kasten/steps.ts';
import type { KastenPlanData, RestorePlanData, RestoreStepState, ToolFacts } from './model.ts';
import { createIngressClassStep } from './neutralised.ts';
import { outlinePlan } from './outline.ts';
import { withGitOpsPaused } from './pause-gitops.ts';
import { identifyPlan, restoredFromKasten, restoredFromVelero } from './plan-identity.ts';
import { listBackendSteps, listOutsideSteps } from './requirements.ts';
import { listVeleroModifiers } from './restore-object.ts';
import { listDeletionSteps, listHelmSteps, listManagerSteps } from './rollback-steps.ts';
import { listRolloutSteps } from './rollout-steps.ts';
import { verifyFileSteps } from './run-restore.ts';
import {
  bypassWebhooks,
  compareWithBackup,
  createModifiers,
  listLaterWaves,
  needsVelero,
  restoreWave,
  waitForPods,
} from './steps.ts';
import { assessTools } from './tools/assess.ts';
import { chooseTool } from './tools/choose.ts';
import { checks, checkTestsOfBackup } from './verify.ts';

/** Restores namespaces from the backup of whichever tool has the newest data. */
export async function namespaceRestore(
  input: NamespaceRestoreInput,
  carry?: ContinueAsNewState,
): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

type RestorePlan = RestorePlanData | KastenPlanData;
type RestoreRoute<Plan> = Route<NamespaceRestoreInput, ToolFacts, Plan, RestoreStepState>;

export const scenario: Scenario<NamespaceRestoreInput, ToolFacts, RestorePlan, RestoreStepState> = {
  slug: 'namespace-restore',
  plansInActivity: true,
  checkpointed: true,
  target: (input) => restoreTarget(input, input.backup ?? 'latest'),
  assess: assessTools,
  decide: chooseTool,
  ...chooseRoute((plan: RestorePlan): RestoreRoute<RestorePlan> => ('points' in plan ? fromKasten : fromVelero)),
  outcomeScope: (input, { velero }, work) =>
    getRestoreOutcomeScope(input, work !== null && 'points' in work ? null : (velero?.survey ?? null)),
};

const common: Pick<RestoreRoute<RestorePlan>, 'identify' | 'scopes' | 'memory' | 'report'> = {
  identify: identifyPlan,
  scopes: ({ targets }) => targets?.map((name) => `namespaces/${name}`) ?? [''],
  memory: () => ({ attempts: [], restores: [], saved: null, judgement: null }),
  report: (_plan, state) => reportReplacements(state),
};

const fromVelero: RestoreRoute<RestorePlanData> = {
  ...common,
  outline: (plan, { velero }, { input }) => (velero ? outlinePlan(plan, velero, input) : { routine: [] }),
  dryRun: async (plan, context) => [
    ...(await dryRunVolumes(plan, context)),
    ...(await checkTestsOfBackup(plan, context)),
  ],
  steps: listRestoreSteps,
  verify: checks,
  restoredFrom: restoredFromVelero,
};

const fromKasten: RestoreRoute<KastenPlanData> = {
  ...common,
  steps: kastenSteps,
  verify: kastenChecks,
  restoredFrom: restoredFromKasten,
};

/** Bypasses unreachable webhooks, deletes the objects to recreate, restores each wave, and compares the result. */
export function listRestoreSteps(
  plan: RestorePlanData,
  state: RestoreStepState,
  context: ScenarioContext,
  otherSets: readonly VolumeSet[] = [],
): readonly Step[] {
  const moved = (plan.databases ?? []).flatMap(({ database, hasNewArchive }) => (hasNewArchive ? database : []));
  return [
    ...verifyFileSteps(plan, context),
    ...listPeerSnapshotSteps(plan, state, context),
    ...(plan.neutralisedCopy?.needsIngressClass ? [createIngressClassStep(plan.cluster, context)] : []),
    ...listArchiveRecordSteps(plan.cluster, moved, context),
    ...(plan.webhooks.length > 0 ? [bypassWebhooks(plan, context)] : []),
    ...(listVeleroModifiers(plan).length > 0 && needsVelero(plan) ? [createModifiers(plan, context)] : []),
    ...listOutsideSteps('dependencies', plan, state, context),
    ...withGitOpsPaused(plan, state, context, (watched) => listWritingSteps(plan, state, watched, otherSets)),
    ...listCompletedJobSteps(plan, context),
    compareWithBackup(plan, state, context),
    ...listRolloutSteps(plan),
    ...listFinishSteps(plan, state, context),
    ...listSecretRestartSteps(plan, state),
    // A backend may become ready only after its hook or restart.
    ...listBackendSteps(plan),
    ...listOutsideSteps('dependents', plan, state, context),
    ...listManagerSteps(plan, context),
    ...listMarkSteps(plan, state, context),
    ...(plan.webhooks.some(({ blocksControllers }) => blocksControllers) ? [waitForPods(plan)] : []),
  ];
}

function listWritingSteps(
  plan: RestorePlanData,
  state: RestoreStepState,
  context: ScenarioContext,
  otherSets: readonly VolumeSet[],
): readonly Step[] {
  const objectSteps = [
    ...listDeletionSteps(plan, state, context),
    ...plan.waves.map((wave, index) => restoreWave(plan, state, context, index, wave)),
    ...(plan.direct === undefined ? [] : [applyStep(plan, plan.direct, state, context)]),
    ...listLaterWaves(plan).map((wave, index) => restoreWave(plan, state, context, plan.waves.length + index, wave)),
    ...(plan.direct === undefined || plan.direct.owned === 0 ? [] : [ownersStep(plan, plan.direct, context)]),
  ];
  return [
    ...listSnapshotUndeleteSteps(plan),
    ...listClaimDataSteps(plan, state, context, objectSteps, otherSets),
    ...listHelmSteps(plan, state, context),
  ];
}
