import type { PlanOutline } from '../../engine/scenario.ts';
import { describeStatefulNode, failedLaunchWarning } from './draft.ts';
import { nodeCountWarning } from './karpenter-plan.ts';
import { keepsEveryPv } from './local-plan.ts';
import { listWaveNodes, type NodeFacts, type ReplacementPlanData } from './model.ts';
import { listUnjoinedIds } from './unresized.ts';

/** A plan that also drains, fences or adds nodes, or that may lose a PV, keeps its full description. Pure. */
export function outlinePlan(work: ReplacementPlanData, { cluster, local, affected }: NodeFacts): PlanOutline {
  const { waves, groups, fenced, karpenter } = work;
  const routine = [nodeCountWarning, failedLaunchWarning, ...cluster.nodes.map(describeStatefulNode)];
  const ofKarpenter = karpenter?.waves ?? [];
  const dead = [...listWaveNodes(work, 'dead'), ...ofKarpenter.flat()].map(({ node }) => node);
  const onlyReplaces = waves.every(({ kind }) => kind === 'dead') && groups.every(({ grownTo }) => grownTo === null);
  if (dead.length === 0 || !onlyReplaces || fenced || !keepsEveryPv(local) || listUnjoinedIds(work).length > 0)
    return { routine };
  return {
    outline: { kind: 'nodes', dead, waves: waves.length + ofKarpenter.length, ...(affected && { affected }) },
    routine,
  };
}
