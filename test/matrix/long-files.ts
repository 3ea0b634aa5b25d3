/**
 * Files of tests that `npm run matrix` runs, and `npm test` does not: each takes minutes on real parts, mostly on a sandbox of its own, to show a further
 * fault of a scenario that `npm test` recovers already, or a part of the sandbox that it uses. Beside each stands what holds its subject in
 * `npm test` (docs/decisions/tests-on-real-components.md).
 */
export const longFiles: Readonly<Record<string, string>> = {
  'test/workflow/console/every-screen.workflow.test.ts': 'test/workflow/console/dashboards.workflow.test.ts',
  'test/workflow/console/demo-console.workflow.test.ts': 'test/unit/server/console',
  'test/sandbox/demo/readme.faults.test.ts': 'test/sandbox/cli/cli.sandbox.test.ts',
  'test/sandbox/cluster-backup/csi.velero.test.ts': 'test/unit/workflows/scenarios/cluster-backup',
  'test/sandbox/cluster-backup/offsite.faults.test.ts': 'test/unit/activities/offsite',
  'test/sandbox/cluster-recovery/zone.faults.test.ts': 'test/unit/workflows/scenarios/cluster-recovery',
  'test/sandbox/controllers/controllers.sandbox.test.ts': 'test/sandbox/volume-rebind/recovered.sandbox.test.ts',
  'test/sandbox/controllers/nodes.sandbox.test.ts': 'test/sandbox/node-replacement/replaced.sandbox.test.ts',
  'test/sandbox/cross-cluster-restore/second-account.faults.test.ts': 'test/unit/activities/aws/snapshot-sharing',
  'test/sandbox/cross-cluster-restore/offsite.faults.test.ts': 'test/unit/workflows/scenarios/cross-cluster-restore',
  'test/sandbox/cross-cluster-restore/attributes.velero.test.ts':
    'test/unit/activities/restore/volumes/claim-data.unit.test.ts',
  'test/sandbox/etcd-restore/fallback.velero.test.ts': 'test/workflow/etcd-restore/velero-fallback.workflow.test.ts',
  'test/sandbox/faults/cluster-backup.velero.test.ts': 'test/unit/workflows/scenarios/cluster-backup',
  'test/sandbox/faults/consistency-check.faults.test.ts': 'test/unit/activities/databases',
  'test/sandbox/faults/cross-cluster-restore.velero.test.ts':
    'test/unit/activities/restore/planned-from-backup.unit.test.ts',
  'test/sandbox/faults/etcd-backup.faults.test.ts': 'test/unit/workflows/scenarios/etcd-backup',
  'test/sandbox/faults/etcd-fence.faults.test.ts': 'test/unit/activities/etcd/cluster/fence.unit.test.ts',
  'test/sandbox/faults/etcd-host.faults.test.ts': 'test/unit/activities/etcd/agent/host/host-model.unit.test.ts',
  'test/sandbox/faults/etcd-member.faults.test.ts':
    'test/unit/activities/etcd/agent/members/member-changes.unit.test.ts',
  'test/sandbox/faults/karpenter.faults.test.ts': 'test/workflow/node-replacement/karpenter.workflow.test.ts',
  'test/sandbox/faults/node-replacement.faults.test.ts': 'test/unit/workflows/scenarios/node-replacement',
  'test/sandbox/faults/restore-conformance.faults.test.ts': 'test/unit/activities/restore/apply',
  'test/sandbox/faults/secured-temporal.faults.test.ts': 'test/workflow/mutual-tls.workflow.test.ts',
  'test/sandbox/faults/zone-down.faults.test.ts': 'test/unit/activities/aws/zonal-shift',
  'test/sandbox/faults/zone-evacuation.faults.test.ts': 'test/unit/workflows/scenarios/zone-evacuation',
  'test/sandbox/lifecycle/repair.sandbox.test.ts': 'test/sandbox/lifecycle/temporary.sandbox.test.ts',
  'test/sandbox/matrix/velero-sample.velero.test.ts': 'test/sandbox/matrix/sample.sandbox.test.ts',
  'test/sandbox/namespace-restore/earlier-data.velero.test.ts':
    'test/unit/activities/restore/volumes/claim-data.unit.test.ts',
  'test/sandbox/namespace-restore/faulted.velero.test.ts': 'test/unit/workflows/scenarios/namespace-restore',
  'test/sandbox/namespace-restore/gitops.velero.test.ts': 'test/workflow/namespace-restore/verified.workflow.test.ts',
  'test/sandbox/namespace-restore/gone-velero.faults.test.ts': 'test/sandbox/namespace-restore/direct.velero.test.ts',
  'test/sandbox/namespace-restore/gzip-bomb.faults.test.ts':
    'test/unit/activities/restore/archive/tarball.unit.test.ts',
  'test/sandbox/namespace-restore/lost-kinds.velero.test.ts':
    'test/unit/activities/restore/planned-from-backup.unit.test.ts',
  'test/sandbox/namespace-restore/production.faults.test.ts': 'test/sandbox/namespace-restore/direct.velero.test.ts',
  'test/sandbox/namespace-restore/recreation.faults.test.ts':
    'test/unit/activities/restore/plan/recreation.unit.test.ts',
  'test/sandbox/namespace-restore/unsteady-etcd.faults.test.ts':
    'test/sandbox/namespace-restore/applied.faults.test.ts',
  'test/sandbox/package/eks.faults.test.ts': 'test/sandbox/kubeconfig/eks.sandbox.test.ts',
  'test/sandbox/package/install-routes.sandbox.test.ts': 'test/sandbox/package/run-embedded.sandbox.test.ts',
  'test/sandbox/readiness/readiness.velero.test.ts': 'test/unit/workflows/services/readiness',
  'test/sandbox/runbook/by-hand.velero.test.ts': 'test/unit/client/runbook',
  'test/sandbox/volume-rebind/go-back.sandbox.test.ts': 'test/unit/workflows/scenarios/volume-rebind',
};

/**
 * Files that `npm test` runs without their tests that have `{ tags: ['matrix'] }`; `npm run matrix` runs them whole. Beside each stands what holds
 * the subjects of those tests in `npm test`.
 */
export const filesWithLongTests: Readonly<Record<string, readonly string[]>> = {
  'test/workflow/unreadable/terminate.workflow.test.ts': ['test/workflow/lease/lease.workflow.test.ts'],
  'test/sandbox/adapters/database-scripts.sandbox.test.ts': ['test/unit/activities/databases/answers.unit.test.ts'],
  'test/sandbox/cli/cli.sandbox.test.ts': ['test/workflow/cli.workflow.test.ts'],
  'test/sandbox/faults/etcd-restore.faults.test.ts': [
    'test/unit/workflows/scenarios/etcd-restore/decide.unit.test.ts',
    'test/unit/workflows/scenarios/etcd-restore/advice.unit.test.ts',
    'test/sandbox/etcd-restore/refused.sandbox.test.ts',
    'test/workflow/engine/steering.workflow.test.ts',
  ],
  'test/sandbox/faults/volume-rebind.faults.test.ts': [
    'test/sandbox/node-replacement/replaced.sandbox.test.ts',
    'test/sandbox/matrix/sample.sandbox.test.ts',
  ],
  'test/sandbox/namespace-restore/applied.faults.test.ts': ['test/sandbox/namespace-restore/direct.velero.test.ts'],
  'test/sandbox/outcome/property.velero.test.ts': ['test/sandbox/outcome/applications.sandbox.test.ts'],
  'test/sandbox/recovery-drill/rehearsed.velero.test.ts': ['test/unit/workflows/engine/report.unit.test.ts'],
  'test/sandbox/volume-rebind/cancelled.sandbox.test.ts': ['test/workflow/engine/steering.workflow.test.ts'],
};
