import { type CodeEntry, refusal } from '../code-entry.ts';

/** Codes with which the HTTP API rejects a request. */
export const serverCodes = {
  'caller-unknown': refusal(
    "Send a valid token as `authorization: Bearer ...`. The server's administrator issues tokens.",
  ),
  'role-too-low': refusal('Ask a user who has the named role, or ask an administrator to grant it to you.'),
  'route-unknown': refusal(
    '`/openapi.json` lists the routes. A workflow id is one path segment, so encode its slashes as %2F.',
  ),
  'form-foreign': refusal('Reload the page, log in if prompted, and submit the form again.'),
  'request-unreadable': refusal('Send the request as `/openapi.json` describes it for this route.'),
  'request-key-missing': refusal(
    'Send a unique `Idempotency-Key`, such as a UUID, and reuse it when you retry the request.',
  ),
  'request-key-reused': refusal('Use a new `Idempotency-Key` for each distinct request.'),
  'format-unavailable': refusal('Request one of the listed formats in the `accept` header.'),
  'plan-missing': refusal(
    'Retry after the recovery has finished its assessment. If it ended without a plan, its report says why.',
  ),
  'nothing-to-decide': refusal('The recovery is not waiting for this decision. Check its current state.'),
  'alert-rules-invalid': refusal('Correct the named fields under `alerts.rules` in the inventory.'),
  'alerts-unusable': refusal(
    'Correct the rule in the inventory, or add the missing label to the alert. The other alerts were accepted.',
  ),
  'alerts-truncated': refusal(
    'Set `alerts.alertmanager` in the inventory, so that the truncated alerts are fetched. The alerts that arrived were accepted.',
  ),
  'too-many-calls': refusal("Wait for the time in `retry-after`. Follow a recovery's event stream instead of polling."),
} as const satisfies Record<string, CodeEntry>;
