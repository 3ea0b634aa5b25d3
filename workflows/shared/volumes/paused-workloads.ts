/** Shared by the scenarios that stop workloads and pause their GitOps controllers. */
import type {
  HoldWorkloadInput,
  Reconciler,
  ReleasedWorkload,
} from '../../../activities/kubernetes/workloads/contract.ts';
import type { Check } from '../../engine/scenario.ts';
import { releaseWorkload } from './proxies.ts';

export interface RevertStepState {
  /** The pauses and scale-downs that another client reverted while they were needed, with its field manager. */
  reverted?: string[];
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

/** The finding is returned before anything is released, so that a retry of the release cannot lose it. */
export async function startWorkload(input: HoldWorkloadInput, memory: RevertStepState): Promise<ReleasedWorkload> {
  const first = await releaseWorkload({ ...input, unlessReverted: true });
  if (first.reverted === undefined) return first;
  recordRevert(memory, first.reverted);
  const released = await releaseWorkload(input);
  return { ...released, summary: `${first.reverted}; ${released.summary}` };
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
