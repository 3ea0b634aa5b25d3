/**
 * The Kubernetes API as activities use it: the port, kinds, object types and pure helpers. `../client` implements the
 * port.
 */

import type { Duplex } from 'node:stream';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import type { Discovery } from './discovery.ts';
import type { Kind, ObjectRef } from './kinds.ts';
import type { KubernetesObject } from './objects.ts';

export type { KubernetesObject, ObjectMeta, OwnerReference } from './objects.ts';

export interface ListSelection {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/** `expired`: the resourceVersion is too old, so the caller must list again. */
export interface WatchResult {
  readonly expired: boolean;
  /** `ADDED kube-system/canary` */
  readonly events: readonly string[];
}

export interface WatchSelection {
  /** Empty for a cluster-scoped kind. */
  readonly namespace: string;
  /** Default: all objects. */
  readonly name?: string;
  readonly resourceVersion: string;
  /** At most 10. */
  readonly seconds: number;
  /** An event that ends the watch early. */
  readonly until?: string;
}

/** A change for a server-side dry run. */
export type Change =
  | { readonly verb: 'create'; readonly kind: Kind; readonly object: KubernetesObject }
  | { readonly verb: 'patch'; readonly kind: Kind; readonly ref: ObjectRef; readonly body: MergePatch }
  | { readonly verb: 'delete'; readonly kind: Kind; readonly ref: ObjectRef };

/** Restricts a change to the object that was read. A mismatch throws `conflict`. */
export interface Precondition {
  readonly uid?: string;
  readonly resourceVersion?: string;
}

export interface ExecInput {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string | null;
  readonly command: readonly string[];
  /** For values that must not be in the command, which audit logs record. The command must not wait for its end. */
  readonly stdin?: string;
  readonly limitSeconds: number;
  readonly signal?: AbortSignal;
}

export interface ConnectInput {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/**
 * `refused`: a PodDisruptionBudget allows no disruption now (429); retry later. `several-budgets`: the API server
 * never evicts a pod that several budgets select (500).
 */
export interface Eviction {
  readonly outcome: 'accepted' | 'gone' | 'refused' | 'several-budgets';
  readonly message: string;
}

/** `unknown`: no exit status arrived. This is never a success. The output so far is still returned. */
export interface ExecOutcome {
  readonly status: 'success' | 'failure' | 'unknown';
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The API server's or connection's error if the command did not exit normally. */
  readonly reason: string | null;
}

/**
 * One cluster's API. Methods throw only RekindleError or the signal's AbortError. Reads can be aborted. Writes cannot:
 * they time out on both client and server, so that a rollback never races with the write that it reverts.
 */
export interface KubernetesPort {
  readonly cluster: string;
  /** The API server's URL, such as `https://10.0.0.1:6443`. */
  getServer(): Promise<string>;
  /** Null when there is no such object, or its kind is not served. */
  read<T extends KubernetesObject>(kind: Kind, ref: ObjectRef, signal?: AbortSignal): Promise<T | null>;
  /** All pages. Empty when the kind is not served. */
  list<T extends KubernetesObject>(kind: Kind, selection?: ListSelection, signal?: AbortSignal): Promise<readonly T[]>;
  /** Like `list`, with bounded memory: awaits `take` for each page. */
  pages(
    kind: Kind,
    selection: ListSelection,
    take: (page: readonly KubernetesObject[]) => Promise<void>,
    signal?: AbortSignal,
  ): Promise<void>;
  watch(kind: Kind, selection: WatchSelection, signal?: AbortSignal): Promise<WatchResult>;
  /**
   * An absent API group needs no permission. @throws RekindleError `forbidden` if the group exists and the kind may
   * not be listed
   */
  serves(kind: Kind, signal?: AbortSignal): Promise<boolean>;
  discover(signal?: AbortSignal): Promise<Discovery>;
  /** The OpenAPI v3 document of an API version. Null if the cluster publishes none. */
  readOpenApi(apiVersion: string, signal?: AbortSignal): Promise<unknown>;
  /** Throws `already-exists` if the name is taken. */
  create<T extends KubernetesObject>(kind: Kind, object: T): Promise<T>;
  /** JSON merge patch; `null` removes a field. A resourceVersion in `when` makes it a compare-and-set. */
  patch<T extends KubernetesObject>(
    kind: Kind,
    ref: ObjectRef,
    body: MergePatch,
    when?: Precondition,
    subresource?: 'status',
  ): Promise<T>;
  /**
   * Dry-runs a merge patch and returns the rejection, or null. The rejection may quote the object's values, so do not
   * display it.
   */
  rehearsePatch(kind: Kind, ref: ObjectRef, body: MergePatch): Promise<string | null>;
  /**
   * A server-side dry run through authorization, admission, quotas and validation. Throws what the change would throw.
   * `already-exists` means that all other checks passed.
   */
  dryRun(change: Change): Promise<void>;
  /**
   * False if the object does not exist. `graceSeconds` 0 force-deletes a pod; use it only if the instance is confirmed
   * dead.
   */
  remove(kind: Kind, ref: ObjectRef, when?: Precondition, graceSeconds?: number): Promise<boolean>;
  /** Evicts the pod with that uid, subject to PodDisruptionBudgets. */
  evict(ref: ObjectRef, uid: string): Promise<Eviction>;
  /**
   * Server-side apply with forced conflicts. `rehearse` makes it a dry run. A `rejected-by-api` error may quote the
   * object's values, so do not display it.
   */
  apply<T extends KubernetesObject>(kind: Kind, object: T, options?: { readonly rehearse?: boolean }): Promise<T>;
  exec(input: ExecInput): Promise<ExecOutcome>;
  /** Port-forwards to a pod. A closed port shows only as an error on the stream. */
  connect(input: ConnectInput): Promise<Duplex>;
}

/** Like the port's writes, these cannot be aborted and throw only RekindleError. */
export interface BulkWrites {
  /**
   * `manager` is the field manager. After `throttled`, the request had no effect and `details.retryAfterSeconds` has
   * the delay.
   */
  create(kind: Kind, object: KubernetesObject, manager?: string): Promise<KubernetesObject>;
  /** JSON merge patch. */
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
  /** Throws `unknown-cluster` if the name is not in the inventory. */
  cluster(name: string): KubernetesPort;
}

/** Clients for thousands of writes. */
export interface BulkClusters {
  bulk(name: string): BulkWrites;
}

/** Combines two patches. The second wins on conflict. */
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

/** For an optional request that the roles of an earlier release may not allow. */
export function ignoreForbidden(error: unknown): never[] {
  if (error instanceof RekindleError && error.code === 'forbidden') return [];
  throw error;
}
