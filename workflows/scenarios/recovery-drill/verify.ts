import { adviseRecovery } from '../../../contracts/recovery/advice.ts';
import type { DrillMeasures } from '../../../contracts/recovery/drill.ts';
import type { RunSettings } from '../../../contracts/recovery/input.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { duration } from '../../../lib/text.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { listNoteChecks } from '../../engine/scenario.ts';
import { describeSkippedWorkloads } from './isolation.ts';
import type { DrillPlanData, DrillStepState } from './model.ts';

/** The evidence that the steps collected, the comparison with the targets, and the clean-up check. */
export function verify(work: DrillPlanData, memory: DrillStepState, { settings }: ScenarioContext): readonly Check[] {
  const { record } = memory;
  const all = [...memory.evidence, ...checkTargets(record, settings), toCleanupEvidence(work.cluster, record.cleanup)];
  return [
    ...all.map((one) => ({ claim: one.claim, target: one.target, run: async () => one })),
    ...listUntestableChecks(work, memory),
    ...listNoteChecks([...describeSkippedWorkloads(work.skipped), ...(memory.notes ?? [])]),
  ];
}

/** Only the operator can say that the outside address is the cause, so the drill is inconclusive until then. */
function listUntestableChecks(
  { source, cluster, names, skipped = [] }: DrillPlanData,
  { restore }: DrillStepState,
): Check[] {
  const namespaces = Object.keys(names);
  const found = (restore.untestable ?? []).map(({ namespace, name, needs }) => ({
    path: `${namespaces.find((from) => names[from] === namespace) ?? namespace}/${name}`,
    needs,
  }));
  const input = {
    cluster: source,
    drillCluster: cluster,
    namespaces,
    skipWorkloads: [...skipped, ...found.map(({ path }) => path)],
  };
  return found.map(({ path, needs }) => {
    const about = { claim: 'ready', target: `workload ${path}`, source: 'GET pods, configmaps, secrets' } as const;
    const detail = `not testable in isolation: it is not Ready, and refers to ${needs}, which a drill cannot reach`;
    const describe = (command: string): string =>
      `If it needs that to start, add ${path} to \`drills.skipWorkloads\` of ${source} in the inventory, or run: ${command}`;
    return {
      ...about,
      run: async () => ({ ...about, outcome: 'unknown', detail, ...adviseRecovery('recovery-drill', input, describe) }),
    };
  });
}

/** One check for each target that the inventory sets. */
export function checkTargets(measures: DrillMeasures, { targets }: Pick<RunSettings, 'targets'>): readonly Evidence[] {
  const judged = (target: string, measured: number | null, wanted: number | null, source: string): Evidence[] => {
    if (wanted === null) return [];
    const outcome = measured === null ? 'unknown' : measured <= wanted ? 'proved' : 'disproved';
    const detail = measured === null ? 'not measured' : `${duration(measured)} (target: ${duration(wanted)})`;
    const next = 'Find the slowest phases in the report or back up more often, or correct the target in the inventory.';
    return [{ claim: 'in-time', target, outcome, detail, source, next }];
  };
  return [
    ...judged('recovery time', measures.recoveryTimeSeconds, targets.recoveryTimeSeconds, "the drill's timer"),
    ...judged(
      'recovery point',
      measures.recoveryPointSeconds,
      targets.recoveryPointSeconds,
      measures.recoveryPointBasis ?? 'nothing',
    ),
  ];
}

function toCleanupEvidence(cluster: string, cleanup: DrillStepState['record']['cleanup']): Evidence {
  const left = cleanup.filter(({ outcome }) => outcome !== 'proved');
  const outcome = cleanup.length === 0 ? 'unknown' : (left[0]?.outcome ?? 'proved');
  const shown = left.length === 0 ? cleanup : left;
  return {
    claim: 'cleaned-up',
    target: cluster,
    outcome,
    detail: shown.map(({ question, detail }) => `${question}: ${detail}`).join('; ') || 'the clean-up was not checked',
    source: 'lists of the drill cluster, EC2 DescribeVolumes, S3 ListObjectsV2',
    next: 'Delete the named resources manually. The next drill also tries to delete them.',
  };
}
