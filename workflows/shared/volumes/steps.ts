/** The steps of the volume state machine. A scenario lists them in its `workflow.ts`, with its own steps in between. */

import type { SetFailure, VolumeSet } from '../../../activities/volume-sets/contract.ts';
import { describeColdVolume, mergeInitializations } from '../../../contracts/ebs-timing.ts';
import { deletions } from '../../../contracts/recovery/plan.ts';
import { finishStepId } from '../../../contracts/volume-sets.ts';
import type { Code } from '../../../errors/codes.ts';
import { formatList } from '../../../lib/text.ts';
import type { ObservedStep, ScenarioContext, Step } from '../../engine/scenario.ts';
import { describeHeld, describeTransition } from './describe.ts';
import type { TiedChanges } from './ending.ts';
import { VolumeEnding } from './ending.ts';
import type { Transition } from './machine.ts';
import { describePvcs, hasSources, listDetails, type VolumeMachine } from './machine.ts';

export interface VolumeStepOptions extends TiedChanges {
  /** Whether the later steps can run without this set. Default: yes. */
  mayBeLate?(set: VolumeSet): boolean;
  /** A set that has failed keeps its old volumes without a question, and an operator may skip a transition. */
  readonly leavesFailedSets?: boolean;
}

/** Each scenario keeps the ids that its steps have always had. */
type StepName = Pick<Step, 'id' | 'label'>;

export interface LateSetOptions {
  readonly name?: StepName;
  /** The scenario's steps between the creation and the bind, which the late sets have missed. */
  readonly repeats?: readonly Step[];
  /** Called after late sets have got their volumes. */
  afterLateSets?(): Promise<unknown>;
  /** Waits until more sets have their snapshots. False if no set waits for one. */
  waitForSources?(): Promise<boolean>;
  /** Makes the sets use older snapshots whose wait an operator has skipped. */
  readonly useOlderSources?: (() => void) | undefined;
}

/** A retry would meet them again. */
const lastingProblems: readonly Code[] = ['volume-creation-failed', 'snapshot-unusable', 'drifted'];

/** Each method returns no step if no set needs its transition. */
export class VolumeSteps {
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

  /** Retains the old PVs, and creates the EBS volumes. */
  create(name: StepName & Pick<Step, 'concurrent'>): Step[] {
    return this.#listStep(name, ['created']);
  }

  stop(name: StepName): Step[] {
    return [...this.#listClientStep(), ...this.#listStep(name, ['stopped'])];
  }

  /** In an evacuation the new PV also releases the pod, so the bind commits, and no start follows. */
  bind(name: StepName): Step[] {
    const isFenced = this.#planned.some(({ zone }) => zone !== undefined);
    return this.#listStep(name, isFenced ? ['bound', 'committed'] : ['bound']);
  }

  /** Commits and starts, together with the scenario's `TiedChanges`. */
  start(name: StepName): Step[] {
    const { afterCommit, afterStart } = this.#ending;
    if (afterCommit.length > 0 || this.#planned.every(({ holds }) => holds.length === 0))
      return [
        ...this.#listStep({ id: 'commit-volumes' }, ['committed']),
        ...afterCommit,
        ...this.#listStep(name, ['started']),
        ...afterStart,
      ];
    return [...(this.#options.objects?.steps ?? []), ...this.#listStep(name, ['committed', 'started']), ...afterStart];
  }

  /** For the sets that have failed, or lagged behind the others. */
  finishLateSets(options: LateSetOptions): Step[] {
    const { name = { id: finishStepId }, waitForSources, useOlderSources } = options;
    const sets = this.#planned.filter((set) => this.#mayBeLate(set));
    if (sets.length === 0 || (this.#planned.length === 1 && !this.#options.leavesFailedSets)) return [];
    // The steps before it have named the deletions.
    const common = { effect: 'change', expectedSeconds: 1, skippable: true } as const;
    const late: Step = {
      ...common,
      ...name,
      title: 'Finish the PVCs that have taken longer',
      target: 'the remaining PVCs',
      undo: {
        kind: 'put-back',
        title: 'Revert the PVCs that were not finished',
        run: () => this.#ending.endUnfinished(),
      },
      observed: this.#observe(() => !waitForSources && sets.every((set) => this.#machine.findNext(set) === undefined)),
      run: () => this.#runLateSets(options, waitForSources),
    };
    if (useOlderSources === undefined) return [late];
    const stalled: Step = {
      ...common,
      id: 'move-stalled-pvcs',
      label: 'Move stalled PVCs',
      title: 'Move PVCs from older snapshots, only if an operator accepts that',
      target: 'PVCs with stalled snapshots',
      undo: null,
      run: () => {
        useOlderSources();
        return this.#runLateSets(options);
      },
    };
    return [late, stalled];
  }

  #listStep(name: StepName, transitions: readonly [Transition, ...Transition[]]): Step[] {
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
        ...name,
        ...(line.effect === 'delete' && { deletes: deletions.bindings, undoRecreates: true }),
        skippable: this.#options.leavesFailedSets === true,
        undo: undoTitle === null ? null : { kind: 'revert-or-finish', title: undoTitle, run: this.#ending.cancel },
        ...(isFinal && {
          pointOfNoReturn: 'the workload writes to the recovered volume, and a rollback would lose those writes',
        }),
        ...(first === 'created' &&
          mergeInitializations([...machine.planColdVolumes().values()].map(describeColdVolume))),
        observed: this.#observe(() => this.#hasHappened(sets, last)),
        ...(machine.order[0] === 'created' && { batchStage: last }),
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
      details.push(...listDetails(await machine.advance(open, last)));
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
        label: 'Stop the later release',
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

  async #runLateSets(
    { repeats = [], afterLateSets }: LateSetOptions,
    waitForSources?: () => Promise<boolean>,
  ): Promise<string> {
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
        details.push(...(await this.#runWave(sets, repeats)));
    } while (await waitForSources?.());
    await afterLateSets?.();
    if (!leavesFailedSets) machine.throwIfFailed(listOpen(true));
    return formatList(details) || 'no PVC needed it';
  }

  async #runWave(sets: readonly VolumeSet[], repeats: readonly Step[]): Promise<string[]> {
    const machine = this.#machine;
    // A fresh snapshot may complete later, but a successor must ask EC2 for the same volumes.
    await this.#context.saveCheckpoint?.();
    const details = listDetails(await machine.advance(sets, machine.order[0] === 'created' ? 'stopped' : 'created'));
    const ready = sets.filter((set) => machine.getState(set).failure === undefined);
    if (ready.length === 0) return details;
    for (const step of repeats) await step.run();
    return [...details, ...listDetails(await machine.advance(ready, 'started'))];
  }
}
