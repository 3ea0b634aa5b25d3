/** What other scenarios may use of this one: the only module here that they may import beside the contract. */
import { restoreTarget } from '../../contracts/restore-target.ts';
import type { Scenario } from '../recovery/scenario.ts';
import { assess } from './assess.ts';
import type { NamespaceRestoreInput } from './contract.ts';
import { decide } from './decide.ts';
import type { RestoreFacts } from './facts.ts';
import { steps } from './steps.ts';
import { checks } from './verify.ts';
import type { RestoreMemory, RestoreWork } from './work.ts';

export { assess, type RestoringInput } from './assess.ts';
export { decide } from './decide.ts';
export type { RestoreFacts } from './facts.ts';
export { needsVelero, steps } from './steps.ts';
export { checks } from './verify.ts';
export type { RestoreMemory, RestoreWork } from './work.ts';

/** Objects of a Velero backup come back, and each of them is looked for in the cluster itself. */
export const scenario: Scenario<NamespaceRestoreInput, RestoreFacts, RestoreWork, RestoreMemory> = {
  slug: 'namespace-restore',
  checkpointed: true,
  target: (input) => restoreTarget(input, input.backup),
  assess,
  decide,
  scopes: ({ targets }) => targets?.map((name) => `namespaces/${name}`) ?? [''],
  memory: () => ({ attempts: [], restores: [], saved: null, judgement: null }),
  steps,
  verify: checks,
};
