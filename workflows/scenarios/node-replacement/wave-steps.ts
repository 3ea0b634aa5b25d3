import type { DrainPlacement } from '../../../activities/kubernetes/node-groups/contract.ts';
import { deletions } from '../../../contracts/recovery/plan.ts';
import { formatList, plural } from '../../../lib/text.ts';
import { flags } from '../../engine/flags.ts';
import { tryRead } from '../../engine/retries.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { describeKeptNode } from './kept-nodes.ts';
import { awaitPostponedLaunches, awaitRoom, type WaveRun, waitForReplacements } from './launches.ts';
import { getApprovedLoss, type ReplacementPlanData, type ReplacementStepState, type Wave } from './model.ts';
import {
  clearNodes,
  drainNodes,
  fenceNodes,
  limits,
  placeDrainedPods,
  raiseCapacity,
  retireMachines,
  uncordonNodes,
  unfenceNodes,
  waitPodsStarted,
} from './proxies.ts';

/** One round reaches every zone of a balanced group, and a second the fullest zone of an unbalanced one. */
const extraLaunchRounds = 2;
/** For each group and round: enough for a default wave whose nodes are all in one of three zones. */
const maxExtraLaunches = 20;

export interface WaveContext extends WaveRun {
  /** From 1. */
  readonly number: number;
  /** `Wave 3 of 12`. */
  readonly title: string;
  readonly target: string;
}

export function listWaves(
  kind: Wave['kind'],
  work: ReplacementPlanData,
  memory: ReplacementStepState,
  context: ScenarioContext,
): WaveContext[] {
  return work.waves.flatMap((wave, index) => {
    if (wave.kind !== kind) return [];
    const number = index + 1;
    const title = `Wave ${number} of ${work.waves.length}`;
    return { work, wave, memory, context, number, title, target: formatList(wave.nodes.map(({ node }) => node)) };
  });
}

export function identityOf({ cluster, region }: ReplacementPlanData, { recoveryId, workflowId }: ScenarioContext) {
  return { cluster, region, recoveryId, workflowId };
}

export function launchWave(about: WaveContext): Step {
  const { work, wave, context, number, title } = about;
  const isRunning = wave.nodes.some(({ isHung, isImpaired }) => isHung || isImpaired);
  return {
    id: `launch-${number}`,
    label: 'Launch new nodes',
    isOfWave: true,
    title: `${title}: launch replacements and wait until ${isRunning ? 'the pods have room' : 'they are Ready'}`,
    target: wave.groups.map(({ name, desired }) => `${name} to ${desired}`).join(', '),
    effect: 'create',
    expectedSeconds: 120,
    skippable: false,
    // The undo of `hold-groups` restores the group sizes.
    undo: null,
    run: async () => {
      await raiseGroups(work, wave.groups, context);
      return awaitRoom(about);
    },
  };
}

function raiseGroups(work: ReplacementPlanData, groups: Wave['groups'], context: ScenarioContext): Promise<string> {
  return raiseCapacity({
    ...identityOf(work, context),
    groups: groups.map(({ name, desired }) => ({ name, desired })),
  });
}

export function fenceWave({ work, wave, context, number, title, target }: WaveContext): Step {
  return {
    id: `fence-${number}`,
    label: 'Force-delete the pods',
    deletes: deletions.podsOfDeadNodes,
    isOfWave: true,
    title: `${title}: apply the out-of-service taint to confirmed dead nodes, to force-delete pods and detach volumes`,
    target,
    effect: 'delete',
    expectedSeconds: 30,
    // With the launch: pods move to free capacity at once, and volumes are detached before the new nodes are Ready.
    ...(!wave.keepsSize && { concurrent: true }),
    skippable: true,
    undo: {
      kind: 'put-back',
      title: `Remove the out-of-service taint from the nodes of wave ${number}`,
      run: () => unfenceNodes({ cluster: work.cluster, recoveryId: context.recoveryId }),
    },
    run: async () => {
      const fenced = await fenceNodes({ ...identityOf(work, context), nodes: toNodeRefs(wave) });
      // Clear before terminating: the taint is deleted with the Node, and volumes would then move up to a minute later.
      return `${fenced}; ${await clear(work, wave, context, 'fenced')}`;
    },
  };
}

export function drainWave(about: WaveContext): Step {
  const { work, context, number, title, target } = about;
  return {
    id: `drain-${number}`,
    label: 'Drain the nodes',
    isOfWave: true,
    title: `${title}: cordon the live nodes and evict their pods within their PodDisruptionBudgets`,
    target,
    effect: 'change',
    expectedSeconds: 60,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: `Uncordon the nodes of wave ${number}`,
      run: () => uncordonNodes({ cluster: work.cluster, recoveryId: context.recoveryId }),
    },
    run: () => (work.lostVolumes === undefined ? drain(about) : placeAndDrain(about)),
  };
}

function drain(about: WaveContext): Promise<string> {
  const { work, context } = about;
  const { region: _region, ...identity } = identityOf(work, context);
  return drainNodes({ ...identity, nodes: toNodeRefs(getLeaving(about)), limitSeconds: work.drainTimeoutSeconds });
}

/** A retry places the pods again, because the cluster may have changed while the step waited for an operator. */
async function placeAndDrain(about: WaveContext): Promise<string> {
  const { memory, number } = about;
  const { kept, surplus } = await launchUntilPlaced(about);
  memory.drains = { ...memory.drains, [number]: { kept, surplus } };
  const lines = kept.map(describeKeptNode);
  if (surplus.length > 0) lines.push(`${plural(surplus.length, 'new node')} not needed`);
  if (getLeaving(about).nodes.length > 0) lines.push(await drain(about));
  return lines.join('; ');
}

/** Auto Scaling launches in the zone with the fewest members, so a node in one zone may take a launch in each of the others. */
async function launchUntilPlaced(about: WaveContext): Promise<DrainPlacement> {
  const { work, context } = about;
  let { groups } = about.wave;
  for (let round = 0; round < extraLaunchRounds; round += 1) {
    const placement = await placePods(about);
    const lacking = placement.lacking.filter(({ zones }) => zones > 1);
    if (lacking.length === 0) return placement;
    groups = groups.map(({ name, desired, ready }) => {
      const { nodes = 0, zones = 1 } = lacking.find(({ group }) => group === name) ?? {};
      const count = Math.min(nodes * (zones - 1), maxExtraLaunches);
      return { name, desired: desired + count, ready: ready + count };
    });
    context.report('Launching further nodes, because the new ones cannot run every pod');
    await raiseGroups(work, groups, context);
    const joined = await tryRead(() => waitForReplacements(work, groups, context));
    if (joined.kind === 'silence') {
      context.report(`Not all further nodes joined: ${joined.because}`);
      break;
    }
  }
  return placePods(about);
}

function placePods({ work, wave, context }: WaveContext): Promise<DrainPlacement> {
  const groups = work.groups.filter(({ name }) => wave.groups.some((one) => one.name === name));
  return placeDrainedPods({
    ...identityOf(work, context),
    nodes: wave.nodes,
    groups: groups.map(({ name, members }) => ({ name, formerMembers: members })),
    approvedPvs: getApprovedLoss(work).approvedPvs ?? [],
    limitSeconds: Math.min(limits.settled, work.joinTimeoutSeconds),
  });
}

/** The wave without the nodes that are kept, and with the new nodes that are not needed. */
function getLeaving({ wave, memory, number }: WaveContext): Wave {
  const { kept = [], surplus = [] } = memory.drains?.[number] ?? {};
  const going = wave.nodes.filter(({ node }) => !kept.some((one) => one.node === node));
  return { ...wave, nodes: [...going, ...surplus] };
}

export function terminateWave(about: WaveContext): Step {
  const { work, context, number, title, target } = about;
  const { kind } = about.wave;
  return {
    id: `retire-${number}`,
    label: 'Terminate the instances',
    deletes: deletions.instances,
    isOfWave: true,
    title: `${title}: terminate the ${kind} instances through Auto Scaling`,
    target,
    effect: 'delete',
    expectedSeconds: 60,
    skippable: false,
    undo: null,
    pointOfNoReturn: 'terminated instances and the data on their local disks cannot be restored',
    run: async () => {
      const wave = getLeaving(about);
      if (wave.nodes.length === 0) return 'no node was drained';
      const identity = identityOf(work, context);
      const ended = await retireMachines({
        ...identity,
        ...getApprovedLoss(work),
        nodes: wave.nodes,
        as: kind,
        ...(wave.keepsSize && { keepsSize: true }),
        limitSeconds: limits.terminated,
      });
      if (kind === 'drained' && !flags.clearsDrainedNodes.isOn()) return ended;
      // Instances that were still running are terminated by now, so their nodes can be fenced.
      await fenceNodes({ ...identity, nodes: toNodeRefs(wave) });
      // A dead wave does this in a step of its own, which an operator can skip.
      return kind === 'dead' ? ended : `${ended}; ${await removeNodes({ ...about, wave })}`;
    },
  };
}

export function emptyWave(about: WaveContext): Step {
  const { number, title, target } = about;
  return {
    id: `empty-${number}`,
    label: 'Delete the Nodes and their pods',
    deletes: deletions.podsOfDeadNodes,
    isOfWave: true,
    title: `${title}: force-delete any pods left on the dead nodes, and wait for their replacements to start`,
    target,
    effect: 'delete',
    expectedSeconds: 40,
    skippable: true,
    undo: null,
    run: () => removeNodes(about),
  };
}

/** The end of every terminated instance: its volumes are released, and its pods and its Node are deleted. */
async function removeNodes(run: WaveRun): Promise<string> {
  const { work, wave, context } = run;
  const cleared = await clear(work, wave, context, 'all');
  const launched = await awaitPostponedLaunches(run);
  const started = await waitPodsStarted({
    cluster: work.cluster,
    atMost: work.startingPods,
    limitSeconds: limits.started,
  });
  return [cleared, launched ?? [], started].flat().join('; ');
}

function clear(
  work: ReplacementPlanData,
  wave: Wave,
  context: ScenarioContext,
  which: 'fenced' | 'all',
): Promise<string> {
  return clearNodes({
    ...identityOf(work, context),
    nodes: toNodeRefs(wave),
    which,
    patienceSeconds: work.stuckPodSeconds,
    limitSeconds: work.stuckPodSeconds + limits.empty,
  });
}

function toNodeRefs({ nodes }: Wave) {
  return nodes.map(({ node, nodeUid, instanceId }) => ({ node, nodeUid, instanceId }));
}
