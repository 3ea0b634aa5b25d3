import type { ClaimDataCheck } from '../../../activities/restores/contract.ts';
import type { Judgement } from '../../../contracts/recovery/evidence.ts';
import type { Check } from '../../recovery/scenario.ts';
import type { MismatchProblem } from './work.ts';

/** A PVC passes only if it is bound to the volume that the plan promised. Pure. */
export function judgeClaimData(bound: Judgement, data: ClaimDataCheck | undefined): Judgement {
  if (data === undefined) return bound;
  const { verified, wrong, inconclusive, performance = [] } = data;
  const findings = [...wrong, ...inconclusive, ...performance.map((one) => one.detail)];
  const detail = [bound.detail, `${verified} have the planned volume`, ...findings].join('; ');
  if (wrong.length > 0) {
    const next =
      'Run `kubectl describe pvc` for each named PVC, then start the restore again: it reports where the data is.';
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
  return problems.map(({ target, detail, next }) => {
    const about = { claim: 'bound', target } as const;
    const source = 'LIST persistentvolumeclaims, persistentvolumes';
    return { ...about, run: async () => ({ ...about, outcome: 'disproved', detail: `it ${detail}`, source, next }) };
  });
}
