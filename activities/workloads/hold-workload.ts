import { RekindleError } from '../../errors/rekindle-error.ts';
import type { Workload } from '../kubernetes/objects.ts';
import type { KubernetesPort } from '../kubernetes/port.ts';
import type { Pace } from '../pace.ts';
import type { HeldWorkload, HoldWorkloadInput, ReleasedWorkload, ReleaseWorkloadInput } from './contract.ts';
import { holdMethodOf } from './hold-methods.ts';
import { holdObject, releaseObject } from './hold-object.ts';
import { holdPod } from './hold-pod.ts';
import { holdRecordOf, isHeldBy } from './hold-record.ts';
import { describeObject, listDistinct, pauseReconcilers, resumeReconcilers } from './pause-reconcilers.ts';
import { findReverted } from './stop-observed.ts';

export async function holdWorkload(port: KubernetesPort, input: HoldWorkloadInput, pace: Pace): Promise<HeldWorkload> {
  const { workload, pod, recoveryId, workflowId } = input;
  const holder = { recoveryId, workflowId };
  const paused = await pauseReconcilers(port, input, pace);
  const record =
    pod === undefined
      ? await holdObject(port, workload, holder, pace)
      : await holdPod(port, workload.namespace, pod, holder, pace);
  if (record === null && pod !== undefined)
    return { isPodAbsent: true, replicas: null, paused, alsoHeldBy: [], otherHolders: [] };
  if (record === null) throw new RekindleError('drifted', `${describeObject(workload)} is gone since the plan`);
  const { replicas } = record.before;
  const otherHolders = record.holders.filter((other) => other.recoveryId !== recoveryId);
  return {
    replicas: typeof replicas === 'number' ? replicas : null,
    paused,
    alsoHeldBy: otherHolders.map((other) => other.workflowId),
    otherHolders,
  };
}

/** The workload first, then what watches over it, so that nothing acts on a half-released state. */
export async function releaseWorkload(
  port: KubernetesPort,
  input: ReleaseWorkloadInput,
  pace: Pace,
): Promise<ReleasedWorkload> {
  const { workload, pod, recoveryId, unlessReverted } = input;
  const reverted = unlessReverted && pod === undefined ? await findRevertedHold(port, input, pace.signal()) : null;
  if (reverted !== null) return { reverted, restored: false, stillHeldBy: [], otherHolders: [], summary: reverted };
  const held = pod === undefined ? workload : { kind: 'Pod', namespace: workload.namespace, name: pod.name };
  const released = await releaseObject(port, held, recoveryId, pace);
  const resumed = await resumeReconcilers(port, input, pace);
  const parts = [`${describeObject(held)} ${released.state}`, ...resumed.states];
  const otherHolders = listDistinct([...released.stillHeldBy, ...resumed.otherHolders]);
  const stillHeldBy = released.stillHeldBy.map((holder) => holder.workflowId);
  return { restored: released.restored, stillHeldBy, otherHolders, summary: parts.join('; ') };
}

/** Null also if an earlier attempt has released the workload. */
async function findRevertedHold(
  port: KubernetesPort,
  { workload: ref, reconcilers, recoveryId }: HoldWorkloadInput,
  signal: AbortSignal,
): Promise<string | null> {
  const workload = await port.read<Workload>(holdMethodOf(ref.kind).kind, ref, signal);
  if (workload === null || !isHeldBy(holdRecordOf(workload), recoveryId)) return null;
  return findReverted(port, ref, workload, reconcilers, signal);
}
