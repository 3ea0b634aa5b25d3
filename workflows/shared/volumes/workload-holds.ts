/** The one way to keep workloads stopped while their volumes are replaced, with their GitOps controllers and autoscalers paused. */

import type { WaitQuietInput } from '../../../activities/kubernetes/volumes/contract.ts';
import type { Reconciler, ReleaseWorkloadInput } from '../../../activities/kubernetes/workloads/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { saveMemory } from '../../engine/direct-calls.ts';
import { failureFacts } from '../../engine/failure.ts';
import { findMigration } from '../../engine/migration/migration.ts';
import type { Check, Step } from '../../engine/scenario.ts';
import { endedHolders, holdWorkload, limits, putWorkloadBack, releaseWorkload, waitWorkloadQuiet } from './proxies.ts';

export interface RevertStepState {
  /** The pauses and scale-downs that another client reverted while they were needed, with its field manager. */
  reverted?: string[];
  /** A pod may have started since the workloads were stopped, so they are stopped again before each further change. */
  isStopUnsure?: true;
  /** Its name in the restores of release 0.2.0. */
  isStopReverted?: true;
}

export function recordRevert(memory: RevertStepState, message: string): void {
  memory.reverted = [...new Set([...(memory.reverted ?? []), message])];
}

/** A reconciler that several holds share is resumed with the first of them, which is released last. Pure. */
export function omitShared<T extends { readonly reconcilers: readonly Reconciler[] }>(
  held: T,
  earlier: readonly { readonly reconcilers: readonly Reconciler[] }[],
): T {
  const keyOf = ({ kind, namespace, name }: Reconciler) => `${kind} ${namespace}/${name}`;
  const shared = new Set(earlier.flatMap(({ reconcilers }) => reconcilers.map(keyOf)));
  return { ...held, reconcilers: held.reconcilers.filter((one) => !shared.has(keyOf(one))) };
}

type Held = Pick<ReleaseWorkloadInput, 'workload' | 'reconcilers' | 'pod' | 'deletesJob' | 'isRestored'>;

/** A PVC that no pod may use. `volumeName`: the PV that must be detached. */
export type UnusedPvc = Pick<WaitQuietInput, 'namespace' | 'claim' | 'volumeName' | 'completedPodsCount' | 'owners'>;

export function toHoldInput({ workload, reconcilers, pod }: Held): Pick<Held, 'workload' | 'reconcilers' | 'pod'> {
  return { workload, reconcilers, ...(pod !== undefined && { pod }) };
}

export function describeHeld({ workload, pod }: Held): string {
  return pod === undefined
    ? `${workload.kind} ${workload.namespace}/${workload.name}`
    : `Pod ${workload.namespace}/${pod.name}`;
}

export class WorkloadHolds {
  readonly #identity: Pick<ReleaseWorkloadInput, 'cluster' | 'recoveryId' | 'workflowId'>;
  readonly #workloads: readonly Held[];
  readonly #state: RevertStepState;
  readonly #stillPaused: readonly Reconciler[];

  /** `stillPaused`: the reconcilers that another step resumes. */
  constructor(
    { cluster, recoveryId, workflowId }: Pick<ReleaseWorkloadInput, 'cluster' | 'recoveryId' | 'workflowId'>,
    workloads: readonly Held[],
    state: RevertStepState,
    stillPaused: readonly Reconciler[] = [],
  ) {
    this.#identity = { cluster, recoveryId, workflowId };
    this.#workloads = workloads;
    this.#state = state;
    if (state.isStopReverted) state.isStopUnsure = true;
    delete state.isStopReverted;
    this.#stillPaused = stillPaused;
  }

  /** Replicas and paused controllers are restored however the run ends. */
  createStopStep(held: Held, id: string, title: string): Step {
    const target = describeHeld(held);
    const controller = held.workload.kind === 'Pod' ? 'operator' : 'StatefulSet';
    return {
      ...{ id, title, target, effect: 'change', expectedSeconds: 2, skippable: false },
      undo: {
        kind: 'put-back',
        title: held.pod === undefined ? `Restart ${target}` : `Let the ${controller} recreate ${target}`,
        run: () => this.putBack(held),
      },
      run: () => this.#stop(held),
    };
  }

  async putBack(held: Held): Promise<string> {
    return (await putWorkloadBack(this.#toReleaseInput(held))).summary;
  }

  async waitUnused(pvc: UnusedPvc): Promise<string> {
    const { cluster, recoveryId } = this.#identity;
    const own = this.#workloads.filter(({ workload }) => workload.namespace === pvc.namespace);
    const heldPod = own.find(({ pod }) => pod !== undefined)?.pod?.name;
    if (this.#state.isStopUnsure)
      for (const held of own) await holdWorkload({ ...this.#identity, ...toHoldInput(held) });
    try {
      return await waitWorkloadQuiet({
        ...{ cluster, ...pvc, limitSeconds: limits.quiet },
        workloads: own.flatMap(({ workload, reconcilers, pod }) => (pod ? [] : { ...workload, reconcilers })),
        ...(heldPod !== undefined && { heldPod: { name: heldPod, recoveryId } }),
      });
    } catch (error) {
      if (failureFacts(error).code === 'hold-reverted') this.#state.isStopUnsure = true;
      throw error;
    }
  }

  /** For a step that needs the PVC unused. After a failure or a reverted stop, it first stops the workloads again. */
  guard(step: Step, pvc: UnusedPvc): Step {
    const run = async (): Promise<string> => {
      if (this.#state.isStopUnsure) await this.waitUnused(pvc);
      try {
        return await step.run();
      } catch (error) {
        if (['workload-not-quiet', 'not-yet'].includes(failureFacts(error).code)) this.#state.isStopUnsure = true;
        throw error;
      }
    };
    return { ...step, run };
  }

  /** A workload stays stopped until the other recoveries that stopped it have finished. */
  async start(): Promise<string> {
    const lines: string[] = [];
    for (const held of this.#workloads.toReversed()) {
      const input = { ...this.#toReleaseInput(held), ...(held.deletesJob && { deletesJob: held.deletesJob }) };
      // A revert is returned before anything is released, so that a retry of the release cannot lose it.
      // An object that was restored with its replicas no longer shows one.
      let released = await releaseWorkload(held.isRestored ? input : { ...input, unlessReverted: true });
      if (released.reverted !== undefined) {
        const isKnown = this.#state.reverted?.includes(released.reverted);
        recordRevert(this.#state, released.reverted);
        if (!isKnown) saveMemory();
        lines.push(released.reverted);
        released = await releaseWorkload(input);
      }
      lines.push(released.summary);
      const ended = await this.releaseEnded(held, released.otherHolders);
      if (ended.length > 0) lines.push(`also released for ${ended.join(', ')}, which ended without releasing it`);
    }
    return lines.join('; ');
  }

  /**
   * Releases the holds of terminated runs, which would otherwise keep a shared workload stopped. Only runs that Temporal reports as closed
   * are released, because an unknown run may belong to another Temporal service. Returns their workflow ids.
   */
  async releaseEnded(held: Held, others: readonly RecoveryIdentity[] = []): Promise<readonly string[]> {
    // The restores of earlier releases did not check.
    if (others.length === 0 || findMigration()?.hasCalled('endedHolders') === false) return [];
    const ended = await endedHolders({ holders: others, unknownIsEnded: false });
    for (const { recoveryId, workflowId } of ended)
      await releaseWorkload({ ...this.#identity, recoveryId, workflowId, ...toHoldInput(held) });
    return ended.map(({ workflowId }) => workflowId);
  }

  async #stop(held: Held): Promise<string> {
    const input = { ...this.#identity, ...toHoldInput(held) };
    const { replicas, paused, alsoHeldBy, otherHolders, isPodAbsent } = await holdWorkload(input);
    if (isPodAbsent) {
      this.#state.isStopUnsure = true;
      return 'the pod does not exist';
    }
    const ended = await this.releaseEnded(held, otherHolders);
    const alive = alsoHeldBy.filter((other) => !ended.includes(other));
    const whole = held.workload.operator ? 'paused, and its pods are deleted' : 'suspended';
    const stopped = replicas === null ? whole : `scaled to 0 from ${replicas}`;
    const parts = [held.pod === undefined ? stopped : 'terminating; the other pods keep running'];
    if (paused.length > 0) parts.push(`paused ${paused.join(', ')}`);
    if (alive.length > 0) parts.push(`also stopped by ${alive.join(', ')}`);
    if (ended.length > 0) parts.push(`taken over from ${ended.join(', ')}, which ended without releasing it`);
    return parts.join('; ');
  }

  #toReleaseInput(held: Held): ReleaseWorkloadInput {
    const earlier = this.#workloads.slice(0, this.#workloads.indexOf(held));
    return {
      ...this.#identity,
      ...toHoldInput(omitShared(held, [{ reconcilers: this.#stillPaused }, ...earlier])),
      ...(held.isRestored && { isRestored: true }),
    };
  }
}

/** A recovery that raced with another controller is partial, even if everything else passes. */
export function listRevertChecks({ reverted = [] }: RevertStepState): Check[] {
  const about = { claim: 'restored', target: 'paused controllers and stopped workloads' } as const;
  const next =
    'That controller may have changed objects or started pods during the recovery. Check the restored objects, restart the pods, and check their data.';
  return reverted.map((detail) => ({
    ...about,
    run: async () => ({ ...about, outcome: 'disproved', detail, source: 'managedFields of the objects', next }),
  }));
}

export function describeExternalManager(manager: string, target: string): string {
  return (
    `${target} is managed by ${manager}, which is not in this cluster and is not paused. ` +
    'If it runs in another cluster, pause it there until the recovery has ended'
  );
}
