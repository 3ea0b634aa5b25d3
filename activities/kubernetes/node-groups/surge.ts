/**
 * Changes the size of a held group while other controllers, such as the cluster autoscaler, change it too. Every change is relative to the
 * current size and is recorded in the hold's tag, so a retry does not repeat it and a rollback reverts only this recovery's share.
 */

import { RekindleError } from '../../../errors/rekindle-error.ts';
import { type AutoScalingRegion, type Group, terminationBatch } from '../../aws/autoscaling/port.ts';
import { kinds } from '../api/kinds.ts';
import { instanceIdOf, isReady, type Node } from '../api/node-objects.ts';
import type { KubernetesPort } from '../api/port.ts';
import {
  type FormerGroup,
  formatHoldTag,
  type GroupHold,
  holdTags,
  ownHold,
  type PendingChange,
  readGroupHold,
  type Surge,
} from './group-hold.ts';

export class HeldGroup {
  readonly #region: AutoScalingRegion;
  readonly #group: Group;
  /** `max` follows changes by other controllers. */
  readonly former: FormerGroup;
  #surge: Surge;
  #desired: number;
  #max: number;

  /**
   * @param expected the most that this recovery can have added; used only for a hold in format version 1, which does not record it
   * @throws RekindleError `drifted` if the hold was removed, `group-held` if it is another recovery's
   */
  constructor(region: AutoScalingRegion, group: Group, recoveryId: string, expected: number) {
    const hold = ownHold(group, recoveryId) === null ? null : readGroupHold(group);
    if (hold === null)
      throw new RekindleError('drifted', `Auto Scaling group ${group.name} is no longer paused by this recovery`);
    const { added, max } = resolveSurge(group, hold, expected);
    const isOwnMax = max === group.max;
    this.#region = region;
    this.#group = group;
    this.former = isOwnMax ? hold.former : { ...hold.former, max: group.max };
    this.#surge = { added, max: isOwnMax ? max : 0 };
    this.#desired = group.desired;
    this.#max = group.max;
  }

  get added(): number {
    return this.#surge.added;
  }

  get desired(): number {
    return this.#desired;
  }

  /** By how much other controllers have changed the desired capacity since the hold began. */
  get changedByOthers(): number {
    return this.#desired - this.added - this.former.desired;
  }

  /** Changes the desired capacity by `count`, and raises the maximum size if necessary. `added` is this recovery's share afterwards. */
  async resize(count: number, added: number = this.added + count): Promise<void> {
    const desired = this.#desired + count;
    const raisesMax = desired > this.#max;
    await this.#change(desired, { added, max: raisesMax ? desired : this.#surge.max }, () =>
      this.#region.resize(this.#group.name, { desired, ...(raisesMax && { max: desired }) }),
    );
    if (raisesMax) this.#max = desired;
  }

  /** Terminates members and lowers the desired capacity by as many, never below the minimum size or other controllers' share. */
  async terminate(instanceIds: readonly string[]): Promise<void> {
    const count = instanceIds.length;
    const shortfall = Math.max(count - this.added, this.#group.min + count - this.#desired);
    if (count > 0 && shortfall > 0) await this.resize(shortfall, Math.max(count, this.added));
    for (let from = 0; from < count; from += terminationBatch) {
      const batch = instanceIds.slice(from, from + terminationBatch);
      await this.#change(this.#desired - batch.length, { ...this.#surge, added: this.added - batch.length }, () =>
        this.#region.terminateAndShrink(this.#group.name, batch),
      );
    }
  }

  /** Records this recovery's share without changing the group. */
  async setAdded(added: number): Promise<void> {
    this.#surge = { ...this.#surge, added };
    await this.#save();
  }

  /** Reverts this recovery's raise of the maximum size as far as the desired capacity allows. Returns the maximum size. */
  async restoreMax(): Promise<number> {
    const max = Math.max(this.former.max, this.#desired);
    if (max < this.#max) await this.#region.resize(this.#group.name, { max });
    return Math.min(max, this.#max);
  }

  async #change(to: number, next: Surge, call: () => Promise<void>): Promise<void> {
    await this.#save({ ...next, from: this.#desired, to });
    await call();
    this.#desired = to;
    this.#surge = next;
    await this.#save();
  }

  #save(pending?: PendingChange): Promise<void> {
    const tags = { [holdTags.former]: formatHoldTag(this.former, this.#surge, pending) };
    return this.#region.tag([{ name: this.#group.name, tags }]);
  }
}

/**
 * If an interrupted change is indistinguishable from another controller's, assumes the smaller share: spare capacity
 * is the safer error.
 */
function resolveSurge({ desired, max }: Group, { former, surge, pending }: GroupHold, expected: number): Surge {
  if (surge === undefined) {
    return { added: Math.min(expected, Math.max(0, desired - former.desired)), max: max > former.max ? max : 0 };
  }
  if (pending === undefined || desired === pending.from) return surge;
  return {
    added: desired === pending.to ? pending.added : Math.min(surge.added, pending.added),
    max: max === pending.max ? max : surge.max,
  };
}

/** Instances whose node is Ready. */
export async function readyInstances(port: KubernetesPort, signal: AbortSignal): Promise<ReadonlySet<string>> {
  const nodes = await port.list<Node>(kinds.node, {}, signal);
  return new Set(nodes.filter(isReady).flatMap((node) => instanceIdOf(node) ?? []));
}
