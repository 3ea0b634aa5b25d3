import { type CodeEntry, nothingToDo, permanent, refusal, transient, withDecision } from '../code-entry.ts';

/** Codes of lost volumes, PVCs and snapshots. */
export const volumeCodes = {
  // Input
  'namespace-unknown': refusal('Use an existing namespace. `kubectl get namespaces` lists them.'),
  'claim-unknown': refusal(
    'Use the name of a PVC that exists, that a workload refers to, or that snapshots are tagged with.',
  ),
  'claim-never-bound': refusal(
    'The PVC was never bound. If it was deleted and recreated, re-run with `volumeId`, or with `force` and `snapshotId`.',
  ),
  'claim-names-foreign-volume': refusal(
    'The PV belongs to another PVC. Save the manifest of this PVC, delete it, and recreate it without `spec.volumeName`.',
  ),
  // Confirming the loss
  'nothing-to-clean-up': nothingToDo('Nothing can be deleted now. The notes say why anything is kept.'),
  'volume-not-lost': nothingToDo(
    'The volume is not lost, so nothing was changed. If its data is lost anyway, re-run with `force`.',
  ),
  'option-needs-force': refusal(
    'The volume is not lost. Re-run with `force` to replace it, or without the named options.',
  ),
  'claim-perhaps-emptied': refusal(
    'The PVC may have been recreated empty. If its data is missing, re-run with `force` and the named `volumeId` or `snapshotId`. Otherwise no action is needed.',
  ),
  'workload-still-held': refusal(
    'Wait for the recovery that paused the workload to end, then restore the workload as the message describes.',
  ),
  'volume-impaired': refusal(
    'Enable I/O with `aws ec2 enable-volume-io` and check the data, or re-run with `force` to restore a snapshot and keep the old volume.',
    { force: true },
  ),
  'volume-state-unknown': refusal('Check the volume manually. If it is lost, re-run with `force`.', { force: true }),
  'driver-unsupported': refusal("Recover the volume with its storage driver's own tools."),
  // Choosing the volume
  'volume-ambiguous': refusal('Several EBS volumes match. Inspect them and re-run with the correct one as `volumeId`.'),
  'volume-unknown': refusal("Specify an EBS volume that exists in the cluster's region and account.", {
    volumeId: undefined,
  }),
  'volume-shared': refusal(
    'Find out what else uses the volume. To restore a snapshot and leave the volume unchanged, re-run with `force`.',
    { force: true, volumeId: undefined },
  ),
  // Choosing the snapshot
  'no-snapshot': refusal('Specify a snapshot with `snapshotId`, or restore from a backup with namespace-restore.'),
  'as-of-too-early': refusal('Re-run with an `asOf` at or after the oldest restore point.'),
  'snapshot-unknown': refusal("Specify a snapshot that exists in the cluster's region and account.", {
    snapshotId: undefined,
  }),
  'snapshot-ambiguous': refusal(
    'Several snapshots match. Inspect them and re-run with the correct one as `snapshotId`.',
  ),
  'snapshot-foreign-account': refusal(
    'Add the account to `snapshotCopies.accounts` in the inventory, or copy the snapshot and specify the copy.',
    { snapshotId: undefined },
  ),
  'snapshot-foreign-cluster': refusal(
    'The snapshot is tagged for another cluster. To use it anyway, specify it with `snapshotId`.',
  ),
  'snapshot-not-completed': refusal('Wait for the snapshot to complete, or choose another with `snapshotId`.', {
    snapshotId: undefined,
  }),
  'snapshot-archived': refusal('Restore the snapshot from the archive tier, which takes hours, or choose another.', {
    snapshotId: undefined,
  }),
  // Zone and workload
  'no-schedulable-zone': refusal('Add capacity for the pods in one zone, or specify the `zone` to use.'),
  'workload-not-quiescable': refusal('Stop the named workload manually so that no pod uses the PVC, then re-run.'),
  'peers-unavailable': refusal(
    'Get a member whose volume exists running, then re-run. To give up its data instead, re-run with `force` and `asOf`, `snapshotId` or `backup`.',
  ),
  'operator-failed': permanent(
    'Read the logs of the named Job. Fix the cause and delete the Job, then decide `retry`. A recovery from a WAL archive also fails if the archive ends before `asOf`.',
  ),
  'definition-unknown': refusal('Create the PVC and its PV manually, or restore them from a backup.'),
  'workload-not-quiet': transient('The PVC is still in use. The step keeps waiting.'),
  'hold-reverted': withDecision(
    permanent('Pause the controller that the message names'),
    '`retry`: the pause and the scale-down are repeated',
  ),
  'workload-not-ready': transient('The workload is not ready yet. The step keeps waiting.'),
  'volume-creation-failed': withDecision(
    permanent('EC2 failed to create the volume, often because of its KMS key. Fix the cause'),
  ),
  'snapshot-fetch-failed': withDecision(
    permanent(
      'EC2 failed to copy or restore the snapshot, often because its KMS key is not shared with this account. Fix the cause',
    ),
  ),
  'copy-not-restorable': refusal(
    'No PVC or workload was changed. Fix the named cause, or re-run with another `backup` from `velero backup get` or the K10 dashboard.',
    { backup: undefined },
  ),
  'staging-stalled': permanent('Check the pod and the PVC in the named namespace. `retry` resumes waiting.'),
  'snapshot-import-failed': withDecision(permanent('Fix the error that the snapshot controller reports')),
  'hold-record-damaged': withDecision(
    permanent('Restore the replicas and policies from the annotation manually, remove the annotation'),
  ),
  'volume-object-guarded': withDecision(
    permanent('Find the controller that set the named finalizer on the PV, remove the finalizer manually'),
  ),
  // Creating the volume
  'client-token-burned': permanent(
    'An earlier CreateVolume call with this client token failed. The recovery continues with a new token.',
  ),
  'snapshot-unusable': permanent('Re-run with another `snapshotId`.'),
  'zone-unusable': permanent('Re-run with another `zone`.'),
  'volume-duplicated': withDecision(permanent('Keep one of the named EBS volumes, delete the others manually')),
  'volume-not-ours': permanent(
    'The EBS volume is not tagged for this recovery and was not changed. Find out who created it.',
  ),
  'volume-attached': transient('The volume is still attached. The step is retried until it is detached.'),
  // Saved definitions
  'saved-outside-bucket': permanent(
    'Copy what you need before Temporal deletes the history, and check the bucket with `rekindle doctor`.',
  ),
  'secret-refused': permanent(
    'This is a bug in Rekindle: a Secret was about to be stored. Report it with the workflow id.',
  ),
  'definitions-damaged': permanent(
    'The stored definitions do not match their digest. Restore an earlier version of the S3 object.',
  ),
} as const satisfies Record<string, CodeEntry>;
