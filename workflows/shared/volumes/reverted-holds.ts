/** Stops and pauses that another client has reverted. */

import type { Check } from '../../engine/scenario.ts';

export interface RevertStepState {
  /** The pauses and scale-downs that another client reverted while they were needed, with its field manager. */
  reverted?: string[];
}

export function recordRevert(memory: RevertStepState, message: string): void {
  memory.reverted = [...new Set([...(memory.reverted ?? []), message])];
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
