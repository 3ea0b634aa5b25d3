import { type Advice, adviseRecovery } from '../../../contracts/recovery/advice.ts';
import type { Admitted } from '../../../contracts/recovery/input.ts';
import type { Verdict } from '../../../contracts/recovery/plan.ts';
import type { RefusalCode } from '../../../errors/codes.ts';
import { formatList } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { refuse, warnOfIneffectiveOptions } from '../../engine/scenario.ts';
import { type ClassifiedNode, classifyExtent, classifyNodes, describeNodes, type FailureExtent } from './classify.ts';
import type { NodeReplacementInput } from './contract.ts';
import { draftPlan } from './draft.ts';
import { findTerminated, planFencing } from './fence-plan.ts';
import { planKarpenter } from './karpenter-plan.ts';
import { identifyLostVolumes, planLostVolumes } from './local-plan.ts';
import type { GroupPlan, NodeFacts, ReplacementPlanData } from './model.ts';
import { listDeadInstances } from './model.ts';
import {
  describeMissingNodes,
  describeSkippedNodes,
  findSkippedNodes,
  findUnreplaceable,
  listKubeletMessages,
  summarizeStates,
} from './skipped-nodes.ts';
import { explainBusy, findUnjoined } from './unresized.ts';
import {
  type Candidate,
  getDefaultWaveSize,
  planUnresizedWaves,
  planWaves,
  smallestWave,
  type WaveLimits,
} from './waves.ts';

const defaults = {
  podsPerNode: 30,
  maxUnhealthyPercent: 20,
  joinTimeoutSeconds: 600,
  launchPatienceSeconds: 60,
  drainTimeoutSeconds: 600,
  stuckPodSeconds: 90,
};
/** Share of a wave's pods that may still be starting when the next one begins. */
const startingShare = 0.1;

/** Plans which nodes are replaced or fenced. Pure. */
export function decide(
  admitted: Admitted<NodeReplacementInput>,
  facts: NodeFacts,
  now: number,
): Verdict<ReplacementPlanData> {
  const verdict = planReplacement(admitted, facts, now);
  const { waves = [], groups = [], fenced = [], karpenter } = verdict.kind === 'proceed' ? verdict.work : {};
  const replacesDead = waves.some(({ kind }) => kind === 'dead') || karpenter !== undefined;
  const grows = groups.some(({ grownTo, desired }) => grownTo !== null && grownTo > desired);
  const noWaves = waves.length === 0 && karpenter === undefined && 'no node is replaced';
  const noLaunch =
    waves.length === 0 && !grows && (karpenter ? 'Karpenter launches the nodes' : 'no instance is launched');
  const replaced = new Set(
    [...waves.flatMap(({ nodes }) => nodes), ...(karpenter?.waves.flat() ?? [])].map(({ node }) => node),
  );
  const kept = (admitted.input.drainNodes ?? []).filter((name) => !replaced.has(name));
  return warnOfIneffectiveOptions(verdict, admitted.input, {
    desiredCapacity: !grows && 'the groups already have this desired capacity',
    drainNodes: kept.length > 0 && `${formatList(kept)} cannot be drained or replaced by this run`,
    drainTimeoutSeconds: !waves.some(({ kind }) => kind === 'drained') && 'no node is drained',
    stuckPodSeconds: !replacesDead && fenced.length === 0 && 'no dead node is replaced or fenced',
    maxUnhealthyPercent: !replacesDead && 'no dead node is replaced',
    maxParallel: noWaves,
    maxPodsPerWave: noWaves,
    joinTimeoutSeconds: noLaunch,
    launchPatienceSeconds: noLaunch,
  });
}

function planReplacement(
  { input, settings }: Admitted<NodeReplacementInput>,
  facts: NodeFacts,
  now: number,
): Verdict<ReplacementPlanData> {
  const { cloud } = facts;
  const classified = classifyNodes(facts, input.drainNodes);
  const fenced = planFencing(facts, classified, input);
  const getLimits = (size: number): WaveLimits => ({
    nodes: input.maxParallel ?? size,
    pods: input.maxPodsPerWave ?? size * defaults.podsPerNode,
  });
  // Live nodes serve traffic, so their waves do not grow with the cluster.
  const [waveLimits, drainLimits] = [getLimits(getDefaultWaveSize(facts)), getLimits(smallestWave)];
  const karpenter = planKarpenter(facts, classified, input, waveLimits);
  const outsideGroups = [...fenced, ...(karpenter?.waves.flat() ?? [])];
  const lacksGroups = cloud.groups.length === 0 && outsideGroups.length === 0;
  // An inventory group that no longer exists does not block the repair of the others.
  const unknown = `Auto Scaling group ${cloud.unknown.join(', ')} was not found in ${settings.region}`;
  if (cloud.unknown.length > 0 && (input.autoScalingGroups !== undefined || lacksGroups)) {
    return refuse('group-unknown', unknown);
  }
  const held = cloud.groups.find(({ heldBy }) => heldBy !== null);
  if (held !== undefined) return refuse('scope-held', `group ${held.name} is locked by recovery ${held.heldBy}`);
  const extent = classifyExtent(classified);
  if (extent.kind === 'observer') return refuse('observer-suspected', extent.reason);
  const refused = findDrainRefusal(facts, classified, input.drainNodes ?? []);
  if (refused !== null) return refuse(refused.code, refused.message);
  const drained = findNodesToDrain(classified, input.drainNodes ?? []);
  const deadNodes = findDeadNodes(classified, outsideGroups.length > 0);
  // They need an approval, which must not delay other work.
  const hasWork = deadNodes.length + drained.length + outsideGroups.length > 0 || input.desiredCapacity !== undefined;
  const dead = hasWork || findTerminated(facts, [], input).length > 0 ? deadNodes : findUnjoined(facts, classified);
  const replaced = [...dead, ...drained];
  const groups = planGroups(facts, classified, replaced, input.desiredCapacity ?? null);
  const names = groups.map(({ name }) => name).join(', ');
  const shrunk = groups.find(({ grownTo, desired }) => grownTo !== null && grownTo < desired);
  if (shrunk !== undefined) {
    return refuse(
      'capacity-below-present',
      `group ${shrunk.name} has desired capacity ${shrunk.desired}, which is more than the requested ${shrunk.grownTo}`,
    );
  }
  const growing = groups.some(({ grownTo, desired }) => grownTo !== null && grownTo > desired);
  const scope = input.autoScalingGroups === undefined ? 'cluster' : 'groups';
  const aside = [
    ...(cloud.unknown.length === 0 ? [] : [`${unknown}: correct the inventory`]),
    ...describeSkippedNodes(
      classified,
      new Set([...replaced, ...outsideGroups].map(({ instanceId }) => instanceId)),
      scope,
    ),
  ];
  const missing = [...describeMissingNodes(facts, classified), ...checkHasNodes(facts, classified)];
  const terminated = findTerminated(facts, dead, input);
  if (replaced.length + outsideGroups.length + terminated.length === 0 && !growing) {
    const overview = `${summarizeStates(classified)}; ${names === '' ? 'no Auto Scaling groups' : `groups ${names}`}`;
    const verdict = decideWithoutWork(
      extent,
      [...aside, ...missing, ...listKubeletMessages(classified, scope)],
      overview,
    );
    return verdict.kind === 'refuse' ? { ...verdict, ...adviseOnSkipped(input, classified) } : verdict;
  }
  const busy = new Set(cloud.groups.flatMap((group) => (explainBusy(group) === null ? [] : group.name)));
  const inPlace = dead.filter(({ group, isUnjoined }) => isUnjoined || busy.has(group));
  const launched = dead.filter((node) => !inPlace.includes(node));
  const involved = groups.filter(
    ({ name, grownTo }) => grownTo !== null || [...launched, ...drained].some(({ group }) => group === name),
  );
  const unresized = groups.filter(({ name }) => inPlace.some(({ group }) => group === name));
  const suspension = refuseSuspended(facts, involved, replaced);
  if (suspension !== null) return suspension;
  const unreplaceable = findUnreplaceable(classified, scope);
  const work: ReplacementPlanData = {
    cluster: input.cluster,
    region: settings.region,
    groups: involved,
    ...(unresized.length > 0 && { unresized }),
    waves: [
      ...planUnresizedWaves(inPlace, unresized, waveLimits),
      ...planWaves(launched, drained, involved, waveLimits, drainLimits),
    ],
    ...(terminated.length > 0 && { terminated }),
    ...(fenced.length > 0 && { fenced }),
    ...(karpenter !== null && { karpenter }),
    ...(outsideGroups.length > 0 && facts.failingBefore && { failingBefore: facts.failingBefore }),
    ...(unreplaceable.length > 0 && { unreplaceable }),
    ...(facts.local && { lostVolumes: planLostVolumes(facts, facts.local) }),
    joinTimeoutSeconds: input.joinTimeoutSeconds ?? defaults.joinTimeoutSeconds,
    launchPatienceSeconds: input.launchPatienceSeconds ?? defaults.launchPatienceSeconds,
    drainTimeoutSeconds: input.drainTimeoutSeconds ?? defaults.drainTimeoutSeconds,
    stuckPodSeconds: input.stuckPodSeconds ?? defaults.stuckPodSeconds,
    startingPods: Math.ceil(waveLimits.pods * startingShare),
  };
  const maxUnhealthyPercent = input.maxUnhealthyPercent ?? defaults.maxUnhealthyPercent;
  const draft = draftPlan({
    work,
    facts,
    classified,
    leftAlone: aside,
    maxUnhealthyPercent,
    approval: input.approval,
    now,
  });
  const withoutDead = dead.length > 0 ? 'instances have not joined the cluster' : 'no node is dead';
  const fallback =
    fenced.length + terminated.length > 0 ? 'dead nodes that are not replaced still hold pods or volumes' : withoutDead;
  const reason = 'reason' in extent ? `${extent.kind}: ${extent.reason}` : fallback;
  return { kind: 'proceed', reason: [reason, summarizeStates(classified), ...missing].join('; '), work, draft };
}

/** A group that is resized needs Launch, and every replacement needs Terminate. */
function refuseSuspended(
  { cloud }: NodeFacts,
  resized: readonly GroupPlan[],
  replaced: readonly Candidate[],
): Verdict<never> | null {
  const stopped = cloud.groups.filter(({ name, suspended }) => {
    if (resized.some((one) => one.name === name))
      return suspended.includes('Launch') || suspended.includes('Terminate');
    return suspended.includes('Terminate') && replaced.some(({ group }) => group === name);
  });
  if (stopped.length === 0) return null;
  const processes = stopped.map(({ name, suspended }) => `${name} (${suspended.join(', ')})`).join('; ');
  const nodes = replaced.filter(({ group }) => stopped.some(({ name }) => name === group));
  const what = nodes.length === 0 ? 'a replacement' : `the replacement of ${formatList(nodes.map(({ node }) => node))}`;
  const running = nodes.flatMap(({ instanceId, isHung, isImpaired }) => (isHung || isImpaired ? instanceId : []));
  const next = `Resume the processes and re-run. To free the pods and volumes without that, run \`aws ec2 stop-instances --force --instance-ids ${running.join(' ')}\`, and re-run once the instances are stopped.`;
  const message = `Auto Scaling processes needed for ${what} are suspended: ${processes}`;
  return refuse('launch-suspended', message, running.length === 0 ? undefined : next);
}

/** The run that would replace nodes which this one skips. */
function adviseOnSkipped(
  { cluster, autoScalingGroups }: NodeReplacementInput,
  classified: readonly ClassifiedNode[],
): Partial<Advice> {
  const unlisted = autoScalingGroups === undefined ? listUnlistedGroups(classified) : [];
  if (unlisted.length > 0) {
    const describe = (command: string): string => `To replace the dead nodes of these groups, run: ${command}`;
    return adviseRecovery('node-replacement', { cluster, autoScalingGroups: unlisted }, describe);
  }
  const drainNodes = classified.flatMap((one) =>
    isDrainable(one) && one.node.troubles?.length ? (one.node.name ?? []) : [],
  );
  if (drainNodes.length === 0) return {};
  const input = {
    cluster,
    drainNodes: drainNodes.slice(0, smallestWave),
    ...(autoScalingGroups && { autoScalingGroups }),
  };
  return adviseRecovery(
    'node-replacement',
    input,
    (command) => `Fix the reported condition, or drain and replace the nodes with: ${command}`,
  );
}

/** The Auto Scaling groups of dead workers that the inventory lacks. */
function listUnlistedGroups(classified: readonly ClassifiedNode[]): string[] {
  const dead = classified.filter(({ state, group, node }) => state === 'dead' && group === null && !node.controlPlane);
  return [...new Set(dead.flatMap(({ machine }) => machine?.group ?? []))].sort();
}

/** Without groups and nodes nothing shows that the cluster is healthy, unless Karpenter has scaled it to zero. */
function checkHasNodes({ cluster, cloud }: NodeFacts, classified: readonly ClassifiedNode[]): readonly string[] {
  const isScaledToZero = cluster.nodePools !== undefined && cluster.pending.length === 0;
  if (classified.length > 0 || cloud.groups.length > 0 || isScaledToZero) return [];
  return [
    'the cluster has no nodes and no known Auto Scaling group: check its node groups, NodePools or Fargate profiles',
  ];
}

/** The verdict if there is no work. The cluster is healthy only if every node and group member is accounted for. */
function decideWithoutWork(
  { kind }: FailureExtent,
  open: readonly string[],
  overview: string,
): Verdict<ReplacementPlanData> {
  if (open.length === 0)
    return { kind: 'nothing-to-do', code: 'nodes-healthy', message: `no node is dead; ${overview}` };
  const code = kind === 'partition' ? 'nodes-partitioned' : kind === 'settling' ? 'nodes-settling' : 'nodes-unhealthy';
  return refuse(code, `no node can be replaced; ${open.join('; ')}; ${overview}`);
}

function planGroups(
  { cloud }: NodeFacts,
  classified: readonly ClassifiedNode[],
  replaced: readonly Candidate[],
  grownTo: number | null,
): readonly GroupPlan[] {
  const alive = new Set(classified.flatMap(({ node, state }) => (state === 'alive' ? (node.instanceId ?? []) : [])));
  const going = new Set(replaced.map(({ instanceId }) => instanceId));
  return cloud.groups.map(({ name, min, max, desired, memberIds }) => ({
    name,
    min,
    max,
    desired,
    members: [...memberIds].sort(),
    ready: memberIds.filter((id) => alive.has(id)).length,
    leftAlone: memberIds.filter((id) => !alive.has(id) && !going.has(id)).sort(),
    grownTo,
  }));
}

/**
 * Dead workers with their groups. Control-plane and etcd nodes are never replaced, because this scenario does not
 * check quorum. Nodes of a group that terminates nothing are skipped if the run has other work.
 */
function findDeadNodes(classified: readonly ClassifiedNode[], hasOtherWork: boolean): readonly Candidate[] {
  const all = classified.filter((one) => one.state === 'dead' && toCandidate(one) !== null);
  const free = all.filter(({ isProtected }) => !isProtected);
  return (free.length > 0 || hasOtherWork ? free : all).flatMap((one) => toCandidate(one) ?? []);
}

/** Why the named nodes cannot be drained, or null. An unresponsive kubelet would never stop the evicted pods. Pure. */
function findDrainRefusal(
  { cluster }: NodeFacts,
  classified: readonly ClassifiedNode[],
  named: readonly string[],
): { readonly code: RefusalCode; readonly message: string } | null {
  const unknown = cluster.unknown.filter((name) => named.includes(name));
  if (unknown.length > 0) return { code: 'node-unknown', message: `the cluster has no node ${unknown.join(', ')}` };
  const unfit = classified.filter(
    (one) => named.includes(one.node.name ?? '') && one.state !== 'dead' && !isDrainable(one),
  );
  if (unfit.length === 0) return null;
  const why = unfit.map(({ state, group, node, lifecycle }) => {
    if (node.controlPlane) return 'a control-plane node';
    if (state === 'partitioned' && group !== null)
      return 'several unresponsive nodes suggest a network partition; name one at a time';
    if (node.computeType === 'karpenter')
      return 'a Karpenter node; `kubectl delete node` has Karpenter drain and replace it, which destroys any local PV on it';
    return group === null ? 'not in a selected Auto Scaling group' : (lifecycle ?? state);
  });
  return { code: 'node-not-drainable', message: `${describeNodes(unfit)}: ${[...new Set(why)].join(', ')}` };
}

/** The named nodes that are alive. A named node that is dead is replaced as a dead node. */
function findNodesToDrain(classified: readonly ClassifiedNode[], named: readonly string[]): readonly Candidate[] {
  return classified.flatMap((one) =>
    named.includes(one.node.name ?? '') && isDrainable(one) ? (toCandidate(one) ?? []) : [],
  );
}

function isDrainable(one: ClassifiedNode): boolean {
  return (one.state === 'alive' || one.state === 'ill') && one.lifecycle === null && toCandidate(one) !== null;
}

/** Null for control-plane and etcd nodes, and for nodes outside the named groups. */
function toCandidate({ node, machine, group, state, isHung }: ClassifiedNode): Candidate | null {
  const { name, uid, zone, pods = 0 } = node;
  if (name === undefined || uid === undefined || machine === null || group === null || node.controlPlane) return null;
  return {
    node: name,
    nodeUid: uid,
    instanceId: machine.instanceId,
    group,
    zone,
    pods,
    ready: state === 'alive',
    ...(isHung && { isHung }),
    ...(state === 'dead' && !isHung && machine.state === 'running' && { isImpaired: true }),
  };
}

/** What the plan hash covers. Pure. */
export function identifyPlan(work: ReplacementPlanData, facts: NodeFacts, input: NodeReplacementInput): unknown {
  const classified = classifyNodes(facts, input.drainNodes);
  const dead = new Set(listDeadInstances(work));
  const planned = [...work.waves.flatMap(({ nodes }) => nodes), ...(work.fenced ?? [])];
  const scope = input.autoScalingGroups === undefined ? 'cluster' : 'groups';
  const describeSkippedNodes = findSkippedNodes(
    classified,
    new Set([...dead, ...planned.map(({ instanceId }) => instanceId)]),
    scope,
  );
  const { controlPlane, repairers, shiftedZones } = facts.cluster;
  return {
    ...work,
    // Neither changes what is terminated. Leaving them out keeps an approval given before an upgrade from 0.4.0 valid.
    launchPatienceSeconds: input.launchPatienceSeconds ?? 120,
    waves: work.waves.map((wave) => ({ ...wave, nodes: wave.nodes.map(({ isImpaired: _state, ...node }) => node) })),
    failingBefore: undefined,
    lostVolumes: identifyLostVolumes(work.lostVolumes),
    statefulNodes: classified
      .map(({ node: { instanceId, statefulPods = 0, attachments = 0 } }) => ({ instanceId, statefulPods, attachments }))
      .filter(
        ({ instanceId, statefulPods, attachments }) => dead.has(instanceId ?? '') && statefulPods + attachments > 0,
      )
      // The numbers fall as Kubernetes evicts the pods of a dead node.
      .map((node) => (!flags.hashOmitsRoutineChanges.isOn() ? node : node.instanceId)),
    leftAlone: describeSkippedNodes.map(({ node, state }) => ({ node: node.name, instanceId: node.instanceId, state })),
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
