import { patched, sleep } from '@temporalio/workflow';
import type { NodesView, NodeWorkloads } from '../../../activities/kubernetes/nodes/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import type { NodeReplacementInput } from './contract.ts';
import { findFenceCandidates, isFenceOnly } from './fence-plan.ts';
import {
  type Extent,
  isKarpenterNode,
  type JudgedNode,
  judgeExtent,
  judgeNodes,
  namesOf,
  settlingNodes,
} from './judge.ts';
import { findDeadKarpenterNodes } from './karpenter-plan.ts';
import type { NodeFacts } from './model.ts';
import { readGroups, readNodes, readNodeWorkloads, readVcpuQuota } from './proxies.ts';
import { missingNodes } from './skipped-nodes.ts';

/** Kubernetes calls a silent node NotReady after 50 s: twice that is enough for both to agree. */
const looks = 10;
const pauseMs = 10_000;
const fenceOnlyPatch = 'fence-unreplaced-nodes';
const nodeKindsPatch = 'karpenter-and-groupless-clusters';
/** Keeps the pod names in one activity result well below Temporal's payload limit. */
const nodesPerRead = 100;

/** Reads everything that `decide` looks at; changes nothing. Looks again while another look may settle something. */
export async function assess(admitted: Admitted<NodeReplacementInput>, context: ScenarioContext): Promise<NodeFacts> {
  for (let look = 1; ; look += 1) {
    const facts = await observe(admitted);
    const judged = judgeNodes(facts);
    const extent = judgeExtent(judged);
    const launches = extent.kind === 'isolated' || extent.kind === 'zone-outage' || asksForMore(admitted.input);
    const awaited = awaitedOf(admitted.input, facts, judged, extent, launches);
    if (awaited === null || look === looks) {
      const complete = await addWorkloads(admitted.input, facts, judged);
      return launches ? { ...complete, quota: await quotaOf(admitted, facts) } : complete;
    }
    context.report(awaited);
    await sleep(pauseMs);
  }
}

/** What may be settled by another look, or null. Instances that are about to join matter only where there is nothing else to do. */
function awaitedOf(
  input: NodeReplacementInput,
  facts: NodeFacts,
  judged: readonly JudgedNode[],
  { kind }: Extent,
  launches: boolean,
): string | null {
  if (kind === 'observer') return null;
  const settling = settlingNodes(judged).filter(
    (one) => one.group !== null || isKarpenterNode(one) || (isFenceOnly(one, input) && patched(fenceOnlyPatch)),
  );
  if (settling.length > 0) return `Kubernetes and EC2 do not agree yet: ${namesOf(settling)}`;
  const missing = kind === 'none' && !launches ? missingNodes(facts, judged) : [];
  return missing.length === 0 ? null : missing.join('; ');
}

async function observe({ input, settings }: Admitted<NodeReplacementInput>): Promise<NodeFacts> {
  const cluster = await readNodes({ cluster: input.cluster, named: input.drainNodes ?? [] });
  const cloud = await readGroups({
    cluster: input.cluster,
    region: settings.region,
    groups: input.autoScalingGroups ?? null,
    allowNoGroups: true,
    instanceIds: [
      ...cluster.nodes.flatMap(({ instanceId }) => instanceId ?? []),
      ...cluster.ready.flatMap(([instanceId]) => instanceId ?? []),
    ],
  });
  const isAffected = cloud.groups.length === 0 || cluster.nodes.some(({ computeType }) => computeType !== undefined);
  if (isAffected && !patched(nodeKindsPatch)) {
    const nodes = cluster.nodes.map(({ computeType: _type, nodeClaim: _claim, ...node }) => node);
    return { cluster: { ...cluster, nodes }, cloud, quota: null, requiresGroups: true };
  }
  return { cluster: input.autoScalingGroups === undefined ? cluster : omitNodeClaims(cluster), cloud, quota: null };
}

/** A run that names `autoScalingGroups` neither replaces Karpenter's nodes nor waits for them. */
function omitNodeClaims(cluster: NodesView): NodesView {
  return { ...cluster, nodes: cluster.nodes.map(({ nodeClaim: _claim, ...node }) => node) };
}

async function addWorkloads(
  input: NodeReplacementInput,
  facts: NodeFacts,
  judged: readonly JudgedNode[],
): Promise<NodeFacts> {
  const { cluster } = input;
  const workloads: NodeWorkloads[] = [];
  const nodes = findFenceCandidates(judged, input).map(({ node }) => node);
  if (nodes.length > 0 && patched(fenceOnlyPatch)) workloads.push(...(await readNodeWorkloads({ cluster, nodes })));
  const ofKarpenter = findDeadKarpenterNodes(judged, input).map(({ node }) => node);
  for (let from = 0; from < ofKarpenter.length; from += nodesPerRead) {
    workloads.push(...(await readNodeWorkloads({ cluster, nodes: ofKarpenter.slice(from, from + nodesPerRead) })));
  }
  return workloads.length === 0 ? facts : { ...facts, workloads };
}

function asksForMore({ desiredCapacity, drainNodes }: NodeReplacementInput): boolean {
  return desiredCapacity !== undefined || drainNodes !== undefined;
}

function quotaOf({ settings: { region } }: Admitted<NodeReplacementInput>, { cloud }: NodeFacts) {
  return readVcpuQuota({ region, groups: cloud.groups.map(({ name }) => name) });
}
