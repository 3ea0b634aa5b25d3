import { z } from 'zod';
export const ignoreReasons = ['test', 'no-data', 'query-error'] as const;
export type IgnoreReason = (typeof ignoreReasons)[number];

/** An alert or an AWS event, in the one form that the rules of the inventory look at. All of it is text from outside. */
export interface Signal {
  readonly source: 'alertmanager' | 'aws';
  /** With `startsAt` it is the same for every repetition. */
  readonly fingerprint: string;
  /** ISO 8601, UTC. */
  readonly startsAt: string;
  readonly resolved: boolean;
  readonly labels: ReadonlyMap<string, string>;
  /** Set for an alert that must match no rule, whatever its labels are. */
  readonly ignored?: IgnoreReason;
}

/** One form for a moment: replicas of Alertmanager may write it in different time zones. */
export function utc(time: string): string {
  return new Date(time).toISOString();
}

/** An event as EventBridge delivers it, unchanged by an input transformer. */
export const awsEventSchema = z.looseObject({
  id: z.string().regex(/^[\w-]{1,100}$/, 'the id of an event'),
  source: z.string().describe('For example: aws.ec2'),
  'detail-type': z.string().describe('For example: EC2 Instance State-change Notification'),
  time: z.iso.datetime({ offset: true }),
  detail: z.record(z.string(), z.unknown()),
});

export type AwsEvent = z.infer<typeof awsEventSchema>;

/** The longest event of EventBridge has 256 KB; one of AWS's own has a few dozen fields. */
const mostFields = 1_000;

/** Its labels are its fields by their paths, as event patterns write them: `detail.instance-id`, `resources.0`. */
export function signalOf(event: AwsEvent): Signal {
  const labels = new Map<string, string>();
  const open = fieldsOf('', event);
  // Grows while it is gone through.
  for (const [path, value] of open) {
    if (labels.size === mostFields) break;
    if (typeof value !== 'object') labels.set(path, String(value));
    else if (value !== null) open.push(...fieldsOf(`${path}.`, value));
  }
  return { source: 'aws', fingerprint: event.id, startsAt: utc(event.time), resolved: false, labels };
}

/** `{"a.b": 1}` must not pass for `{"a": {"b": 1}}`: such a field is left out, and so is the end of a list that nobody reads to. */
function fieldsOf(prefix: string, value: object): [path: string, value: unknown][] {
  return Object.entries(value)
    .filter(([key]) => !key.includes('.'))
    .slice(0, mostFields)
    .map(([key, inner]) => [`${prefix}${key}`, inner]);
}
