import type { NeutralisedObject } from '../../../activities/restore/cross-cluster/contract.ts';
import type { Evidence } from '../../../contracts/recovery/result.ts';
import { plural } from '../../../lib/text.ts';
import type { Check, ScenarioContext } from '../../engine/scenario.ts';
import { checks as restoreChecks } from '../namespace-restore/verify.ts';
import { adviseRestoring, describePending } from './held-back.ts';
import type { CrossPlanData, CrossStepState } from './model.ts';
import { listMoveChecks } from './move/verify.ts';
import { listNeutralised } from './proxies.ts';

export function verify(work: CrossPlanData, memory: CrossStepState, context: ScenarioContext): readonly Check[] {
  if (work.kind === 'move') return listMoveChecks(work, memory);
  return work.kind === 'promote'
    ? [createPromotionCheck(work, memory), ...listPendingChecks(work)]
    : restoreChecks(work.restore, memory, context);
}

/** A promotion does not restore held-back custom resources, so it is partial while any are missing. */
function listPendingChecks({ cluster, pending = [] }: CrossPlanData & { kind: 'promote' }): Check[] {
  return pending.map((one) => {
    const about = { claim: 'restored', target: `custom resources recorded in ConfigMap ${one.record}` } as const;
    const found = { detail: describePending(one), source: 'LIST of each kind', next: adviseRestoring(cluster, one) };
    return { ...about, run: async () => ({ ...about, ...found, outcome: 'disproved' }) };
  });
}

/** Checks that no object is still annotated as neutralised. */
function createPromotionCheck(
  { cluster, objects, fromCluster }: CrossPlanData & { kind: 'promote' },
  memory: CrossStepState,
): Check {
  const about = {
    claim: 'ready',
    target: `neutralised objects of ${cluster}`,
    source: 'GET cronjobs, services, ingresses, deployments, statefulsets',
  } as const;
  return {
    ...about,
    run: async (): Promise<Evidence> => {
      const left = await listNeutralised({
        ...{ cluster, ...(fromCluster !== undefined && { fromCluster }) },
        namespaces: [...new Set(objects.map((one) => one.namespace))],
      });
      return { ...about, ...evaluatePromotion(objects.length, left, memory.gone ?? []) };
    },
  };
}

/** A deleted object has no annotation either, so it makes the check inconclusive. Pure. */
export function evaluatePromotion(
  count: number,
  left: readonly NeutralisedObject[],
  gone: readonly string[],
): Pick<Evidence, 'outcome' | 'detail'> {
  const named = left.map(({ kind, namespace, name }) => `${kind} ${namespace}/${name}`).slice(0, 20);
  if (left.length > 0) return { outcome: 'disproved', detail: `still neutralised: ${named.join(', ')}` };
  if (count === 0) return { outcome: 'unknown', detail: 'there was nothing to promote' };
  if (gone.length > 0) {
    const detail = `${gone.length} of ${count} were deleted before they could be promoted: ${gone.slice(0, 20).join(', ')}`;
    return { outcome: 'unknown', detail };
  }
  return { outcome: 'proved', detail: `${plural(count, 'object')} re-enabled; none is still neutralised` };
}
