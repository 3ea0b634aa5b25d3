import { type CodeEntry, permanent, refusal } from '../code-entry.ts';

/** Codes of payload encryption. */
export const codecCodes = {
  'codec-keys-unusable': permanent(
    'Fix the codec key file as the message describes, and check it with `rekindle doctor`.',
  ),
  'codec-key-missing': permanent('Add the named key to the codec key file of every worker, client and codec server.'),
  'codec-payload-damaged': permanent(
    'Check that every worker and client has the same key under that id, and the same release. Otherwise the stored payload is damaged: `rekindle doctor` names the affected runs.',
  ),
  'codec-payload-foreign': permanent(
    'The payload was written without the codec keys or for another workflow. Review who has write access to the Temporal namespace, then retry.',
  ),
  'artefact-forged': refusal(
    'The object failed its HMAC check. Review who has write access to the bucket, and use another artefact or an earlier version of this one.',
  ),
  'report-damaged': permanent(
    'The stored report cannot be parsed. Restore the previous version of the object in the bucket.',
  ),
  'artefact-changed': refusal(
    'The artefact was replaced after the plan was approved. Find out who replaced it, then re-run to plan from the current version.',
  ),
} as const satisfies Record<string, CodeEntry>;
