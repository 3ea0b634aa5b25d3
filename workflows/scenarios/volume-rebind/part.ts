/** What other scenarios may use of this one: the only module here that they may import beside the contract. */
import { kastenKey, snapshotKey } from '../../../contracts/restore-point-key.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { VolumeRebindInput } from './contract.ts';
import { approvedIfDoubtful, decide, identifyPlan } from './decide.ts';
import type { RebindFacts, RebindMemory, RebindWork } from './model.ts';
import { steps } from './steps.ts';
import { checks } from './verify.ts';

export { quiesce } from './quiesce.ts';

/** A lost volume comes back from a snapshot, under the same claim where that is still there. */
export const scenario: Scenario<VolumeRebindInput, RebindFacts, RebindWork, RebindMemory> = {
  slug: 'volume-rebind',
  checkpointed: true,
  target: ({ namespace, pvc }) => `claim ${namespace}/${pvc}`,
  assess,
  decide: (admitted, facts, now) => approvedIfDoubtful(decide(admitted, facts, now), facts),
  identify: identifyPlan,
  // Two claims of one workload may be recovered side by side: the hold of the workload is shared.
  scopes: ({ namespace, claim }) => [`namespaces/${namespace}/claims/${claim}`],
  memory: ({ claimUid }) => ({
    attempt: 1,
    volumeId: null,
    claimUid,
    volumeName: null,
    snapshotName: null,
    definitionsUri: null,
  }),
  steps,
  verify: checks,
  outcomeScope: ({ namespace, pvc }) => ({ namespaces: [namespace], pvc }),
  restoredFrom,
};

function restoredFrom({ source, namespace, claim }: RebindWork): readonly string[] {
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
