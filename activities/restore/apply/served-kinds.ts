import { plural } from '../../../lib/text.ts';
import { type Kind, kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { PlannedObject } from '../core/contract.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';

/**
 * Counts from the last progress: CRDs are established one by one, and a busy API server needed longer than this for
 * 70.
 */
const stalledMs = 30_000;

/** API discovery, refreshed after CRDs are restored. */
export class ServedKinds {
  readonly #port: KubernetesPort;
  readonly #pace: ActivityRuntime;
  #live: LiveKinds;

  private constructor(port: KubernetesPort, pace: ActivityRuntime, live: LiveKinds) {
    this.#port = port;
    this.#pace = pace;
    this.#live = live;
  }

  static async of(port: KubernetesPort, pace: ActivityRuntime): Promise<ServedKinds> {
    return new ServedKinds(port, pace, await LiveKinds.of(port, pace.signal()));
  }

  get live(): LiveKinds {
    return this.#live;
  }

  /** Uses the object's saved API version, which the API server converts. Null if the kind is not served. */
  kindOf({ resource, object }: SavedObject): Kind | null {
    const served = this.#live.kind(resource);
    return served === null ? null : { ...served, apiVersion: object.apiVersion ?? served.apiVersion };
  }

  /**
   * Waits for the CRDs to be established, as long as there is progress. A CRD that never is shows up as failures of
   * its objects.
   * @throws RekindleError `not-yet` if the activity times out first
   */
  async established(definitions: readonly PlannedObject[]): Promise<void> {
    const names = new Set(definitions.map(({ name }) => name));
    let best = { waiting: names.size, at: this.#pace.now() };
    await poll(this.#pace, Number.POSITIVE_INFINITY, 'crd', async () => {
      const waiting = await this.#waiting(names).catch((error: unknown) => {
        // An API server outage does not count as a stall.
        best.at = this.#pace.now();
        throw error;
      });
      if (waiting < best.waiting) best = { waiting, at: this.#pace.now() };
      const over = waiting === 0 || this.#pace.now() - best.at >= stalledMs;
      return over
        ? { done: true }
        : { missing: `waiting for ${waiting} of ${plural(names.size, 'CRD')} to be established` };
    });
  }

  /** Checks discovery first, because CRDs are megabytes in size. A CRD's name equals its resource name. */
  async #waiting(names: ReadonlySet<string>): Promise<number> {
    this.#live = await LiveKinds.of(this.#port, this.#pace.signal());
    const unnamed = [...names].filter((name) => this.#live.kind(name) === null).length;
    if (unnamed > 0) return unnamed;
    const all = await this.#port.list(kinds.definition, {}, this.#pace.signal());
    return all.filter((one) => names.has(one.metadata.name) && !isEstablished(one.status)).length;
  }
}

function isEstablished(status: unknown): boolean {
  const { conditions = [] } = (status ?? {}) as { conditions?: readonly { type: string; status: string }[] };
  return conditions.some(({ type, status: value }) => type === 'Established' && value === 'True');
}
