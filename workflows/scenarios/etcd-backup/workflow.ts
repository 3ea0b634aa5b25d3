import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { Scenario } from '../../engine/scenario.ts';
import { assess } from './assess.ts';
import type { EtcdBackupInput } from './contract.ts';
import { decide } from './decide.ts';
import type { BackupFacts, BackupPlanData, BackupStepState } from './model.ts';
import { pruneSnapshots, takeSnapshot } from './steps.ts';
import { checks } from './verify.ts';

/** Takes a snapshot of a healthy etcd member, and uploads it once a test restore has passed. */
export async function etcdBackup(input: EtcdBackupInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}

export const scenario: Scenario<EtcdBackupInput, BackupFacts, BackupPlanData, BackupStepState> = {
  slug: 'etcd-backup',
  target: ({ cluster }) => `etcd of ${cluster}`,
  assess,
  decide,
  scopes: () => ['control-plane/etcd'],
  memory: () => ({ key: null, revision: null, totalKeys: null }),
  steps: (plan, state, context) => [takeSnapshot(plan, state, context), pruneSnapshots(plan)],
  verify: checks,
};
