/**
 * Runs the steps of many rebinds in one state machine, as far as the start of their workloads. A rebind that fails, or that has a step
 * of another kind, continues in its own workflow.
 */

import { condition, isCancellation, setHandler } from '@temporalio/workflow';
import type { VolumeSet } from '../../../activities/volume-sets/contract.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import { formatList, plural } from '../../../lib/text.ts';
import type { MemberState } from '../../engine/batch/confirm-plans.ts';
import { leaveBatchSignal } from '../../engine/batch/hand-over.ts';
import { BatchMember, orNothing, saveDueCheckpoints } from '../../engine/batch/member.ts';
import { setActivitySummary } from '../../engine/journal.ts';
import type { ScenarioContext, Step } from '../../engine/scenario.ts';
import { listDetails, type Transition, VolumeMachine } from '../../shared/volumes/machine.ts';
import { saveBatchDefinitions } from '../../shared/volumes/proxies.ts';
import type { RebindPlanData, RebindStepState } from './model.ts';
import { planSet } from './sets.ts';
import { describeSave, toSaveInput } from './steps.ts';
import { scenario } from './workflow.ts';

export type Member = BatchMember<RebindPlanData, RebindStepState>;
type Stage = 'saved' | Transition;

/** The stages of one round run concurrently. */
const rounds: readonly { readonly title: string; readonly stages: readonly Stage[] }[] = [
  { title: 'Create the volumes', stages: ['saved', 'created'] },
  { title: 'Stop the workloads', stages: ['stopped'] },
  { title: 'Bind the PVCs', stages: ['bound'] },
  { title: 'Start the workloads', stages: ['committed', 'started'] },
];

interface Task {
  readonly member: Member;
  readonly step: Step;
}

export class RebindBatch {
  readonly #context: ScenarioContext;
  readonly #machine: VolumeMachine;
  /** By recovery ID. */
  readonly #members = new Map<string, Member>();
  /** By the ID of the set. */
  readonly #owners = new Map<string, Member>();
  readonly #sets = new Map<Member, VolumeSet>();

  constructor(cluster: string, context: ScenarioContext) {
    this.#context = context;
    const listSets = (): VolumeSet[] => [...this.#sets.values()];
    const plan = { cluster, region: context.settings.region, listSets, owners: this.#owners };
    this.#machine = new VolumeMachine(plan, {}, context);
    setHandler(leaveBatchSignal, (sender) => this.#members.get(sender?.recoveryId)?.leave());
  }

  /** Call once its workflow has started. */
  add(identity: RecoveryIdentity, state: MemberState): Member {
    const member = new BatchMember<RebindPlanData, RebindStepState>(scenario, identity, state, this.#context);
    this.#members.set(identity.recoveryId, member);
    if (member.canContinue()) {
      const set = planSet(member.work, member.memory);
      this.#sets.set(member, set);
      this.#owners.set(set.id, member);
    } else member.leave();
    return member;
  }

  /** Call once its workflow has ended. */
  remove(member: Member): void {
    member.leave();
    this.#owners.delete(this.#sets.get(member)?.id ?? '');
    this.#members.delete(member.identity.recoveryId);
    this.#sets.delete(member);
  }

  /** Takes the members through the rounds together. Those that lag continue concurrently, as a separate wave. */
  async run(members: readonly Member[]): Promise<void> {
    const lagging: Promise<void>[] = [];
    let wave = members;
    try {
      for (const round of rounds) {
        await condition(() => !this.#context.paused());
        const late = await this.#runRound(wave, round);
        wave = wave.filter((member) => !late.includes(member));
        if (late.length > 0) lagging.push(this.run(late));
      }
    } catch (error) {
      // Each member asks to leave once it has its own cancel. If it were handed over earlier, it would begin its next step.
      if (isCancellation(error)) wave = [];
      else throw error;
    } finally {
      for (const member of wave) member.leave();
      await Promise.all(lagging);
    }
  }

  /** Returns the members that lag. If none has advanced, each waits in its own workflow, which can tell the operator why. */
  async #runRound(wave: readonly Member[], { title, stages }: (typeof rounds)[number]): Promise<Member[]> {
    const isDue = (member: Member): boolean =>
      member.isInBatch && stages.some((stage) => stage === member.listNextSteps()[0]?.batchStage);
    const candidates = wave.filter(isDue);
    if (candidates.length === 0) return [];
    this.#context.report(`${title}: ${plural(candidates.length, 'PVC')}`);
    setActivitySummary('Save the checkpoints');
    await BatchMember.actFor(candidates, () => saveDueCheckpoints(candidates));
    await condition(() => !this.#context.paused());
    setActivitySummary(title);
    const due = candidates.filter(isDue);
    const tasks = due.flatMap((member) => member.listNextSteps().map((step) => ({ member, step })));
    await BatchMember.actFor(due, async () => {
      const runStage = (stage: Stage): Promise<void> => this.#runStage(stage, tasks);
      // No member may be handed over while one of its calls is still running.
      for (const end of await Promise.allSettled(stages.map(runStage))) if (end.status === 'rejected') throw end.reason;
    });
    const late = due.filter(isDue);
    const continuesTogether = late.length > 1 && late.length < due.length;
    for (const member of due)
      if (!member.canContinue() || (late.includes(member) && !continuesTogether)) member.leave();
    return continuesTogether ? late : [];
  }

  async #runStage(stage: Stage, all: readonly Task[]): Promise<void> {
    const tasks = all.filter(({ step }) => step.batchStage === stage);
    if (tasks.length === 0) return;
    for (const { member, step } of tasks) member.begin(step);
    await (stage === 'saved' ? saveDefinitions(tasks) : this.#advance(tasks, stage));
  }

  async #advance(tasks: readonly Task[], last: Transition): Promise<void> {
    const withSets = tasks.flatMap((task) => {
      const set = this.#sets.get(task.member);
      return set === undefined ? [] : { ...task, set };
    });
    const details = await this.#machine.advance(
      withSets.map(({ set }) => set),
      last,
    );
    for (const { member, step, set } of withSets) {
      const { failure } = this.#machine.getState(set);
      const own = listDetails(details.filter((one) => one.set === set));
      if (failure === undefined) member.end(step, formatList(own) || 'done');
      else if (!failure.isUnfinished) member.fail(step, failure);
    }
  }
}

async function saveDefinitions(tasks: readonly Task[]): Promise<void> {
  const saves = tasks.map(({ member: { work, memory, context } }) => toSaveInput(work, memory, context));
  const results = await orNothing(saveBatchDefinitions({ saves }));
  for (const [index, { member, step }] of tasks.entries()) {
    const saved = results[index];
    if (saved) member.end(step, describeSave(saved));
    else member.leave();
  }
}
