/** The transitions to `stopped` and to `started`. */

import { setLimits } from '../../contracts/volume-sets.ts';
import { describeObject, formatList } from '../../lib/text.ts';
import type { WaitQuietInput } from '../kubernetes/volumes/contract.ts';
import { waitWorkloadQuiet } from '../kubernetes/volumes/waits.ts';
import type { HeldWorkload, ReleasedWorkload } from '../kubernetes/workloads/contract.ts';
import { holdWorkload, releaseWorkload } from '../kubernetes/workloads/hold-pod.ts';
import type { SetHold, SetPvc, SetResult, VolumeSet } from './contract.ts';
import { retainOldPv } from './create.ts';
import type { SetContext } from './each-set.ts';
import { isReplaced } from './new-pv.ts';

export async function stopSet(context: SetContext, set: VolumeSet): Promise<SetResult> {
  // A terminating PVC is deleted as soon as its pod has stopped.
  for (const pvc of set.pvcs) await retainOldPv(context, pvc);
  return stopPods(context, set);
}

export async function stopPods(context: SetContext, set: VolumeSet): Promise<SetResult> {
  const { port, ec2, pace, holder, cleaner } = context;
  const held = await holdAll(context, set.holds);
  const details = new Set(held.detail === '' ? [] : [held.detail]);
  for (const pvc of set.pvcs.filter(isReplaced)) {
    const heldPod = findHeldPod(set, pvc);
    const input = {
      ...toWaitInput(context, set.holds, pvc),
      // Without its PV no attacher can detach a volume: a leftover attachment is removed once the PV exists again.
      volumeName: pvc.oldPv?.name ?? null,
      completedPodsCount: Boolean(pvc.newPvc?.replaceUid),
      ...(heldPod !== undefined && { heldPod: { name: heldPod, recoveryId: holder.recoveryId } }),
    };
    details.add(await waitWorkloadQuiet(port, input, pace, cleaner, ec2));
  }
  return { ...held, detail: [...details].join('; ') };
}

/** The databases still run, so that a Job can finish. */
export async function stopClients(context: SetContext, set: VolumeSet): Promise<SetResult> {
  const { port, pace, cleaner } = context;
  const clients = set.holds.filter(({ isClient }) => isClient);
  const held = await holdAll(context, clients);
  const owners = clients.map(({ workload }) => workload.uid);
  for (const pvc of new Map(set.pvcs.map((one) => [one.namespace, one])).values())
    await waitWorkloadQuiet(port, { ...toWaitInput(context, clients, pvc), owners }, pace, cleaner);
  return held;
}

function toWaitInput({ holder }: SetContext, holds: readonly SetHold[], { namespace, name }: SetPvc): WaitQuietInput {
  return {
    cluster: holder.cluster,
    namespace,
    claim: name,
    volumeName: null,
    completedPodsCount: false,
    limitSeconds: setLimits.stop,
    workloads: holds.flatMap(({ workload, reconcilers, pod }) =>
      pod || workload.namespace !== namespace ? [] : { ...workload, reconcilers },
    ),
  };
}

/** A PVC from a volumeClaimTemplate has the name of its pod at its end. */
export function findHeldPod({ holds }: VolumeSet, { name }: SetPvc): string | undefined {
  const pods = holds.flatMap(({ pod }) => pod?.name ?? []);
  return pods.find((pod) => name.endsWith(`-${pod}`)) ?? pods[0];
}

async function holdAll({ port, pace, holder, cleaner }: SetContext, holds: readonly SetHold[]): Promise<SetResult> {
  const details: string[] = [];
  const results: HeldWorkload[] = [];
  for (const hold of holds) {
    const held = await holdWorkload(port, { ...holder, ...hold }, pace, cleaner);
    results.push(held);
    details.push(describeHold(hold, held));
  }
  return {
    detail: formatList(details),
    otherHolders: results.flatMap(({ otherHolders }) => otherHolders),
    isStopUnsure: results.some(({ isPodAbsent }) => isPodAbsent),
  };
}

function describeHold({ workload, pod }: SetHold, { isPodAbsent, replicas, paused, alsoHeldBy }: HeldWorkload): string {
  if (isPodAbsent) return 'the pod does not exist';
  const whole = workload.operator ? 'paused, and its pods are deleted' : 'suspended';
  const stopped = replicas === null ? whole : `scaled to 0 from ${replicas}`;
  const parts = [
    pod === undefined ? `${workload.name} ${stopped}` : `${pod.name} stopped; the other pods keep running`,
  ];
  if (paused.length > 0) parts.push(`paused ${paused.join(', ')}`);
  if (alsoHeldBy.length > 0) parts.push(`also stopped by ${alsoHeldBy.join(', ')}`);
  return parts.join('; ');
}

/** A workload stays stopped until the other recoveries that stopped it have finished. */
export async function startSet(
  { port, pace, holder }: SetContext,
  { holds }: Pick<VolumeSet, 'holds'>,
): Promise<SetResult> {
  const released: ReleasedWorkload[] = [];
  for (const [index, hold] of [...holds.entries()].toReversed()) {
    // A reconciler that several holds share is resumed with the first of them, which is released last.
    const shared = new Set(holds.slice(0, index).flatMap(({ reconcilers }) => reconcilers.map(describeObject)));
    const reconcilers = hold.reconcilers.filter((one) => !shared.has(describeObject(one)));
    released.push(await releaseWorkload(port, { ...holder, ...hold, reconcilers }, pace));
  }
  return {
    detail: formatList(released.map(({ summary }) => summary)),
    otherHolders: released.flatMap(({ otherHolders }) => otherHolders),
  };
}
