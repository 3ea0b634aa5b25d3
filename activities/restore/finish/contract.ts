/** What a restore does after the objects are written: it prepares the next deployment, runs restore hooks, and restarts the pods that read reverted configuration. */
import { z } from 'zod';
import type { Input } from '../../runtime/checked-inputs.ts';
import {
  count,
  name,
  objectName,
  ofCluster,
  recoveryId,
  seconds,
  store,
  text,
  texts,
} from '../../runtime/input-fields.ts';
import { type DirectInput, restoreInputs, storedList } from '../core/contract.ts';
import { type SecretActivities, secretInputs } from '../secrets/contract.ts';

export interface HookResult {
  /** Null if the hook succeeded. Never contains the command or its output, which may hold secrets. */
  readonly problem: string | null;
}

export interface StalePods {
  readonly uids: readonly string[];
  /** All pods of the workload. */
  readonly podCount: number;
}

export interface RolloutProgress {
  /** The names of the pods that this call has deleted. */
  readonly deleted: readonly string[];
  readonly isFinished: boolean;
  readonly problem: string | null;
}

export interface FinishActivities extends SecretActivities {
  /** Deletes the outdated pods that fail, or else evicts one that works. Safe to retry: reads the revisions again, and acts by uid. */
  replaceOutdatedPods(input: Input<typeof finishInputs.replaceOutdatedPods>): Promise<RolloutProgress>;
  /** Safe to retry: changes only a partition of 0. */
  restorePartition(input: Input<typeof finishInputs.restorePartition>): Promise<void>;
  /** Waits until each Service has a ready endpoint. Safe to retry: only reads. @throws RekindleError `not-yet` */
  waitForBackends(input: Input<typeof finishInputs.waitForBackends>): Promise<string>;
  /** Returns the number of objects. Safe to retry: writes the same managers again. */
  restoreFieldManagers(input: DirectInput): Promise<number>;
  /** Safe to retry: recognises its own revision by the annotation. @throws RekindleError `drifted` */
  recordHelmRollback(input: RecordHelmRollbackInput): Promise<string>;
  /** Safe to retry: recognises its own Jobs by the annotation, and completes them. */
  restoreCompletedJobs(input: RestoreCompletedJobsInput): Promise<string>;
  /** Waits until the hook can run in a pod that has not had it, unless the workload wants only `desired` pods. Safe to retry: only reads. */
  findHookPod(
    input: FindHookPodInput,
  ): Promise<{ readonly pod: HookPod } | { readonly problem: string } | { readonly desired: number }>;
  /** Safe to retry: a later attempt attaches to the running command, and never starts it again. */
  runRestoreHook(input: RunHookInput): Promise<HookResult>;
  /** The workload's pods that started before one of its objects was reverted. Safe to retry: only reads. */
  findStalePods(input: Input<typeof finishInputs.findStalePods>): Promise<StalePods>;
  /** Restarts the next of these pods, and waits for its replacement. Returns those that remain. Safe to retry: acts by uid. */
  restartStalePod(
    input: RestartPodInput,
  ): Promise<{ readonly remaining: readonly string[]; readonly problem: string | null }>;
}

const hook = { ...ofCluster, lists: z.object(store), list: storedList, index: count } as const;
const hookPod = z.object({ name: objectName, uid: text, restartCount: count });
const reader = z.object({ kind: text, namespace: name, name: text, reads: texts, overridesBudget: z.boolean() });
const rollout = z.strictObject({
  kind: z.enum(['StatefulSet', 'DaemonSet']),
  namespace: name,
  name: objectName,
  savedRevisions: texts,
  overridesBudget: z.boolean(),
  partition: z.exactOptional(count),
});

export const finishInputs = {
  ...secretInputs,
  replaceOutdatedPods: z.strictObject({ ...ofCluster, rollout, deleted: texts }),
  restorePartition: z.strictObject({ ...ofCluster, rollout }),
  waitForBackends: z.strictObject({
    ...ofCluster,
    services: z.array(z.strictObject({ namespace: name, name: objectName })),
    limitSeconds: seconds,
  }),
  restoreFieldManagers: restoreInputs.linkOwners,
  recordHelmRollback: restoreInputs.linkOwners.extend({
    release: z.strictObject({
      resource: text,
      namespace: name,
      name: objectName,
      revision: count,
      lastRevision: count,
    }),
  }),
  restoreCompletedJobs: restoreInputs.linkOwners.extend({
    jobs: z.array(z.strictObject({ from: name, name: objectName })),
  }),
  findHookPod: z.strictObject({ ...hook, /** The uids of the pods that have had the hook. */ taken: texts }),
  runRestoreHook: z.strictObject({
    ...hook,
    recoveryId,
    pod: hookPod,
    /** An earlier call may have started it. */ isRepeated: z.boolean(),
  }),
  findStalePods: z.strictObject({
    ...ofCluster,
    reader,
    /** When the recovery started (epoch milliseconds). */ startedAt: count,
  }),
  restartStalePod: z.strictObject({
    ...ofCluster,
    reader,
    uids: texts,
    /** Fewer healthy pods stop the restart. */ minHealthy: count,
  }),
};

/** Timeouts, in seconds. */
export const finishLimits = {
  /** For a hook without a `wait-timeout`, and for a restarted pod's replacement. */
  podStart: 600,
  /** The longest `wait-timeout` or `exec-timeout` that is followed. */
  hook: 4 * 3_600,
} as const;

export type HookPod = Input<typeof hookPod>;
export type FindHookPodInput = Input<typeof finishInputs.findHookPod>;
export type RunHookInput = Input<typeof finishInputs.runRestoreHook>;
export type RestartPodInput = Input<typeof finishInputs.restartStalePod>;
export type RecordHelmRollbackInput = Input<typeof finishInputs.recordHelmRollback>;
export type RestoreCompletedJobsInput = Input<typeof finishInputs.restoreCompletedJobs>;
