/**
 * Keeps pods off a volume between its last snapshot and its move, and gives a PVC its old volume back.
 *
 * Fencing covers only the nodes that exist, and Karpenter launches a new one wherever a Pending pod's volume is. So the
 * PV is replaced with one whose node affinity no node can meet. That holds pods of any controller, and GitOps cannot
 * revert it.
 */

import { zoneLabels } from '../../../contracts/ebs-driver.ts';
import { marks } from '../../../contracts/marks.ts';
import { getFormerPolicy } from '../../../contracts/pv-rules.ts';
import { forEachLimited } from '../../../lib/concurrency.ts';
import { groupBy } from '../../../lib/objects.ts';
import { vendorMessage } from '../../../lib/vendor-message.ts';
import type { ActivityRuntime } from '../../runtime/activity-runtime.ts';
import {
  formerPolicyAnnotation,
  getRecoveryId,
  recoveryAnnotation,
  swappedAnnotation,
  workflowAnnotation,
} from '../api/annotations.ts';
import { kinds } from '../api/kinds.ts';
import type { PersistentVolume, Pod, SelectorRequirement } from '../api/objects.ts';
import { hasPodFinished } from '../api/objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import { replacePv } from '../volumes/swap-volume.ts';
import { getEbsVolumeId } from '../volumes/volume-state.ts';
import type { DriftedSet, HeldPvc, HeldPvcsInput } from './contract.ts';
import { keyOf, ZoneState } from './zone-state.ts';

const concurrency = 10;

/** A swap finds its own work by the recovery ID, so each of the swaps of one PV has an ID of its own. */
const getSwapId = (recoveryId: string, purpose: 'hold' | 'back'): string => `${recoveryId}-${purpose}`;

const swappedBy = (volume: PersistentVolume | undefined): string | undefined =>
  volume?.metadata.annotations?.[swappedAnnotation];

function mapTerms(pv: PersistentVolume, zone: string, added: readonly SelectorRequirement[]): PersistentVolume {
  const inZone = { matchExpressions: [{ key: zoneLabels[0], operator: 'In', values: [zone] }] };
  const nodeSelectorTerms = (pv.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [inZone]).map((term) => ({
    ...term,
    matchExpressions: [...(term.matchExpressions ?? []).filter(({ key }) => key !== marks.hold), ...added],
  }));
  return { ...pv, spec: { ...pv.spec, nodeAffinity: { required: { nodeSelectorTerms } } } };
}

/** With `recoveryId`, only that recovery's hold counts. */
export function isVolumeHeld(volume: PersistentVolume | undefined, recoveryId?: string): boolean {
  return (volume?.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .some(({ key, values = [] }) => key === marks.hold && (recoveryId === undefined || values.includes(recoveryId)));
}

export function withoutVolumeHold(pv: PersistentVolume, zone: string): PersistentVolume {
  return isVolumeHeld(pv) ? mapTerms(pv, zone, []) : pv;
}

/** Replaces the live PV, if there is one, with `desired` and the reclaim policy Retain. */
async function replaceVolume(
  port: KubernetesPort,
  input: HeldPvcsInput,
  { namespace, name, claimUid: uid, pv }: HeldPvc,
  change: {
    readonly live: PersistentVolume | undefined;
    readonly desired: PersistentVolume;
    readonly purpose: 'hold' | 'back';
  },
  pace: ActivityRuntime,
): Promise<void> {
  const { live, desired, purpose } = change;
  const holder = {
    cluster: input.cluster,
    recoveryId: getSwapId(input.recoveryId, purpose),
    workflowId: input.workflowId,
  };
  const oldUid = live?.metadata.uid ?? null;
  const spec = {
    ...desired.spec,
    claimRef: { ...desired.spec.claimRef, namespace, name, uid },
    persistentVolumeReclaimPolicy: 'Retain',
  };
  const formerPolicy = getFormerPolicy(pv);
  const swap = { ...holder, oldUid, claim: { namespace, name, uid }, desired: { ...desired, spec }, formerPolicy };
  await replacePv(port, swap, pace, true);
}

/** The PVCs that are still those of the plan, each with its live PV. */
function listCurrent(state: ZoneState, { pvcs }: HeldPvcsInput): (readonly [HeldPvc, PersistentVolume | undefined])[] {
  return pvcs.flatMap((pvc) => {
    const claim = state.getClaim(keyOf(pvc))?.metadata;
    return claim?.uid === pvc.claimUid && !claim.deletionTimestamp ? [[pvc, state.getVolume(keyOf(pvc))] as const] : [];
  });
}

/** Leaves out a PVC whose pod is on an unreachable node: that pod cannot be stopped, so a hold would protect nothing. */
export async function holdZoneVolumes(
  port: KubernetesPort,
  input: HeldPvcsInput,
  pace: ActivityRuntime,
  state: ZoneState,
): Promise<readonly string[]> {
  const { zone, recoveryId } = input;
  const held = listCurrent(state, input).filter(([pvc, live]) => {
    if (live === undefined || live.metadata.deletionTimestamp || isVolumeHeld(live, recoveryId)) return true;
    const isStoppable = state.listUsers(keyOf(pvc)).every((pod) => !state.isInZone(pod) || state.isReachable(pod));
    return live.metadata.uid === pvc.pvUid && isStoppable;
  });
  await forEachLimited(held, concurrency, ([pvc, live]) => {
    const desired = mapTerms(pvc.pv, zone, [{ key: marks.hold, operator: 'In', values: [recoveryId] }]);
    return replaceVolume(port, input, pvc, { live, desired, purpose: 'hold' }, pace);
  });
  return held.map(([pvc]) => keyOf(pvc));
}

/** Recreates the PV as it was at planning time, with `annotations` added. */
async function restoreOriginal(
  port: KubernetesPort,
  input: HeldPvcsInput,
  [pvc, live]: readonly [HeldPvc, PersistentVolume | undefined],
  annotations: Readonly<Record<string, string>>,
  pace: ActivityRuntime,
): Promise<void> {
  const { pv } = pvc;
  await replaceVolume(port, input, pvc, { live, desired: pv, purpose: 'back' }, pace);
  const own = [recoveryAnnotation, workflowAnnotation, swappedAnnotation, formerPolicyAnnotation];
  const restored = Object.fromEntries(own.map((key) => [key, pv.metadata.annotations?.[key] ?? null]));
  await port.patch(kinds.volume, pv.metadata, {
    metadata: { annotations: { ...restored, ...annotations } },
    spec: { persistentVolumeReclaimPolicy: pv.spec.persistentVolumeReclaimPolicy ?? 'Retain' },
  });
}

/** Also finishes a hold or a release that was interrupted. */
export async function releaseZoneVolumes(
  port: KubernetesPort,
  input: HeldPvcsInput,
  pace: ActivityRuntime,
  state: ZoneState,
): Promise<number> {
  const { recoveryId } = input;
  const own = [getSwapId(recoveryId, 'hold'), getSwapId(recoveryId, 'back')];
  const held = listCurrent(state, input).filter(
    ([, live]) =>
      live === undefined ||
      isVolumeHeld(live) ||
      own.includes(getRecoveryId(live) ?? '') ||
      live.metadata.deletionTimestamp,
  );
  await forEachLimited(held, concurrency, (one) => restoreOriginal(port, input, one, {}, pace));
  return held.length;
}

/**
 * Gives a set its old volumes back if the scheduler cannot place its pod and no new volume was ever attached, so nothing
 * was written to one. The attacher marks a PV with its finalizer before the first attachment, and attaches none that is
 * being deleted. Deleting one PV at the version that was read therefore decides the matter for the whole set.
 */
export async function returnZoneVolumes(
  port: KubernetesPort,
  input: HeldPvcsInput,
  pace: ActivityRuntime,
): Promise<readonly DriftedSet[]> {
  const state = await ZoneState.read(port, input.zone, pace.signal());
  const returned: DriftedSet[] = [];
  await forEachLimited(
    [...groupBy(listCurrent(state, input), ([pvc]) => pvc.set)],
    concurrency,
    async ([set, members]) => {
      const pods = members.flatMap(([pvc]) => state.listUsers(keyOf(pvc))).filter((pod) => !hasPodFinished(pod));
      const isOriginal = ([{ pv }, live]: (typeof members)[number]): boolean =>
        !!live && getEbsVolumeId(live) === getEbsVolumeId(pv);
      const isBegun = members.some(
        (one) => one[1] === undefined || one[1].metadata.deletionTimestamp || isOriginal(one),
      );
      const [cause] = pods.flatMap((pod) => explainUnscheduled(pod) ?? []);
      if (!isBegun) {
        const volumes = members.flatMap(([, live]) => live ?? []);
        const isUnused = (volume: PersistentVolume): boolean =>
          swappedBy(volume) === input.recoveryId &&
          !volume.metadata.finalizers?.some((one) => one.startsWith('external-attacher/'));
        if (cause === undefined || pods.some(({ spec }) => spec.nodeName) || !volumes.every(isUnused)) return;
        const { name = '', uid = '', resourceVersion = '' } = volumes[0]?.metadata ?? {};
        await port.remove(kinds.volume, { name }, { uid, resourceVersion });
      }
      for (const member of members) {
        const [{ lastNode }, live] = member;
        if (isOriginal(member) && swappedBy(live) !== getSwapId(input.recoveryId, 'back')) continue;
        await restoreOriginal(port, input, member, lastNode ? { [marks.lastNode]: lastNode } : {}, pace);
      }
      returned.push({ set, cause: cause ?? 'its pod cannot be scheduled in the target zone' });
    },
  );
  return returned;
}

function explainUnscheduled({ metadata, status }: Pod): string | undefined {
  const condition = status?.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  return (
    condition &&
    `pod ${keyOf(metadata)} cannot be scheduled in the target zone: ${vendorMessage(condition.message ?? '')}`
  );
}
