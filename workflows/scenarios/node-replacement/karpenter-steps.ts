/** Steps and checks for dead nodes of Karpenter and EKS Auto Mode. Karpenter itself terminates the instances and launches new ones. */

import type { NodeClaimRef } from '../../../activities/kubernetes/karpenter/contract.ts';
import type { NodeRef, WorkloadStatus } from '../../../activities/kubernetes/nodes/contract.ts';
import { deletions } from '../../../contracts/recovery/plan.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { describeHistory, saveToBucket } from '../../engine/bucket-outage.ts';
import type { Check, ScenarioContext, Step } from '../../engine/scenario.ts';
import { describeWorkloads } from './fence-steps.ts';
import { getApprovedLoss, type KarpenterPlanData, type ReplacementPlanData } from './model.ts';
import {
  clearNodes,
  deleteNodeClaims,
  fenceNodes,
  findRemainingNodeClaims,
  limits,
  pauseDisruption,
  readNodeClaims,
  resumeDisruption,
  saveDefinitions,
  unfenceNodes,
  waitNodeClaimsRemoved,
  waitPodsRescheduled,
  waitPodsStarted,
  waitUntilRescheduled,
} from './proxies.ts';
import { identityOf } from './wave-steps.ts';

/** Saved definitions are stored by namespace and name. NodeClaims are cluster-scoped, so they share this folder. */
const definitionsFolder = { namespace: 'kube-system', name: 'nodeclaims.karpenter.sh' } as const;

export function createPauseSteps({ cluster, karpenter }: ReplacementPlanData, { recoveryId }: ScenarioContext): Step[] {
  if (karpenter === undefined || karpenter.nodePools.length === 0) return [];
  const { nodePools } = karpenter;
  return [
    {
      id: 'pause-consolidation',
      label: 'Pause Karpenter consolidation',
      title: 'Pause Karpenter consolidation and drift (add a disruption budget of 0 nodes)',
      target: `NodePool ${formatList(nodePools)}`,
      effect: 'change',
      expectedSeconds: 2,
      skippable: true,
      undo: {
        kind: 'put-back',
        title: 'Remove the added disruption budget',
        run: () => resumeDisruption({ cluster, recoveryId }),
      },
      run: () => pauseDisruption({ cluster, recoveryId, nodePools }),
    },
  ];
}

/**
 * No wave waits for Karpenter, whose own pod may be on a node of a later wave. NodeClaims are deleted before any pod is awaited, because
 * dead nodes count toward a NodePool's limits until then.
 */
export function createKarpenterSteps(work: ReplacementPlanData, context: ScenarioContext): readonly Step[] {
  const { karpenter } = work;
  if (karpenter === undefined) return [];
  const { waves } = karpenter;
  return [
    ...waves.flatMap((nodes, index) => createWaveSteps(work, nodes, index + 1, waves.length, context)),
    createRemovalStep(work, waves.flat(), context),
    ...createRescheduleSteps(work, karpenter),
  ];
}

function createWaveSteps(
  work: ReplacementPlanData,
  nodes: readonly NodeClaimRef[],
  number: number,
  count: number,
  context: ScenarioContext,
): readonly Step[] {
  const { cluster, region } = work;
  const wave = `Karpenter wave ${number} of ${count}`;
  const target = `NodeClaim ${formatList(nodes.map(({ nodeClaim }) => nodeClaim))}`;
  return [
    {
      id: `fence-karpenter-${number}`,
      label: 'Force-delete the pods',
      deletes: deletions.podsOfDeadNodes,
      isOfWave: true,
      title: `${wave}: apply the out-of-service taint to force-delete pods and detach volumes`,
      target: formatList(nodes.map(({ node }) => node)),
      effect: 'delete',
      expectedSeconds: 30,
      skippable: true,
      undo: {
        kind: 'put-back',
        title: `Remove the out-of-service taint from the nodes of Karpenter wave ${number}`,
        run: () => unfenceNodes({ cluster, recoveryId: context.recoveryId }),
      },
      run: async () => {
        if (number > 1) await waitPodsStarted({ cluster, atMost: work.startingPods, limitSeconds: limits.started });
        const fenced = await fenceNodes({ ...identityOf(work, context), nodes: toNodeRefs(nodes) });
        // The taint is deleted with the Node, and without it volumes are detached only after six minutes.
        return `${fenced}; ${await clear(work, nodes, 'unreplaced', context)}`;
      },
    },
    {
      id: `save-nodeclaims-${number}`,
      title: `${wave}: save the NodeClaim definitions`,
      target,
      effect: 'create',
      expectedSeconds: 1,
      skippable: false,
      undo: null,
      run: () => saveNodeClaims(work, nodes, context),
    },
    {
      id: `delete-nodeclaims-${number}`,
      label: 'Delete the NodeClaims',
      deletes: deletions.instances,
      isOfWave: true,
      title: `${wave}: delete the NodeClaims, so that Karpenter terminates the instances`,
      target,
      effect: 'delete',
      expectedSeconds: 3,
      skippable: false,
      undo: null,
      pointOfNoReturn: 'NodeClaims were deleted; Karpenter terminates their instances',
      run: () => deleteNodeClaims({ cluster, region, nodes, ...getApprovedLoss(work) }),
    },
  ];
}

async function saveNodeClaims(
  work: ReplacementPlanData,
  nodes: readonly NodeClaimRef[],
  context: ScenarioContext,
): Promise<string> {
  const objects = await readNodeClaims({ cluster: work.cluster, nodes });
  if (objects.length === 0) return 'Karpenter has already removed these NodeClaims';
  const { bucketOutage, settings } = context;
  const input = { ...identityOf(work, context), bucket: settings.artefactBucket, claim: definitionsFolder, objects };
  const saved = await saveToBucket(bucketOutage, 'keep the definitions in the workflow history', (isOutageKnown) =>
    saveDefinitions(input, isOutageKnown),
  );
  if (saved !== null) return `${plural(saved.objects, 'NodeClaim')} in ${saved.uri}`;
  const location = `${describeHistory()}, as the result of the readNodeClaims activity`;
  bucketOutage.record(`The definitions of the deleted NodeClaims are in ${location}.`);
  return `${plural(objects.length, 'NodeClaim')} in ${location}`;
}

/** A NodeClaim that outlasts the wait does not block the run: the pods may be running already. The verification reports it. */
function createRemovalStep(work: ReplacementPlanData, nodes: readonly NodeClaimRef[], context: ScenarioContext): Step {
  return {
    id: 'wait-nodeclaims',
    label: 'Wait for Karpenter',
    deletes: deletions.instances,
    title: 'Wait until Karpenter has terminated the instances and removed the NodeClaims',
    target: `NodeClaim ${formatList(nodes.map(({ nodeClaim }) => nodeClaim))}`,
    effect: 'delete',
    expectedSeconds: 60,
    skippable: true,
    undo: null,
    run: async () => {
      const input = { ...identityOf(work, context), nodes, limitSeconds: limits.nodeClaimsRemoved };
      const { names, detail } = await waitNodeClaimsRemoved(input);
      const remaining = nodes.filter(({ nodeClaim }) => names.includes(nodeClaim));
      const removed = nodes.filter((node) => !remaining.includes(node));
      if (removed.length > 0) await clear(work, removed, 'all', context);
      if (remaining.length === 0) return `${plural(removed.length, 'NodeClaim')} removed`;
      await clear(work, remaining, 'unreplaced', context);
      return `${removed.length} of ${nodes.length} NodeClaims removed; ${detail}`;
    },
  };
}

function createRescheduleSteps(work: ReplacementPlanData, karpenter: KarpenterPlanData): readonly Step[] {
  if (karpenter.workloads.length === 0) return [];
  return [
    {
      id: 'wait-karpenter-pods',
      label: 'Wait for the pods',
      title: 'Wait until the displaced pods are Ready on other nodes',
      target: formatList(karpenter.workloads.map(({ kind, namespace, name }) => `${kind} ${namespace}/${name}`)),
      effect: 'read',
      expectedSeconds: 60,
      skippable: true,
      undo: null,
      run: async () => {
        const workloads = await waitUntilRescheduled((limitSeconds) => waitForWorkloads(work, karpenter, limitSeconds));
        const available = workloads.filter(({ state }) => state === 'available');
        return `${available.length} of ${workloads.length} displaced workloads are available`;
      },
    },
  ];
}

/** Karpenter launches nodes for pending pods, not for deleted NodeClaims, so the number of nodes is not checked. */
export function createKarpenterChecks(work: ReplacementPlanData): readonly Check[] {
  const { cluster, region, karpenter } = work;
  if (karpenter === undefined) return [];
  const nodes = karpenter.waves.flat();
  const removed = { claim: 'restored', target: 'NodeClaims of the dead nodes', source: 'GET nodeclaims' } as const;
  const rescheduled = {
    claim: 'ready',
    target: 'pods displaced from Karpenter nodes',
    source: 'GET nodes, pods, deployments, replicasets, statefulsets',
  } as const;
  const checkRemoved: Check['run'] = async () => {
    const { names, detail, next } = await findRemainingNodeClaims({ cluster, region, nodes });
    if (names.length > 0) return { ...removed, outcome: 'disproved', detail, next };
    return { ...removed, outcome: 'proved', detail: `${nodes.length} of ${nodes.length} NodeClaims are removed` };
  };
  const checkRescheduled: Check['run'] = async () => {
    const workloads = await waitForWorkloads(work, karpenter, 0);
    const detail = describeWorkloads(workloads);
    const available = workloads.filter(({ state }) => state === 'available');
    if (available.length === karpenter.workloads.length) return { ...rescheduled, outcome: 'proved', detail };
    const next =
      "Run `kubectl describe pod` for Karpenter's reason. Check the NodePool's limits and zones, and that the Karpenter controller runs. A pod with an EBS volume needs a node in the same Availability Zone.";
    return { ...rescheduled, outcome: 'disproved', detail, next };
  };
  return [
    { ...removed, run: checkRemoved },
    ...(karpenter.workloads.length === 0 ? [] : [{ ...rescheduled, run: checkRescheduled }]),
  ];
}

/** The workloads are merged across nodes, so one entry stands for all dead nodes. */
async function waitForWorkloads(
  { cluster, failingBefore }: ReplacementPlanData,
  { waves, workloads, notReadySince }: KarpenterPlanData,
  limitSeconds: number,
): Promise<readonly WorkloadStatus[]> {
  const nodes = (waves[0] ?? []).slice(0, 1).map(({ node }) => ({ node, notReadySince, workloads }));
  return (await waitPodsRescheduled({ cluster, nodes, limitSeconds, ...(failingBefore && { failingBefore }) })).flatMap(
    (node) => node.workloads,
  );
}

function clear(
  work: ReplacementPlanData,
  nodes: readonly NodeClaimRef[],
  which: 'unreplaced' | 'all',
  context: ScenarioContext,
): Promise<string> {
  return clearNodes({
    ...identityOf(work, context),
    nodes: toNodeRefs(nodes),
    which,
    patienceSeconds: work.stuckPodSeconds,
    limitSeconds: work.stuckPodSeconds + limits.empty,
  });
}

function toNodeRefs(nodes: readonly NodeClaimRef[]): readonly NodeRef[] {
  return nodes.map(({ node, nodeUid, instanceId }) => ({ node, nodeUid, instanceId }));
}
