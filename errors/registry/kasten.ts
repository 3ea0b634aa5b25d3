import { type CodeEntry, permanent, refusal } from '../code-entry.ts';

/** Codes of backups and restores by Kasten K10. */
export const kastenCodes = {
  'kasten-not-installed': refusal('Install K10 and recover its catalog, or restore from Velero with `tool: velero`.', {
    tool: 'velero',
  }),
  'kasten-down': refusal(
    'Nothing was changed. Fix K10 (check `kubectl get apiservices` and the pods in its namespace), then re-run.',
    { tool: 'velero' },
  ),
  'kasten-not-allowed': refusal(
    'Grant the worker the permissions in deploy/rbac/namespace-restore-kasten.yaml, then re-run.',
  ),
  'kasten-profile-unusable': refusal(
    'Create or fix the location profile so that K10 validates it, or set `profile` to another one for the same export.',
  ),
  'kasten-policy-unusable': refusal('Create or fix the policy in K10, or correct `policies.kasten` in the inventory.'),
  'option-not-supported': refusal(
    'Nothing was changed. Omit the named option, or use the backup tool that supports it.',
  ),
  'kasten-claim-exists': permanent(
    'The PVC already exists. If a failed action or a controller created it, stop its workload, delete it and decide `retry`. If you need its data, decide `abort`.',
  ),
  'kasten-restore-stalled': permanent(
    'Check the action in the K10 dashboard. `retry` resumes waiting for the same action.',
  ),
  'kasten-restore-failed': permanent(
    'Fix the cause that K10 reports, delete the PVCs that the action left, then decide `retry`. A new action restores the missing objects.',
  ),
} as const satisfies Record<string, CodeEntry>;
