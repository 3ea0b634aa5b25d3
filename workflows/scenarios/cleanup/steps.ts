import type { Leftover, LeftoverRef } from '../../../activities/leftovers/contract.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { Check, Step } from '../../engine/scenario.ts';
import type { CleanupPlanData } from './decide.ts';
import { findLeftovers, removeLeftovers } from './proxies.ts';

/** The result of each step, by the kind of leftover that it removes. */
export type CleanupStepState = Partial<Record<LeftoverRef['kind'], string>>;

interface Removal extends Pick<Step, 'id' | 'title' | 'effect'> {
  readonly noun: string;
}

const removals: Readonly<Record<LeftoverRef['kind'], Removal>> = {
  exclusion: { id: 'include-in-backups', title: 'Back up the reused PVs again', effect: 'change', noun: 'PV' },
  volume: { id: 'delete-volumes', title: 'Delete the old volumes', effect: 'delete', noun: 'volume' },
  snapshot: { id: 'delete-snapshots', title: 'Delete the snapshots', effect: 'delete', noun: 'snapshot' },
  policy: { id: 'restore-policies', title: 'Restore the reclaim policies', effect: 'change', noun: 'PV' },
};

/** Empty if the plan has no leftover of that kind. */
export function remove(
  kind: LeftoverRef['kind'],
  { place, leftovers }: CleanupPlanData,
  state: CleanupStepState,
): Step[] {
  const own = leftovers.filter((one) => one.kind === kind);
  if (own.length === 0) return [];
  const { noun, ...line } = removals[kind];
  const run = async (): Promise<string> => {
    state[kind] = await removeLeftovers({ ...place, leftovers: own });
    return state[kind];
  };
  return [{ ...line, target: plural(own.length, noun), expectedSeconds: own.length, skippable: true, undo: null, run }];
}

function explainRemaining({ kind, obstacle, denial }: Leftover, memory: CleanupStepState): string {
  return obstacle ?? denial ?? (memory[kind] === undefined ? 'it was not removed' : `the step removed ${memory[kind]}`);
}

export function checkRemoved({ place, leftovers: planned, kept }: CleanupPlanData, memory: CleanupStepState): Check {
  const about = {
    claim: 'cleaned-up',
    target: `leftovers in ${place.cluster}`,
    source: 'DescribeVolumes, DescribeSnapshots, LIST persistentvolumes',
  } as const;
  return {
    ...about,
    async run() {
      const { leftovers } = await findLeftovers({
        ...place,
        namespaces: [...new Set(planned.map(({ namespace }) => namespace))],
      });
      const left = leftovers.filter((one) => planned.some(({ kind, id }) => kind === one.kind && id === one.id));
      if (left.length === 0)
        return { ...about, notes: kept, outcome: 'proved', detail: `${plural(planned.length, 'leftover')} removed` };
      const detail = formatList(left.map((one) => `${one.id} stays: ${explainRemaining(one, memory)}`));
      return {
        ...about,
        notes: kept,
        outcome: 'disproved',
        detail,
        next: 'Fix the cause, and re-run the cleanup.',
      };
    },
  };
}
