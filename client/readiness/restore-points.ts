import type { Client } from '@temporalio/client';
import { listFullyRestoredNamespaces, restoredBackup } from '../../contracts/recovery/earlier-releases.ts';
import {
  type BackupsInput,
  type ClusterBackups,
  type RestoreProof,
  workflowId,
  workflowType,
} from '../../workflows/shared/restore-points/contract.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import { type ReadOnlyWorkflow, ReadOnlyWorkflowClient } from '../recoveries/read-only-workflow.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import type { TemporalTarget } from '../recoveries/translate.ts';
import { listRestores, listSuccessfulRestores, type RestoreSources } from './proofs.ts';

export type BackupsRequest = Omit<BackupsInput, 'proofs'>;

const formatScope = ({ cluster, namespace, claim }: BackupsRequest) =>
  [cluster, namespace, claim].filter((part) => part !== null).join('/');

const backups = (sources: RestoreSources): ReadOnlyWorkflow<BackupsRequest> => ({
  workflowType,
  workflowId,
  inputOf: async (question): Promise<BackupsInput> => ({
    ...question,
    proofs: restoreProofs(question.cluster, await listRestores(sources, question.cluster)),
  }),
  doing: (question) => `list the backups of ${formatScope(question)}`,
  summary: (question) => `List the restore points of ${formatScope(question)}`,
});

/** Lists restore points through a worker. */
export class BackupsClient extends ReadOnlyWorkflowClient<BackupsRequest, ClusterBackups> {
  constructor(client: Client, place: TemporalTarget, recoveries: Recoveries, history: RestoreSources['history']) {
    super(client, place, recoveries, backups({ recoveries, history }));
  }
}

/** The backups and restore points that successful recoveries used. */
export function restoreProofs(cluster: string, recoveries: readonly ListedRecovery[]): readonly RestoreProof[] {
  return listSuccessfulRestores(cluster, recoveries).map(({ runId: recoveryId, target, at, restoredFrom }) => ({
    recoveryId,
    at,
    backup: restoredBackup(target),
    namespaces: listFullyRestoredNamespaces(target),
    ...(restoredFrom !== undefined && { points: restoredFrom }),
  }));
}
