/** The one list of volume steps. A scenario supplies its sets, and what else it must do between two transitions. */

import type { SetFailure, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { describeColdVolume, mergeInitializations } from '../../../contracts/ebs-timing.ts';
import { finishStepId } from '../../../contracts/volume-sets.ts';
import type { Code } from '../../../errors/codes.ts';
import { formatList } from '../../../lib/text.ts';
import type { ObservedStep, ScenarioContext, Step } from '../../engine/scenario.ts';
import { describeHeld, describeTransition } from './describe.ts';
import type { TiedChanges } from './ending.ts';
import { VolumeEnding } from './ending.ts';
import type { Transition } from './machine.ts';
import { describePvcs, hasSources, type VolumeMachine } from './machine.ts';

export interface VolumeStepOptions extends TiedChanges {
  /** The ids that the scenario's steps have always had. */
  readonly ids: Readonly<Record<'created' | 'stopped' | 'bound' | 'started', string>> & { readonly late?: string };
  /** The creation needs nothing of the step before it. */
  readonly createsConcurrently?: boolean;
  /** Repeated for the sets that are late, as is `beforeBind`. */
  readonly afterCreate?: readonly Step[];
  readonly afterStop?: readonly Step[];
  readonly beforeBind?: readonly Step[];
  readonly afterBind?: readonly Step[];
  /** Steps that the other workloads need, and that must not wait for a late set. */
  readonly beforeLateSets?: readonly Step[];
  /** Whether the later steps can run without this set. Default: yes. */
  mayBeLate?(set: VolumeSet): boolean;
  /** Called after late sets have got their volumes. */
  afterLateSets?(): Promise<unknown>;
  /** Waits until more sets have their snapshots. False if no set waits for one. */
  waitForSources?(): Promise<boolean>;
  /** Makes the sets use older snapshots whose wait an operator has skipped. */
  readonly useOlderSources?: (() => void) | undefined;
  /** A set that has failed keeps its old volumes without a question, and an operator may skip a transition. */
  readonly leavesFailedSets?: boolean;
}

/** A retry would meet them again. */
const lastingProblems: readonly Code[] = ['volume-creation-failed', 'snapshot-unusable', 'drifted'];

export function listVolumeSteps(
  machine: VolumeMachine,
  context: ScenarioContext,
  options: VolumeStepOptions,
): readonly Step[] {
  return new VolumeSteps(machine, context, options).list();
}

class VolumeSteps {
  readonly #machine: VolumeMachine;
  readonly #context: ScenarioContext;
  readonly #options: VolumeStepOptions;
  readonly #planned: readonly VolumeSet[];
  readonly #ending: VolumeEnding;

  constructor(machine: VolumeMachine, context: ScenarioContext, options: VolumeStepOptions) {
    this.#machine = machine;
    this.#context = context;
    this.#options = options;
    this.#planned = machine.listSets();
    this.#ending = new VolumeEnding(machine, context, options);
  }

  list(): Step[] {
    const {
      ids,
      afterCreate = [],
      afterStop = [],
      beforeBind = [],
      afterBind = [],
      beforeLateSets = [],
    } = this.#options;
    const create = [...this.#listStep(ids.created, ['created']), ...afterCreate];
    const stop = [...this.#listClientStep(), ...this.#listStep(ids.stopped, ['stopped']), ...afterStop];
    const isFenced = this.#planned.some(({ zone }) => zone !== undefined);
    return [
      ...(this.#machine.order[0] === 'created' ? [...create, ...stop] : [...stop, ...create]),
      ...beforeBind,
      ...this.#listStep(ids.bound, isFenced ? ['bound', 'committed'] : ['bound']),
      ...afterBind,
      ...(isFenced ? [] : this.#listStartSteps()),
      ...this.#ending.afterStart,
      ...beforeLateSets,
      ...this.#listLateSteps(),
    ];
  }

  #listStartSteps(): Step[] {
    const { ids, objects } = this.#options;
    const { afterCommit } = this.#ending;
    if (afterCommit.length > 0 || this.#planned.every(({ holds }) => holds.length === 0))
      return [
        ...this.#listStep('commit-volumes', ['committed']),
        ...afterCommit,
        ...this.#listStep(ids.started, ['started']),
      ];
    return [...(objects?.steps ?? []), ...this.#listStep(ids.started, ['committed', 'started'])];
  }

  /** Empty if no set needs the transitions. */
  #listStep(id: string, transitions: readonly [Transition, ...Transition[]]): Step[] {
    const machine = this.#machine;
    const sets = this.#planned.filter((set) => transitions.some((one) => machine.needs(set, one)));
    if (sets.length === 0) return [];
    const [first, last = first] = transitions;
    const { undoTitle, ...line } = describeTransition(last === 'started' ? last : first, sets);
    const isFinal = sets.some(
      (set) =>
        first === machine.getPointOfNoReturn(set) && (set.holds.length > 0 || set.pvcs.some(({ oldPv }) => oldPv)),
    );
    return [
      {
        ...line,
        id,
        skippable: this.#options.leavesFailedSets === true,
        undo: undoTitle === null ? null : { kind: 'revert-or-finish', title: undoTitle, run: this.#ending.cancel },
        ...(isFinal && {
          pointOfNoReturn: 'the workload writes to the recovered volume, and a rollback would lose those writes',
        }),
        ...(first === 'created' && this.#options.createsConcurrently && { concurrent: true }),
        ...(first === 'created' &&
          mergeInitializations([...machine.planColdVolumes().values()].map(describeColdVolume))),
        observed: this.#observe(() => this.#hasHappened(sets, last)),
        run: () => this.#run(transitions, last),
      },
    ];
  }

  #observe(hasHappened: () => boolean): ObservedStep {
    return { readState: this.#ending.readState, hasHappened };
  }

  /** Also if some sets have gone further without the others. */
  #hasHappened(sets: readonly VolumeSet[], transition: Transition): boolean {
    const machine = this.#machine;
    const behind = sets.filter((set) => machine.findNext(set) !== undefined && !machine.hasReached(set, transition));
    const isAhead = (set: VolumeSet): boolean =>
      machine.hasReached(set, transition) && machine.getState(set).phase !== transition;
    return behind.length === 0 || (sets.some(isAhead) && behind.every((set) => this.#mayBeLate(set)));
  }

  #mayBeLate(set: VolumeSet): boolean {
    return this.#options.mayBeLate?.(set) ?? true;
  }

  /** Asks an operator only if the recovery cannot continue without the sets that have failed. */
  async #run(own: readonly (Transition | undefined)[], last: Transition): Promise<string> {
    const machine = this.#machine;
    const all = machine.listSets();
    const getFailure = (set: VolumeSet): SetFailure | undefined => machine.getState(set).failure;
    const listBlocking = (sets: readonly VolumeSet[]): VolumeSet[] => {
      const haveAllFailed = all.every(getFailure);
      return sets.filter((set) => getFailure(set) && (haveAllFailed || !this.#mayBeLate(set)));
    };
    if (last === 'started') this.#ending.passOverObjects();
    const due = all.filter((set) => !getFailure(set) || own.includes(machine.findNext(set)));
    const details: string[] = [];
    for (let open = due; open.length > 0; open = listBlocking(open).filter((set) => getFailure(set)?.isUnfinished))
      details.push(...(await machine.advance(open, last)));
    const isLeft = (set: VolumeSet): boolean =>
      this.#options.leavesFailedSets === true && lastingProblems.some((code) => code === getFailure(set)?.code);
    machine.throwIfFailed(listBlocking(due).filter((set) => !isLeft(set)));
    const late = due
      .filter(getFailure)
      .map((set) => `continuing without ${describePvcs([set])}: ${getFailure(set)?.message}`);
    return [formatList(details), formatList(late)].filter((text) => text !== '').join('; ') || 'done';
  }

  #listClientStep(): Step[] {
    const sets = this.#planned.filter(({ holds }) => holds.some(({ isClient }) => isClient));
    if (sets.length === 0) return [];
    return [
      {
        id: 'wait-later-release',
        title: 'Stop the later release, and wait until its pods and Jobs have exited',
        target: formatList(sets.flatMap(({ holds }) => holds.filter(({ isClient }) => isClient).map(describeHeld))),
        effect: 'change',
        expectedSeconds: 10,
        skippable: true,
        undo: { kind: 'revert-or-finish', title: 'Restart the workloads', run: this.#ending.cancel },
        observed: this.#observe(() => this.#hasHappened(sets, 'stopped')),
        run: async () => formatList(await this.#machine.stopClients(sets)),
      },
    ];
  }

  #listLateSteps(): Step[] {
    const { ids, leavesFailedSets, waitForSources, useOlderSources } = this.#options;
    const sets = this.#planned.filter((set) => this.#mayBeLate(set));
    if (sets.length === 0 || (this.#planned.length === 1 && !leavesFailedSets)) return [];
    // The steps before it have named the deletions.
    const common = { effect: 'change', expectedSeconds: 1, skippable: true } as const;
    const late: Step = {
      ...common,
      id: ids.late ?? finishStepId,
      title: 'Finish the PVCs that have taken longer',
      target: 'the remaining PVCs',
      undo: {
        kind: 'put-back',
        title: 'Revert the PVCs that were not finished',
        run: () => this.#ending.endUnfinished(),
      },
      observed: this.#observe(() => !waitForSources && sets.every((set) => this.#machine.findNext(set) === undefined)),
      run: () => this.#finishLateSets(waitForSources),
    };
    if (useOlderSources === undefined) return [late];
    const stalled: Step = {
      ...common,
      id: 'move-stalled-pvcs',
      title: 'Move PVCs from older snapshots, only if an operator accepts that',
      target: 'PVCs with stalled snapshots',
      undo: null,
      run: () => {
        useOlderSources();
        return this.#finishLateSets();
      },
    };
    return [late, stalled];
  }

  async #finishLateSets(waitForSources?: () => Promise<boolean>): Promise<string> {
    const machine = this.#machine;
    const { leavesFailedSets = false } = this.#options;
    const listOpen = (withFailed: boolean): VolumeSet[] =>
      machine.listSets().filter((set) => {
        const { failure: cause } = machine.getState(set);
        return machine.findNext(set) !== undefined && hasSources(set) && (withFailed || !cause || cause.isUnfinished);
      });
    const details: string[] = [];
    do {
      for (let sets = listOpen(!leavesFailedSets); sets.length > 0; sets = listOpen(false))
        details.push(...(await this.#runWave(sets)));
    } while (await waitForSources?.());
    await this.#options.afterLateSets?.();
    if (!leavesFailedSets) machine.throwIfFailed(listOpen(true));
    return formatList(details) || 'no PVC needed it';
  }

  async #runWave(sets: readonly VolumeSet[]): Promise<string[]> {
    const machine = this.#machine;
    const { afterCreate = [], beforeBind = [] } = this.#options;
    // A fresh snapshot may complete later, but a successor must ask EC2 for the same volumes.
    await this.#context.saveCheckpoint?.();
    const details = await machine.advance(sets, machine.order[0] === 'created' ? 'stopped' : 'created');
    const ready = sets.filter((set) => machine.getState(set).failure === undefined);
    if (ready.length === 0) return details;
    for (const step of [...afterCreate, ...beforeBind]) await step.run();
    return [...details, ...(await machine.advance(ready, 'started'))];
  }
}
