/** Types, names and pure rules that workflows, activities and clients share. Nothing here performs I/O. */

/**
 * The scenarios in display order. The slug is also the folder below `workflows/scenarios/`, the command, route and
 * schedule name, and the prefix of workflow ids. `workflows/scenarios/index.ts` loads each scenario's contract and
 * schema by file name, and `worker/workflow-index.ts` lists the workflows.
 */
export const catalogue = {
  'cluster-recovery': 'Bring a whole cluster back from the ground up, each layer proved before the next',
  'volume-rebind': 'Bring a lost volume back from its best snapshot, under the same claim',
  'etcd-backup': 'Save etcd: a snapshot of a healthy member, tried by a restore, on S3',
  'etcd-restore': 'Bring etcd back from a snapshot on every control-plane host',
  'node-replacement': 'Replace dead nodes in waves, capacity first, or add nodes',
  'cluster-backup': 'Back the cluster up with Velero by a policy, and say what is not protected',
  'config-backup': 'Save RBAC, network policies and kube-system, encrypted; or bring them back',
  'namespace-restore': 'Bring objects back from a backup of Velero or K10, judged one by one',
  'cross-cluster-restore': 'Restore a backup of one cluster into another, held back until promoted',
  'recovery-drill': 'Rehearse the loss of a cluster in another one, measure it, and take everything away again',
  'consistency-check': 'Ask databases, pages and commands whether the data is whole, against a baseline if you like',
} as const satisfies Readonly<Record<string, string>>;

export type Slug = keyof typeof catalogue;

export const slugs = Object.keys(catalogue) as [Slug, ...Slug[]];

/** The Temporal workflow type, which is also the function that `workflow.ts` exports: `volumeRebind`. */
export function workflowTypeOf(slug: Slug): string {
  return slug.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
