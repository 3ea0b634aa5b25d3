import { z } from 'zod';
import { readPrivateFile } from '../../config/files/private-file.ts';
import type { Alertmanager } from '../../config/schema.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { readBounded } from '../../lib/streams.ts';
import { type IgnoreReason, normalizeTimestamp, type Signal } from './signal.ts';

const alertSchema = z.looseObject({
  status: z.enum(['firing', 'resolved']),
  labels: z.record(z.string(), z.string()),
  annotations: z.unknown().optional(),
  startsAt: z.iso.datetime({ offset: true }),
  fingerprint: z.string().regex(/^[0-9a-f]{1,64}$/, 'a hexadecimal alert fingerprint'),
});

/**
 * The webhook payload of Alertmanager (version 4) and Grafana (version 1). Unknown fields are accepted. A custom
 * `payload` is rejected because it lacks the required fields.
 */
export const notificationSchema = z.looseObject({
  version: z.enum(['4', '1']).describe('Alertmanager sends 4, Grafana 1. Do not set a custom payload.'),
  truncatedAlerts: z
    .int()
    .min(0)
    .default(0)
    .describe('Number of alerts omitted because of the receiver’s `max_alerts`.'),
  receiver: z.string().describe('May be empty in a Grafana test notification.'),
  groupLabels: z.record(z.string(), z.string()).default({}),
  alerts: z.array(alertSchema).max(10_000, 'at most 10000 alerts'),
});

export type Notification = z.infer<typeof notificationSchema>;

export function toAlertSignals({ alerts, version }: Pick<Notification, 'alerts' | 'version'>): Signal[] {
  return alerts.map((alert) => {
    const { status, labels, startsAt, fingerprint } = alert;
    const ignored = findIgnoreReason(alert, version);
    return {
      source: 'alertmanager',
      fingerprint,
      startsAt: normalizeTimestamp(startsAt),
      resolved: status === 'resolved',
      labels: new Map(Object.entries(labels)),
      ...(ignored !== null && { ignored }),
    };
  });
}

const stateReasonSchema = z.object({ grafana_state_reason: z.string() });

/**
 * Grafana alerts that say nothing about the cluster, although they carry the labels of a real alert rule. Grafana can also send its NoData and Error
 * alerts through an external Alertmanager, so those are recognised in both versions.
 */
function findIgnoreReason(
  { status, labels, annotations }: Notification['alerts'][number],
  version: Notification['version'],
): IgnoreReason | null {
  // A custom test can replace either default label.
  if (version === '1' && (labels.alertname === 'TestAlert' || labels.instance === 'Grafana')) return 'test';
  // A rule that maps NoData or Error to Alerting keeps its name. The annotation then has a list such as "NoData, KeepLast".
  const reason = status === 'firing' ? stateReasonSchema.safeParse(annotations).data?.grafana_state_reason : undefined;
  const reasons = reason?.split(/,\s*/) ?? [];
  if (labels.alertname === 'DatasourceNoData' || reasons.includes('NoData')) return 'no-data';
  if (labels.alertname === 'DatasourceError' || reasons.includes('Error')) return 'query-error';
  return null;
}

/** Alertmanager responds from memory, and the webhook's sender is waiting meanwhile. */
const fetchTimeoutMs = 10_000;
/** Enough for 10,000 alerts with long annotations. */
const maxResponseBytes = 32 * 1024 * 1024;

const activeAlertsSchema = z.array(
  z.looseObject({
    labels: z.record(z.string(), z.string()),
    startsAt: z.iso.datetime({ offset: true }),
    fingerprint: z.string(),
  }),
);

/**
 * Fetches the alerts that a notification truncated. Uses the Alertmanager of the inventory, because the URL in a
 * notification is untrusted. Throws `unavailable`, so that the sender retries.
 */
export async function fetchTruncatedAlerts(
  { url, tokenFile }: Alertmanager,
  { receiver, groupLabels, alerts, version }: Notification,
): Promise<Signal[]> {
  // The receiver in a notification is already a regular expression.
  const filter = new URLSearchParams({ active: 'true', silenced: 'false', inhibited: 'false', receiver });
  const address = `${url.replace(/\/$/, '')}/api/v2/alerts?${filter}`;
  try {
    const answer = await fetch(address, {
      headers: tokenFile === undefined ? {} : { authorization: `Bearer ${readPrivateFile(tokenFile).trim()}` },
      redirect: 'error',
      signal: AbortSignal.timeout(fetchTimeoutMs),
    });
    if (!answer.ok) throw new Error(`HTTP status ${answer.status}`);
    const listed = activeAlertsSchema.parse(JSON.parse(await readResponseText(answer)));
    const came = new Set(alerts.map(({ fingerprint }) => fingerprint));
    const missing = listed.filter(
      ({ labels, fingerprint }) =>
        !came.has(fingerprint) && Object.entries(groupLabels).every(([name, value]) => labels[name] === value),
    );
    return toAlertSignals({ version, alerts: missing.map((alert) => ({ ...alert, status: 'firing' })) });
  } catch (cause) {
    const why =
      cause instanceof z.ZodError || cause instanceof SyntaxError
        ? 'the response is not a list of alerts'
        : describeFetchError(cause);
    throw new RekindleError('unavailable', `cannot fetch the truncated alerts from ${url}: ${why}`, {
      cause,
    });
  }
}

async function readResponseText({ body }: Response): Promise<string> {
  const bytes = await readBounded(body, maxResponseBytes);
  if (bytes === null) throw new Error(`the response exceeds ${maxResponseBytes} bytes`);
  return bytes.toString('utf8');
}

/** `fetch` reports the reason for a failure in `cause`. */
function describeFetchError(error: unknown): string {
  const { message, cause } = error as Error;
  return cause instanceof Error ? cause.message : message;
}
