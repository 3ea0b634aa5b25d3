import { type CodeEntry, nothingToDo, permanent, refusal, transient, withDecision } from '../code-entry.ts';

/** Codes of etcd members, snapshots and control-plane hosts. */
export const etcdCodes = {
  // Assessment
  'etcd-out-of-reach': refusal(
    'EKS does not expose etcd. Re-run with `fallback: velero` to restore the critical namespaces from a Velero backup.',
  ),
  'no-critical-namespaces': refusal(
    "List the namespaces to restore first under the cluster's `criticalNamespaces` in the inventory.",
  ),
  'bucket-without-kms': withDecision(
    permanent(
      'An etcd snapshot contains every Secret. Enable KMS encryption on the bucket (`aws s3api put-bucket-encryption`), or accept its current encryption with ' +
        "`buckets.etcdEncryption: store` in the host's inventory",
    ),
  ),
  'child-not-recovered': withDecision(permanent('A child recovery did not succeed. Fix the problems in its report')),
  'etcd-healthy': nothingToDo(
    'etcd is healthy, so nothing was changed. To restore an earlier state anyway, re-run with `force` and `snapshot`.',
  ),
  'etcd-unclear': refusal(
    'Nothing was changed. Some etcd queries failed: find the cause with `etcdctl member list` and `etcdctl alarm list`, then re-run.',
  ),
  'etcd-disk-slow': refusal(
    'Nothing was changed: the data is intact, and a restore does not fix a slow disk. Move the leader off the named hosts (`etcdctl ' +
      'move-leader`), check what else writes to their disks, add IOPS or a separate volume, or replace the host. `force` restores anyway.',
  ),
  'etcd-leaderless': refusal(
    'Nothing was changed: the data is intact and newer than any snapshot. Find out why no leader is elected: check connectivity on ' +
      'the peer ports (security groups), the peer certificates, the clocks and the load. `force` restores anyway.',
  ),
  'etcd-alarm': refusal(
    'Nothing was changed: a restore does not fix the cause. For NOSPACE, compact, run `etcdctl defrag` on each member, then `etcdctl ' +
      'alarm disarm`. For CORRUPT with no member named, the data is consistent now: find the cause, then disarm it. `force` restores anyway.',
  ),
  'certificates-invalid': refusal(
    'Nothing was changed: the data may be intact, but no client can connect with these certificates. Renew them on the named hosts ' +
      '(`kubeadm certs renew all`), restart etcd and the API server there, then re-run.',
  ),
  'etcd-two-clusters': refusal(
    'Stop etcd on the hosts of the old etcd cluster (move its static pod manifest away), then re-run. Their data is moved aside and they rejoin.',
  ),
  'host-unreachable': refusal(
    'Nothing was changed. Restart the agent on the named host, or confirm that the host is off and remove it from the inventory.',
  ),
  'hosts-missing': refusal(
    'List every control-plane host in the inventory, run an agent on each, then re-run. Remove a member that no longer exists with `etcdctl member ' +
      'remove`, or, if no member responds, from `--initial-cluster` in the manifests.',
  ),
  'host-not-ready': refusal('Nothing was changed. Fix the named problem on the host, then re-run.'),
  // Snapshots
  'no-etcd-snapshot': refusal('Specify a snapshot with `snapshot`. The `etcd-backup` scenario creates them.'),
  'snapshot-elsewhere': refusal(
    "Copy the snapshot and its record (`<key>.json`) into the cluster's etcd bucket, under the `key` in the record, then specify the copy.",
  ),
  'snapshot-tampered': refusal(
    'The snapshot was modified after the backup. Restore an earlier version of the S3 object, or choose another with `snapshot`.',
  ),
  'snapshot-broken': refusal('The snapshot cannot be restored. Choose another with `snapshot`.'),
  'snapshot-version-skew': refusal(
    'Run the named etcd version on the hosts (the image in the manifest), or choose another snapshot.',
  ),
  'encryption-key-missing': refusal(
    'Add the named key to the EncryptionConfiguration on every host. Without it, the restored Secrets cannot be decrypted.',
  ),
  'snapshot-would-be-worse': refusal(
    "The cluster's revision is lower than that of its newest snapshot. Find out why before the next backup. `force` takes the snapshot anyway.",
  ),
  'no-healthy-member': refusal('No etcd member is healthy enough for a snapshot. Check etcd, or run etcd-restore.'),
  // Steps on the hosts
  'static-pod-running': transient(
    'Check the kubelet on the named host (`journalctl -u kubelet`), or stop the container with `crictl stop`. Then decide `retry`.',
  ),
  'static-pod-not-started': transient(
    'On the named host, read `crictl logs` of the container and `journalctl -u kubelet`, and fix the cause. Then decide `retry`, which also clears the crash back-off.',
  ),
  'not-proved-stopped': withDecision(
    permanent('etcd may still be running, so its data was not changed. Find out why it did not stop'),
  ),
  'etcd-not-healthy': withDecision(transient('Check the named member (`etcdctl endpoint status`, `crictl logs`)')),
  // Retryable, because one check may coincide with an election or a busy member. An operator is asked only if it
  // persists.
  'quorum-at-risk': withDecision(
    transient(
      'Removing the member would risk quorum, so nothing was removed. The step is retried. If it keeps failing, recover another member first',
    ),
  ),
  'learner-not-in-sync': withDecision(
    transient('The new member has not caught up with the leader. Check its log and its peer port'),
    '`retry` to wait again',
  ),
  'other-etcd-alarm': withDecision(permanent('Resolve the named alarm and clear it with `etcdctl alarm disarm`')),
  'fenced-host-runs': permanent(
    'An instance that was off at planning time is running again, and the plan does not cover stopping it. Decide `abort`, then ' +
      're-run to plan from the current state.',
  ),
  'etcd-changed': permanent(
    'etcd changed after the plan was created, and nothing was stopped. Decide `abort` to roll back the preparation, then re-run ' +
      'to plan from the current state. `retry` checks again.',
  ),
  'not-fenced': withDecision(
    transient('EC2 does not report the instance as stopped. Check it in EC2'),
    '`retry` to wait again',
  ),
  'host-files-unreadable': withDecision(permanent('Check that the named file on the host is readable')),
} as const satisfies Record<string, CodeEntry>;
