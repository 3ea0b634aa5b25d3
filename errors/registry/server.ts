import { type CodeEntry, refusal } from '../code-entry.ts';

/** Codes with which the HTTP API rejects a request. */
export const serverCodes = {
  'caller-unknown': refusal(
    'Send a token that the server knows, as `authorization: Bearer ...`; whoever runs the server hands them out.',
  ),
  'role-too-low': refusal('Ask somebody who has the named role, or have yours changed.'),
  'route-unknown': refusal(
    '`/openapi.json` lists the routes; a workflow id is one part of the path, so its slashes are written %2F.',
  ),
  'form-foreign': refusal('Open the page again and repeat it there; log in first if you are asked to.'),
  'request-unreadable': refusal('Send what `/openapi.json` describes for this route.'),
  'request-key-missing': refusal(
    'Send `Idempotency-Key` with a value of your own, such as a UUID, and the same one when you repeat the call.',
  ),
  'request-key-reused': refusal('Use a new `Idempotency-Key` for another request.'),
  'format-unavailable': refusal('Ask for one of the named formats in `accept`.'),
  'plan-missing': refusal(
    'Ask again once the recovery has looked at the cluster; its report says why, if it ended before.',
  ),
  'nothing-to-decide': refusal('Look at the recovery: it may have gone on, or wait for something else.'),
  'alert-rules-invalid': refusal('Correct the named fields below `alerts.rules` of the inventory.'),
  'alerts-unusable': refusal(
    'Correct the rule in the inventory, or give the alert the missing label where it is made; the other alerts were taken.',
  ),
  'alerts-truncated': refusal(
    'Set `max_alerts: 0` at the receiver, or name Alertmanager in `alerts.alertmanager` of the inventory; the alerts that came were taken.',
  ),
  'too-many-calls': refusal(
    'Wait as long as `retry-after` says; follow a recovery by its events instead of asking again and again.',
  ),
} as const satisfies Record<string, CodeEntry>;
