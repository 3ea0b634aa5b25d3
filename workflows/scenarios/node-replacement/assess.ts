import type { DisplacedWorkload, NodesView, NodeWorkloads } from '../../../activities/kubernetes/nodes/contract.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import { sleepBetweenReads } from '../../engine/direct-calls.ts';
import { flags } from '../../engine/flags.ts';
import { findFailingWorkloads } from '../../engine/outcome.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import {
  type ClassifiedNode,
  classifyExtent,
  classifyNodes,
  describeNodes,
  type FailureExtent,
  findSettlingNodes,
  isKarpenterNode,
} from './classify.ts';
import type { NodeReplacementInput } from './contract.ts';
import { decide } from './decide.ts';
import { findFenceCandidates, findTerminated, isFenceOnly } from './fence-plan.ts';
import { findDeadKarpenterNodes } from './karpenter-plan.ts';
import { readLocalData } from './local-backups.ts';
import { listWaveNodes, type NodeFacts, type ReplacementPlanData } from './model.ts';
import { previewDrain, readGroups, readNodes, readNodeWorkloads, readVcpuQuota } from './proxies.ts';
import { describeMissingNodes } from './skipped-nodes.ts';
import { findUnjoined } from './unresized.ts';

/** Kubernetes marks a silent node NotReady after 50 s. Twice that lets Kubernetes and EC2 agree. */
const maxPolls = 10;
const pauseMs = 10_000;
/** Keeps the pod names in one activity result well below Temporal's payload limit. */
const nodesPerRead = 100;
/** Each pod is tried on every node. The steps place the pods of every wave. */
const maxPreviewedNodes = 100;
const maxAffected = 100;

/** Reads the input of `decide` without changing anything: first what selects the nodes, then what depends on those nodes. */
export async function assess(admitted: Admitted<NodeReplacementInput>, context: ScenarioContext): Promise<NodeFacts> {
  const facts = await assessNodes(admitted, context);
  const verdict = decide(admitted, facts, Date.now());
  if (verdict.kind !== 'proceed') return facts;
  const { cluster, waves, karpenter, terminated = [], fenced = [] } = verdict.work;
  const ending = [
    ...waves.flatMap(({ nodes }) => nodes),
    ...(karpenter?.waves.flat() ?? []),
    ...terminated,
    ...fenced.filter(({ instanceState }) => instanceState === 'terminated'),
  ].map(({ node }) => node);
  if (ending.length === 0) return facts;
  const [local, affected] = await Promise.all([readLocalData(cluster, ending, context), listAffected(verdict.work)]);
  return local === null
    ? facts
    : addDrainPreview(verdict.work, { ...facts, local, ...(affected.length > 0 && { affected }) });
}

/** StatefulSets come first, because no controller replaces their pods. */
async function listAffected(work: ReplacementPlanData): Promise<string[]> {
  const nodes = listWaveNodes(work, 'dead').map(({ node }) => node);
  const read =
    nodes.length === 0 || !flags.namesAffectedWorkloads.isOn()
      ? []
      : await readNodeWorkloads({ cluster: work.cluster, nodes: nodes.slice(0, nodesPerRead) });
  const workloads = [...read.flatMap((node) => node.workloads), ...(work.karpenter?.workloads ?? [])];
  const getRank = ({ kind, namespace }: DisplacedWorkload): number =>
    kind === 'StatefulSet' ? 0 : namespace === 'kube-system' ? 2 : 1;
  const names = workloads
    .toSorted((one, other) => getRank(one) - getRank(other))
    .map(({ namespace, name }) => `${namespace}/${name}`);
  return [...new Set(names)].slice(0, maxAffected);
}

async function addDrainPreview(work: ReplacementPlanData, facts: NodeFacts): Promise<NodeFacts> {
  const drained = listWaveNodes(work, 'drained').slice(0, maxPreviewedNodes);
  if (drained.length === 0) return facts;
  const groups = facts.cloud.groups
    .filter(({ name }) => drained.some(({ group }) => group === name))
    .map(({ name, zones, memberIds }) => ({ name, zones, memberIds }));
  const nodes = drained.map(({ node }) => node);
  return { ...facts, drain: await previewDrain({ cluster: work.cluster, nodes, groups }) };
}

/** Polls while the state of a node is unclear. */
async function assessNodes(admitted: Admitted<NodeReplacementInput>, context: ScenarioContext): Promise<NodeFacts> {
  for (let poll = 1; ; poll += 1) {
    const facts = await observe(admitted);
    const classified = classifyNodes(facts, admitted.input.drainNodes);
    const extent = classifyExtent(classified);
    const launches = extent.kind === 'isolated' || extent.kind === 'zone-outage' || requestsLaunches(admitted.input);
    const awaited = findReasonToWait(admitted.input, facts, classified, extent, launches);
    if (awaited === null || poll === maxPolls) {
      const complete = await addWorkloads(admitted.input, facts, classified);
      if (!launches && complete.workloads === undefined) return complete;
      const failingBefore = await findFailingWorkloads({
        cluster: admitted.input.cluster,
        namespaces: null,
        age: 'any',
        // Only the parent restores lost volumes.
        ...((context.isPart || context.isPreview) && { region: admitted.settings.region }),
      });
      return {
        ...complete,
        ...(failingBefore.length > 0 && { failingBefore }),
        quota: launches ? await readQuota(admitted, facts) : null,
      };
    }
    context.report(awaited);
    await sleepBetweenReads(pauseMs);
  }
}

/** The reason to poll again, or null. Joining instances matter only if there is no other work. */
function findReasonToWait(
  input: NodeReplacementInput,
  facts: NodeFacts,
  classified: readonly ClassifiedNode[],
  { kind }: FailureExtent,
  launches: boolean,
): string | null {
  if (kind === 'observer') return null;
  const settling = findSettlingNodes(classified).filter(
    (one) => one.group !== null || isKarpenterNode(one) || isFenceOnly(one, input),
  );
  if (settling.length > 0) return `Kubernetes and EC2 do not agree yet: ${describeNodes(settling)}`;
  const missing =
    kind === 'none' &&
    !launches &&
    findTerminated(facts, [], input).length + findUnjoined(facts, classified).length === 0
      ? describeMissingNodes(facts, classified)
      : [];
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
      ...(cluster.deleted ?? []).map(({ instanceId }) => instanceId),
      ...cluster.ready.flatMap(([instanceId]) => instanceId ?? []),
    ],
  });
  return { cluster: input.autoScalingGroups === undefined ? cluster : omitNodeClaims(cluster), cloud, quota: null };
}

/** A run that names `autoScalingGroups` neither replaces Karpenter's nodes nor waits for them. */
function omitNodeClaims(cluster: NodesView): NodesView {
  return { ...cluster, nodes: cluster.nodes.map(({ nodeClaim: _claim, ...node }) => node) };
}

async function addWorkloads(
  input: NodeReplacementInput,
  facts: NodeFacts,
  classified: readonly ClassifiedNode[],
): Promise<NodeFacts> {
  const { cluster } = input;
  const workloads: NodeWorkloads[] = [];
  const nodes = findFenceCandidates(classified, input).map(({ node }) => node);
  if (nodes.length > 0) workloads.push(...(await readNodeWorkloads({ cluster, nodes })));
  const ofKarpenter = findDeadKarpenterNodes(classified, input).map(({ node }) => node);
  for (let from = 0; from < ofKarpenter.length; from += nodesPerRead) {
    workloads.push(...(await readNodeWorkloads({ cluster, nodes: ofKarpenter.slice(from, from + nodesPerRead) })));
  }
  return workloads.length === 0 ? facts : { ...facts, workloads };
}

function requestsLaunches({ desiredCapacity, drainNodes }: NodeReplacementInput): boolean {
  return desiredCapacity !== undefined || drainNodes !== undefined;
}

function readQuota({ settings: { region } }: Admitted<NodeReplacementInput>, { cloud }: NodeFacts) {
  return readVcpuQuota({ region, groups: cloud.groups.map(({ name }) => name) });
}
