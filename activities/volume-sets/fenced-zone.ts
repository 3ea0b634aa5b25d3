/**
 * How the sets of an evacuated zone are stopped and bound. No volume ever has two writers, because:
 * 1. A pod that may still be running is force-deleted only when its PVCs are about to get other volumes.
 * 2. That pod can reach only the old volume, which no PV references afterwards: EBS does not attach across zones.
 * 3. Its replacement cannot be scheduled before the PV is replaced, because the zone is fenced and the PV is held.
 */

import { getPvcKey } from '../../contracts/volume-sets.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { plural } from '../../lib/text.ts';
import { swappedAnnotation } from '../kubernetes/api/annotations.ts';
import { kinds } from '../kubernetes/api/kinds.ts';
import type { Pod, VolumeAttachment } from '../kubernetes/api/objects.ts';
import type { HeldPvcsInput } from '../kubernetes/zones/contract.ts';
import { fenceZone } from '../kubernetes/zones/fence.ts';
import { holdZoneVolumes, isVolumeHeld, releaseZoneVolumes } from '../kubernetes/zones/hold-volumes.ts';
import { deleteZonePod } from '../kubernetes/zones/pods.ts';
import { listPvcKeys, ZoneState } from '../kubernetes/zones/zone-state.ts';
import type { SetOutcomes, SetPvc, VolumeSet } from './contract.ts';
import type { SetContext } from './each-set.ts';

export class FencedZone {
  readonly #context: SetContext;
  readonly #sets: readonly VolumeSet[];
  readonly #state: ZoneState;

  private constructor(context: SetContext, sets: readonly VolumeSet[], state: ZoneState) {
    this.#context = context;
    this.#sets = sets;
    this.#state = state;
  }

  /** Lists the cluster's pods and PVs once for all sets. Null unless they are in a fenced zone. */
  static async read(context: SetContext, sets: readonly VolumeSet[]): Promise<FencedZone | null> {
    const [zone, ...others] = new Set(sets.map((set) => set.zone));
    if (others.length > 0) throw new RekindleError('invalid-input', 'the sets of one call must be in the same zone');
    return zone === undefined
      ? null
      : new FencedZone(context, sets, await ZoneState.read(context.port, zone, context.pace.signal()));
  }

  async hold(): Promise<SetOutcomes> {
    const { port, pace } = this.#context;
    const held = new Set(await holdZoneVolumes(port, this.#toHeldPvcs(this.#sets), pace, this.#state));
    return this.#sets.map(({ pvcs }) => {
      const keys = pvcs.map(getPvcKey);
      return {
        pvcs: Object.fromEntries(keys.map((key) => [key, { isHeld: held.has(key) }])),
        detail: `${keys.filter((key) => held.has(key)).length} of ${plural(keys.length, 'PV')} held`,
      };
    });
  }

  /** Returns the number of PVs that were held. */
  release(set: VolumeSet): Promise<number> {
    return releaseZoneVolumes(this.#context.port, this.#toHeldPvcs([set]), this.#context.pace, this.#state);
  }

  /** `prepare` force-deletes the old pods of a set, and returns the set with the PVs that it has now. */
  async whileEmptied(
    bind: (prepare: (set: VolumeSet) => Promise<VolumeSet>) => Promise<SetOutcomes>,
  ): Promise<SetOutcomes> {
    const { port, pace, holder } = this.#context;
    const state = this.#state;
    // Nodes may have joined since the zone was fenced.
    await fenceZone(port, { ...holder, zone: state.zone }, pace.signal());
    const attachments = await port.list<VolumeAttachment>(kinds.attachment, {}, pace.signal());
    const emptied: SetPvc[] = [];
    const outcomes = await bind(async (set) => {
      for (const pvc of set.pvcs) this.#requireUnchanged(pvc, attachments);
      // First, or the attach-detach controller would try to attach the new volume to the old pod's node.
      await this.#deleteUsers(set.pvcs, state.zonePods);
      emptied.push(...set.pvcs);
      return { ...set, isStopUnsure: false, pvcs: set.pvcs.map((pvc) => this.#withLivePv(pvc)) };
    });
    // A pod that tolerates the taint may have been recreated in the zone before its PV was replaced.
    const pods = await port.list<Pod>(kinds.pod, {}, pace.signal());
    await this.#deleteUsers(
      emptied,
      pods.filter((pod) => state.isInZone(pod)),
    );
    return outcomes;
  }

  #withLivePv(pvc: SetPvc): SetPvc {
    const live = this.#state.getVolume(getPvcKey(pvc))?.metadata;
    return { ...pvc, oldPv: live && { name: live.name, uid: live.uid ?? '' } };
  }

  #requireUnchanged(pvc: SetPvc, attachments: readonly VolumeAttachment[]): void {
    const state = this.#state;
    const { recoveryId } = this.#context.holder;
    const key = getPvcKey(pvc);
    const pv = state.getVolume(key);
    if (pv?.metadata.annotations?.[swappedAnnotation] === recoveryId) return;
    const claim = state.getClaim(key)?.metadata;
    const isOtherPv = pv !== undefined && pv.metadata.uid !== pvc.oldPv?.uid && !isVolumeHeld(pv, recoveryId);
    if (claim?.uid !== pvc.claimUid || claim?.deletionTimestamp || isOtherPv)
      throw new RekindleError('drifted', `PVC ${key} or its PV was deleted or recreated after planning`);
    const isOutside = (name: string): boolean => state.nodes.has(name) && !state.zoneNodes.has(name);
    const elsewhere = attachments.find(
      ({ spec, status }) =>
        spec.source.persistentVolumeName === pvc.oldPv?.name && status?.attached && isOutside(spec.nodeName),
    );
    if (elsewhere !== undefined)
      throw new RekindleError('drifted', `PVC ${key} is attached to ${elsewhere.spec.nodeName}, outside the zone`);
  }

  async #deleteUsers(pvcs: readonly SetPvc[], pods: readonly Pod[]): Promise<void> {
    const keys = new Set(pvcs.map(getPvcKey));
    for (const pod of pods)
      if (listPvcKeys(pod).some((key) => keys.has(key))) await deleteZonePod(this.#context.port, pod, true);
  }

  #toHeldPvcs(sets: readonly VolumeSet[]): HeldPvcsInput {
    const pvcs = sets.flatMap((set) =>
      set.pvcs.flatMap(({ namespace, name, claimUid = '', oldPv }) =>
        oldPv?.definition ? { namespace, name, claimUid, set: set.id, pvUid: oldPv.uid, pv: oldPv.definition } : [],
      ),
    );
    return { ...this.#context.holder, zone: this.#state.zone, pvcs };
  }
}
