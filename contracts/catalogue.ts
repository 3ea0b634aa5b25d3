/** Types, names and pure rules that workflows, activities and clients share. Nothing here performs I/O. */

/**
 * The scenarios in display order. The slug is also the folder below `workflows/scenarios/`, the command, route and
 * schedule name, and the prefix of workflow ids. `workflows/scenarios/index.ts` loads each scenario's contract and
 * schema by file name, and `worker/workflow-index.ts` lists the workflows.
 */
export const catalogue = {
  'cluster-recovery': 'Recover a whole cluster: its control plane, nodes, data and applications',
  'volume-rebind': 'Restore a lost volume from a snapshot and bind it to the same PVC',
  'etcd-backup': 'Snapshot a healthy etcd member, test-restore the snapshot and upload it to S3',
  'etcd-restore': 'Repair etcd, or restore it from a snapshot on every control-plane host',
  'node-replacement': 'Replace dead nodes in waves, adding capacity first, or scale up',
  'zone-evacuation': 'Move workloads and volumes out of an impaired Availability Zone, or end that evacuation',
  'cluster-backup': 'Back up the cluster with Velero or Kasten K10, and report unprotected PVCs',
  'config-backup': 'Back up or restore RBAC, NetworkPolicies and kube-system, encrypted',
  'namespace-restore': 'Restore namespaces from a Velero or Kasten K10 backup, and verify each object',
  'cross-cluster-restore': 'Restore a backup into another cluster, with side effects disabled until promotion',
  'recovery-drill': 'Simulate the loss of a cluster in another one, measure RTO and RPO, and clean up',
  'consistency-check': 'Check the integrity of databases and services, optionally against a baseline',
  undo: 'Return to the volumes and objects that a recovery replaced',
  cleanup: 'Delete the old volumes and snapshots that finished recoveries have left',
} as const satisfies Readonly<Record<string, string>>;

export type Slug = keyof typeof catalogue;

export const slugs = Object.keys(catalogue) as [Slug, ...Slug[]];

/** The Temporal workflow type, which is also the function that `workflow.ts` exports: `volumeRebind`. */
export function workflowTypeOf(slug: Slug): string {
  return slug.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
