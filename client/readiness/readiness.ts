/**
 * Clients for the readiness and restore-point checks. Workers run the checks; the client supplies the history of past
 * restores.
 */
import type { Client } from '@temporalio/client';
import { unknownCluster } from '../../config/closest-name.ts';
import type { Inventory } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import {
  type ClusterReadiness,
  type ReadinessInput,
  workflowId,
  workflowType,
} from '../../workflows/services/readiness/contract.ts';
import { type ReadOnlyWorkflow, ReadOnlyWorkflowClient } from '../recoveries/read-only-workflow.ts';
import type { Recoveries } from '../recoveries/recoveries.ts';
import type { TemporalTarget } from '../recoveries/translate.ts';
import { findProofs, type RestoreSources } from './proofs.ts';

const readiness = (sources: RestoreSources): ReadOnlyWorkflow<string> => ({
  workflowType,
  workflowId: (cluster) => workflowId({ cluster }),
  inputOf: async (cluster): Promise<ReadinessInput> => ({
    cluster,
    proofs: await findProofs(sources, cluster),
  }),
  doing: (cluster) => `check the readiness of ${cluster}`,
  summary: (cluster) => `Check the recovery readiness of ${cluster}`,
});

/** Runs readiness checks by cluster name. */
export class ReadinessClient extends ReadOnlyWorkflowClient<string, ClusterReadiness> {
  constructor(client: Client, place: TemporalTarget, recoveries: Recoveries, history: RestoreSources['history']) {
    super(client, place, recoveries, readiness({ recoveries, history }));
  }
}

/** The named cluster, or all clusters. Throws `unknown-cluster`. */
export function selectClusters({ clusters }: Pick<Inventory, 'clusters'>, name: string | undefined): readonly string[] {
  const known = Object.keys(clusters);
  if (name === undefined) return known;
  if (known.includes(name)) return [name];
  throw new RekindleError('unknown-cluster', unknownCluster(name, known), { details: { cluster: name, known } });
}
