import { z } from 'zod';
import { label } from '../../../contracts/name-schemas.ts';
import { worst } from '../../../workflows/services/readiness/contract.ts';
import { listVisibleClusters } from '../../auth/authorize.ts';
import { collectClusterResults } from '../cluster-results.ts';
import { type Operation, operation } from '../operation.ts';
import { readiness as answers } from '../response-schemas.ts';

/** Maximum age of a cached result, so that a viewer cannot keep a cluster busy with checks. */
const cacheTtlMs = 60 * 60 * 1000;
const retryAfterSeconds = 15;

const query = z.strictObject({
  cluster: label('the name of a cluster')
    .optional()
    .describe('Filter by cluster. Default: all clusters in the inventory.'),
});

export const readiness: Operation = operation({
  id: 'showReadiness',
  method: 'GET',
  path: '/v1/readiness',
  summary: 'Get the recovery readiness of clusters, with findings; cached for up to an hour',
  role: 'viewer',
  otherStatuses: { 202: 'A check is in progress. Retry later.' },
  // The check failed.
  refusals: [409],
  query,
  answers,
  async handle(api, { caller, query: { cluster } }) {
    const names = listVisibleClusters(caller, api.inventory, cluster);
    const asked = { maxAgeMs: cacheTtlMs, deadline: Date.now() };
    const { clusters, pending } = await collectClusterResults(names, (name) => api.readiness.ask(name, asked));
    if (pending.length === 0) {
      return { body: { readiness: worst(clusters.map((one) => one.readiness)), clusters, pending } };
    }
    const headers = { 'retry-after': String(retryAfterSeconds) };
    return { status: 202, headers, body: { readiness: null, clusters, pending } };
  },
});
