import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { chooseRoute, type Route } from '../../engine/scenario.ts';
import { checkRestoreTests } from '../../shared/database-checks/failed-tests.ts';
import { listSecretRestartSteps } from '../../shared/secrets/steps.ts';
import { listSecretChecks } from '../../shared/secrets/verify.ts';
import { listMarkSteps } from '../../shared/volumes/mark-copies.ts';
import { listReplacementChecks, reportReplacements } from '../../shared/volumes/replaced.ts';
import type { VolumeRebindInput } from './contract.ts';
import { identifyPlan } from './identify-plan.ts';
import type { OperatorFacts, RebindPlanData, RebindStepState } from './model.ts';
import { assessWithOperator } from './operator/assess.ts';
import { decideWithOperator } from './operator/decide.ts';
import type { DatabasePlanData } from './operator/model.ts';
import {
  archiveCurrentWal,
  createDatabase,
  failOver,
  getCreatedDatabase,
  removeMembers,
  retainMemberVolumes,
  waitForMembers,
} from './operator/steps.ts';
import { listDatabaseChecks, listOnlyMemberChecks } from './operator/verify.ts';
import { outlinePlan } from './outline.ts';
import { createStepState } from './pod-batch.ts';
import { listRestorePoints, reportDataLoss } from './report.ts';
import { getOutcomeScope, listDatabaseScopes, listVolumeScopes } from './scopes.ts';
import { withSecretFacts, withSecretPlan } from './secrets.ts';
import { listPlacedVolumes } from './sets.ts';
import {
  bindVolumes,
  createRebind,
  createVolumes,
  obtainSources,
  revertSecrets,
  saveOldDefinitions,
  startWorkloads,
  stopWorkloads,
  takeFinalSnapshot,
  waitForPods,
} from './steps.ts';
import { listPvcChecks } from './verify.ts';

/** Gives a PVC its data back: on a volume, or through the operator of its database. */
export async function volumeRebind(input: VolumeRebindInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

type RebindPlan = RebindPlanData | DatabasePlanData;
type RebindRoute<Plan> = Route<VolumeRebindInput, OperatorFacts, Plan, RebindStepState>;

export const scenario: Scenario<VolumeRebindInput, OperatorFacts, RebindPlan, RebindStepState> = {
  slug: 'volume-rebind',
  plansInActivity: true,
  checkpointed: true,
  target: ({ namespace, pvc }) => `claim ${namespace}/${pvc}`,
  assess: async (request, context) => withSecretFacts(request, await assessWithOperator(request, context), context),
  decide: (request, facts, now) => withSecretPlan(decideWithOperator(request, facts, now), facts),
  ...chooseRoute((plan: RebindPlan): RebindRoute<RebindPlan> => ('route' in plan ? rebuildDatabase : rebindVolume)),
  outcomeScope: getOutcomeScope,
};

const rebindVolume: RebindRoute<RebindPlanData> = {
  outline: outlinePlan,
  dryRun: ({ cluster, dataFrom, namespace, claim }, context) =>
    checkRestoreTests({ cluster, namespaces: [namespace], dataFrom: { [`${namespace}/${claim}`]: dataFrom } }, context),
  identify: identifyPlan,
  scopes: listVolumeScopes,
  listPlacedVolumes,
  memory: createStepState,
  steps(plan, state, context) {
    const rebind = createRebind(plan, state, context);
    const { fresh, member } = rebind;
    return [
      ...obtainSources(rebind),
      ...saveOldDefinitions(rebind),
      // The last snapshot of an intact volume follows the stop. Any other source is ready while the pods still run.
      ...(fresh
        ? [...stopWorkloads(rebind), ...takeFinalSnapshot(rebind, fresh), ...createVolumes(rebind)]
        : [...createVolumes(rebind), ...stopWorkloads(rebind)]),
      ...bindVolumes(rebind),
      ...revertSecrets(rebind),
      ...member.before,
      ...startWorkloads(rebind),
      ...listMarkSteps(plan, state, context),
      ...waitForPods(rebind),
      ...member.ready,
      ...listSecretRestartSteps(plan, state),
    ];
  },
  verify: (plan, state, context) => [
    ...listPvcChecks(plan, state, context),
    ...listOnlyMemberChecks(plan),
    ...listSecretChecks(plan, state, context),
    ...listReplacementChecks(plan.cluster, state, context, {
      hasLostData: () => plan.dataFrom !== 'now' || plan.source.kind === 'ebs-volume',
    }),
  ],
  restoredFrom: listRestorePoints,
  report: reportDataLoss,
};

/** The operator keeps running, because it does the failover, the cloning and the replay. */
const rebuildDatabase: RebindRoute<DatabasePlanData> = {
  scopes: listDatabaseScopes,
  memory: () => ({ volumeId: null, snapshotName: null }),
  steps(plan, state, context) {
    const { cluster, instances } = plan;
    if (plan.route === 'peers')
      return [
        ...(plan.hasPrimary ? [failOver(plan)] : []),
        ...retainMemberVolumes(cluster, plan, context),
        removeMembers(plan),
        waitForMembers(cluster, () => plan.database, instances),
      ];
    return [
      ...archiveCurrentWal(plan),
      createDatabase(plan, state, context),
      waitForMembers(cluster, () => getCreatedDatabase(plan, state), instances),
    ];
  },
  verify: (plan, state, context) => [
    ...listDatabaseChecks(plan, state, context),
    ...listSecretChecks(plan, state, context),
    ...listReplacementChecks(plan.cluster, state, context, { hasLostData: () => true }),
  ],
  report: (_plan, state) => reportReplacements(state),
};
