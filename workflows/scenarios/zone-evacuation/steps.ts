import { isCancellation } from '@temporalio/workflow';
import { typicalSeconds } from '../../../contracts/ebs-timing.ts';
import { deletions } from '../../../contracts/recovery/plan.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { waitWhileStarting } from '../../engine/slow-starts.ts';
import type { VolumeMachine } from '../../shared/volumes/machine.ts';
import { type EndPlanData, type EvacuationPlanData, keyOf, stateOf, type ZoneStepState } from './model.ts';
import {
  cancelZonalShift,
  fenceZone,
  holdGroups,
  limits,
  raiseCapacity,
  readZoneGroups,
  releaseGroups,
  releaseZoneVolumes,
  startZonalShift,
  unfenceZone,
  waitReplacements,
  waitZoneEvacuated,
} from './proxies.ts';
import { listMoved } from './sets.ts';
import { stopPods } from './snapshots.ts';

export function shiftTraffic(
  { cluster, zone }: EvacuationPlanData,
  expiresInMinutes: number,
  memory: ZoneStepState,
  { recoveryId }: ScenarioContext,
): Step {
  return {
    id: 'start-zonal-shift',
    title: `Start an ARC zonal shift that expires in ${expiresInMinutes / 60} h`,
    target: `zone ${zone}`,
    effect: 'change',
    expectedSeconds: 3,
    skippable: false,
    undo: { kind: 'revert', title: 'Cancel the zonal shift', run: () => cancelShift({ cluster, zone, recoveryId }) },
    run: async () => {
      try {
        const result = await startZonalShift({ cluster, zone, recoveryId, expiresInMinutes });
        if (result.outcome === 'started' || result.outcome === 'already-shifted') {
          const { id, type, expiresAt } = result.shift;
          return `zonal shift ${id ?? type} is active${expiresAt === null ? '' : ` until ${formatTime(expiresAt)}`}`;
        }
        memory.shiftFailure =
          result.outcome === 'not-enabled'
            ? 'zonal shift is no longer enabled for the cluster'
            : `the cluster is shifted away from ${result.shift.zone ?? result.shift.zoneId}`;
      } catch (error) {
        if (isCancellation(error)) throw error;
        memory.shiftFailure = failureFacts(error).message;
      }
      return `continuing without a zonal shift: ${memory.shiftFailure}`;
    },
  };
}

async function cancelShift(input: Parameters<typeof cancelZonalShift>[0]): Promise<string> {
  const { cancelled, remaining } = await cancelZonalShift(input);
  const others =
    remaining.length === 0 ? '' : `; still active: ${remaining.map(({ id, type }) => id ?? type).join(', ')}`;
  return `${cancelled.length === 0 ? 'no zonal shift to cancel' : `cancelled ${cancelled.join(', ')}`}${others}`;
}

export function fenceNodes({ cluster, zone }: EvacuationPlanData, { recoveryId }: ScenarioContext): Step {
  const input = { cluster, zone, recoveryId };
  return {
    id: 'fence-zone',
    label: 'Fence the zone',
    title: 'Cordon and taint the nodes',
    target: `zone ${zone}`,
    effect: 'change',
    expectedSeconds: 2,
    skippable: false,
    undo: { kind: 'revert', title: 'Remove the cordons and taints', run: () => unfenceZone(input) },
    run: () => fenceZone(input),
  };
}

export function addCapacity(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const { cluster, region, zone, additions } = work;
  const { recoveryId, workflowId } = context;
  const holder = { cluster, region, recoveryId, workflowId };
  return {
    id: 'add-capacity',
    label: 'Launch new nodes',
    title: 'Add nodes in the other zones',
    target: additions.map(({ name, count }) => `${name} +${count}`).join(', '),
    effect: 'create',
    expectedSeconds: 5,
    skippable: true,
    undo: {
      kind: 'put-back',
      title: 'Resume the Auto Scaling processes, and remove the added capacity unless the evacuation needs it',
      run: async (isPastNoReturn) => {
        const groups = memory.groups.map(({ name, desired, memberIds }) => ({
          name,
          desired: memory.keepsCapacity || isPastNoReturn ? desired + countAdded(work, name) : null,
          formerMembers: memberIds,
          replaced: [],
        }));
        // A run that takes over a lost one may not know the groups' earlier members.
        const unknown = additions
          .filter(({ name }) => !groups.some((group) => group.name === name))
          .map(({ name }) => ({ name, desired: null, formerMembers: [], replaced: [] }));
        return releaseGroups({ ...holder, groups: [...groups, ...unknown], dead: [] });
      },
    },
    run: async () => {
      // Autoscalers are busy during an outage, so the sizes at planning time are not used.
      const current = (await readZoneGroups({ cluster, region, zone })).filter(
        ({ name }) => countAdded(work, name) > 0,
      );
      memory.groups = current.map((group) => {
        if (group.heldBy !== recoveryId) return group;
        const earlier = memory.groups.find(({ name }) => name === group.name);
        return earlier ?? { ...group, desired: group.desiredBeforeHold ?? group.desired };
      });
      await holdGroups({
        ...holder,
        groups: memory.groups.map(({ name, min, max, desired }) => ({ name, min, max, desired })),
      });
      const groups = memory.groups.map(({ name, desired }) => ({ name, desired: desired + countAdded(work, name) }));
      const raised = `raised ${await raiseCapacity({ ...holder, groups })}`;
      return work.looksHealthy ? `${raised}; ${await waitForNodes(work, memory, context)}` : raised;
    },
  };
}

function countAdded({ additions }: EvacuationPlanData, group: string): number {
  return additions.find(({ name }) => name === group)?.count ?? 0;
}

/** Missing capacity does not stop the run: the existing nodes may be enough, and the verification shows whether they are. */
async function waitForNodes(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId }: ScenarioContext,
): Promise<string> {
  const { cluster, region, readyTimeoutSeconds: limitSeconds } = work;
  try {
    return await waitReplacements({
      ...{ cluster, region, recoveryId, limitSeconds, patienceSeconds: limits.launchPatience },
      groups: memory.groups.map(({ name, memberIds, zoneMemberIds }) => ({
        name,
        ready: memberIds.length - zoneMemberIds.length + countAdded(work, name),
      })),
      deadIds: memory.groups.flatMap(({ zoneMemberIds }) => zoneMemberIds),
      notReadyIds: memory.groups.flatMap(({ memberIds }) => memberIds),
    });
  } catch (error) {
    if (isCancellation(error)) throw error;
    return `not all new nodes are Ready: ${failureFacts(error).message}`;
  }
}

export function deletePods(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId }: ScenarioContext,
  machine: VolumeMachine,
): Step {
  const { zone, moves } = work;
  return {
    id: 'stop-pods',
    label: 'Delete the pods',
    deletes: deletions.podsOfZone,
    title: 'Delete the pods, bypassing PodDisruptionBudgets',
    target: `zone ${zone}`,
    effect: 'delete',
    expectedSeconds: typicalSeconds.stopPod,
    skippable: false,
    undo: null,
    run: async () => {
      // An operator may have skipped the holds.
      machine.passOver(machine.listSets(), 'stopped');
      const stopped = await stopPods(work, memory, { recoveryId, limitSeconds: limits.stop });
      if (moves.length === 0) return 'the pods are deleted';
      return `${stopped} of ${plural(moves.length, 'PVC')} confirmed to have no writer`;
    },
  };
}

export function waitForWorkloads(work: EvacuationPlanData, memory: ZoneStepState, context: ScenarioContext): Step {
  const { cluster, zone, owners, readyTimeoutSeconds: limitSeconds } = work;
  return {
    id: 'wait-workloads',
    label: 'Wait for the pods',
    title: 'Wait until the workloads run in the other zones',
    target: `workloads of zone ${zone}`,
    effect: 'read',
    expectedSeconds: work.additions.length > 0 ? 120 : typicalSeconds.startPod,
    skippable: true,
    undo: null,
    run: async () => {
      memory.keepsCapacity = true;
      const nodes = memory.groups.length === 0 ? [] : [await waitForNodes(work, memory, context)];
      const pvcs = listMoved(work, memory);
      const status = await waitWhileStarting(() => waitZoneEvacuated({ cluster, zone, pvcs, owners, limitSeconds }));
      // While pods are Pending, the other zones have no room for more.
      if (status.unfencedNodes.length > 0 && status.pendingPods.length === 0) memory.hasLateNodes = true;
      const unready = new Set(status.pvcs.map(({ pvc }) => pvc));
      for (const move of work.moves) if (unready.has(keyOf(move))) stateOf(memory, move).isUnready = true;
      return [
        `${pvcs.length - status.pvcs.length} of ${plural(pvcs.length, 'moved PVC')} in use`,
        ...(status.pendingPods.length === 0 ? [] : [`${plural(status.pendingPods.length, 'pod')} still Pending`]),
        ...(status.stuck === undefined ? [] : [status.stuck]),
        ...nodes,
      ].join('; ');
    },
  };
}

/** An autoscaler may launch nodes in the zone for the displaced pods. */
export function evacuateLateNodes(
  work: EvacuationPlanData,
  memory: ZoneStepState,
  { recoveryId }: ScenarioContext,
): Step {
  return {
    id: 'stop-late-pods',
    label: 'Evacuate late nodes',
    deletes: deletions.podsOfZone,
    title: 'Cordon and taint any nodes that have joined since, and delete their pods in the same way',
    target: `zone ${work.zone}`,
    effect: 'delete',
    expectedSeconds: 1,
    skippable: true,
    undo: null,
    run: async () => {
      if (!memory.hasLateNodes) return 'no new node to empty';
      await stopPods({ ...work, moves: [] }, memory, { recoveryId, limitSeconds: limits.stop });
      const { cluster, zone, owners, readyTimeoutSeconds: limitSeconds } = work;
      await waitZoneEvacuated({ cluster, zone, pvcs: [], owners, limitSeconds });
      return 'the new nodes are fenced, and their pods are deleted';
    },
  };
}

const endStep = { effect: 'change', expectedSeconds: 2, skippable: true, undo: null } as const;

export function releaseHeldPvs(
  { cluster, zone, leftovers }: EndPlanData,
  { recoveryId, workflowId }: ScenarioContext,
): Step[] {
  const { held: pvcs = [] } = leftovers ?? {};
  if (pvcs.length === 0) return [];
  const run = async (): Promise<string> =>
    `released ${plural(await releaseZoneVolumes({ cluster, zone, recoveryId, workflowId, pvcs }), 'PV')}`;
  return [
    { ...endStep, id: 'release-pvs', title: 'Recreate the PVs that are still held', target: `zone ${zone}`, run },
  ];
}

export function endZonalShift({ cluster, zone }: EndPlanData): Step {
  const run = (): Promise<string> => cancelShift({ cluster, zone, recoveryId: null });
  return { ...endStep, id: 'cancel-zonal-shift', title: 'Cancel the zonal shift', target: `zone ${zone}`, run };
}

export function unfenceNodes({ cluster, zone }: EndPlanData): Step {
  return {
    ...endStep,
    id: 'unfence-zone',
    title: 'Remove the cordons and taints of the evacuation',
    target: `zone ${zone}`,
    downtime: { none: 'None' },
    run: () => unfenceZone({ cluster, zone, recoveryId: null }),
  };
}
