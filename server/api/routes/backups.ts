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
  cluster: label('the name of a cluster').optional().describe('Of this cluster only; default: all of the inventory.'),
  namespace: label('the name of a namespace').optional().describe('Of this namespace only, which may be gone.'),
  claim: subdomain('the name of a PersistentVolumeClaim').optional().describe('Of this claim of the namespace only.'),
});

export const backups: Operation = operation({
  id: 'listBackups',
  method: 'GET',
  path: '/v1/backups',
  summary: 'What clusters could be restored from, over all backup tools, and which claims have no usable copy',
  role: 'viewer',
  otherStatuses: { 202: 'A cluster is looked at: ask again.' },
  // The scan failed.
  refusals: [409],
  query,
  answers,
  async handle(api, { caller, query: { cluster, namespace = null, claim = null } }) {
    if (claim !== null && namespace === null) {
      throw new RekindleError('invalid-input', 'claim: name its namespace as well');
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
