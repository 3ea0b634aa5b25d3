import type { Kind } from './kinds.ts';
import type { KubernetesObject, KubernetesPort } from './port.ts';

const watchSeconds = 10;

/** Wakes a wait when an object that it waits for is deleted. The wait keeps polling, so a watch that fails or is forbidden only costs time. */
export class DeletionWatch {
  readonly #port: KubernetesPort;
  readonly #closed = new AbortController();
  /** By uid. */
  readonly #watches = new Map<string | undefined, Promise<void>>();

  constructor(port: KubernetesPort) {
    this.#port = port;
  }

  /** Resolves only if the deletion is seen. */
  waitFor(kind: Kind, { metadata }: KubernetesObject): Promise<void> {
    const watch = this.#watches.get(metadata.uid) ?? this.#start(kind, metadata);
    this.#watches.set(metadata.uid, watch);
    return watch;
  }

  close(): void {
    this.#closed.abort();
  }

  #start(kind: Kind, { uid, namespace, name, resourceVersion = '' }: KubernetesObject['metadata']): Promise<void> {
    const until = `DELETED ${namespace}/${name}`;
    const selection = { namespace: namespace ?? '', name, resourceVersion, seconds: watchSeconds, until };
    const began = Date.now();
    return new Promise((resolve) => {
      this.#port.watch(kind, selection, this.#closed.signal).then(
        ({ events }) => {
          const isDeleted = events.includes(until);
          // The next poll renews a watch that has timed out. After a deletion it must pause again, in case its read is stale.
          if (isDeleted) this.#watches.set(uid, new Promise(() => {}));
          else if (Date.now() - began >= watchSeconds * 1000) this.#watches.delete(uid);
          if (isDeleted) resolve();
        },
        () => {},
      );
    });
  }
}
