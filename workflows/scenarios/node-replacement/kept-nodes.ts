/** What the plan and the result say about live nodes whose pods have no other place. Pure. */

import type { KeptNode } from '../../../activities/kubernetes/node-groups/contract.ts';
import { adviseRecovery } from '../../../contracts/recovery/advice.ts';
import { formatList } from '../../../lib/text.ts';
import type { Check } from '../../engine/scenario.ts';
import { addNodesAdvice } from '../../shared/volumes/placement.ts';
import { listKeptNodes, type NodeFacts, type ReplacementPlanData, type ReplacementStepState } from './model.ts';

export function listDrainWarnings({ groups }: ReplacementPlanData, { drain, cloud }: NodeFacts): string[] {
  if (drain === undefined) return [];
  const warnings: string[] = [];
  if (drain.placement.unplaced.length > 0)
    warnings.push('a node is not drained while one of its pods has no other place, and the result is then partial');
  const spansZones = cloud.groups.some(
    ({ name, zones }) => zones.length > 1 && groups.some((one) => one.name === name),
  );
  if (spansZones && drain.neededZones.length > 0)
    warnings.push(
      `pods need a new node in ${drain.neededZones.join(', ')}, and Auto Scaling chooses the zone: further instances may be launched, and the unused ones terminated`,
    );
  return warnings;
}

export function describeKeptNode({ node, pods, pvs }: KeptNode): string {
  const causes = [
    ...(pvs.length === 0 ? [] : [`the plan does not name its local PV ${formatList(pvs)}`]),
    ...pods.map(({ name, reasons }) => `no other node can run pod ${name} (${formatList(reasons, 3)})`),
  ];
  return `${node} was not drained, and its pods keep running: ${causes.join('; ')}`;
}

export function createKeptNodeChecks(work: ReplacementPlanData, memory: ReplacementStepState): readonly Check[] {
  const kept = listKeptNodes(memory);
  const input = {
    cluster: work.cluster,
    autoScalingGroups: work.groups.map(({ name }) => name),
    drainNodes: kept.map(({ node }) => node),
  };
  return kept.map((one): Check => {
    const about = {
      claim: 'restored',
      target: `node ${one.node}`,
      source: 'GET nodes, pods, persistentvolumes',
    } as const;
    const advice = adviseRecovery('node-replacement', input, (command) => `${describeFix(one)} Then run: ${command}`);
    return {
      ...about,
      run: async () => ({ ...about, outcome: 'disproved', detail: describeKeptNode(one), ...advice }),
    };
  });
}

function describeFix({ pods: [pod] }: KeptNode): string {
  if (pod === undefined) return 'Back up the PV if you need its data.';
  if (pod.zone === null) return addNodesAdvice;
  return `Add a node that suits the pod in ${pod.zone}, the zone of its volume.`;
}
