import { type CodeEntry, nothingToDo, permanent, refusal, transient } from '../code-entry.ts';

/** Codes of lost volumes, PVCs and snapshots. */
export const volumeCodes = {
  // Input
  'namespace-unknown': refusal('Name a namespace of the cluster; `kubectl get namespaces` lists them.'),
  'claim-unknown': refusal('Name a claim that is there, that a workload asks for, or whose snapshots carry its name.'),
  'claim-never-bound': refusal(
    'The claim never had a volume. If it was deleted and created again, start again with `volumeId`, or `force` and `snapshotId`.',
  ),
  'claim-names-foreign-volume': refusal(
    'Save the claim, delete it and create it again without `spec.volumeName`; its volume is that of another claim.',
  ),
  // Confirming the loss
  'volume-not-lost': nothingToDo(
    'Nothing was changed. If the data on it is lost all the same, start again with `force`.',
  ),
  'option-needs-force': refusal(
    'The volume is not lost. Start again with `force` to replace it, or without the named options.',
  ),
  'claim-perhaps-emptied': refusal(
    'Look into the volume. If the data is missing there, start again with `force` and the named `volumeId` or `snapshotId`; if it is there, all is well.',
  ),
  'workload-still-held': refusal(
    'Put the named workload back as the message says, once the recovery that held it is over.',
  ),
  'volume-impaired': refusal(
    'Enable I/O with `aws ec2 enable-volume-io` and check the data, or start again with `force` to restore a snapshot and keep the old volume.',
  ),
  'volume-state-unknown': refusal('Look at the volume by hand. If it is lost, start again with `force`.'),
  'driver-unsupported': refusal('Recover the volume with the means of its own driver.'),
  // Choosing the volume
  'volume-ambiguous': refusal('Look at the named volumes and start again with the right one as `volumeId`.'),
  'volume-unknown': refusal('Name a volume that exists in the region and account of the cluster.'),
  'volume-shared': refusal(
    'Find out who uses the volume. To restore a snapshot and leave the volume as it is, start again with `force`.',
  ),
  // Choosing the snapshot
  'no-snapshot': refusal('Name a snapshot with `snapshotId`, or restore from a backup with namespace-restore.'),
  'snapshot-unknown': refusal('Name a snapshot that is there in the region and account of the cluster.'),
  'snapshot-ambiguous': refusal('Look at the named snapshots and start again with the right one as `snapshotId`.'),
  'snapshot-foreign-account': refusal(
    'Add the account to `snapshotCopies.accounts` of the inventory, or copy the snapshot yourself and name the copy.',
  ),
  'snapshot-foreign-cluster': refusal('If it is the right one all the same, name it with `snapshotId`.'),
  'snapshot-not-completed': refusal('Wait until the snapshot is completed, or name another with `snapshotId`.'),
  'snapshot-archived': refusal('Restore the snapshot from the archive tier, which takes hours, or name another.'),
  // Zone and workload
  'no-schedulable-zone': refusal('Make room for the pods in a zone, or name the `zone` that is to be used.'),
  'workload-not-quiescable': refusal(
    'Stop the named workload by hand so that nothing uses the claim, then start again.',
  ),
  'definition-unknown': refusal('Create the claim and its PersistentVolume by hand, or restore them from a backup.'),
  'workload-not-quiet': transient('Something still uses the claim; the wait is repeated until it is gone.'),
  'hold-reverted': permanent(
    'Pause the controller that the message names, then decide `retry`: the pause and the scale-down are repeated.',
  ),
  'workload-not-ready': transient('The workload is not ready yet; the wait is repeated.'),
  'volume-creation-failed': permanent(
    'Read why EC2 gave the volume up (often its KMS key), fix it, then decide `retry`.',
  ),
  'snapshot-fetch-failed': permanent(
    'Read why EC2 gave up (often a KMS key that is not shared with this account), fix it, then decide `retry`.',
  ),
  'copy-not-restorable': refusal(
    'No claim or workload was touched. Fix the named cause, or start again with another `backup` from `velero backup get` or the K10 dashboard.',
  ),
  'staging-stalled': permanent('Look at the pod and the claim in the named namespace; `retry` resumes the wait.'),
  'snapshot-import-failed': permanent('Read what the snapshot controller says, fix it, then decide `retry`.'),
  'hold-record-damaged': permanent(
    'Read the annotation by hand, put replicas and policies back as it says, take it off, then decide `retry`.',
  ),
  'volume-object-guarded': permanent(
    'Find out who guards the PersistentVolume, take the named finalizer off by hand, then decide `retry`.',
  ),
  // Creating the volume
  'client-token-burned': permanent('An earlier creation under this token failed; the recovery takes the next attempt.'),
  'snapshot-unusable': permanent('Choose another snapshot: start again with `snapshotId`.'),
  'zone-unusable': permanent('Choose another zone: start again with `zone`.'),
  'volume-duplicated': permanent('Keep one of the named volumes, delete the others by hand, then decide `retry`.'),
  'volume-not-ours': permanent('The volume carries no tag of this recovery and was not touched; look at who made it.'),
  'volume-attached': transient('The volume is still attached; the step is repeated until it is detached.'),
  // Saved definitions
  'saved-outside-bucket': permanent(
    'Copy what you need before Temporal deletes the history, and check the bucket with `rekindle doctor`.',
  ),
  'secret-refused': permanent(
    'A defect of Rekindle: a Secret was about to be stored; keep the workflow id and report it.',
  ),
  'definitions-damaged': permanent(
    'The stored definitions differ from their digest; take an earlier version of the S3 object.',
  ),
} as const satisfies Record<string, CodeEntry>;
