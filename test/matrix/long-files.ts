/**
 * Files of tests that `npm run matrix` runs, and `npm test` does not: each takes minutes on real parts, mostly on a sandbox of its own, to show a further
 * fault of a scenario that `npm test` recovers already. Beside each stands what holds its subject in `npm test`.
 */
export const longFiles: Readonly<Record<string, string>> = {
  'test/sandbox/cluster-backup/csi.velero.test.ts': 'test/unit/cluster-backup',
  'test/sandbox/faults/cluster-backup.velero.test.ts': 'test/unit/cluster-backup',
  'test/sandbox/faults/cross-cluster-restore.velero.test.ts': 'test/unit/restores/planned-from-backup.unit.test.ts',
  'test/sandbox/faults/etcd-fence.faults.test.ts': 'test/unit/etcd/fence.unit.test.ts',
  'test/sandbox/faults/etcd-host.faults.test.ts': 'test/unit/etcd/host-model.unit.test.ts',
  'test/sandbox/faults/etcd-member.faults.test.ts': 'test/unit/etcd/member-changes.unit.test.ts',
  'test/sandbox/faults/restore-conformance.faults.test.ts': 'test/unit/restores/apply',
  'test/sandbox/faults/secured-temporal.faults.test.ts': 'test/workflow/mutual-tls.workflow.test.ts',
  'test/sandbox/matrix/velero-sample.velero.test.ts': 'test/sandbox/matrix/sample.sandbox.test.ts',
  'test/sandbox/namespace-restore/faulted.velero.test.ts': 'test/unit/namespace-restore',
  'test/sandbox/namespace-restore/gone-velero.faults.test.ts': 'test/sandbox/namespace-restore/direct.velero.test.ts',
  'test/sandbox/namespace-restore/gzip-bomb.faults.test.ts': 'test/unit/restores/tarball.unit.test.ts',
  'test/sandbox/namespace-restore/lost-kinds.velero.test.ts': 'test/unit/restores/planned-from-backup.unit.test.ts',
  'test/sandbox/namespace-restore/production.faults.test.ts': 'test/sandbox/namespace-restore/direct.velero.test.ts',
  'test/sandbox/namespace-restore/recreation.faults.test.ts': 'test/unit/restores/recreation.unit.test.ts',
  'test/sandbox/namespace-restore/unsteady-etcd.faults.test.ts':
    'test/sandbox/namespace-restore/applied.faults.test.ts',
  'test/sandbox/readiness/readiness.velero.test.ts': 'test/unit/readiness',
  'test/sandbox/runbook/by-hand.velero.test.ts': 'test/unit/runbook',
};
