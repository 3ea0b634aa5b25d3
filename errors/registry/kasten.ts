import { type CodeEntry, permanent, refusal } from '../code-entry.ts';

/** Codes of backups and restores by Kasten K10. */
export const kastenCodes = {
  'kasten-not-installed': refusal('Install K10 and recover its catalogue, or restore from Velero with `tool: velero`.'),
  'kasten-down': refusal(
    'Bring K10 back (`kubectl get apiservices`, the pods of its namespace), then start again; nothing was changed.',
  ),
  'kasten-not-allowed': refusal(
    'Give the worker the rights of deploy/rbac/namespace-restore-kasten.yaml, then start again.',
  ),
  'kasten-profile-unusable': refusal(
    'Create or repair the location profile until K10 validates it, or name one that reaches the same export with `profile`.',
  ),
  'kasten-policy-unusable': refusal(
    'Create or repair the policy in K10, or correct `policies.kasten` of the inventory.',
  ),
  'option-not-supported': refusal(
    'Leave out the named option, or restore with the tool that has it; nothing was changed.',
  ),
  'kasten-claim-exists': permanent(
    'If a failed action or a controller made the claim, stop its workload, delete it and decide `retry`; if its data is needed, decide `abort`.',
  ),
  'kasten-restore-stalled': permanent(
    'Look at the action in K10’s dashboard; a retry resumes the wait on the same action.',
  ),
  'kasten-restore-failed': permanent(
    'Fix the cause that K10 names, delete the claims that the action left, then retry: a new action restores what is still missing.',
  ),
} as const satisfies Record<string, CodeEntry>;
