import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { createFenceSteps, createRescheduleSteps } from './fence-steps.ts';
import { createKarpenterSteps, createPauseSteps } from './karpenter-steps.ts';
import { waitForReplacements } from './launches.ts';
import { listDestroyed } from './local-plan.ts';
import {
  type GroupPlan,
  listWaveNodes,
  type ReplacementPlanData,
  type ReplacementStepState,
  type Wave,
} from './model.ts';
import { holdGroups, raiseCapacity, releaseGroups } from './proxies.ts';
import { createReleaseSteps } from './terminated.ts';
import { identityOf, waveSteps } from './wave-steps.ts';

/**
 * Suspends the groups' own replacement. Each wave then launches capacity, fences the old nodes meanwhile or drains them
 * afterwards, and then terminates them. Waves are sequential, so instances that do not join stop the run if pods need them.
 * Fence-only nodes follow the dead waves, which provide capacity for their pods, and precede the drains, which a
 * PodDisruptionBudget would block while those pods are down. Karpenter's nodes are the last of the dead ones, because
 * its controller usually runs on the others.
 */
export function steps(
  work: ReplacementPlanData,
  memory: ReplacementStepState,
  context: ScenarioContext,
): readonly Step[] {
  const listWaveSteps = (kind: Wave['kind']): readonly Step[] =>
    work.waves.flatMap((wave, index) => (wave.kind === kind ? waveSteps(work, index, memory, context) : []));
  return [
    ...(work.groups.length === 0 ? [] : [suspendGroupsStep(work, memory, context)]),
    ...(work.unresized === undefined ? [] : [tagGroupsStep(work, work.unresized, context)]),
    ...createPauseSteps(work, context),
    // Concurrently with the first launch.
    ...listWaveSteps('dead').toSpliced(1, 0, ...createReleaseSteps(work, context)),
    ...createFenceSteps(work, context),
    ...createKarpenterSteps(work, context),
    ...listWaveSteps('drained'),
    ...scaleUpSteps(work, memory, context),
    ...createRescheduleSteps(work),
  ];
}

function suspendGroupsStep(work: ReplacementPlanData, memory: ReplacementStepState, context: ScenarioContext): Step {
  const identity = identityOf(work, context);
  const target = work.groups.map(({ name }) => name).join(', ');
  // A cancel must not destroy the data that the operator may have cancelled for.
  const withData = new Set(listDestroyed(work.lostVolumes).flatMap(({ nodes }) => nodes));
  return {
    id: 'hold-groups',
    title: 'Suspend the Auto Scaling processes that replace or rescale instances',
    target,
    effect: 'change',
    expectedSeconds: 3,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: `Restore the size and resume the processes of ${target}`,
      run: () =>
        releaseGroups({
          ...identity,
          groups: work.groups.map(({ name, members, grownTo }) => ({
            name,
            desired: memory.grown ? grownTo : null,
            formerMembers: members,
            replaced: work.waves.flatMap(({ nodes }) =>
              nodes.filter(({ group }) => group === name).map(({ instanceId }) => instanceId),
            ),
          })),
          dead: listWaveNodes(work, 'dead').filter(({ node }) => !withData.has(node)),
        }),
    },
    run: () =>
      holdGroups({
        ...identity,
        groups: work.groups.map(({ name, min, max, desired }) => ({ name, min, max, desired })),
      }),
  };
}

function tagGroupsStep(work: ReplacementPlanData, groups: readonly GroupPlan[], context: ScenarioContext): Step {
  const identity = identityOf(work, context);
  const target = groups.map(({ name }) => name).join(', ');
  const released = groups.map(({ name, members }) => ({ name, desired: null, formerMembers: members }));
  const sizes = groups.map(({ name, min, max, desired }) => ({ name, min, max, desired }));
  return {
    id: 'tag-groups',
    title: 'Tag the Auto Scaling groups that are not resized, so that IAM allows the termination',
    target,
    effect: 'change',
    expectedSeconds: 1,
    skippable: false,
    undo: {
      kind: 'put-back',
      title: `Remove the tags of ${target}`,
      run: () => releaseGroups({ ...identity, groups: released, dead: [] }),
    },
    run: () => holdGroups({ ...identity, groups: sizes, tagsOnly: true }),
  };
}

function scaleUpSteps(
  work: ReplacementPlanData,
  memory: ReplacementStepState,
  context: ScenarioContext,
): readonly Step[] {
  const growing = work.groups.flatMap(({ name, desired, grownTo, ready, members }) => {
    if (grownTo === null || grownTo <= desired) return [];
    // Do not wait for NotReady members that are not replaced, such as partitioned ones.
    const replaced = listWaveNodes(work, 'dead').filter(
      (dead) => dead.group === name && members.includes(dead.instanceId),
    ).length;
    return [{ name, desired: grownTo, ready: ready + replaced + grownTo - desired }];
  });
  if (growing.length === 0) return [];
  return [
    {
      id: 'grow',
      title: 'Add nodes and wait until they are Ready',
      target: growing.map(({ name, desired }) => `${name} to ${desired}`).join(', '),
      effect: 'create',
      expectedSeconds: 120,
      skippable: false,
      undo: null,
      run: async () => {
        await raiseCapacity({
          ...identityOf(work, context),
          groups: growing.map(({ name, desired }) => ({ name, desired })),
          absolute: true,
        });
        const line = await waitForReplacements(work, growing, context);
        memory.grown = true;
        return line;
      },
    },
  ];
}
