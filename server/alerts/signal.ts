import { z } from 'zod';
export const ignoreReasons = ['test', 'no-data', 'query-error'] as const;
export type IgnoreReason = (typeof ignoreReasons)[number];

/** An alert or AWS event, normalised for matching against rules. All values are untrusted. */
export interface Signal {
  readonly source: 'alertmanager' | 'aws';
  /** Together with `startsAt`, identifies the alert across redeliveries. */
  readonly fingerprint: string;
  /** ISO 8601, UTC. */
  readonly startsAt: string;
  readonly resolved: boolean;
  readonly labels: ReadonlyMap<string, string>;
  /** Set for an alert that must match no rule, whatever its labels are. */
  readonly ignored?: IgnoreReason;
}

/** Normalises a timestamp: Alertmanager replicas may use different time zones. */
export function normalizeTimestamp(time: string): string {
  return new Date(time).toISOString();
}

/** An event as EventBridge delivers it, unchanged by an input transformer. */
export const awsEventSchema = z.looseObject({
  id: z.string().regex(/^[\w-]{1,100}$/, 'an event id'),
  source: z.string().describe('For example: aws.ec2'),
  'detail-type': z.string().describe('For example: EC2 Instance State-change Notification'),
  time: z.iso.datetime({ offset: true }),
  detail: z.record(z.string(), z.unknown()),
});

export type AwsEvent = z.infer<typeof awsEventSchema>;

/** An EventBridge event can have 256 KB. Events of AWS services have a few dozen fields. */
const maxEventFields = 1_000;

/** Flattens the event into labels named by field path: `detail.instance-id`, `resources.0`. */
export function toAwsSignal(event: AwsEvent): Signal {
  const labels = new Map<string, string>();
  const open = listEventFields('', event);
  // The array grows during the iteration.
  for (const [path, value] of open) {
    if (labels.size === maxEventFields) break;
    if (typeof value !== 'object') labels.set(path, String(value));
    else if (value !== null) open.push(...listEventFields(`${path}.`, value));
  }
  return { source: 'aws', fingerprint: event.id, startsAt: normalizeTimestamp(event.time), resolved: false, labels };
}

/**
 * Skips keys that contain a dot, so that `{"a.b": 1}` cannot pose as `{"a": {"b": 1}}`, and entries beyond the field
 * limit.
 */
function listEventFields(prefix: string, value: object): [path: string, value: unknown][] {
  return Object.entries(value)
    .filter(([key]) => !key.includes('.'))
    .slice(0, maxEventFields)
    .map(([key, inner]) => [`${prefix}${key}`, inner]);
}
