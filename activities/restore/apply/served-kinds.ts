import { type Kind, kinds } from '../../kubernetes/api/kinds.ts';
import type { KubernetesPort } from '../../kubernetes/api/port.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import { poll } from '../../runtime/polling.ts';
import type { PlannedObject } from '../core/contract.ts';
import { LiveKinds } from '../core/live-kinds.ts';
import type { SavedObject } from '../core/saved-objects.ts';

/** The API server establishes one definition after another: seventy took a busy one longer than that. So this counts from the last. */
const stalledMs = 30_000;

/** Where each kind is served: looked at again once definitions have come back. */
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

  /** In the version in which the backup has the object: the API server converts it. Null where its kind is not served at all. */
  kindOf({ resource, object }: SavedObject): Kind | null {
    const served = this.#live.kind(resource);
    return served === null ? null : { ...served, apiVersion: object.apiVersion ?? served.apiVersion };
  }

  /**
   * Waits until the definitions serve their kinds, for as long as more of them do. One that never does hides none of the others: it is seen by
   * its objects. @throws RekindleError `not-yet` where the activity's own time ends first
   */
  async established(definitions: readonly PlannedObject[]): Promise<void> {
    const names = new Set(definitions.map(({ name }) => name));
    let best = { waiting: names.size, at: this.#pace.now() };
    await poll(this.#pace, Number.POSITIVE_INFINITY, 'not-yet', async () => {
      const waiting = await this.#waiting(names).catch((error: unknown) => {
        // An API server that is down establishes nothing: that time does not count.
        best.at = this.#pace.now();
        throw error;
      });
      if (waiting < best.waiting) best = { waiting, at: this.#pace.now() };
      const over = waiting === 0 || this.#pace.now() - best.at >= stalledMs;
      return over
        ? { done: true }
        : { missing: `${waiting} of ${names.size} definitions do not serve their kinds yet` };
    });
  }

  /** Discovery first: definitions are megabytes, and each is called as its kind is. */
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
