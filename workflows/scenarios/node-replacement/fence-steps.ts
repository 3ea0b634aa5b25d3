/** Steps and checks for dead nodes that are fenced but not replaced. Nothing here terminates an instance or deletes a Node. */

import type { RescheduledNode, WorkloadStatus } from '../../../activities/kubernetes/nodes/contract.ts';
import type { Judgement } from '../../../contracts/recovery/result.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { describeRepair } from './fence-plan.ts';
import type { FencedNode, ReplacementPlanData } from './model.ts';
import { clearNodes, fenceNodes, limits, unfenceNodes, waitPodsRescheduled, waitUntilRescheduled } from './proxies.ts';
import { identityOf } from './wave-steps.ts';

/** Workloads that one check lists; unavailable ones come first. */
const maxWorkloads = 10;

export function createFenceSteps(work: ReplacementPlanData, context: ScenarioContext): readonly Step[] {
  if (work.fenced === undefined) return [];
  const nodes = work.fenced.map(({ node, nodeUid, instanceId }) => ({ node, nodeUid, instanceId }));
  const input = { ...identityOf(work, context), nodes };
  return [
    {
      id: 'fence-unreplaced',
      label: 'Force-delete the pods',
      title: 'Apply the out-of-service taint to force-delete pods and detach volumes',
      target: formatList(nodes.map(({ node }) => node)),
      effect: 'delete',
      expectedSeconds: 30,
      skippable: true,
      undo: {
        kind: 'put-back',
        title: 'Remove the out-of-service taint',
        run: () => unfenceNodes({ cluster: work.cluster, recoveryId: context.recoveryId }),
      },
      run: async () => {
        const fenced = await fenceNodes(input);
        const cleared = await clearNodes({
          ...input,
          which: 'unreplaced',
          patienceSeconds: work.stuckPodSeconds,
          limitSeconds: work.stuckPodSeconds + limits.empty,
        });
        return `${fenced}; ${cleared}`;
      },
    },
  ];
}

export function createRescheduleSteps(work: ReplacementPlanData): readonly Step[] {
  if (work.fenced === undefined) return [];
  return [
    {
      id: 'wait-rescheduled',
      label: 'Wait for the pods',
      title: 'Wait until the displaced pods are Ready on other nodes',
      target: `pods of ${formatList(work.fenced.map(({ node }) => node))}`,
      effect: 'read',
      expectedSeconds: 40,
      skippable: true,
      undo: null,
      run: async () => {
        const workloads = await waitUntilRescheduled(async (limitSeconds) =>
          (await waitForWorkloads(work, limitSeconds)).flatMap((node) => node.workloads),
        );
        const available = workloads.filter(({ state }) => state === 'available');
        return `${available.length} of ${workloads.length} displaced workloads are available`;
      },
    },
  ];
}

/** One check for each fenced node; all of them share one scan of the cluster. */
export function createRescheduleChecks(work: ReplacementPlanData): readonly Check[] {
  let scan: Promise<readonly RescheduledNode[]> | null = null;
  return (work.fenced ?? []).map((fenced): Check => {
    const about = {
      claim: 'ready',
      target: `pods displaced from node ${fenced.node}`,
      source: 'GET nodes, pods, deployments, replicasets, statefulsets',
    } as const;
    return {
      ...about,
      run: async () => {
        scan ??= waitForWorkloads(work, 0);
        const status = (await scan).find(({ node }) => node === fenced.node);
        return { ...about, ...checkRescheduled(fenced, status) };
      },
    };
  });
}

/** Passes when every displaced workload is available. The detail always states whether the node is still down. Pure. */
export function checkRescheduled(fenced: FencedNode, status: RescheduledNode | undefined): Judgement {
  if (status === undefined) return { outcome: 'unknown', detail: `no status was returned for node ${fenced.node}` };
  const failed = status.workloads.filter(({ state }) => state !== 'available');
  const node = status.ready ? 'is Ready again.' : `is still down. ${describeRepair(fenced)}`;
  const detail = `${describeWorkloads(status.workloads)}. Node ${fenced.node} ${node}`;
  if (failed.length === 0) return { outcome: 'proved', detail };
  const next = failed.some(({ state }) => state === 'pinned')
    ? 'Remove the toleration from the pod template. While the instance is down, run `kubectl delete pod --force` on the pod.'
    : 'Run `kubectl describe pod` on the pod for the cause. A pod with an EBS volume needs a node in the same Availability Zone.';
  return { outcome: 'disproved', detail, next };
}

export function describeWorkloads(workloads: readonly WorkloadStatus[]): string {
  const available = workloads.filter(({ state }) => state === 'available');
  const ordered = [...workloads.filter(({ state }) => state !== 'available'), ...available];
  const listed = ordered.slice(0, maxWorkloads).map(({ detail }) => detail);
  const more = ordered.length > maxWorkloads ? `; and ${plural(ordered.length - maxWorkloads, 'more workload')}` : '';
  return `${listed.join('; ')}${more}`;
}

function waitForWorkloads(
  { cluster, fenced = [], failingBefore }: ReplacementPlanData,
  limitSeconds: number,
): Promise<readonly RescheduledNode[]> {
  const nodes = fenced.map(({ node, notReadySince, workloads }) => ({ node, notReadySince, workloads }));
  return waitPodsRescheduled({ cluster, nodes, limitSeconds, ...(failingBefore && { failingBefore }) });
}
