import { type CodeEntry, nothingToDo, permanent, refusal, transient, withDecision } from '../code-entry.ts';

/** Codes that every scenario shares. */
export const coreCodes = {
  // Input and admission
  'invalid-input': refusal('Correct the named field and re-run.'),
  'unknown-cluster': refusal('Use a cluster from the inventory. `rekindle config check` lists them.'),
  'cluster-healthy': nothingToDo('Every layer is healthy. Nothing was changed.'),
  'lease-unreadable': permanent('Run `rekindle doctor` for the cause. Fix it or terminate the lease, then retry.'),
  'scope-held': refusal(
    'Another recovery is changing the same resources. Wait for it to finish or cancel it, then re-run.',
  ),
  'checkpoint-unusable': refusal(
    "Re-run on a worker with the lost run's codec keys and release. Otherwise revert its changes manually (`rekindle runbook`) and discard the checkpoint.",
  ),
  'format-unsupported': refusal(
    'Run the release that wrote the data, or a later one, on all workers, agents, servers and CLIs (docs/formats.md).',
  ),
  'precondition-unmet': refusal('Correct the setting or resource that the message names, then re-run.'),
  'nothing-to-check': refusal(
    "Add checks under the cluster's `consistencyChecks` in the inventory, or annotate the database pod with `rekindle.io/database`.",
  ),
  // Approval
  'approval-rejected': refusal('Ask the approver why the plan was rejected, then re-run with corrected input.'),
  'approval-timed-out': refusal('Re-run, and approve the plan before the approval timeout.'),
  'bucket-missing': refusal(
    "Create the named bucket, or correct the cluster's `buckets` in the inventory. `rekindle doctor` checks each bucket.",
  ),
  'notification-refused': permanent(
    'Correct the channel under `notifications` in the inventory. Until then, notify people manually.',
  ),
  // Failures of external systems
  'not-found': permanent('The object does not exist. The report shows its last known state.'),
  'object-too-large': permanent(
    'The S3 object exceeds its size limit, so it is damaged or was not written by Rekindle. Inspect it in the bucket, or choose another.',
  ),
  'answer-too-large': permanent(
    'The result is too large for one response. List the resources with the tool that created them.',
  ),
  conflict: transient('Another client changed the object at the same time. The step is retried.'),
  'already-exists': withDecision(
    permanent('An object with this name exists and was not created by this recovery. Inspect it'),
    '`retry` or `abort`',
  ),
  'kubeconfig-unusable': permanent(
    'Correct the kubeconfig, then retry. Restart the worker only if you changed KUBECONFIG.',
  ),
  throttled: transient('The service is throttling requests. The step is retried with a longer delay.'),
  unavailable: withDecision(
    transient('The service did not respond. The step is retried. If it keeps failing, restore access to the service'),
  ),
  'attempt-unconfirmed': transient(
    'The step is retried. If it keeps failing, check the connection from the worker or agent to Temporal: a round trip must take less than 1.5 s.',
  ),
  'reply-lost': transient('The response was lost. The step checks whether its change was applied before it retries.'),
  forbidden: withDecision(permanent('Grant the permission that the message names')),
  'admission-refused': withDecision(
    permanent('An admission policy, webhook or limit rejected the object. Satisfy it or add an exception'),
  ),
  unauthenticated: withDecision(
    permanent('Renew the credentials that Rekindle runs with. If they are in environment variables, also restart it'),
  ),
  'aws-role-unknown': permanent(
    'Run this release, with the same inventory, on all workers, then decide `retry`. No AWS call was made.',
  ),
  'aws-account-mismatch': withDecision(
    permanent(
      'Set `roleArn` of the cluster to a role in its AWS account, or give the worker credentials for that account. Restart the worker',
    ),
  ),
  'rejected-by-api': withDecision(
    permanent('The service rejected the request as invalid. Fix the cause in the message'),
    '`retry` or `abort`',
  ),
  'quota-exceeded': withDecision(permanent('Raise the quota that the message names, or free up resources')),
  'no-capacity': transient('AWS has insufficient capacity in this zone. The step is retried.'),
  'key-unusable': withDecision(permanent('Enable the named KMS key and allow the worker to use it')),
  'object-archived': withDecision(
    permanent(
      'The S3 object is in an archive storage class. Run `aws s3api restore-object --bucket BUCKET --key KEY --restore-request Days=7`, wait until it is restored',
    ),
  ),
  'not-yet': transient('The resource did not reach the expected state in time. The step keeps waiting.'),
  drifted: permanent('The resource changed after the plan was created. Decide `abort` and re-run.'),
  'run-superseded': permanent(
    'A run on another Temporal has taken over. Follow it there, and stop the workers of this Temporal. Nothing was rolled back here.',
  ),
  // Raised for etcd hosts and for Velero. Each failure carries the advice for its cause; this is the fallback.
  'restore-failed': withDecision(
    permanent(
      'Fix the cause in the message (the agent log has details for an etcd host, the Velero log for a Velero restore)',
    ),
  ),
  'step-skipped': permanent('Perform the step manually, or re-run the recovery.'),
  'claim-unproved': permanent(
    'A verification check failed or was inconclusive. Read its evidence in the report, and verify the resource manually.',
  ),
  internal: permanent('This is a bug in Rekindle. Report it with the workflow id.'),
} as const satisfies Record<string, CodeEntry>;
