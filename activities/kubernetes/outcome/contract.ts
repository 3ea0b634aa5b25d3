import { z } from 'zod';
import { inputsOf } from '../../runtime/checked-inputs.ts';
import {
  autoScalingGroup,
  count,
  name,
  objectName,
  ofCluster,
  region,
  text,
  texts,
} from '../../runtime/input-fields.ts';
/** The objects that must work for a recovery to end well. */
export interface OutcomeScope {
  /** Each must exist. Null: every namespace. */
  readonly namespaces: readonly string[] | null;
  /** Each must exist and have workloads, and none of its Services may have lost its workload. */
  readonly criticalNamespaces?: readonly string[];
  /** Only this PVC, the workloads that use it, and their other PVCs and Services. */
  readonly pvc?: string;
  /** Only these kinds, as Velero names them: `deployments`, `statefulsets.apps`. */
  readonly resources?: readonly string[];
  /** Only objects with these labels, as kubectl takes a selector. */
  readonly selector?: string;
  /** Only workloads and pods, except those that were failing on a healthy node before the recovery started. */
  readonly infrastructureOnly?: true;
  /** With `infrastructureOnly`: only pods that can run on the nodes of these groups. */
  readonly autoScalingGroups?: readonly string[];
  /** With `infrastructureOnly`: pods that have been unschedulable since before this time do not count. Milliseconds since the epoch. */
  readonly nodesFailedAt?: number;
}

export interface OutcomeCheckInput {
  readonly cluster: string;
  readonly region: string;
  readonly scope: OutcomeScope;
  /** When the recovery started, in milliseconds since the epoch. */
  readonly startedAt: number;
  /**
   * How long an object may take to become healthy. `after-change`: its timeout starts now. `unchanged`: its timeout started when it became
   * unhealthy. `none`: the scenario has already waited for it in vain.
   */
  readonly wait: 'after-change' | 'unchanged' | 'none';
}

export interface OutcomeProblem {
  /** `StatefulSet production/db` */
  readonly target: string;
  readonly type: 'not-ready' | 'not-bound' | 'not-checked';
  readonly cause: string;
  readonly next: string;
}

export interface Outcome {
  /** At most 20. */
  readonly problems: readonly OutcomeProblem[];
  readonly problemCount: number;
  /** Unhealthy objects that do not count, each with the reason; at most 20. */
  readonly ignored: readonly string[];
  readonly checked: {
    readonly workloads: number;
    readonly pods: number;
    readonly pvcs: number;
    readonly services: number;
  };
}

/** Seconds that an unhealthy object gets to become healthy, by what it is doing. */
export const outcomeTimeouts = {
  /** Containers are starting, or another recovery is working on it. */
  starting: 300,
  /** A controller retries: the pod is crash-looping or unschedulable. */
  retrying: 90,
  /** It needs an operator, unless the status is merely stale. */
  blocked: 15,
} as const;

export interface OutcomeActivities {
  /**
   * Compares the live state of everything in scope with its spec, whether or not the recovery changed it, and waits for objects that are still
   * starting.
   *
   * Safe to retry: only reads.
   */
  checkOutcome(input: OutcomeCheckInput): Promise<Outcome>;
}

export const outcomeInputs = inputsOf<OutcomeActivities>()({
  checkOutcome: z.strictObject({
    ...ofCluster,
    region,
    scope: z.strictObject({
      namespaces: z.array(name).nullable(),
      criticalNamespaces: z.exactOptional(z.array(name)),
      pvc: z.exactOptional(objectName),
      resources: z.exactOptional(texts),
      selector: z.exactOptional(text),
      infrastructureOnly: z.exactOptional(z.literal(true)),
      autoScalingGroups: z.exactOptional(z.array(autoScalingGroup)),
      nodesFailedAt: z.exactOptional(count),
    }),
    startedAt: count,
    wait: z.enum(['after-change', 'unchanged', 'none']),
  }),
});
