import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { scenario as crossClusterRestore } from '../cross-cluster-restore/part.ts';
import { assess } from './assess.ts';
import type { RecoveryDrillInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { DrillFacts } from './model.ts';
import { type DrillMemory, type DrillWork, newRecord } from './model.ts';
import { steps } from './steps.ts';
import { verify } from './verify.ts';

/** The loss of a cluster is rehearsed in another one, from which nothing gets out, and everything is taken away again. */
const scenario: Scenario<RecoveryDrillInput, DrillFacts, DrillWork, DrillMemory> = {
  slug: 'recovery-drill',
  target: ({ cluster, drillCluster }) => `${cluster} in ${drillCluster}`,
  actsOn: ({ drillCluster }) => drillCluster,
  assess,
  decide,
  identify: identifyPlan,
  // One drill at a time, so that what another has left may be taken away. A recovery of anything else there is in nobody's way.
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
  steps,
  verify,
  restoredFrom: (work, memory) => crossClusterRestore.restoredFrom?.(work.restore, memory.restore) ?? [],
};

export async function recoveryDrill(input: RecoveryDrillInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}
