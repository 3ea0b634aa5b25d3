/**
 * The outcome check at the end of a recovery. It verifies that workloads, PVCs and Services in scope are healthy, and
 * diagnoses those that are not.
 */

import { z } from 'zod';
import type { Advice } from '../../../contracts/recovery/advice.ts';
import type { Input } from '../../runtime/checked-inputs.ts';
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
import { type FailingObject, failingObjects, type Startup } from '../health/contract.ts';

export interface OutcomeProblem extends Advice {
  /** `StatefulSet production/db` */
  readonly target: string;
  readonly type: 'not-ready' | 'not-bound' | 'not-checked';
  readonly cause: string;
}

export interface Outcome extends Startup {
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

export interface OutcomeActivities {
  /**
   * Compares the live state of everything in scope with its spec, whether or not the recovery changed it, and waits for objects that are still
   * starting.
   *
   * Safe to retry: only reads.
   */
  checkOutcome(input: OutcomeCheckInput): Promise<Outcome>;
  /** The workloads whose pods show that they were broken before the loss. Call it before any change. Safe to retry: only reads. */
  findFailingWorkloads(input: Input<typeof outcomeInputs.findFailingWorkloads>): Promise<readonly FailingObject[]>;
}

export const outcomeInputs = {
  checkOutcome: z.strictObject({
    ...ofCluster,
    region,
    /** The objects that must be healthy for a recovery to succeed. */
    scope: z.strictObject({
      /** Each must exist. Null: every namespace. */
      namespaces: z.array(name).nullable(),
      /** Each must exist and have workloads, and none of its Services may have lost its workload. */
      criticalNamespaces: z.exactOptional(z.array(name)),
      /** Only this PVC, the workloads that use it, and their other PVCs and Services. */
      pvc: z.exactOptional(objectName),
      /** The same for several PVCs. */
      pvcs: z.exactOptional(z.array(objectName)),
      /** The recovery checks the data of those other PVCs, so a new one is not taken to be empty. */
      membersChecked: z.exactOptional(z.boolean()),
      /** Only these kinds, as Velero names them: `deployments`, `statefulsets.apps`. */
      resources: z.exactOptional(texts),
      /** A label selector in kubectl syntax. */
      selector: z.exactOptional(text),
      /** Only workloads and pods, except those that were failing on a healthy node before the recovery started. */
      infrastructureOnly: z.exactOptional(z.literal(true)),
      /** With `infrastructureOnly`: also CronJobs. */
      movesVolumes: z.exactOptional(z.literal(true)),
      /** With `infrastructureOnly`: only pods that can run on the nodes of these groups. */
      autoScalingGroups: z.exactOptional(z.array(autoScalingGroup)),
      /** With `infrastructureOnly`: ignores pods that were unschedulable before this time (epoch milliseconds). */
      nodesFailedAt: z.exactOptional(count),
      /** The plan announced that these nodes stay down, so their DaemonSet and static pods do not count. */
      fencedNodes: z.exactOptional(z.array(objectName)),
      /** These need to work only as well as they did. */
      failingBefore: z.exactOptional(failingObjects),
    }),
    /** The namespaces and `namespace/pvc` whose data the recovery has verified. Absent: all in scope, or `scope.pvc`. */
    restored: z.exactOptional(z.array(text)),
    /** When the recovery started (epoch milliseconds). */
    startedAt: count,
    /** When an object's timeout starts. `after-change`: now. `unchanged`: when it became unhealthy. `none`: it has already expired. */
    wait: z.enum(['after-change', 'unchanged', 'none']),
  }),
  findFailingWorkloads: z.strictObject({
    ...ofCluster,
    /** Null: every namespace. */
    namespaces: z.array(name).nullable(),
    /** With it, a workload whose EBS volume is lost is not listed, because that loss is its failure. */
    region: z.exactOptional(region),
    /** In these, only an `old` failure is found. */
    criticalNamespaces: z.exactOptional(z.array(name)),
    age: z.enum(['any', 'never-worked', 'old']),
  }),
};

export type OutcomeCheckInput = Input<typeof outcomeInputs.checkOutcome>;
export type OutcomeScope = OutcomeCheckInput['scope'];
