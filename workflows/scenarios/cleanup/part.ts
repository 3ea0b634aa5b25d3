import { proxyActivities } from '@temporalio/workflow';
import type { LeftoverActivities, LeftoverRef } from '../../../activities/leftovers/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { proxyReads } from '../../engine/direct-calls.ts';
import { waiting } from '../../engine/retries.ts';
import type { Check, Scenario, ScenarioContext, Step } from '../../engine/scenario.ts';
import { readPvcCopies } from '../../shared/restore-points/list-restore-points.ts';
import { pointsOf } from '../../shared/restore-points/points.ts';
import type { CleanupInput } from './contract.ts';
import { type CleanupFacts, type CleanupPlanData, decide, getPvcPath, identifyPlan } from './decide.ts';

/** Each call reads the cluster's reports. */
const limitSeconds = 600;
const { findLeftovers } = proxyReads<LeftoverActivities>(waiting(limitSeconds));
const { removeLeftovers } = proxyActivities<LeftoverActivities>(waiting(limitSeconds));

export const scenario: Scenario<CleanupInput, CleanupFacts, CleanupPlanData, object> = {
  slug: 'cleanup',
  plansInActivity: true,
  target: ({ cluster }) => `leftovers in ${cluster}`,
  assess,
  decide,
  identify: identifyPlan,
  scopes: ({ leftovers }) => [...new Set(leftovers.map(({ namespace }) => `namespaces/${namespace}/claims`))],
  memory: () => ({}),
  steps: listSteps,
  verify: (work) => [createCheck(work)],
};

async function assess({ input, settings }: Admitted<CleanupInput>, context: ScenarioContext): Promise<CleanupFacts> {
  const { cluster, namespaces } = input;
  const survey = await findLeftovers({ cluster, namespaces, region: settings.region, bucket: settings.artefactBucket });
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

function listSteps({ place, leftovers }: CleanupPlanData): Step[] {
  return lines.flatMap(({ kind, noun, ...line }) => {
    const own = leftovers.filter((one) => one.kind === kind);
    if (own.length === 0) return [];
    const run = (): Promise<string> => removeLeftovers({ ...place, leftovers: own });
    return { ...line, target: plural(own.length, noun), expectedSeconds: own.length, skippable: true, undo: null, run };
  });
}

function createCheck({ place, leftovers: planned, kept }: CleanupPlanData): Check {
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
      const detail = formatList(left.map(({ id, obstacle = 'it was not removed' }) => `${id} stays: ${obstacle}`));
      return {
        ...about,
        notes: kept,
        outcome: 'disproved',
        detail,
        next: 'Re-run the cleanup once nothing uses them.',
      };
    },
  };
}
