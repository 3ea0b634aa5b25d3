import type { Scenario } from '../../engine/scenario.ts';
import { scenario as crossClusterRestore } from '../cross-cluster-restore/part.ts';
import { assess } from './assess.ts';
import type { RecoveryDrillInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { DrillFacts } from './model.ts';
import { type DrillPlanData, type DrillStepState, newRecord } from './model.ts';
import { steps } from './steps.ts';
import { verify } from './verify.ts';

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
  steps,
  verify,
  restoredFrom: (work, memory) => crossClusterRestore.restoredFrom?.(work.restore, memory.restore) ?? [],
};
