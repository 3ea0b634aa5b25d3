import { z } from 'zod';

const key = { routing_key: z.string().min(1), dedup_key: z.string().max(255) };
const eventSchema = z.discriminatedUnion('event_action', [
  z.object({ ...key, event_action: z.enum(['acknowledge', 'resolve']) }),
  z.object({
    ...key,
    event_action: z.literal('trigger'),
    payload: z.object({
      summary: z.string().min(1).max(1_024),
      source: z.string().min(1),
      severity: z.enum(['critical', 'error', 'warning', 'info']),
      class: z.string().default(''),
    }),
  }),
]);

/**
 * A model of one PagerDuty service, by "Alert De-Duplication" and "Event Action Behavior" of the Events API v2 reference. A trigger pages only if
 * its key has no open alert. An acknowledged alert is still open. Other events for a key without an open alert are dropped.
 */
export class PagerDutyService {
  /** `payload.class` of each alert that paged. */
  readonly pages: string[] = [];
  readonly #open = new Map<string, string>();

  /** Throws for an event that the API would answer with 400. */
  enqueue(...events: readonly unknown[]): this {
    for (const event of events.map((one) => eventSchema.parse(one))) {
      const alert = `${event.routing_key} ${event.dedup_key}`;
      if (event.event_action === 'resolve') this.#open.delete(alert);
      if (event.event_action !== 'trigger' || this.#open.has(alert)) continue;
      this.#open.set(alert, event.payload.class);
      this.pages.push(event.payload.class);
    }
    return this;
  }

  /** `payload.class` of each alert that is triggered or acknowledged. */
  get open(): string[] {
    return [...this.#open.values()];
  }
}
