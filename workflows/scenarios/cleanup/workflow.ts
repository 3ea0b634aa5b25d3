import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { ContinueAsNewState } from '../../engine/carry.ts';
import { runRecovery } from '../../engine/run-recovery.ts';
import type { CleanupInput } from './contract.ts';
import { scenario } from './part.ts';

export async function cleanup(input: CleanupInput, carry?: ContinueAsNewState): Promise<RecoveryResult> {
  return runRecovery(scenario, input, carry);
}
