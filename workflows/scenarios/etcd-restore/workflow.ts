import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario, Step } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { EtcdRestoreInput } from './contract.ts';
import { decide, identifyPlan } from './decide.ts';
import type { RestoreFacts, RestorePlanData, RestoreStepState } from './model.ts';
import { outlinePlan } from './outline.ts';
import {
  addLearner,
  clearAlarms,
  listReplacements,
  promoteLearner,
  type Replacement,
  removeMember,
  setDataAside,
  stopMember,
} from './replace-members/steps.ts';
import {
  createRestore,
  createToken,
  fenceHosts,
  prepareData,
  type Restore,
  saveHostFiles,
  snapshotSurvivor,
  startApiServers,
  startControllers,
  startEtcd,
  stopClients,
  stopEtcd,
  swapData,
  verifyStopped,
} from './restore-all/steps.ts';
import { veleroSteps } from './velero/steps.ts';
import { checks } from './verify.ts';

/** Replaces failed etcd members, restores a snapshot on every host, or falls back to Velero. */
export async function etcdRestore(input: EtcdRestoreInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<EtcdRestoreInput, RestoreFacts, RestorePlanData, RestoreStepState> = {
  slug: 'etcd-restore',
  checkpointed: true,
  target: ({ cluster }) => `etcd of ${cluster}`,
  assess,
  decide,
  outline: outlinePlan,
  identify: identifyPlan,
  // Locks the whole cluster, because the restore would revert any other recovery's changes. Velero child recoveries
  // lock their own namespaces.
  scopes: ({ remedy }) => (remedy === 'velero' ? [] : ['']),
  memory: () => ({ tokenKey: null, tokenDigest: null, snapshot: null, before: {}, joined: {}, waves: {} }),
  steps(plan, state, context) {
    switch (plan.remedy) {
      case 'restore-all':
        return restoreAll(createRestore(plan, state, context));
      case 'replace-members':
        return replaceMembers(listReplacements(plan, state, context));
      case 'velero':
        return veleroSteps(plan, state, context);
    }
  },
  verify: checks,
  // Only a restore of the data affects workloads outside kube-system. The child recoveries of the Velero fallback check their own namespaces.
  outcomeScope: (_input, _facts, work) => {
    if (work?.remedy === 'velero') return null;
    const keepsData = work === null || work.remedy === 'replace-members';
    return { namespaces: keepsData ? ['kube-system'] : null, infrastructureOnly: true };
  },
};

/** Each step completes on all hosts before the next begins, and every host is verified again just before any data is moved. */
function restoreAll(restore: Restore): Step[] {
  const { survivor } = restore.work;
  const prepare = [createToken(restore), prepareData(restore)];
  const stop = [stopClients(restore), stopEtcd(restore), verifyStopped(restore)];
  return [
    saveHostFiles(restore),
    ...fenceHosts(restore),
    // A survivor's data is read only after everything that could change it has stopped.
    ...(survivor === null ? [...prepare, ...stop] : [...stop, ...snapshotSurvivor(restore, survivor), ...prepare]),
    swapData(restore),
    startEtcd(restore),
    startApiServers(restore),
    startControllers(restore),
  ];
}

/**
 * Replaces each broken member in turn, while the others keep the quorum. Invariants:
 * 1. The quorum is checked before a voter is removed. The new member does not count until it is promoted.
 * 2. The old data is moved aside after etcd has stopped and before the member is removed. Up to there, all steps can
 * be rolled back.
 * 3. A removed member id cannot return. Cancelling after that removes a learner that was not promoted.
 * 4. The broken member's clients stop with it, and restart with empty caches.
 * 5. A CORRUPT alarm blocks all reads and writes. It is cleared only after every diverged member is replaced.
 */
function replaceMembers(members: readonly Replacement[]): Step[] {
  return [
    ...members.flatMap((member) => [
      member.onBroken.saveFiles,
      ...stopMember(member),
      setDataAside(member),
      removeMember(member),
      addLearner(member),
      promoteLearner(member),
    ]),
    ...members.slice(-1).map(clearAlarms),
    ...members.flatMap(({ onBroken }) => [onBroken.startApiServers, onBroken.startControllers]),
  ];
}
