import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { waitForReplacements } from './launches.ts';
import { listDestroyed } from './local-plan.ts';
import { type GroupPlan, listWaveNodes, type ReplacementPlanData, type ReplacementStepState } from './model.ts';
import { holdGroups, raiseCapacity, releaseGroups } from './proxies.ts';
import { identityOf } from './wave-steps.ts';

export function suspendGroups(work: ReplacementPlanData, memory: ReplacementStepState, context: ScenarioContext): Step {
  const identity = identityOf(work, context);
  const target = work.groups.map(({ name }) => name).join(', ');
  // A cancel must not destroy the data that the operator may have cancelled for.
  const withData = new Set(listDestroyed(work.lostVolumes).flatMap(({ nodes }) => nodes));
  return {
    id: 'hold-groups',
    label: 'Suspend Auto Scaling',
    title: 'Suspend the Auto Scaling processes that replace or rescale instances',
    target,
    effect: 'change',
    expectedSeconds: 3,
    ...describeDowntime(work),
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

export function tagGroups(work: ReplacementPlanData, groups: readonly GroupPlan[], context: ScenarioContext): Step {
  const identity = identityOf(work, context);
  const target = groups.map(({ name }) => name).join(', ');
  const released = groups.map(({ name, members }) => ({ name, desired: null, formerMembers: members }));
  const sizes = groups.map(({ name, min, max, desired }) => ({ name, min, max, desired }));
  return {
    id: 'tag-groups',
    label: 'Tag the groups',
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

export function addNodes(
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

/** A plan that only adds nodes stops no workload. */
function describeDowntime({
  waves,
  fenced,
  karpenter,
  terminated,
  unresized,
}: ReplacementPlanData): Pick<Step, 'downtime'> {
  if (waves.length > 0 || (fenced ?? karpenter ?? terminated ?? unresized) !== undefined) return {};
  return { downtime: { none: 'No workload is stopped', beforeEstimate: 'New nodes are ready in' } };
}
