import type { ClaimDataCheck, RestoreSurvey } from '../../../../activities/restore/core/contract.ts';
import type { SetPvc } from '../../../../activities/volume-sets/contract.ts';
import type { Precondition } from '../../../../contracts/recovery/plan.ts';
import type { Judgement } from '../../../../contracts/recovery/result.ts';
import type { Check, ScenarioContext } from '../../../engine/scenario.ts';
import { findSnapshots, readClaimFacts } from '../../../shared/volumes/proxies.ts';
import { checkDryRun, dryRunSets } from '../../../shared/volumes/rules.ts';
import type { ClaimDataFacts, RestorePlanData } from '../model.ts';
import type { MismatchProblem } from './model.ts';
import { includeBinned } from './recycle-bin.ts';
import { planSets } from './sets.ts';

/** A PVC passes only if it is bound to the volume that the plan promised. Pure. */
export function evaluateClaimData(bound: Judgement, data: ClaimDataCheck | undefined): Judgement {
  if (data === undefined) return bound;
  const { verified, wrong, inconclusive, performance = [] } = data;
  const findings = [...wrong, ...inconclusive, ...performance.map((one) => one.detail)];
  const detail = [bound.detail, `${verified} with the planned volume`, ...findings].join('; ');
  if (wrong.length > 0) {
    const next =
      'Run `kubectl describe pvc` for each listed PVC, then re-run the restore: it reports where the data is.';
    return { outcome: 'disproved', detail, next };
  }
  if (performance.length > 0 && bound.outcome === 'proved') {
    const outcome = performance.some((one) => one.outcome === 'disproved') ? 'disproved' : 'unknown';
    return { outcome, detail, next: performance.map(({ next }) => next).join('\n') };
  }
  if (inconclusive.length === 0 || bound.outcome !== 'proved') return { ...bound, detail };
  const next =
    'Compare SnapshotId in `aws ec2 describe-volumes --volume-ids` with the plan. The worker needs ec2:DescribeVolumes.';
  return { outcome: 'unknown', detail, next };
}

export function listMismatchChecks(problems: readonly MismatchProblem[] = []): Check[] {
  return problems.map(({ target, detail, ...advice }) => {
    const about = { claim: 'bound', target } as const;
    const source = 'LIST persistentvolumeclaims, persistentvolumes';
    return {
      ...about,
      run: async () => ({ ...about, outcome: 'disproved', detail: `it ${detail}`, source, ...advice }),
    };
  });
}

/** Reads the snapshots of new volumes, and the workloads that use PVCs which are replaced. */
export async function assessClaimData(
  cluster: string,
  region: string,
  survey: RestoreSurvey | null,
): Promise<ClaimDataFacts> {
  const { newVolumes = [], replacements = [] } = survey?.claimData ?? {};
  if (newVolumes.length + replacements.length === 0) return {};
  const [newVolumeSnapshots, replacedClaims] = await Promise.all([
    Promise.all(newVolumes.map(({ snapshotId }) => findSnapshots({ region, snapshotId }))),
    Promise.all(replacements.map(({ namespace, name }) => readClaimFacts({ cluster, namespace, claim: name }))),
  ]);
  return { newVolumeSnapshots: includeBinned(newVolumes, newVolumeSnapshots, survey), replacedClaims };
}

/** EC2 rejects the dry run of a snapshot that is still in the Recycle Bin. */
export async function dryRunVolumes(work: RestorePlanData, context: ScenarioContext): Promise<Precondition[]> {
  const isBinned = ({ source }: SetPvc): boolean =>
    source.kind === 'ebs-snapshot' && (work.binnedSnapshots ?? []).includes(source.request.snapshotId);
  const sets = planSets(work).filter(({ pvcs }) => !pvcs.some(isBinned));
  return checkDryRun(await dryRunSets(sets, work.region, context));
}
