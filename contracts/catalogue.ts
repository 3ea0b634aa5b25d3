/**
 * The catalogue of scenarios: one line each, in the order in which people read them. The name is the only one that a scenario has: its
 * folder below `workflows/`, its command, route and schedule, the beginning of its workflow ids, its folders of tests.
 *
 * Everything else is found in the scenario's folder by the names of its files: `workflows/scenarios/index.ts` loads contracts and schemas for
 * the command line, the API, schedules and admission; `worker/workflow-index.ts` lists the workflows for the worker.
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

/** The name of a scenario's workflow in Temporal, and of the function that its `workflow.ts` exports: `volumeRebind`. */
export function workflowTypeOf(slug: Slug): string {
  return slug.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
