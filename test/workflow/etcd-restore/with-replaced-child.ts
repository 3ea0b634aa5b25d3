/** The workflows of the test's worker: the real etcd-restore, and in the place of its child one that answers as the test wants. */
import { proxyActivities } from '@temporalio/workflow';
import type { RecoveryResult } from '../../../contracts/recovery/result.ts';
import type { NamespaceRestoreInput } from '../../../workflows/scenarios/namespace-restore/contract.ts';

export { etcdRestore } from '../../../workflows/scenarios/etcd-restore/workflow.ts';

export interface ChildAnswers {
  answerChild(input: NamespaceRestoreInput): Promise<RecoveryResult>;
}

const { answerChild } = proxyActivities<ChildAnswers>({ startToCloseTimeout: '10 seconds' });

export async function namespaceRestore(input: NamespaceRestoreInput): Promise<RecoveryResult> {
  return answerChild(input);
}
