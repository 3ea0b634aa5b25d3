/** Other scenarios may import only this module and the contract. */

import { kastenKey, snapshotKey } from '../../../contracts/restore-point-key.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { listSecretChecks } from '../../shared/secrets/verify.ts';
import { listReplacementChecks, reportReplacements } from '../../shared/volumes/replaced.ts';
import type { VolumeRebindInput } from './contract.ts';
import { computeRecoveryPoint } from './draft.ts';
import { identifyPlan } from './identify-plan.ts';
import type { OperatorFacts, RebindPlanData, RebindStepState } from './model.ts';
import { assessWithOperator } from './operator/assess.ts';
import { decideWithOperator } from './operator/decide.ts';
import type { DatabasePlanData } from './operator/model.ts';
import { listDatabaseSteps } from './operator/steps.ts';
import { listDatabaseChecks } from './operator/verify.ts';
import { outlinePlan } from './outline.ts';
import { listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';
import { withSecretFacts, withSecretPlan } from './secrets.ts';
import { steps } from './steps.ts';
import { checks } from './verify.ts';

export type { EbsPlanData, OperatorFacts, RebindRequest, RebindStepState } from './model.ts';
export { listOnlyMemberSteps } from './operator/steps.ts';
export { listDatabaseChecks } from './operator/verify.ts';
export { undeleteVolume } from './recycle-bin/steps.ts';
export { planSet } from './sets.ts';
export { saveObjects } from './steps.ts';
export { checks } from './verify.ts';
export { listReadySteps } from './wait-ready.ts';

export const scenario: Scenario<VolumeRebindInput, OperatorFacts, RebindPlanData | DatabasePlanData, RebindStepState> =
  {
    slug: 'volume-rebind',
    plansInActivity: true,
    checkpointed: true,
    target: ({ namespace, pvc }) => `claim ${namespace}/${pvc}`,
    assess: async (request, context) => withSecretFacts(request, await assessWithOperator(request, context), context),
    decide: (request, facts, now) => withSecretPlan(decideWithOperator(request, facts, now), facts),
    outline: (work, facts, admitted) => ('route' in work ? { routine: [] } : outlinePlan(work, facts, admitted)),
    identify: (work, facts, input) =>
      'route' in work
        ? work
        : identifyPlan(work, facts.restores?.find(({ claim }) => claim === work.claim)?.facts ?? facts, input),
    scopes: listScopes,
    memory: createMemory,
    steps: (work, ...rest) => ('route' in work ? listDatabaseSteps(work, ...rest) : steps(work, ...rest)),
    verify: (work, memory, context) => [
      ...listVolumes(work, memory).flatMap((one) =>
        checks(
          withChosenSnapshot(one.work, one.memory),
          { ...one.memory, ...memory.newVolumes?.[`${one.work.namespace}/${one.work.claim}`] },
          context,
        ),
      ),
      ...listDatabaseChecks(work, memory, context),
      ...listSecretChecks(work, memory, context),
      ...listReplacementChecks(work.cluster, memory, context, {
        hasLostData: () => 'route' in work || work.dataFrom !== 'now' || work.source.kind === 'ebs-volume',
      }),
    ],
    outcomeScope: ({ namespace, pvc }, _facts, work) => ({
      namespaces: [namespace],
      pvc: work?.claim ?? pvc,
      ...(work && 'route' in work && { membersChecked: true }),
    }),
    restoredFrom: (work, memory) =>
      listVolumes(work, memory).flatMap((one) => restoredFrom(withChosenSnapshot(one.work, one.memory))),
    report: (work, memory, startedAt) => {
      if ('route' in work || memory.undeleted === undefined || work.dataFrom === 'now')
        return reportReplacements(memory);
      const { dataFrom } = withChosenSnapshot(work, memory);
      const takenAt = dataFrom === 'unknown' ? null : dataFrom;
      return {
        ...reportReplacements(memory),
        recoveryPoint: computeRecoveryPoint(memory.undeleted.point.id, takenAt, startedAt),
      };
    },
  };

/** Two PVCs of one workload can be recovered in parallel, and share its scale-down. The members of one database cannot. */
function listScopes(work: RebindPlanData | DatabasePlanData): string[] {
  const claims = 'route' in work ? [] : [work, ...(work.companions ?? [])].map(({ claim }) => `claims/${claim}`);
  const database = 'route' in work ? work.database : work.onlyMember?.database;
  const paths = [...claims, ...(database ? [`${database.operator.plural}/${database.name}`] : [])];
  return paths.map((path) => `namespaces/${work.namespace}/${path}`);
}

function listVolumes(work: RebindPlanData | DatabasePlanData, memory: RebindStepState): ReturnType<typeof listParts> {
  return 'route' in work ? [] : listParts(work, memory);
}

function createMemory(work: RebindPlanData | DatabasePlanData): RebindStepState {
  const companions = 'route' in work ? undefined : work.companions;
  return { volumeId: null, snapshotName: null, ...(companions && { companions: companions.map(createMemory) }) };
}

function restoredFrom({ source, namespace, claim }: RebindPlanData): readonly string[] {
  switch (source.kind) {
    case 'ebs-volume':
      return [];
    case 'ebs-snapshot':
      return [snapshotKey(source.volume.snapshotId)];
    case 'csi-snapshot':
      return [snapshotKey(source.snapshot.snapshotHandle)];
    case 'tool-copy': {
      const { from } = source.staging;
      if (from.kind === 'kasten') return [kastenKey(from.content, `${namespace}/${claim}`)];
      return [snapshotKey(from.kind === 'snapshot' ? from.snapshotHandle : from.snapshotId)];
    }
  }
}
