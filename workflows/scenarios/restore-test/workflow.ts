import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import { snapshotKey } from '../../../contracts/restore-point-key.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import { listNoteChecks, type Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import { checkCopies, recordResults } from './check-copies.ts';
import type { RestoreTestInput } from './contract.ts';
import { decide, listPvcs } from './decide.ts';
import type { TestFacts, TestPlanData, TestStepState } from './model.ts';
import { createCopies, createTest, keepCopies, startCopies } from './steps.ts';
import { listKeptNotes, listPvcChecks } from './verify.ts';

/** Shows that a pod's snapshots hold a working database, without touching production. */
export async function restoreTest(input: RestoreTestInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<RestoreTestInput, TestFacts, TestPlanData, TestStepState> = {
  slug: 'restore-test',
  plansInActivity: true,
  target: ({ namespace, pvc }) => (pvc === undefined ? `PVCs of ${namespace}` : `claim ${namespace}/${pvc}`),
  assess,
  decide,
  // A recovery of these PVCs cancels the test.
  scopes: ({ namespace, copies }) => copies.flatMap(listPvcs).map((pvc) => `namespaces/${namespace}/claims/${pvc}`),
  memory: ({ copies }) => ({ copies: copies.map(() => ({})), notes: [] }),
  steps(plan, state, context) {
    const test = createTest(plan, state, context);
    return [
      createCopies(test),
      startCopies(test),
      checkCopies(test),
      recordResults(test),
      ...(plan.keepSeconds === null ? [] : [keepCopies(test, plan.keepSeconds)]),
    ];
  },
  verify(plan, state, context) {
    const test = createTest(plan, state, context);
    return [...listPvcChecks(test), ...listNoteChecks([...listKeptNotes(test), ...state.notes])];
  },
  restoredFrom: ({ copies }) => copies.flatMap(({ snapshots }) => snapshots.map((one) => snapshotKey(one.snapshotId))),
};
