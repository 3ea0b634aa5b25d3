import { type CodeEntry, nothingToDo, permanent, refusal, transient } from '../code-entry.ts';

/** Codes that every scenario shares. */
export const coreCodes = {
  // Input and admission
  'invalid-input': refusal('Correct the named field and start again.'),
  'unknown-cluster': refusal('Name a cluster of the inventory; `rekindle config check` lists them.'),
  'cluster-healthy': nothingToDo('Every layer was looked at and nothing is lost; nothing was changed.'),
  'lease-unreadable': permanent('Run `rekindle doctor` for the cause. Fix it or terminate the lease, then retry.'),
  'scope-held': refusal('Wait for the named recovery to end, or cancel it, then start again.'),
  'checkpoint-unusable': refusal(
    'Start again on a worker with the codec keys and the release of the lost run. Otherwise put back by hand what it left (`rekindle runbook`), and discard the checkpoint.',
  ),
  'format-unsupported': refusal(
    'Run the release that wrote the data, or a later one, on all workers, agents, servers and CLIs (docs/formats.md).',
  ),
  'precondition-unmet': refusal('Correct the setting or resource that the message names, then run the command again.'),
  'nothing-to-check': refusal(
    'Name checks under `consistencyChecks` of the cluster in the inventory, or say by the annotation `rekindle.io/database` what a pod runs.',
  ),
  // Approval
  'approval-rejected': refusal('Talk to the person who rejected the plan; start again with a corrected input.'),
  'approval-timed-out': refusal('Start again and approve within the time that the plan names.'),
  'bucket-missing': refusal(
    'Create the named bucket, or correct it under `buckets` of the cluster in the inventory; `rekindle doctor` looks at each of them.',
  ),
  'notification-refused': permanent(
    'Correct the channel below `notifications` of the inventory, and restart the worker; tell people yourself until then.',
  ),
  // Failures of external systems
  'not-found': permanent('The object is gone; look at the report for its last known state.'),
  'object-too-large': permanent(
    'Somebody else wrote the named object, or it was damaged: look at it in the bucket, then name another.',
  ),
  'answer-too-large': permanent(
    'The cluster has more of it than one answer can hold: look with the tool that made it.',
  ),
  conflict: transient('Another writer changed the object at the same time; the step is repeated.'),
  'already-exists': permanent('An object of that name, made by somebody else, is there; look at it, then decide.'),
  'kubeconfig-unusable': permanent(
    'Correct the kubeconfig, then retry. Restart the worker only if you changed the inventory or KUBECONFIG.',
  ),
  throttled: transient('The service asked us to slow down; the step is repeated with a longer pause.'),
  unavailable: transient('The service did not answer; the step is repeated until it does.'),
  'attempt-unconfirmed': transient(
    'The step is retried. If it keeps failing, check the connection from the worker or agent to Temporal: a round trip must take less than 1 s.',
  ),
  'reply-lost': transient('The reply was lost after the call; the step looks for its own effect before it acts again.'),
  forbidden: permanent('Grant the permission that the message names, then decide `retry`.'),
  'admission-refused': permanent(
    'A policy, webhook or limit of the cluster refuses the object: satisfy it or make an exception, then decide `retry`.',
  ),
  unauthenticated: permanent('Renew the credentials of the worker, then decide `retry`.'),
  'aws-role-unknown': permanent(
    'Run this release, with the same inventory, on all workers, then decide `retry`. No AWS call was made.',
  ),
  'aws-account-mismatch': permanent(
    'Set `roleArn` of the cluster to a role in its AWS account, or give the worker credentials for that account. Restart the worker, then decide `retry`.',
  ),
  'rejected-by-api': permanent(
    'The service refused the request as invalid; read the cause, then decide `retry` or `abort`.',
  ),
  'quota-exceeded': permanent(
    'Raise the quota that the message names, or free what counts against it, then decide `retry`.',
  ),
  'no-capacity': transient('AWS has no capacity of this kind in the zone now; the step is repeated.'),
  'key-unusable': permanent(
    'Enable the KMS key that the message names and grant the worker its use, then decide `retry`.',
  ),
  'not-yet': transient('The awaited state was not reached in time; the wait is repeated.'),
  drifted: permanent('What the plan was made from changed before the step; decide `abort` and start again.'),
  'run-superseded': permanent(
    'Follow the recovery on the other Temporal, and stop the workers of this one. Nothing was undone here.',
  ),
  // Raised for etcd hosts and for Velero. Each failure carries the advice for its cause; this is the fallback.
  'restore-failed': permanent(
    'Fix the cause in the message (the agent log has details for an etcd host, the Velero log for a Velero restore), then decide `retry`.',
  ),
  'step-skipped': permanent('Do the step by hand, or start the recovery again.'),
  'claim-unproved': permanent('Check the named claim by hand; the evidence says what was seen.'),
  internal: permanent('A defect of Rekindle: keep the workflow id and report it.'),
} as const satisfies Record<string, CodeEntry>;
