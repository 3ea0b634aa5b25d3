import { z } from 'zod';
import { label, subdomain } from '../../../contracts/name-schemas.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { listVisibleClusters } from '../../auth/authorize.ts';
import { collectClusterResults } from '../cluster-results.ts';
import { type Operation, operation } from '../operation.ts';
import { backups as answers } from '../response-schemas.ts';

/** Maximum age of a cached scan. */
const cacheTtlMs = 10 * 60 * 1000;
const retryAfterSeconds = 5;

const query = z.strictObject({
  cluster: label('the name of a cluster')
    .optional()
    .describe('Filter by cluster. Default: all clusters in the inventory.'),
  namespace: label('the name of a namespace').optional().describe('Filter by namespace, including a deleted one.'),
  claim: subdomain('the name of a PersistentVolumeClaim').optional().describe('Filter by PVC. Requires `namespace`.'),
});

export const backups: Operation = operation({
  id: 'listBackups',
  method: 'GET',
  path: '/v1/backups',
  summary: 'List the restore points of all backup tools, and the PVCs without a usable backup',
  role: 'viewer',
  otherStatuses: { 202: 'A scan is in progress. Retry later.' },
  // The scan failed.
  refusals: [409],
  query,
  answers,
  async handle(api, { caller, query: { cluster, namespace = null, claim = null } }) {
    if (claim !== null && namespace === null) {
      throw new RekindleError('invalid-input', 'claim: the namespace parameter is also required');
    }
    const names = listVisibleClusters(caller, api.inventory, cluster);
    const asked = { maxAgeMs: cacheTtlMs, deadline: Date.now() };
    const { clusters, pending } = await collectClusterResults(names, (name) =>
      api.backups.ask({ cluster: name, namespace, claim }, asked),
    );
    if (pending.length === 0) return { body: { clusters, pending } };
    return { status: 202, headers: { 'retry-after': String(retryAfterSeconds) }, body: { clusters, pending } };
  },
});
