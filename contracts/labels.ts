/** Every `rekindle.io/` key that Rekindle writes to or reads from a cluster or AWS. A test compares this list with the source. */
export const labelDefinitions: Readonly<Record<string, readonly [usedOn: string, meaning: string]>> = {
  'rekindle.io/outcome-check': [
    'Annotation that you set on an object or namespace',
    '`ignore` excludes it from the outcome check.',
  ],
  'rekindle.io/backup': [
    'Annotation that you set on a PVC or namespace',
    '`not-needed` keeps readiness from reporting it as unprotected.',
  ],
  'rekindle.io/hold-allowed': [
    'Annotation that you set on a workload, or on a pod that an operator owns directly',
    '`true` confirms that its operator is paused, so Rekindle may stop it.',
  ],
  'rekindle.io/database': [
    'Annotation that you set on a pod',
    'The database that it runs, if the image does not show it.',
  ],
  'rekindle.io/self-replicating': [
    'Annotation that you set on a pod or PVC',
    '`true` or `false`: whether the workload replicates its own data. Overrides the detection.',
  ],
  'rekindle.io/recovery': ['Annotation, label or AWS tag', 'ID of the recovery that created or changed the resource.'],
  'rekindle.io/workflow-id': ['Annotation or AWS tag', 'Workflow ID of that recovery.'],
  'rekindle.io/restore-test': ['Label of a scratch namespace and its pods', 'They belong to a restore test.'],
  'rekindle.io/expires-at': ['Annotation of a scratch namespace', 'From then on, any restore test may delete it.'],
  'rekindle.io/changed-by': ['Annotation', 'The restore that updated an existing object.'],
  'rekindle.io/hold': [
    'Annotation of a paused workload or controller, finalizer of a stopped pod, node affinity of a PV that is about to move',
    'The recovery that paused it, and its previous state.',
  ],
  'rekindle.io/webhook-hold': [
    'Annotation of a webhook configuration',
    'The restore that bypasses it, and its previous failure policies.',
  ],
  'rekindle.io/lineage': [
    'Annotation of a PV or PVC',
    'Where its data came from, and which data earlier rollbacks abandoned.',
  ],
  'rekindle.io/leftover': ['Label of a Released PV', 'A recovery replaced its volume, and excluded it from backups.'],
  'rekindle.io/member-removed': ['Annotation of a PV', 'Its database member was replaced, so its data is outdated.'],
  'rekindle.io/last-node': [
    'Annotation of a PV that an evacuation moved back',
    'The node that its volume may still be attached to.',
  ],
  'rekindle.io/early': ['Tag of an EBS snapshot', 'It was taken before the pods were stopped for a move.'],
  'rekindle.io/former-reclaim-policy': ['Annotation of a new PV', 'Reclaim policy of the PV that it replaced.'],
  'rekindle.io/put-in-place-by': ['Annotation of a new PV', 'The recovery that swapped it in.'],
  'rekindle.io/committed-by': ['Annotation of a new PV, or of its PVC', 'The recovery that will no longer revert it.'],
  'rekindle.io/rebound-by': ['Annotation of a PVC', 'The recovery that replaced its PV.'],
  'rekindle.io/reserved-by': ['Annotation of a retained PV', 'The restore that reserved it for its PVC.'],
  'rekindle.io/pv': ['Tag of an EBS volume or snapshot', 'The PV that it was created for.'],
  'rekindle.io/attempt': ['Tag of an EBS volume', 'The attempt that created it.'],
  'rekindle.io/abandoned/': [
    'Tag prefix of an EBS volume, followed by a volume ID or `earlier-N`',
    'Data of earlier volumes that a recovery abandoned.',
  ],
  'rekindle.io/copy': ['Tag of an EBS snapshot', 'A temporary copy that Rekindle may delete.'],
  'rekindle.io/shared/': [
    'Tag prefix of an EBS snapshot, followed by a recovery ID',
    'The account that the recovery shared it with.',
  ],
  'rekindle.io/fenced-by': [
    'Annotation of a node, tag of an instance',
    'The recovery that tainted the node or stopped the instance.',
  ],
  'rekindle.io/cordoned-by': ['Annotation of a node', 'The recovery that cordoned it.'],
  'rekindle.io/detach-volumes': [
    'Finalizer of a node',
    'Keeps the Node of a terminated instance until its volumes are detached.',
  ],
  'rekindle.io/zone-evacuated': [
    'Taint of a node',
    'Its zone is evacuated. The value `cordoned` means that the evacuation also cordoned the node.',
  ],
  'rekindle.io/evacuated-by': ['Annotation of a node', 'The recovery that evacuated its zone.'],
  'rekindle.io/former': ['Tag of an Auto Scaling group', 'Its settings before node-replacement changed them.'],
  'rekindle.io/disruption-paused-by': ['Annotation of a Karpenter NodePool', 'The recovery that paused consolidation.'],
  'rekindle.io/neutralised': [
    'Annotation of an object restored into another cluster',
    'The patch that re-enables it. Also the controller name of the placeholder IngressClass.',
  ],
  'rekindle.io/neutralised-from': ['Annotation of a neutralised object', 'The cluster whose backup it came from.'],
  'rekindle.io/held-back-from': ['Label of a ConfigMap', 'The source cluster of the held-back objects that it lists.'],
  'rekindle.io/shared-with': [
    'Annotation of a BackupStorageLocation',
    'Another recovery uses it, so a drill must not delete it.',
  ],
  'rekindle.io/excluded': [
    'Label set by a Velero resource modifier',
    'Its invalid value makes the API server reject an object that the plan excludes.',
  ],
  'rekindle.io/backup-policy': [
    'Label of a Schedule, Backup or ConfigMap, tag of an off-site EBS snapshot',
    'The backup policy in the inventory.',
  ],
  'rekindle.io/offsite-cluster': [
    'Tag of an off-site EBS snapshot',
    'The source cluster. Rekindle may lock and expire the snapshot.',
  ],
  'rekindle.io/offsite-backup': ['Tag of an off-site EBS snapshot', 'The Velero backup.'],
  'rekindle.io/offsite-destination': ['Tag of an off-site EBS snapshot', 'The destination that it was copied for.'],
  'rekindle.io/copied-by': ['Tag of an off-site EBS snapshot', 'The run that started the copy.'],
  'rekindle.io/source-snapshot': ['Tag of an off-site EBS snapshot', 'The snapshot that Velero’s files name.'],
  'rekindle.io/source-pvc': ['Tag of an off-site EBS snapshot', 'The PVC, as `namespace/name`.'],
  'rekindle.io/taken-at': ['Tag of an off-site EBS snapshot', 'The original time of the data.'],
  'rekindle.io/kept-by': ['Annotation of a Backup', 'The run that postponed its expiry.'],
  'rekindle.io/kept-expiry': [
    'Annotation of a Backup',
    'Its own expiry and the one that the follow-up has set, while it is a last good backup.',
  ],
  'rekindle.io/drill': ['Label of a namespace', 'The drill that created it.'],
  'rekindle.io/canary': ['Label of a temporary ConfigMap', 'Tests writes and watches after an etcd restore.'],
  'rekindle.io/kubelet-probe': ['Label of a temporary pod', 'Tests a kubelet after an etcd restore.'],
};
