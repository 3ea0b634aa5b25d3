import type { Duplex } from 'node:stream';
import type { Discovery } from './discovery.ts';
import type { Kind, ObjectRef } from './kinds.ts';
import type { KubernetesObject } from './objects.ts';

export type { KubernetesObject, ObjectMeta, OwnerReference } from './objects.ts';

export interface ListSelection {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/** What a watch delivered within its time; `expired`: its revision is too old for it, so the watcher must list again. */
export interface Watched {
  readonly expired: boolean;
  /** `ADDED kube-system/canary` */
  readonly events: readonly string[];
}

export interface WatchSelection {
  readonly namespace: string;
  readonly resourceVersion: string;
  /** How long to listen, at most 10. */
  readonly seconds: number;
  /** Event that ends it before that. */
  readonly until?: string;
}

/** One change of one object, to ask the API server about. */
export type Change =
  | { readonly verb: 'create'; readonly kind: Kind; readonly object: KubernetesObject }
  | { readonly verb: 'patch'; readonly kind: Kind; readonly ref: ObjectRef; readonly body: MergePatch }
  | { readonly verb: 'delete'; readonly kind: Kind; readonly ref: ObjectRef };

/** Guards a change: it is made only to the object that was looked at. A mismatch throws `conflict`. */
export interface Precondition {
  readonly uid?: string;
  readonly resourceVersion?: string;
}

export interface ExecInput {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string | null;
  readonly command: readonly string[];
  readonly limitSeconds: number;
  readonly signal?: AbortSignal;
}

export interface ConnectInput {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/**
 * What the API server makes of an eviction. `refused`: a budget has no disruption to give now (429), ask again later.
 * `several-budgets`: more than one budget selects the pod, which the API server never evicts (500).
 */
export interface Eviction {
  readonly outcome: 'accepted' | 'gone' | 'refused' | 'several-budgets';
  readonly message: string;
}

/** `unknown`: no status came (facts section 5). It is never success; what was printed until then is still given. */
export interface ExecOutcome {
  readonly status: 'success' | 'failure' | 'unknown';
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The API server's or the connection's own words where the command did not end by itself. */
  readonly reason: string | null;
}

/**
 * One cluster's API, as narrow as the recoveries need. Every method throws RekindleError alone, or an AbortError of the signal.
 * Reads take a signal and may be given up at any moment. Effects take none: they end within their own time limit, on both sides
 * of the connection, so that an undo never races with the effect that it takes back.
 */
export interface KubernetesPort {
  readonly cluster: string;
  /** Address of the API server as this side reaches it: `https://10.0.0.1:6443`. */
  getServer(): Promise<string>;
  /** Null when there is no such object, or its kind is not served. */
  read<T extends KubernetesObject>(kind: Kind, ref: ObjectRef, signal?: AbortSignal): Promise<T | null>;
  /** All pages. Empty when the kind is not served. */
  list<T extends KubernetesObject>(kind: Kind, selection?: ListSelection, signal?: AbortSignal): Promise<readonly T[]>;
  /** As `list`, for kinds with more objects than memory: `take` is given one page after the other, and waited for. */
  pages(
    kind: Kind,
    selection: ListSelection,
    take: (page: readonly KubernetesObject[]) => Promise<void>,
    signal?: AbortSignal,
  ): Promise<void>;
  watch(kind: Kind, selection: WatchSelection, signal?: AbortSignal): Promise<Watched>;
  /** An API group that is absent needs no rights. @throws RekindleError `forbidden` where it is there, and the kind may not be listed */
  serves(kind: Kind, signal?: AbortSignal): Promise<boolean>;
  /** What is served. A group that is registered and does not answer is named; the others are there all the same. */
  discover(signal?: AbortSignal): Promise<Discovery>;
  /** An object of that name that is there already throws `already-exists`. */
  create<T extends KubernetesObject>(kind: Kind, object: T): Promise<T>;
  /** JSON merge patch. `null` takes a field away. A resourceVersion in `when` makes it a compare-and-set. */
  patch<T extends KubernetesObject>(kind: Kind, ref: ObjectRef, body: MergePatch, when?: Precondition): Promise<T>;
  /**
   * Asks the API server whether it would take a merge patch, changing nothing: null, or its refusal. Values of the object may be in
   * the refusal, so it is not for messages.
   */
  rehearsePatch(kind: Kind, ref: ObjectRef, body: MergePatch): Promise<string | null>;
  /**
   * A dry run on the server: rights, admission, quotas and validation judge the change, and nothing is changed. Throws what the change
   * would throw; a creation under a name that is taken throws `already-exists` after all others have agreed.
   */
  dryRun(change: Change): Promise<void>;
  /**
   * True when the deletion was accepted, false when there was no such object. `graceSeconds` 0 takes a pod out of the API without
   * asking its kubelet: only for a pod whose instance is proved dead.
   */
  remove(kind: Kind, ref: ObjectRef, when?: Precondition, graceSeconds?: number): Promise<boolean>;
  /** Asks for a pod's eviction, so that the API server keeps the budgets. Only the pod with that uid. */
  evict(ref: ObjectRef, uid: string): Promise<Eviction>;
  /**
   * Server-side apply, taking fields over from other managers; creates what is not there. With `rehearse` nothing is changed and the
   * answer is what would be. Values of the object may be in a refusal (`rejected-by-api`), so it is not for messages.
   */
  apply<T extends KubernetesObject>(kind: Kind, object: T, options?: { readonly rehearse?: boolean }): Promise<T>;
  exec(input: ExecInput): Promise<ExecOutcome>;
  /** A connection to a port of a pod, through the API server. Whether anybody listens there shows only in what comes back. */
  connect(input: ConnectInput): Promise<Duplex>;
}

/** Effects take no signal, as those of the port: they end within their own time. Each throws RekindleError alone. */
export interface BulkWrites {
  /**
   * The object as the server made it. `manager` is written into its managed fields. `throttled` has the seconds that the server asks for in
   * `details.retryAfterSeconds`; it was not executed.
   */
  create(kind: Kind, object: KubernetesObject, manager?: string): Promise<KubernetesObject>;
  /** JSON merge patch; of a subresource where one is named. */
  patch(
    kind: Kind,
    ref: ObjectRef,
    body: MergePatch,
    when?: Precondition,
    subresource?: 'status',
  ): Promise<KubernetesObject>;
}

export type MergePatch = Readonly<Record<string, unknown>>;

export interface KubernetesClusters {
  /** Throws `unknown-cluster` for a name that the inventory lacks. */
  cluster(name: string): KubernetesPort;
}

/** The same clusters for thousands of writes. */
export interface BulkClusters {
  bulk(name: string): BulkWrites;
}

/** One patch that does what both do; where both set a field the second wins. Pure. */
export function mergePatches(first: MergePatch, second: MergePatch): MergePatch {
  const merged: Record<string, unknown> = { ...first };
  for (const [field, value] of Object.entries(second)) {
    const there = merged[field];
    merged[field] = isBranch(there) && isBranch(value) ? mergePatches(there, value) : value;
  }
  return merged;
}

function isBranch(value: unknown): value is MergePatch {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
