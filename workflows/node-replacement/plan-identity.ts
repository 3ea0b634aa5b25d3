import { findLeftAlone } from './account.ts';
import type { NodeReplacementInput } from './contract.ts';
import type { NodeFacts } from './facts.ts';
import { judgeNodes } from './judge.ts';
import { listDeadInstances, type ReplacementWork } from './work.ts';

/** What the plan hash covers. Pure. */
export function identifyPlan(work: ReplacementWork, facts: NodeFacts, input: NodeReplacementInput): unknown {
  const judged = judgeNodes(facts);
  const dead = new Set(listDeadInstances(work));
  const planned = [...work.waves.flatMap(({ nodes }) => nodes), ...(work.fenced ?? [])];
  const scope = input.autoScalingGroups === undefined ? 'cluster' : 'groups';
  const leftAlone = findLeftAlone(judged, new Set([...dead, ...planned.map(({ instanceId }) => instanceId)]), scope);
  const { controlPlane, repairers, shiftedZones } = facts.cluster;
  return {
    ...work,
    statefulNodes: judged
      .map(({ node: { instanceId, statefulPods = 0, attachments = 0 } }) => ({ instanceId, statefulPods, attachments }))
      .filter(
        ({ instanceId, statefulPods, attachments }) => dead.has(instanceId ?? '') && statefulPods + attachments > 0,
      ),
    leftAlone: leftAlone.map(({ node, state }) => ({ node: node.name, instanceId: node.instanceId, state })),
    hasLostQuorum: controlPlane.members > 0 && controlPlane.ready * 2 <= controlPlane.members,
    repairers,
    ...(shiftedZones !== undefined && { shiftedZones }),
    unknownGroups: facts.cloud.unknown,
    launches: facts.cloud.groups.map(({ name, launchHooks, warmPool, lastFailure }) => ({
      ...{ name, launchHooks, warmPool },
      hasFailed: lastFailure !== null,
    })),
  };
}
