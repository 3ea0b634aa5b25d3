import { createYielder } from '../../../lib/concurrency.ts';
import { brokenAlone, type Discovery, type SilentGroup } from '../../kubernetes/api/discovery.ts';
import type { Kind } from '../../kubernetes/api/kinds.ts';
import type { KubernetesObject, KubernetesPort, ListSelection } from '../../kubernetes/api/port.ts';

/** `deployments.apps`, `services`: as Velero names a kind. */
export function resourceOf({ apiVersion, plural }: Kind): string {
  const [group] = apiVersion.split('/');
  return apiVersion.includes('/') ? `${plural}.${group}` : plural;
}

/** As it is called in the cluster. */
export interface NamedObject {
  readonly namespace: string | null;
  readonly name: string;
}

/** So many namespaces are listed one by one: beyond them the lists cost more than the objects that nobody asked for. */
const fewNamespaces = 4;

/** Finds the positions of a name among `wanted`: several, where namespaces become one. Keeps two numbers for each object. */
function positionsIn(wanted: readonly NamedObject[]): (namespace: string | null, name: string) => number[] {
  const last = new Map<string | null, Map<string, number>>();
  const before = wanted.map(({ namespace, name }, position) => {
    const names = last.get(namespace) ?? new Map<string, number>();
    const earlier = names.get(name);
    last.set(namespace, names.set(name, position));
    return earlier;
  });
  return (namespace, name) => {
    const positions: number[] = [];
    for (let at = last.get(namespace)?.get(name); at !== undefined; at = before[at]) positions.unshift(at);
    return positions;
  };
}

/** The kinds of a cluster by Velero's names, and its objects, each list read once. */
export class LiveKinds {
  readonly #cluster: KubernetesPort;
  readonly #signal: AbortSignal;
  readonly #kinds: ReadonlyMap<string, Kind>;
  readonly #versions: readonly Kind[] | undefined;
  readonly #silent: readonly SilentGroup[];
  /** Why a kind could not be listed, by its name. */
  readonly #unread = new Map<string, string>();
  readonly #lists = new Map<string, Promise<ReadonlyMap<string, KubernetesObject>>>();

  private constructor(cluster: KubernetesPort, signal: AbortSignal, { kinds, versions, silent }: Discovery) {
    this.#cluster = cluster;
    this.#signal = signal;
    this.#kinds = new Map(kinds.map((kind) => [resourceOf(kind), kind]));
    this.#versions = versions;
    this.#silent = silent;
  }

  static async of(cluster: KubernetesPort, signal: AbortSignal): Promise<LiveKinds> {
    return new LiveKinds(cluster, signal, await cluster.discover(signal));
  }

  all(): readonly Kind[] {
    return [...this.#kinds.values()];
  }

  /**
   * Why nothing can be said of a kind, or null: its group does not answer, or its objects could not be listed. Such a kind is not
   * absent, and hides none of the others.
   */
  silence(resource: string): string | null {
    // Another version of its group may be silent while its own answers.
    if (this.#kinds.has(resource)) return this.#unread.get(resource) ?? null;
    const group = resource.slice(resource.indexOf('.') + 1);
    return this.#silent.find((one) => one.group === group)?.why ?? null;
  }

  /** Everything that did not answer until now, by name with the reason. */
  silences(): readonly string[] {
    return [
      ...this.#silent.map(({ group, why }) => `API group ${group} does not answer: ${why}`),
      ...[...this.#unread].map(([resource, why]) => `${resource} cannot be listed: ${why}`),
    ];
  }

  kind(resource: string): Kind | null {
    return this.#kinds.get(resource) ?? null;
  }

  /** The API versions in which a kind is served, the preferred one first. Null if discovery did not report them. */
  listVersions(resource: string): readonly string[] | null {
    return this.#versions?.filter((kind) => resourceOf(kind) === resource).map(({ apiVersion }) => apiVersion) ?? null;
  }

  /** Full names of the kinds that a person may mean by `deployments`, `Deployment` or `deployments.apps`. */
  namesOf(word: string): string[] {
    const wanted = word.toLowerCase();
    return [...this.#kinds]
      .filter(([resource, { plural, kind }]) => [resource, plural, kind.toLowerCase()].includes(wanted))
      .map(([resource]) => resource);
  }

  /** Null when it is not there, being deleted, or of a kind that is not served. */
  async find(resource: string, namespace: string | null, name: string): Promise<KubernetesObject | null> {
    const kind = this.kind(resource);
    if (kind === null) return null;
    const key = `${resource} ${namespace ?? ''}`;
    const list = this.#lists.get(key) ?? this.#read(kind, namespace);
    this.#lists.set(key, list);
    return (await list).get(name) ?? null;
  }

  /**
   * Judges each of `wanted` by the object that the cluster has of its name; by null as in `find`. The kind is read page by page, and only what
   * `judge` answers is kept: it may have more objects than the memory of a worker. One answer for each, in their order.
   */
  async judge<T extends NamedObject, Answer>(
    resource: string,
    wanted: readonly T[],
    judge: (one: T, found: KubernetesObject | null) => Promise<Answer> | Answer,
  ): Promise<readonly Answer[]> {
    const positionsOf = positionsIn(wanted);
    let answers = new Array<Answer>(wanted.length);
    const meet = async (found: KubernetesObject) => {
      if (found.metadata.deletionTimestamp !== undefined) return;
      for (const at of positionsOf(found.metadata.namespace || null, found.metadata.name))
        answers[at] = await judge(wanted[at] as T, found);
    };
    const kind = this.kind(resource);
    const pause = createYielder();
    if (kind !== null)
      await this.#pages(kind, wanted, async (page) => {
        const judging: Promise<void>[] = [];
        for (const found of page) {
          const one = meet(found);
          // All of them are awaited below: a failure until then is not lost.
          one.catch(() => {});
          judging.push(one);
          await pause();
        }
        await Promise.all(judging);
      });
    // Of a list that broke off, what was met says nothing of the rest.
    if (this.silence(resource) !== null) answers = [];
    for (const [at, one] of wanted.entries()) {
      if (!(at in answers)) answers[at] = await judge(one, null);
      await pause();
    }
    return answers;
  }

  /** The whole kind at once, or by namespace where there are few of them. */
  async #pages(
    kind: Kind,
    wanted: readonly NamedObject[],
    take: (page: readonly KubernetesObject[]) => Promise<void>,
  ): Promise<void> {
    const namespaces = new Set(wanted.flatMap(({ namespace }) => namespace ?? []));
    const few = kind.namespaced && namespaces.size <= fewNamespaces;
    const selections = few ? [...namespaces].map((namespace) => ({ namespace })) : [{}];
    try {
      await Promise.all(selections.map((selection) => this.#cluster.pages(kind, selection, take, this.#signal)));
    } catch (error) {
      this.#passOver(kind, error);
    }
  }

  /** The objects of a kind; none where it alone cannot be listed, which `silence` then records. */
  async list(kind: Kind, selection: ListSelection): Promise<readonly KubernetesObject[]> {
    try {
      return await this.#cluster.list(kind, selection, this.#signal);
    } catch (error) {
      this.#passOver(kind, error);
      return [];
    }
  }

  #passOver(kind: Kind, error: unknown): void {
    const why = brokenAlone(kind.apiVersion, error);
    if (why === null) throw error;
    this.#unread.set(resourceOf(kind), why);
  }

  async #read(kind: Kind, namespace: string | null): Promise<ReadonlyMap<string, KubernetesObject>> {
    const found = await this.list(kind, kind.namespaced && namespace !== null ? { namespace } : {});
    const there = found.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    return new Map(there.map((object) => [object.metadata.name, object]));
  }
}
