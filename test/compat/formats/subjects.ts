/** What `record/writers.ts` gives to the writers of a release, and so what the tests expect to read back. Changing it outdates the fixtures. */

import type { Kind } from '../../../activities/kubernetes/api/kinds.ts';
import type { RestoreTest } from '../../../activities/velero/backup/contract.ts';
import type { Act } from '../../../contracts/recovery/actor-proof.ts';
import type { AuditEntry } from '../../../server/auth/audit-log.ts';

export const holder = { workflowId: 'namespace-restore/prod/shop', recoveryId: '01234567-89ab-7cde-8f01-23456789abcd' };

export const webhookKind = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  plural: 'validatingwebhookconfigurations',
  namespaced: false,
} as const satisfies Kind;

export const subjects = {
  deployment: { metadata: { namespace: 'shop', name: 'web' }, spec: { replicas: 3 } },
  webhook: {
    metadata: { name: 'policy.example.com' },
    webhooks: [{ name: 'policy.example.com', failurePolicy: 'Fail' }],
  },
  service: {
    metadata: { namespace: 'shop', name: 'web' },
    spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local' },
  },
};

export const restoreTest: RestoreTest = {
  claim: 'shop/data',
  backup: 'nightly',
  at: '2026-01-01T00:00:00.000Z',
  outcome: 'proved',
  detail: 'mounted',
};

export const runbook = {
  cluster: 'prod',
  madeAt: '2026-01-01T00:00:00.000Z',
  inventorySha256: 'b'.repeat(64),
  markdown: '# Runbook\n',
  html: '<h1>Runbook</h1>\n',
};

export const formerGroup = { min: 1, max: 6, desired: 3, suspended: ['AZRebalance', 'Launch'] };
/** Only version 2 of the hold has it. */
export const groupSurge = { added: 4, max: 7 };

export const signedAct: Act = {
  verb: 'approve',
  ...holder,
  actor: 'alice',
  decision: 'approve',
  planHash: 'a'.repeat(64),
};

const call = { actor: 'alice', issuer: 'tokens', role: 'approver', address: '127.0.0.1', target: holder.workflowId };
export const auditEntries: readonly AuditEntry[] = [
  { ...call, requestId: '1', action: 'approve', outcome: 'done', status: 200, code: null },
  { ...call, requestId: '2', action: 'cancel', outcome: 'refused', status: 403, code: 'not-allowed' },
];

export const lineage = {
  recordedAt: '2026-01-02T00:00:00.000Z',
  restoredFrom: { id: 'snap-0a', volume: 'vol-0b', time: '2026-01-01T00:00:00.000Z', backup: 'nightly' },
  abandoned: [{ volume: 'vol-0b', after: '2026-01-01T00:00:00.000Z', until: '2026-01-02T00:00:00.000Z' }],
  pending: [{ claim: 'wal-db-0', volume: 'vol-0c', isLost: true }],
};

export const heldBack = {
  object: { resource: 'clusterissuers.cert-manager.io', namespace: null, name: 'acme' },
  restoreInput: { fromCluster: 'prod', toCluster: 'dr', backup: 'nightly' },
};
