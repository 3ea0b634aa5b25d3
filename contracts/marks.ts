/**
 * Keys of the annotations, labels and AWS tags that recoveries write, so that retries, rollbacks and audits find their
 * changes.
 */
export const marks = {
  /** The id of the recovery that created or changed the resource. */
  recovery: 'rekindle.io/recovery',
  workflow: 'rekindle.io/workflow-id',
  /**
   * On a paused object: the holder and the previous state. Also the finalizer that keeps a stopped pod from being
   * replaced, and the key of the node affinity that keeps every pod off a PV.
   */
  hold: 'rekindle.io/hold',
  /** The finalizer that keeps the Node of a terminated instance until its volumes are detached. */
  detachVolumes: 'rekindle.io/detach-volumes',
  /** On a restored PV or PVC: where its data comes from, and which data earlier rollbacks gave up. */
  lineage: 'rekindle.io/lineage',
  /** On a restored PV or PVC: the recovery that has made it the PVC's volume for good. */
  committed: 'rekindle.io/committed-by',
  /** Label of a Released PV that a recovery has excluded from backups. */
  leftover: 'rekindle.io/leftover',
  /** On the PV of a database member that was removed: `<uid of its PVC>/<time>`. */
  memberRemoved: 'rekindle.io/member-removed',
  /** On a PV that an evacuation moved back: the node that its volume may still be attached to. */
  lastNode: 'rekindle.io/last-node',
  /** On an EBS volume or snapshot: the PV that it was created for. */
  persistentVolume: 'rekindle.io/pv',
  /** Set by users to `ignore` on an object or namespace whose state must not affect a recovery's result. */
  outcomeCheck: 'rekindle.io/outcome-check',
  /** Set by users to `not-needed` on a PVC or namespace that readiness must not report as unprotected. */
  backup: 'rekindle.io/backup',
  /** On a Schedule, ConfigMap or Backup: the name of the backup policy. */
  backupPolicy: 'rekindle.io/backup-policy',
} as const;

/** On every drill namespace, with the recovery id as its value. The drill's NetworkPolicies select namespaces by it. */
export const drillLabel = 'rekindle.io/drill';

/** With the value `true`, Velero skips the object. */
export const excludeFromBackupLabel = 'velero.io/exclude-from-backup';

/**
 * Readiness maps all critical namespaces of a backup to this unused one. The plan is then that of a cluster that has lost
 * them, and needs one list call per kind instead of one per kind and namespace.
 */
export const readinessNamespace = 'rekindle-readiness';
