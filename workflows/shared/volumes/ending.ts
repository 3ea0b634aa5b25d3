/** Leaves no set between its old and its new volumes, however the recovery ends. */

import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { formatList } from '../../../lib/text.ts';
import type { ScenarioContext, Step, StepUndo } from '../../engine/scenario.ts';
import { describePvcs, listDetails, type VolumeMachine } from './machine.ts';

/** What a scenario changes together with the volumes. */
export interface TiedChanges {
  /** Changes that the pods must get together with their new volumes. Without `revert` they follow the commit, and a cancel finishes them. */
  readonly objects?:
    | { readonly steps: readonly Step[]; readonly revert?: (() => Promise<string>) | undefined }
    | undefined;
  /** The started pods do not work without these steps, so a cancel finishes them too. */
  readonly afterStart?: readonly Step[];
}

export class VolumeEnding {
  /** The scenario's steps that a cancel after the commit finishes, before and after the start. */
  readonly afterCommit: readonly Step[];
  readonly afterStart: readonly Step[];
  readonly #machine: VolumeMachine;
  readonly #context: ScenarioContext;
  readonly #revertObjects: (() => Promise<string>) | undefined;

  constructor(machine: VolumeMachine, context: ScenarioContext, { objects, afterStart = [] }: TiedChanges) {
    this.#machine = machine;
    this.#context = context;
    this.#revertObjects = objects?.revert;
    this.afterCommit = objects === undefined || objects.revert ? [] : objects.steps.map((step) => this.#track(step));
    this.afterStart = afterStart.map((step) => this.#track(step));
  }

  readonly readState = async (): Promise<void> => {
    const machine = this.#machine;
    await machine.readState();
    for (const { id } of [...this.afterCommit, ...this.afterStart])
      if (this.#context.isStepOpen?.(id) === false) this.#markDone(id);
    // Earlier releases changed the objects of a bound set without a commit.
    if (this.afterCommit.length > 0) machine.passOver(machine.listSets().filter(hasHolds), 'committed');
  };

  /** The rollback of every transition. */
  readonly cancel: StepUndo['run'] = async (isPastNoReturn) => {
    const machine = this.#machine;
    const sets = machine.listSets();
    // A lost run's last checkpoint is from just before its point of no return.
    for (const set of isPastNoReturn ? sets.filter(hasHolds) : [])
      if (machine.findNext(set) === 'committed') machine.getState(set).isCommitting = true;
    // A volume whose PV the restore never created would be left without any record.
    const isUnrecorded = (set: VolumeSet): boolean =>
      !machine.needs(set, 'committed') && !machine.getState(set).isReverted;
    const detail = await this.#end(sets.filter((set) => machine.findNext(set) !== undefined || isUnrecorded(set)));
    const kept = sets.filter((set) => machine.isCommitted(set));
    if (kept.length === 0) return detail;
    await this.#finishSteps(this.afterStart);
    return { left: `${describePvcs(kept)} may have been used, and stays on the new volume; ${detail}` };
  };

  /** For the sets that have failed, or that an operator has skipped. */
  endUnfinished(): Promise<string> {
    return this.#end(this.#machine.listSets().filter((set) => this.#machine.findNext(set) !== undefined));
  }

  /** Call when the workloads start. A step that has not finished by then was skipped. */
  passOverObjects(): void {
    for (const { id } of this.afterCommit) this.#markDone(id);
  }

  async #end(sets: readonly VolumeSet[]): Promise<string> {
    const machine = this.#machine;
    const uncommitted = sets.filter((set) => !machine.isCommitted(set));
    const details: string[] = [];
    // If the objects cannot be reverted or finished, the workloads stay stopped.
    if (this.#revertObjects && uncommitted.some(hasHolds)) details.push(await this.#revertObjects());
    details.push(...(await machine.revert(uncommitted)));

    const committed = sets.filter((set) => machine.isCommitted(set));
    details.push(...listDetails(await machine.advance(committed, 'committed')));
    machine.passOver(committed, 'committed');
    if (machine.listSets().some((set) => hasHolds(set) && machine.hasReached(set, 'committed')))
      await this.#finishSteps(this.afterCommit);
    details.push(
      ...listDetails(
        await machine.advance(
          committed.filter((set) => machine.hasReached(set, 'committed')),
          'started',
        ),
      ),
    );
    machine.throwIfFailed(sets.filter((set) => !machine.getState(set).isReverted));
    return formatList(details) || 'nothing was left to do';
  }

  async #finishSteps(steps: readonly Step[]): Promise<void> {
    for (const step of steps) if (!this.#machine.memory.forwardSteps?.includes(step.id)) await step.run();
  }

  #track(step: Step): Step {
    const run = async (): Promise<string> => {
      const detail = await step.run();
      this.#markDone(step.id);
      return detail;
    };
    return { ...step, run };
  }

  #markDone(id: string): void {
    const { memory } = this.#machine;
    memory.forwardSteps = [...new Set([...(memory.forwardSteps ?? []), id])];
  }
}

function hasHolds({ holds }: VolumeSet): boolean {
  return holds.length > 0;
}
