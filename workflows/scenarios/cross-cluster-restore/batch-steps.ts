import { plural } from '../../../lib/text.ts';
import type { Step } from '../../engine/scenario.ts';

/** Volumes that are created at once. EC2 allows a burst of 100 CreateVolume calls, and five a second after that. */
const batchSize = 25;

/** Joins the independent steps that each create one EBS volume and its PV, so that their waits overlap. */
export function batchVolumeSteps(steps: readonly Step[]): readonly Step[] {
  const volumes = steps.filter(({ id }) => id.startsWith('create-volume-'));
  if (volumes.length < 2) return steps;
  return steps.flatMap((step) => {
    const index = volumes.indexOf(step);
    if (index === -1) return step;
    return index % batchSize === 0 ? joinSteps(step, volumes.slice(index, index + batchSize), index / batchSize) : [];
  });
}

function joinSteps(first: Step, steps: readonly Step[], index: number): Step {
  return {
    ...first,
    id: `create-volumes-${index + 1}`,
    title: 'Create EBS volumes and their PVs from the snapshots',
    target: steps.length === 1 ? first.target : `${first.target}, and ${plural(steps.length - 1, 'more volume')}`,
    undo: {
      kind: 'revert',
      title: 'Delete the new PVs and EBS volumes, unless their PVCs use them',
      run: async () => {
        const results = await settleAll(steps.flatMap(({ undo }) => undo?.run() ?? []));
        const left = results.flatMap((one) => (typeof one === 'string' ? [] : one.left));
        return left.length === 0 ? results.join('; ') : { left: left.join('; ') };
      },
    },
    run: async () => {
      await settleAll(steps.map((step) => step.run()));
      return `created ${plural(steps.length, 'EBS volume with its PV', 'EBS volumes with their PVs')}`;
    },
  };
}

/** Waits for all before it throws, so that a rollback never races with a creation. */
async function settleAll<T>(running: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(running);
  return Promise.all(running);
}
