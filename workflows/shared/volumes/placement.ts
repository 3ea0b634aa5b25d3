/** What a plan says about the placer's answer. Pure. */

import type { Placement, UnplacedWorkload } from '../../../activities/kubernetes/scheduler/contract.ts';
import type { Precondition } from '../../../contracts/recovery/plan.ts';
import { formatList, plural } from '../../../lib/text.ts';

export const addNodesAdvice = 'Add or label matching nodes, or relax that constraint of the workload.';

export function describeUnplaced({ workload, pods, reasons }: UnplacedWorkload): string {
  return `no node can run ${plural(pods, 'pod')} of ${workload} (${formatList(reasons, 3)})`;
}

/** A doubt never counts as met, and never blocks. */
export function checkPlacement(
  placement: Placement | undefined,
  { isRequired: blocking = false }: { readonly isRequired?: boolean | undefined } = {},
): Precondition[] {
  if (!placement) return [];
  const { placed, unplaced, doubts } = placement;
  const about = { name: 'every pod has a node', problem: 'pods have no node' };
  const unmet: Precondition[] = [];
  if (unplaced.length > 0)
    unmet.push({
      ...about,
      blocking,
      met: false,
      detail: unplaced.map(describeUnplaced).join('; '),
      fix: addNodesAdvice,
    });
  if (doubts.length > 0) {
    const fix = 'Check that suitable nodes will be launched, or add them first.';
    unmet.push({
      name: 'the future nodes are known',
      problem: 'the future nodes are unknown',
      blocking: false,
      met: false,
      detail: doubts.join('; '),
      fix,
    });
  }
  return unmet.length > 0 || placed === 0
    ? unmet
    : [{ ...about, blocking, met: true, detail: `${plural(placed, 'pod')} placed` }];
}
