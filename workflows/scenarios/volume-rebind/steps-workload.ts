import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { failureFacts } from '../../engine/failure.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { omitShared, startWorkload } from '../../shared/volumes/paused-workloads.ts';
import {
  endedHolders,
  heldLimitSeconds,
  holdWorkload,
  limits,
  putWorkloadBack,
  releaseWorkload,
  waitWorkloadQuiet,
  waitWorkloadReady,
} from '../../shared/volumes/proxies.ts';
import { findHeldPod, holdInput } from './effects.ts';
import type { HeldWorkloadPlan, RebindPlanData, RebindStepState } from './model.ts';
import { claimTarget, identityOf } from './model.ts';

/** Stops each workload. Replicas and paused controllers are restored however the run ends. */
export function holdSteps(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): readonly Step[] {
  return work.workloads.map((held, index) => {
    const { replicas, pod } = held;
    const input = { ...identityOf(work, context), ...holdInput(held) };
    const title = replicas === null ? 'Suspend the workload' : 'Scale the workload to 0';
    return {
      id: `hold-${idOf(held)}`,
      title: pod === undefined ? title : 'Evict or delete the pod, and delay its replacement',
      target: nameOf(held),
      effect: 'change' as const,
      expectedSeconds: 2,
      skippable: false,
      undo: {
        kind: 'put-back' as const,
        title: pod === undefined ? `Restart ${nameOf(held)}` : `Let the StatefulSet recreate ${nameOf(held)}`,
        run: async () => (await putWorkloadBack(omitShared(input, work.workloads.slice(0, index)))).summary,
      },
      run: async () => {
        const { replicas: recorded, paused, alsoHeldBy, otherHolders, isPodAbsent } = await holdWorkload(input);
        if (isPodAbsent) {
          memory.isStopUnsure = true;
          return 'the pod does not exist';
        }
        const ended = await releaseEnded(work, held, otherHolders);
        const alive = alsoHeldBy.filter((other) => !ended.includes(other));
        const stopped = recorded === null ? 'suspended' : `scaled to 0 from ${recorded}`;
        const parts = [pod === undefined ? stopped : 'terminating; the other pods keep running'];
        if (paused.length > 0) parts.push(`paused ${paused.join(', ')}`);
        if (alive.length > 0) parts.push(`also stopped by ${alive.join(', ')}`);
        if (ended.length > 0) parts.push(`taken over from ${ended.join(', ')}, which ended without releasing it`);
        return parts.join('; ');
      },
    };
  });
}

export function waitQuiet(work: RebindPlanData, memory: RebindStepState, context: ScenarioContext): Step {
  return {
    id: 'wait-quiet',
    title: 'Wait until no pod uses the PVC; on a terminated instance, delete its pod and attachment',
    target: claimTarget(work),
    effect: 'read',
    expectedSeconds: 10,
    skippable: false,
    undo: null,
    run: () => ensureQuiet(work, memory, context),
  };
}

async function ensureQuiet(
  work: RebindPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
  // Without its PersistentVolume no attacher can detach: a leftover attachment is removed once the PV exists again.
  volumeName: string | null = work.oldVolume?.name ?? null,
): Promise<string> {
  const { cluster, namespace, claim, newClaim, workloads } = work;
  const { heldPod } = findHeldPod(work);
  if (memory.isStopUnsure) {
    for (const held of workloads) await holdWorkload({ ...identityOf(work, context), ...holdInput(held) });
  }
  try {
    return await waitWorkloadQuiet({
      cluster,
      namespace,
      claim,
      volumeName,
      completedPodsCount: newClaim !== null && newClaim.replaceUid !== null,
      limitSeconds: limits.quiet,
      workloads: workloads.flatMap(({ workload, reconcilers, pod }) => (pod ? [] : { ...workload, reconcilers })),
      ...(heldPod !== undefined && { heldPod: { name: heldPod, recoveryId: context.recoveryId } }),
    });
  } catch (error) {
    if (failureFacts(error).code === 'hold-reverted') memory.isStopUnsure = true;
    throw error;
  }
}

/**
 * An undeleted volume keeps its id, so a VolumeAttachment that outlived the PV would pass for its attachment, and Kubernetes would never
 * attach it. After `step` has created the PV, this waits until that attachment is deleted.
 */
export function thenWaitDetached(
  step: Step,
  work: RebindPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
): Step {
  const { oldVolume, source, volumeObject } = work;
  if (oldVolume !== null || source.kind !== 'ebs-volume' || !source.undelete) return step;
  const run = async (): Promise<string> => {
    const detail = await step.run();
    await ensureQuiet(work, memory, context, volumeObject?.name);
    return detail;
  };
  return { ...step, run };
}

/** For steps that need the PVC unused. After a failure or a reverted stop, such a step first stops the workloads again. */
export function whileStopped(
  step: Step,
  work: RebindPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
): Step {
  const run = async () => {
    if (memory.isStopUnsure) await ensureQuiet(work, memory, context);
    try {
      return await step.run();
    } catch (error) {
      const isInUse = ['workload-not-quiet', 'not-yet'].includes(failureFacts(error).code);
      if (isInUse) memory.isStopUnsure = true;
      throw error;
    }
  };
  return { ...step, run };
}

/** The point of no return. The workload stays stopped until other recoveries that stopped it have finished. */
export function startWorkloads(
  work: RebindPlanData,
  memory: RebindStepState,
  context: ScenarioContext,
): readonly Step[] {
  if (work.workloads.length === 0) return [];
  return [
    {
      id: 'start-workload',
      title: 'Start the workload on the recovered volume',
      target: work.workloads.map(nameOf).join(', '),
      effect: 'change',
      expectedSeconds: 2,
      skippable: false,
      undo: null,
      pointOfNoReturn: 'the workload writes to the recovered volume, and a rollback would lose those writes',
      run: async () => {
        const released: string[] = [];
        for (const [index, held] of [...work.workloads.entries()].toReversed()) {
          const input = {
            ...identityOf(work, context),
            ...holdInput(omitShared(held, work.workloads.slice(0, index))),
            ...(held.deletesJob && { deletesJob: held.deletesJob }),
          };
          const { summary, otherHolders } = await startWorkload(input, memory);
          released.push(summary);
          const ended = await releaseEnded(work, held, otherHolders);
          if (ended.length > 0)
            released.push(`also released for ${ended.join(', ')}, which ended without releasing it`);
        }
        return released.join('; ');
      },
    },
  ];
}

export function waitReady(work: RebindPlanData, { recoveryId }: ScenarioContext): readonly Step[] {
  if (work.workloads.length === 0) return [];
  return [
    {
      id: 'wait-ready',
      title: 'Wait until the pods that use the PVC are Ready',
      target: work.workloads.map(nameOf).join(', '),
      effect: 'read',
      expectedSeconds: 30,
      skippable: true,
      undo: null,
      run: async () => {
        const siblings = work.lostSiblings && {
          lostSiblings: work.lostSiblings.map(({ claim, volume }) => ({ claim, volume })),
        };
        const until = Date.now() + limits.ready * 1000;
        for (;;) {
          const limitSeconds = Math.max(heldLimitSeconds, (until - Date.now()) / 1000);
          const last = limitSeconds <= heldLimitSeconds;
          const wait = { limitSeconds, heldLimitSeconds: last ? null : heldLimitSeconds, ...siblings };
          const { detail, heldBy = [] } = await waitWorkloadReady({ ...readyInput(work, recoveryId), ...wait });
          if (heldBy.length === 0) return detail;
          for (const held of work.workloads) await releaseEnded(work, held, heldBy);
        }
      },
    },
  ];
}

export function readyInput(work: RebindPlanData, recoveryId: string) {
  const { cluster, namespace, claim, workloads } = work;
  return {
    cluster,
    namespace,
    claim,
    recoveryId,
    workloads: workloads.map(({ workload, minimumReady }) => ({ ...workload, minimumReady })),
  };
}

function nameOf({ workload, pod }: HeldWorkloadPlan): string {
  if (pod !== undefined) return `Pod ${workload.namespace}/${pod.name}`;
  return `${workload.kind} ${workload.namespace}/${workload.name}`;
}

function idOf({ workload, pod }: HeldWorkloadPlan): string {
  if (pod !== undefined) return `pod-${pod.name}`;
  return `${workload.kind}-${workload.name}`.toLowerCase();
}

/**
 * Releases the holds of terminated runs, which would otherwise keep a shared workload stopped. Only runs that Temporal
 * reports as closed are released, because an unknown run may belong to another Temporal service. Returns their
 * workflow ids.
 */
async function releaseEnded(
  { cluster }: RebindPlanData,
  held: HeldWorkloadPlan,
  others: readonly RecoveryIdentity[] = [],
): Promise<readonly string[]> {
  if (others.length === 0) return [];
  const ended = await endedHolders({ holders: others, unknownIsEnded: false });
  for (const { recoveryId, workflowId } of ended) {
    await releaseWorkload({ cluster, recoveryId, workflowId, ...holdInput(held) });
  }
  return ended.map(({ workflowId }) => workflowId);
}
