/** Other scenarios may import only this module and the contract. */

import { kastenKey, snapshotKey } from '../../../contracts/restore-point-key.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { VolumeRebindInput } from './contract.ts';
import { computeRecoveryPoint } from './draft.ts';
import { identifyPlan } from './identify-plan.ts';
import type { RebindFacts, RebindPlanData, RebindStepState } from './model.ts';
import { decideBatch, listParts } from './pod-batch.ts';
import { withChosenSnapshot } from './recycle-bin/snapshots.ts';
import { steps } from './steps.ts';
import { checks } from './verify.ts';

export { quiesce } from './quiesce.ts';

export const scenario: Scenario<VolumeRebindInput, RebindFacts, RebindPlanData, RebindStepState> = {
  slug: 'volume-rebind',
  plansInActivity: true,
  verifiesDirectly: true,
  checkpointed: true,
  target: ({ namespace, pvc }) => `claim ${namespace}/${pvc}`,
  assess,
  decide: decideBatch,
  identify: identifyPlan,
  // Two PVCs of one workload can be recovered in parallel, and share its scale-down.
  scopes: (work) =>
    [work, ...(work.companions ?? [])].map(({ namespace, claim }) => `namespaces/${namespace}/claims/${claim}`),
  memory: createMemory,
  steps,
  verify: (work, memory, context) =>
    listParts(work, memory).flatMap((one) => checks(withChosenSnapshot(one.work, one.memory), one.memory, context)),
  outcomeScope: ({ namespace, pvc }) => ({ namespaces: [namespace], pvc }),
  restoredFrom: (work, memory) =>
    listParts(work, memory).flatMap((one) => restoredFrom(withChosenSnapshot(one.work, one.memory))),
  report: (work, memory, startedAt) => {
    if (memory.undeleted === undefined || work.dataFrom === 'now') return {};
    const { dataFrom } = withChosenSnapshot(work, memory);
    const takenAt = dataFrom === 'unknown' ? null : dataFrom;
    return { recoveryPoint: computeRecoveryPoint(memory.undeleted.point.id, takenAt, startedAt) };
  },
};

function createMemory({ claimUid, companions }: RebindPlanData): RebindStepState {
  const unknown = { volumeName: null, snapshotName: null, definitionsUri: null };
  return {
    attempt: 1,
    volumeId: null,
    claimUid,
    ...unknown,
    ...(companions && { companions: companions.map(createMemory) }),
  };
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
