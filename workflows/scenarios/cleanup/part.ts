import { proxyActivities } from '@temporalio/workflow';
import type { Leftover, LeftoverActivities, LeftoverRef } from '../../../activities/leftovers/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { waiting } from '../../engine/retries.ts';
import type { Check, Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { readPvcCopies } from '../../shared/restore-points/list-restore-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import type { CleanupInput } from './contract.ts';
import { type CleanupFacts, type CleanupPlanData, decide, getPlace, getPvcPath, identifyPlan } from './decide.ts';

/** Each call reads the cluster's reports. */
const limitSeconds = 600;
const { findLeftovers } = proxyReads<LeftoverActivities>(waiting(limitSeconds));
const { removeLeftovers } = proxyActivities<LeftoverActivities>(waiting(limitSeconds));

/** The result of each step, by the kind of leftover that it removes. */
type CleanupStepState = Partial<Record<LeftoverRef['kind'], string>>;

export const scenario: Scenario<CleanupInput, CleanupFacts, CleanupPlanData, CleanupStepState> = {
  slug: 'cleanup',
  plansInActivity: true,
  target: ({ cluster }) => `leftovers in ${cluster}`,
  assess,
  decide,
  identify: identifyPlan,
  scopes: ({ leftovers }) => [
    ...new Set(leftovers.map(({ namespace, pvc }) => `namespaces/${namespace}/claims/${pvc}`)),
  ],
  memory: () => ({}),
  steps: listSteps,
  verify: (work, memory) => [createCheck(work, memory)],
};

async function assess(admitted: Admitted<CleanupInput>, context: ScenarioContext): Promise<CleanupFacts> {
  const { cluster, namespaces } = admitted.input;
  const survey = await findLeftovers({ ...getPlace(admitted), namespaces });
  if (survey.leftovers.length === 0) return { ...survey, points: [] };
  return { ...survey, points: pointsOf(await readPvcCopies(cluster, survey.leftovers.map(getPvcPath), context), []) };
}

const lines: readonly (Pick<Step, 'id' | 'title' | 'effect'> &
  Pick<LeftoverRef, 'kind'> & { readonly noun: string })[] = [
  { kind: 'exclusion', id: 'include-in-backups', title: 'Back up the reused PVs again', effect: 'change', noun: 'PV' },
  { kind: 'volume', id: 'delete-volumes', title: 'Delete the old volumes', effect: 'delete', noun: 'volume' },
  { kind: 'snapshot', id: 'delete-snapshots', title: 'Delete the snapshots', effect: 'delete', noun: 'snapshot' },
  { kind: 'policy', id: 'restore-policies', title: 'Restore the reclaim policies', effect: 'change', noun: 'PV' },
];

function listSteps({ place, leftovers }: CleanupPlanData, memory: CleanupStepState): Step[] {
  return lines.flatMap(({ kind, noun, ...line }) => {
    const own = leftovers.filter((one) => one.kind === kind);
    if (own.length === 0) return [];
    const run = async (): Promise<string> => {
      memory[kind] = await removeLeftovers({ ...place, leftovers: own });
      return memory[kind];
    };
    return { ...line, target: plural(own.length, noun), expectedSeconds: own.length, skippable: true, undo: null, run };
  });
}

function explainRemaining({ kind, obstacle, denial }: Leftover, memory: CleanupStepState): string {
  return obstacle ?? denial ?? (memory[kind] === undefined ? 'it was not removed' : `the step removed ${memory[kind]}`);
}

function createCheck({ place, leftovers: planned, kept }: CleanupPlanData, memory: CleanupStepState): Check {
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
