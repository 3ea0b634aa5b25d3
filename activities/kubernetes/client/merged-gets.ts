/** Answers many simultaneous GETs of one collection with one LIST, as when a hundred recoveries poll their workloads. */
import { untilAborted } from '../../../lib/shared-reads.ts';
import { collectionPath, type Kind, kinds, type ObjectRef } from '../api/kinds.ts';
import type { KubernetesObject } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';

type Get = (kind: Kind, ref: ObjectRef, signal?: AbortSignal) => Promise<KubernetesObject | null>;

/** The kinds that waits poll. */
const mergedKinds: readonly Kind[] = [kinds.deployment, kinds.statefulSet, kinds.claim];

/** A LIST costs about as much as this many GETs in a namespace of a few hundred objects. */
const minGets = 10;

export class MergedGets {
  readonly #get: Get;
  readonly #list: KubernetesPort['list'];
  /** By collection: the GETs of this turn of the event loop. */
  readonly #open = new Map<string, { count: number; readonly listed: Promise<readonly KubernetesObject[]> }>();

  constructor(get: Get, list: KubernetesPort['list']) {
    this.#get = get;
    this.#list = list;
  }

  /** Only a GET shows that an object does not exist, or why it cannot be read. */
  async read(kind: Kind, ref: ObjectRef, signal?: AbortSignal): Promise<KubernetesObject | null> {
    const { namespace } = ref;
    if (!namespace || !mergedKinds.includes(kind)) return this.#get(kind, ref, signal);
    const path = collectionPath(kind, namespace);
    const batch = this.#open.get(path) ?? {
      count: 0,
      listed: new Promise((resolve) => setImmediate(resolve)).then(() => {
        const { count = 0 } = this.#open.get(path) ?? {};
        this.#open.delete(path);
        return count < minGets ? [] : this.#list(kind, { namespace }).catch(() => []);
      }),
    };
    batch.count += 1;
    this.#open.set(path, batch);
    const listed = await untilAborted(batch.listed, signal);
    return listed.find(({ metadata }) => metadata.name === ref.name) ?? this.#get(kind, ref, signal);
  }
}
