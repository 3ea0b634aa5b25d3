import type { Client } from '@temporalio/client';
import { restoredBackup, restoredWhole } from '../../contracts/restore-point-key.ts';
import {
  type BackupsInput,
  type ClusterBackups,
  type RestoreProof,
  workflowId,
  workflowType,
} from '../../workflows/shared/restore-points/contract.ts';
import type { ListedRecovery } from '../recoveries/listed-recovery.ts';
import { type Look, LookClient } from '../recoveries/look-client.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import type { TemporalPlace } from '../recoveries/translate.ts';
import { listRestores, type RestoreSources, restored } from './proofs.ts';

export type BackupsQuestion = Omit<BackupsInput, 'proofs'>;

const inWords = ({ cluster, namespace, claim }: BackupsQuestion) =>
  [cluster, namespace, claim].filter((part) => part !== null).join('/');

const backups = (sources: RestoreSources): Look<BackupsQuestion> => ({
  workflowType,
  workflowId,
  inputOf: async (question): Promise<BackupsInput> => ({
    ...question,
    proofs: restoreProofs(question.cluster, await listRestores(sources, question.cluster)),
  }),
  doing: (question) => `look for backups of ${inWords(question)}`,
  summary: (question) => `What ${inWords(question)} could be restored from`,
});

/** Lists restore points through a worker. */
export class BackupsClient extends LookClient<BackupsQuestion, ClusterBackups> {
  constructor(client: Client, place: TemporalPlace, recoveries: Recoveries, history: RestoreSources['history']) {
    super(client, place, recoveries, backups({ recoveries, history }));
  }
}

/** The backups and restore points that successful recoveries used. */
export function restoreProofs(cluster: string, recoveries: readonly ListedRecovery[]): readonly RestoreProof[] {
  return restored(cluster, recoveries).map(({ runId: recoveryId, target, at, restoredFrom }) => ({
    recoveryId,
    at,
    backup: restoredBackup(target),
    namespaces: restoredWhole(target),
    ...(restoredFrom !== undefined && { points: restoredFrom }),
  }));
}
