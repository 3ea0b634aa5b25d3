/**
 * The state machine that gives PVCs other volumes, in every scenario (docs/architecture.md). `steps.ts` turns it into the steps of a plan.
 * Invariants:
 * 1. Before its commit a set is reverted as a whole. From its commit on it only goes forward.
 * 2. A set that fails or lags holds up no other.
 * 3. Its state can be read again from the cluster and EC2, so a plan and a recovery ID are enough to continue.
 */

import { isCancellation } from '@temporalio/workflow';
import type { Reconciler } from '../../../activities/kubernetes/workloads/contract.ts';
import type {
  PvcFacts,
  SetFailure,
  SetOutcomes,
  SetPhase,
  SetPvc,
  SetResult,
  SetsInput,
  VolumeSet,
} from '../../../activities/volume-sets/contract.ts';
import type { ColdVolume } from '../../../contracts/ebs-timing.ts';
import type { RecoveryIdentity } from '../../../contracts/recovery/identity.ts';
import type { InitializationSettings } from '../../../contracts/recovery/input.ts';
import type { ReplacedVolume } from '../../../contracts/recovery/report.ts';
import { creationAttempts, getPvcKey, maxSetsPerCall } from '../../../contracts/volume-sets.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatList } from '../../../lib/text.ts';
import { EndedByStep, failure, failureFacts, isStuck, stuckFailure } from '../../engine/failure.ts';
import type { ScenarioContext } from '../../engine/scenario.ts';
import { planColdVolumes } from './initialization.ts';
import {
  bindVolumeSets,
  commitVolumeSets,
  createVolumeSets,
  endedHolders,
  readVolumeSets,
  resumeReconcilers,
  revertVolumeSets,
  startVolumeSets,
  stopVolumeSets,
} from './proxies.ts';
import type { RevertStepState } from './reverted-holds.ts';
import { recordRevert } from './reverted-holds.ts';

export type Transition = Exclude<SetPhase, 'planned'>;

export interface SetState {
  phase: SetPhase;
  /** Of its last transition. */
  failure?: SetFailure;
  /** Its commit has begun. */
  isCommitting?: true;
  /** It has its old volumes again. */
  isReverted?: true;
  isStopUnsure?: boolean;
  firstAttempt?: number;
  /** Epoch milliseconds. */
  boundAt?: number;
}

/** The part of a scenario's `memory` that the machine owns. */
export interface VolumeStepState extends RevertStepState {
  /** By the id of the set. */
  volumeSets?: Record<string, SetState>;
  /** By `namespace/name`. */
  newVolumes?: Record<string, PvcFacts>;
  /** For the report. */
  replacedVolumes?: readonly ReplacedVolume[];
  /** The ids of the finished steps that a cancel after the commit would otherwise run. */
  forwardSteps?: string[];
}

export interface VolumePlan {
  readonly cluster: string;
  readonly region: string;
  /** Pure. It is called again for each transition, because a step may have chosen a snapshot since. */
  listSets(): readonly VolumeSet[];
  /** The old volumes are intact, and are stopped before their last snapshots. */
  readonly stopsFirst?: boolean;
  /** No snapshot follows the stop in a fenced zone, so holding its PVs would protect nothing. */
  readonly skipsStop?: boolean;
  /** The reconcilers that another step resumes. */
  readonly stillPaused?: readonly Reconciler[] | undefined;
  /** In a batch, each set belongs to a recovery of its own. Its resources get that recovery's ID, and its state is in that one's memory. */
  readonly owners?: ReadonlyMap<string, SetOwner>;
}

export interface SetOwner {
  readonly identity: RecoveryIdentity;
  readonly memory: VolumeStepState;
  readonly context: Pick<ScenarioContext, 'settings'>;
}

/** One line on what a transition has done. */
interface SetDetail {
  readonly set: VolumeSet;
  readonly detail: string;
}

type Activity = (input: SetsInput) => Promise<SetOutcomes>;
type Results = ReadonlyMap<VolumeSet, SetResult>;

const activities: Readonly<Record<Transition, Activity>> = {
  created: createVolumeSets,
  stopped: stopVolumeSets,
  bound: bindVolumeSets,
  committed: commitVolumeSets,
  started: startVolumeSets,
};

export class VolumeMachine {
  readonly order: readonly Transition[];
  readonly memory: VolumeStepState;
  readonly #plan: VolumePlan;
  readonly #identity: RecoveryIdentity & { readonly cluster: string };
  readonly #initialization: InitializationSettings | undefined;

  constructor(plan: VolumePlan, memory: VolumeStepState, { recoveryId, workflowId, settings }: ScenarioContext) {
    this.#initialization = settings.initialization;
    const first = plan.stopsFirst ? (['stopped', 'created'] as const) : (['created', 'stopped'] as const);
    this.order = [...first, 'bound', 'committed', 'started'];
    this.memory = memory;
    this.#plan = plan;
    this.#identity = { cluster: plan.cluster, recoveryId, workflowId };
  }

  listSets(): readonly VolumeSet[] {
    return this.#plan.listSets();
  }

  planColdVolumes(): ReadonlyMap<string, ColdVolume> {
    return planColdVolumes(this.listSets(), this.#initialization);
  }

  getState({ id }: Pick<VolumeSet, 'id'>): SetState {
    const memory = this.#getMemory({ id });
    memory.volumeSets ??= {};
    memory.volumeSets[id] ??= { phase: 'planned' };
    return memory.volumeSets[id];
  }

  /** Whether the transition has anything to do for the set. */
  needs({ pvcs, holds }: VolumeSet, transition: Transition): boolean {
    const replaces = pvcs.some(({ bind }) => bind === 'swap-pv' || bind === 'replace-pvc');
    switch (transition) {
      case 'created':
        return pvcs.some(
          ({ source, bind, oldPv, newPv }) => oldPv || source.kind === 'ebs-snapshot' || (newPv && bind !== 'swap-pv'),
        );
      case 'stopped':
        return replaces && !this.#plan.skipsStop;
      case 'bound':
        return replaces;
      case 'committed':
        return pvcs.some(({ bind }) => bind !== 'restore');
      case 'started':
        return holds.length > 0;
    }
  }

  /** Undefined if the set is finished or reverted. */
  findNext(set: VolumeSet): Transition | undefined {
    const { phase, isReverted } = this.getState(set);
    return isReverted ? undefined : this.order.slice(this.#rank(phase) + 1).find((one) => this.needs(set, one));
  }

  hasReached(set: VolumeSet, phase: Transition): boolean {
    return this.#rank(this.getState(set).phase) >= this.#rank(phase);
  }

  isCommitted(set: VolumeSet): boolean {
    return this.getState(set).isCommitting === true || this.hasReached(set, 'committed');
  }

  /** In a fenced zone the new PV also releases the pod, so the decision precedes the bind. */
  getPointOfNoReturn({ zone }: VolumeSet): Transition {
    return zone === undefined ? 'committed' : 'bound';
  }

  /** Takes the sets as far as `last`, and returns what happened. A set that fails stops there, with its `failure`. */
  async advance(sets: readonly VolumeSet[], last: Transition): Promise<SetDetail[]> {
    const details: SetDetail[] = [];
    for (const set of sets) delete this.getState(set).failure;
    for (const transition of this.order.slice(0, this.#rank(last) + 1)) {
      const due = sets.filter(
        (set) => this.findNext(set) === transition && (transition === 'stopped' || hasSources(set)),
      );
      if (due.length > 0) details.push(...(await this.#makeTransition(due, transition)));
    }
    return details.filter(({ detail }) => detail !== '');
  }

  /** Stops the workloads that reach the data over the network. The phase does not change. */
  async stopClients(sets: readonly VolumeSet[]): Promise<string[]> {
    const results = await this.#call((input) => stopVolumeSets({ ...input, onlyClients: true }), sets);
    this.throwIfFailed(sets);
    return [...results.values()].map(({ detail }) => detail);
  }

  /** For a transition that an operator has skipped, or that must not keep a committed set stopped. */
  passOver(sets: readonly VolumeSet[], transition: Transition): void {
    for (const set of sets.filter((one) => this.findNext(one) === transition)) {
      this.getState(set).phase = transition;
      delete this.getState(set).failure;
    }
  }

  /** Gives the sets their old volumes back. One that a pod may have used is committed instead. */
  async revert(sets: readonly VolumeSet[]): Promise<string[]> {
    // The cause of a failure stays, for the result.
    const causes = new Map(sets.map((set) => [set, this.getState(set).failure]));
    const results = await this.#call(revertVolumeSets, sets);
    for (const [set, { isKept, phase }] of results) {
      const state = this.getState(set);
      if (isKept) {
        state.isCommitting = true;
        if (phase !== undefined) this.#enter(set, phase);
        continue;
      }
      delete state.isCommitting;
      delete state.boundAt;
      Object.assign(state, { phase: 'planned', isReverted: true, failure: causes.get(set) });
      for (const pvc of set.pvcs) delete this.#getMemory(set).newVolumes?.[getPvcKey(pvc)];
    }
    await this.#resumeShared([...results.keys()]);
    return [...results.values()].flatMap(({ detail }) => detail || []);
  }

  /** Catches up with what a lost run, or a run of an earlier release, has done. */
  async readState(): Promise<void> {
    const sets = this.listSets().filter((set) => !this.getState(set).isReverted);
    const results = await this.#call(readVolumeSets, sets);
    this.throwIfFailed(sets);
    for (const [set, { phase = 'planned' }] of results) {
      if (this.#rank(phase) > this.#rank(this.getState(set).phase)) this.#enter(set, phase);
    }
    await this.#resumeShared(sets);
  }

  /**
   * Releases the holds of terminated runs, which would otherwise keep a shared workload stopped. Only runs that Temporal reports as closed
   * are released, because an unknown run may belong to another Temporal service. Returns their workflow ids.
   */
  async releaseEnded(set: VolumeSet, holders: readonly RecoveryIdentity[] = []): Promise<readonly string[]> {
    const members = new Set([...(this.#plan.owners?.values() ?? [])].map(({ identity }) => identity.recoveryId));
    const others = holders.filter(({ recoveryId }) => !members.has(recoveryId));
    const ended = others.length === 0 ? [] : await endedHolders({ holders: others, unknownIsEnded: false });
    const sets = [{ ...set, holds: set.holds.map((hold) => ({ ...hold, deletesJob: false })) }];
    for (const { recoveryId, workflowId } of ended)
      await startVolumeSets({ ...this.#identity, region: this.#plan.region, recoveryId, workflowId, sets });
    return ended.map(({ workflowId }) => workflowId);
  }

  throwIfFailed(sets: readonly VolumeSet[]): void {
    const failed = sets.filter((set) => this.getState(set).failure !== undefined);
    const first = failed[0] && this.getState(failed[0]).failure;
    if (first === undefined) return;
    const names = this.listSets().length === 1 ? '' : `${describePvcs(failed)}: `;
    throw (first.isStuck ? stuckFailure : failure)(first.code, `${names}${first.message}`, first.next);
  }

  async #makeTransition(sets: readonly VolumeSet[], transition: Transition): Promise<SetDetail[]> {
    for (const set of sets) {
      if (transition === 'bound') this.#requireStillStopped(set);
      if (transition === this.getPointOfNoReturn(set)) this.getState(set).isCommitting = true;
    }
    const results = await this.#call(activities[transition], sets);
    for (const set of sets) {
      const result = results.get(set);
      if (result === undefined) this.#prepareRetry(set, transition);
      else this.#enter(set, transition);
      if (transition === 'stopped') this.getState(set).isStopUnsure = result?.isStopUnsure ?? false;
      for (const message of result?.revertedHolds ?? []) recordRevert(this.#getMemory(set), message);
    }
    const details: SetDetail[] = [];
    for (const [set, { detail, otherHolders }] of results) {
      const ended = await this.releaseEnded(set, otherHolders);
      const takeOver = `; taken over from ${ended.join(', ')}, which ended without releasing it`;
      details.push({ set, detail: ended.length === 0 ? detail : `${detail}${takeOver}` });
    }
    if (transition === 'started') await this.#resumeShared(sets);
    return details;
  }

  #enter(set: VolumeSet, phase: SetPhase): void {
    const state = this.getState(set);
    state.phase = phase;
    if (this.hasReached(set, 'bound')) state.boundAt ??= Date.now();
  }

  #prepareRetry(set: VolumeSet, transition: Transition): void {
    const state = this.getState(set);
    const code = state.failure?.code;
    if (code === 'volume-creation-failed') state.firstAttempt = (state.firstAttempt ?? 1) + creationAttempts;
    if (transition !== 'bound') return;
    // A revert finds out whether a PV has been replaced.
    delete state.isCommitting;
    if (set.zone === undefined && (code === 'workload-not-quiet' || code === 'not-yet')) state.isStopUnsure = true;
  }

  /** A pod that has run since the last snapshot may have written to the old volume, so the recovery rolls back. */
  #requireStillStopped(set: VolumeSet): void {
    if (!this.#plan.stopsFirst || !this.getState(set).isStopUnsure) return;
    const target = describePvcs([set]);
    const message = `a pod may have written to ${target} since its fresh snapshot`;
    const next = 'Find out what started the pod, and re-run. The PVC keeps its volume.';
    throw new EndedByStep({ code: 'drifted', target, message, next });
  }

  /** Returns the results of the sets that succeeded, and records the failures of the others. */
  async #call(activity: Activity, sets: readonly VolumeSet[]): Promise<Results> {
    const results = new Map<VolumeSet, SetResult>();
    // A stop pauses every reconciler, but a set resumes only those that are its own.
    const isResuming = [startVolumeSets, revertVolumeSets, readVolumeSets].some((one) => one === activity);
    const foreign = new Set(
      isResuming ? [...this.#listShared(), ...(this.#plan.stillPaused ?? [])].map(nameReconciler) : [],
    );
    const cold = activity === createVolumeSets ? this.#planColdVolumesOf(sets) : undefined;
    const isBatch = this.#plan.owners !== undefined;
    // A later chunk gets its turn once. If no set succeeds, every chunk then waits for its full limit.
    for (let open = sets, isFirstRound = true; open.length > 0; isFirstRound = false) {
      for (let from = 0; from < open.length; from += maxSetsPerCall) {
        const chunk = open.slice(from, from + maxSetsPerCall);
        const hasWaitingSets = isBatch || (isFirstRound && (results.size > 0 || from + chunk.length < open.length));
        const input = {
          ...this.#identity,
          region: this.#plan.region,
          hasWaitingSets,
          sets: chunk.map((set) => this.#toInput(set, foreign, cold)),
        };
        const outcomes = await activity(input).catch((error: unknown): SetOutcomes => {
          if (isCancellation(error)) throw error;
          const { code, message, next } = failureFacts(error);
          return chunk.map(() => ({ code, message, next, ...(isStuck(error) && { isStuck: true }) }));
        });
        for (const [index, set] of chunk.entries()) this.#record(set, outcomes[index], results);
      }
      // The batch decides who continues a set that lags.
      if (isBatch) break;
      // No later step finishes a revert.
      open = results.size === 0 || isResuming ? open.filter((set) => this.getState(set).failure?.isUnfinished) : [];
    }
    return results;
  }

  #record(set: VolumeSet, outcome: SetOutcomes[number] | undefined, results: Map<VolumeSet, SetResult>): void {
    if (outcome === undefined) throw failure('internal', `a transition returned nothing for ${describePvcs([set])}`);
    if ('code' in outcome) {
      this.getState(set).failure = outcome;
      return;
    }
    delete this.getState(set).failure;
    results.set(set, outcome);
    const memory = this.#getMemory(set);
    memory.newVolumes ??= {};
    for (const [key, facts] of Object.entries(outcome.pvcs ?? {}))
      memory.newVolumes[key] = { ...memory.newVolumes[key], ...facts };
  }

  #getMemory({ id }: Pick<VolumeSet, 'id'>): VolumeStepState {
    return this.#plan.owners?.get(id)?.memory ?? this.memory;
  }

  /** A member of a batch keeps the rate that its own plan has promised. */
  #planColdVolumesOf(sets: readonly VolumeSet[]): ReadonlyMap<string, ColdVolume> {
    const { owners } = this.#plan;
    if (owners === undefined) return this.planColdVolumes();
    return new Map(
      sets.flatMap((set) => [...planColdVolumes([set], owners.get(set.id)?.context.settings.initialization)]),
    );
  }

  #toInput(set: VolumeSet, foreign: ReadonlySet<string>, cold?: ReadonlyMap<string, ColdVolume>): VolumeSet {
    const { firstAttempt, isStopUnsure } = this.getState(set);
    const withVolume = (pvc: SetPvc): SetPvc => {
      const { source } = pvc;
      if (source.kind !== 'ebs-snapshot') return pvc;
      const { volumeId, hasFailedAttempts } = this.#getMemory(set).newVolumes?.[getPvcKey(pvc)] ?? {};
      const request = { ...source.request, initializationRateMiBps: cold?.get(getPvcKey(pvc))?.rateMiBps ?? null };
      return { ...pvc, source: { ...source, request }, volumeId, hasFailedAttempts };
    };
    const holds = set.holds.map((hold) => ({
      ...hold,
      reconcilers: hold.reconcilers.filter((one) => !foreign.has(nameReconciler(one))),
    }));
    const owner = this.#plan.owners?.get(set.id)?.identity;
    return { ...set, ...(owner && { owner }), firstAttempt, isStopUnsure, holds, pvcs: set.pvcs.map(withVolume) };
  }

  /** The reconcilers that several sets of one recovery pause. A reconciler itself waits for the last of several recoveries. */
  #listShared(): Reconciler[] {
    if (this.#plan.owners !== undefined) return [];
    const all = this.listSets().flatMap((set) => [...indexReconcilers([set]).values()]);
    return [...groupBy(all, nameReconciler).values()].flatMap((same) => same.slice(1, 2));
  }

  /** Each is resumed with the last of its sets. */
  async #resumeShared(ended: readonly VolumeSet[]): Promise<void> {
    const own = indexReconcilers(ended);
    if (own.size === 0 || this.#plan.owners !== undefined) return;
    const open = indexReconcilers(this.listSets().filter((set) => this.findNext(set) !== undefined));
    for (const name of [...open.keys(), ...(this.#plan.stillPaused ?? []).map(nameReconciler)]) own.delete(name);
    const reconcilers = this.#listShared().filter((one) => own.has(nameReconciler(one)));
    if (reconcilers.length > 0) await resumeReconcilers({ ...this.#identity, reconcilers });
  }

  #rank(phase: SetPhase): number {
    return this.order.indexOf(phase as Transition);
  }
}

export function listDetails(details: readonly SetDetail[]): string[] {
  return details.map(({ detail }) => detail);
}

export function hasSources({ pvcs }: VolumeSet): boolean {
  return pvcs.every(({ source }) => source.kind !== 'pending');
}

export function describePvcs(sets: readonly VolumeSet[]): string {
  return `PVC ${formatList(sets.flatMap(({ pvcs }) => pvcs.map(getPvcKey)))}`;
}

function nameReconciler({ kind, namespace, name }: Reconciler): string {
  return `${kind} ${namespace}/${name}`;
}

function indexReconcilers(sets: readonly VolumeSet[]): Map<string, Reconciler> {
  const all = sets.flatMap(({ holds }) => holds.flatMap(({ reconcilers }) => reconcilers));
  return new Map(all.map((one) => [nameReconciler(one), one]));
}
