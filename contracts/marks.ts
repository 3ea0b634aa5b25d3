/**
 * What recoveries write on objects of a cluster and on resources of AWS, so that a repeat, an undo and an audit find it: annotations, labels and
 * tags of the same names.
 */
export const marks = {
  /** The id of the recovery that made or changed it. */
  recovery: 'rekindle.io/recovery',
  workflow: 'rekindle.io/workflow-id',
  /** On a held object: who holds it and how it was before. Also the finalizer that keeps a stopped pod from being replaced. */
  hold: 'rekindle.io/hold',
  /** On a restored PV or PVC: where its data comes from, and which data earlier rollbacks gave up. */
  lineage: 'rekindle.io/lineage',
  /** On a volume or snapshot: the PersistentVolume that it was made for. */
  persistentVolume: 'rekindle.io/pv',
  /** Set by users to `ignore` on an object or namespace whose state must not affect a recovery's result. */
  outcomeCheck: 'rekindle.io/outcome-check',
  /** On a Schedule, ConfigMap or Backup: the policy of the inventory. */
  backupPolicy: 'rekindle.io/backup-policy',
} as const;

/** On every namespace of a drill, with the recovery's id: the policies of the drill know each other's namespaces by it. */
export const drillLabel = 'rekindle.io/drill';
