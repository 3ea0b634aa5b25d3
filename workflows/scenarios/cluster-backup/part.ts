import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { ClusterBackupInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import { decideKasten } from './kasten/decide.ts';
import { kastenChecks, kastenSteps } from './kasten/steps.ts';
import type {
  BackupFacts,
  BackupPlanData,
  BackupStepState,
  CopyPlanData,
  KastenFacts,
  KastenPlanData,
  OffsiteFacts,
} from './model.ts';
import { decideCopies, offsiteChecks, offsiteSteps } from './offsite.ts';
import { steps } from './steps.ts';
import { verify } from './verify.ts';

export const scenario: Scenario<
  ClusterBackupInput,
  BackupFacts | KastenFacts | OffsiteFacts,
  BackupPlanData | KastenPlanData | CopyPlanData,
  BackupStepState
> = {
  slug: 'cluster-backup',
  plansInActivity: true,
  target: ({ cluster, policy = 'default' }) => `${cluster} by policy ${policy}`,
  assess,
  decide: (admitted, facts, now) => {
    if ('copyOnly' in facts) return decideCopies(admitted.input, facts);
    return 'runs' in facts ? decideKasten(admitted, facts, now) : decide(admitted, facts, now);
  },
  identify: identifyPlan,
  scopes: ({ policy }) => [`velero/backups/${policy}`],
  memory: () => ({ attempt: 1, outcome: null, completedSnapshots: [], gone: [] }),
  steps: (work, ...rest) => {
    if ('copyOnly' in work) return offsiteSteps(work, ...rest);
    return 'runs' in work ? kastenSteps(work, ...rest) : steps(work, ...rest);
  },
  verify: (work, memory) => {
    if ('copyOnly' in work) return offsiteChecks(work, memory);
    return 'runs' in work ? kastenChecks(work, memory) : verify(work, memory);
  },
};
