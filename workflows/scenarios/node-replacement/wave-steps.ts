import { patched } from '@temporalio/workflow';
import { formatList } from '../../../lib/text.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import type { ReplacementPlanData, Wave } from './model.ts';
import {
  clearNodes,
  drainNodes,
  fenceNodes,
  hasRoomElsewhere,
  limits,
  raiseCapacity,
  retireMachines,
  uncordonNodes,
  unfenceNodes,
  waitPodsStarted,
  waitReplacements,
} from './proxies.ts';

interface WaveContext {
  readonly work: ReplacementPlanData;
  readonly wave: Wave;
  readonly context: ScenarioContext;
  /** From 1. */
  readonly number: number;
  /** `Wave 3 of 12`. */
  readonly title: string;
  readonly target: string;
}

export function waveSteps(work: ReplacementPlanData, index: number, context: ScenarioContext): readonly Step[] {
  const wave = work.waves[index];
  if (wave === undefined) return [];
  const number = index + 1;
  const about = {
    work,
    wave,
    context,
    number,
    title: `Wave ${number} of ${work.waves.length}`,
    target: formatList(wave.nodes.map(({ node }) => node)),
  };
  return wave.kind === 'dead'
    ? [launchStep(about), fenceStep(about), terminateStep(about), emptyStep(about)]
    : [launchStep(about), drainStep(about), terminateStep(about)];
}

export function identityOf({ cluster, region }: ReplacementPlanData, { recoveryId, workflowId }: ScenarioContext) {
  return { cluster, region, recoveryId, workflowId };
}

function launchStep({ work, wave, context, number, title }: WaveContext): Step {
  return {
    id: `launch-${number}`,
    title: `${title}: launch replacements and wait until ${isHung(wave) ? 'the pods have room' : 'they are Ready'}`,
    target: wave.groups.map(({ name, desired }) => `${name} to ${desired}`).join(', '),
    effect: 'create',
    expectedSeconds: 120,
    skippable: false,
    // The undo of `hold-groups` restores the group sizes.
    undo: null,
    run: async () => {
      const groups = wave.groups.map(({ name, desired }) => ({ name, desired }));
      await raiseCapacity({ ...identityOf(work, context), groups });
      if (
        mayTerminateEarly(wave) &&
        (await hasRoomElsewhere({ cluster: work.cluster, nodes: wave.nodes.map(({ node }) => node) }))
      )
        return 'other nodes have room for the pods while the replacements launch';
      return waitForReplacements(work, wave.groups, context);
    },
  };
}

function isHung({ nodes }: Wave): boolean {
  return nodes.every((node) => node.isHung);
}

/** A hung node keeps its volumes until its instance has ended, so each second of the launch would be downtime. */
function mayTerminateEarly(wave: Wave): boolean {
  return isHung(wave) && patched('terminates-hung-nodes-early');
}

function fenceStep({ work, wave, context, number, title, target }: WaveContext): Step {
  return {
    id: `fence-${number}`,
    title: `${title}: apply the out-of-service taint to confirmed dead nodes, to force-delete pods and detach volumes`,
    target,
    effect: 'delete',
    expectedSeconds: 30,
    // With the launch: pods move to free capacity at once, and volumes are detached before the new nodes are Ready.
    concurrent: true,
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

function drainStep({ work, wave, context, number, title, target }: WaveContext): Step {
  return {
    id: `drain-${number}`,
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
    run: () => {
      const { region: _region, ...identity } = identityOf(work, context);
      return drainNodes({ ...identity, nodes: toNodeRefs(wave), limitSeconds: work.drainTimeoutSeconds });
    },
  };
}

function terminateStep({ work, wave, context, number, title, target }: WaveContext): Step {
  const { kind, nodes } = wave;
  return {
    id: `retire-${number}`,
    title: `${title}: terminate the ${kind} instances through Auto Scaling`,
    target,
    effect: 'delete',
    expectedSeconds: 60,
    skippable: false,
    undo: null,
    pointOfNoReturn: 'terminated instances and the data on their local disks cannot be restored',
    run: async () => {
      const identity = identityOf(work, context);
      const ended = await retireMachines({ ...identity, nodes, as: kind, limitSeconds: limits.terminated });
      if (kind === 'drained' && !patched('clears-drained-nodes')) return ended;
      // Instances that were still running are terminated by now, so their nodes can be fenced.
      await fenceNodes({ ...identity, nodes: toNodeRefs(wave) });
      // A dead wave does this in a step of its own, which an operator can skip.
      return kind === 'dead' ? ended : `${ended}; ${await removeNodes(work, wave, context)}`;
    },
  };
}

function emptyStep({ work, wave, context, number, title, target }: WaveContext): Step {
  return {
    id: `empty-${number}`,
    title: `${title}: force-delete any pods left on the dead nodes, and wait for their replacements to start`,
    target,
    effect: 'delete',
    expectedSeconds: 40,
    skippable: true,
    undo: null,
    run: () => removeNodes(work, wave, context),
  };
}

/** The end of every terminated instance: its volumes are released, and its pods and its Node are deleted. */
async function removeNodes(work: ReplacementPlanData, wave: Wave, context: ScenarioContext): Promise<string> {
  const cleared = await clear(work, wave, context, 'all');
  if (mayTerminateEarly(wave)) await waitForReplacements(work, wave.groups, context);
  const started = await waitPodsStarted({
    cluster: work.cluster,
    atMost: work.startingPods,
    limitSeconds: limits.started,
  });
  return `${cleared}; ${started}`;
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

export function waitForReplacements(
  work: ReplacementPlanData,
  groups: Wave['groups'],
  { recoveryId }: ScenarioContext,
): Promise<string> {
  const names = new Set(groups.map(({ name }) => name));
  const dead = work.waves.flatMap((wave) => (wave.kind === 'dead' ? wave.nodes : []));
  return waitReplacements({
    cluster: work.cluster,
    region: work.region,
    recoveryId,
    groups: groups.map(({ name, ready }) => ({ name, ready })),
    deadIds: dead.filter(({ group }) => names.has(group)).map(({ instanceId }) => instanceId),
    notReadyIds: work.groups.flatMap(({ name, leftAlone }) => (names.has(name) ? leftAlone : [])),
    limitSeconds: work.joinTimeoutSeconds,
    patienceSeconds: work.launchPatienceSeconds,
  });
}

function toNodeRefs({ nodes }: Wave) {
  return nodes.map(({ node, nodeUid, instanceId }) => ({ node, nodeUid, instanceId }));
}
