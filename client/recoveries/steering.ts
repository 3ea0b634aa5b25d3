import { createHash, randomUUID } from 'node:crypto';
import type { WorkflowExecutionDescription } from '@temporalio/client';
import type { UpdateDefinition } from '@temporalio/common';
import type { Verb } from '../../contracts/recovery/actor-proof.ts';
import { namesStep } from '../../contracts/recovery/earlier-releases.ts';
import {
  type Acted,
  type Approval,
  approveUpdate,
  cancelUpdate,
  decideUpdate,
  type OperatorDecision,
  pauseUpdate,
  resumeUpdate,
} from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import { isAboutPlan, readTimeline } from '../../contracts/recovery/timeline.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import type { CheckOptions, RunCheck } from '../../temporal/run-checks.ts';
import type { ActorSigner } from './actor-signer.ts';
import { ClientError, createUnreadableError } from './client-error.ts';
import { toListedRecovery } from './listed-recovery.ts';
import type { Recoveries } from './recoveries.ts';
import { requireRunning, terminateWorkflow } from './terminate.ts';
import type { TerminationRecord } from './termination-record.ts';

/**
 * Controls recoveries with Updates and returns their replies. Throws `rejected`, `over` if the recovery has ended, or
 * `no-worker` on a timeout, after which the Update may still be delivered.
 */
export class Steering {
  readonly #recoveries: Recoveries;
  readonly #signer: Pick<ActorSigner, 'proofOf'> | null;

  /** Only a caller that has authenticated the actor has a `signer`. */
  constructor(recoveries: Recoveries, signer: Pick<ActorSigner, 'proofOf'> | null = null) {
    this.#recoveries = recoveries;
    this.#signer = signer;
  }

  approve(progress: Progress, approval: Approval): Promise<string> {
    const { workflowId, recoveryId } = progress;
    const message = this.#signed('approve', workflowId, approval, recoveryId);
    return this.#send(workflowId, approveUpdate, message, approvalId(progress, approval), recoveryId);
  }

  decide(progress: Progress, decision: OperatorDecision): Promise<string> {
    const { workflowId, recoveryId } = progress;
    const message = { ...this.#signed('decide', workflowId, decision, recoveryId), recoveryId };
    return this.#send(workflowId, decideUpdate, message, decisionId(progress, decision), recoveryId);
  }

  pause(workflowId: string, acted: Acted): Promise<string> {
    return this.#send(workflowId, pauseUpdate, this.#signed('pause', workflowId, acted), null);
  }

  resume(workflowId: string, acted: Acted): Promise<string> {
    return this.#send(workflowId, resumeUpdate, this.#signed('resume', workflowId, acted), null);
  }

  /**
   * Succeeds if the recovery has taken the request, if it had provably done nothing and was terminated, or if no worker answers and Temporal
   * has recorded the request. An unreadable run is left as it is, so that a worker that can read it can still continue it.
   */
  async cancel(workflowId: string, acted: Acted): Promise<string> {
    const run = await this.#recoveries.describeExecution(workflowId);
    const check = await this.#checkRecipient(run, 'cancel');
    if (check.state === 'unreadable') {
      if (await this.#recoveries.hasNeverRun(run)) return this.#terminateUnstarted(run, acted);
      throw createUnreadableError(
        `could not cancel ${workflowId}, and nothing was sent`,
        toListedRecovery(run),
        check.unreadable,
      );
    }
    if (check.state === 'inconclusive') return this.#requestCancellation(run, acted, { waitMs: 0 });
    try {
      const message = this.#signed('cancel', workflowId, acted);
      return await this.#update(workflowId, cancelUpdate, message, cancelId(acted.actor));
    } catch (error) {
      if (!(error instanceof ClientError && error.code === 'no-worker')) throw error;
      return this.#requestCancellation(run, acted, { waitMs: 0 });
    }
  }

  /** Without an actor in the report. The request stays in the history, also for a run that is unreadable now; then this throws. */
  async cancelThroughTemporal(workflowId: string, acted: Acted = { actor: 'unknown' }): Promise<string> {
    const run = await this.#recoveries.describeExecution(workflowId);
    requireRunning(toListedRecovery(run), 'cancel');
    return this.#requestCancellation(run, acted, {});
  }

  terminate(workflowId: string, record: TerminationRecord): Promise<string> {
    return terminateWorkflow(this.#recoveries, workflowId, record);
  }

  async #requestCancellation(
    run: WorkflowExecutionDescription,
    acted: Acted,
    options: Partial<CheckOptions>,
  ): Promise<string> {
    const { workflowId } = run;
    await this.#recoveries.asking(`cancel ${workflowId}`, workflowId, () =>
      this.#recoveries.handle(workflowId).cancel(),
    );
    // Temporal answers a query only after the run has processed all earlier events.
    const check = await this.#recoveries.check(workflowId, options);
    if (check.state === 'ok') {
      return `cancellation requested through Temporal, and the recovery has received it. Follow it: rekindle watch ${workflowId}`;
    }
    const listed = toListedRecovery(run);
    const unreadable = check.state === 'unreadable' ? check.unreadable : listed.unreadable;
    if (unreadable === undefined) {
      return (
        'cancellation requested through Temporal. No worker is responding, so nothing has been rolled back yet. ' +
        `Start one: rekindle worker. Then confirm the result: rekindle watch ${workflowId}`
      );
    }
    if (await this.#recoveries.hasNeverRun(run)) return this.#terminateUnstarted(run, acted);
    const outcome = `the cancellation of ${workflowId} is pending in Temporal, and nothing has been rolled back`;
    throw createUnreadableError(outcome, listed, unreadable);
  }

  async #terminateUnstarted(run: WorkflowExecutionDescription, { actor, comment }: Acted): Promise<string> {
    await this.#recoveries.terminate(run, { actor, reason: comment ?? 'cancelled before any worker could read it' });
    // A worker may have started it between the check and the termination.
    const effects = (await this.#recoveries.hasNeverRun(run))
      ? 'It had changed nothing.'
      : 'A worker had only just started it.';
    return `terminated: the run is unreadable, so it could not be cancelled. ${effects}`;
  }

  /**
   * Temporal keeps offering an Update to the workers until one of them handles it. One that they cannot decrypt would block a healthy run,
   * and one sent to a run that does not replay would also block the previous release. So a query goes first, which leaves no trace.
   */
  async #checkRecipient({ workflowId, status }: WorkflowExecutionDescription, verb: string): Promise<RunCheck> {
    // Temporal answers for a run that has ended: with the first answer to a repeated Update, or with an error.
    if (status.name !== 'RUNNING') return { state: 'ok' };
    const check = await this.#recoveries.check(workflowId, { withPayload: true });
    if (check.state !== 'unreadable' || !check.unreadable.cause.startsWith('codec-')) return check;
    if ((await this.#recoveries.check(workflowId)).state !== 'ok') return check;
    const message = `could not ${verb} ${workflowId}, and nothing was sent: this client encrypts with a key that the workers cannot use: ${check.unreadable.detail}`;
    const advice = 'Use the workers’ codec key file: set REKINDLE_CODEC_KEYS, or codec.keyFile in the inventory.';
    throw new RekindleError('codec-key-missing', message, { advice });
  }

  #signed<Message extends Acted>(
    verb: Verb,
    workflowId: string,
    message: Message,
    recoveryId: string | null = null,
  ): Message {
    if (this.#signer === null) return message;
    return { ...message, proof: this.#signer.proofOf({ ...message, verb, workflowId, recoveryId }) };
  }

  async #send<Message extends Acted>(
    workflowId: string,
    update: UpdateDefinition<string, [Message]>,
    message: Message,
    updateId: string | null,
    meant?: string,
  ): Promise<string> {
    const run = await this.#recoveries.describeExecution(workflowId);
    const check = await this.#checkRecipient(run, update.name);
    if (check.state !== 'unreadable') return this.#update(workflowId, update, message, updateId, meant);
    const outcome = `could not ${update.name} ${workflowId}, and nothing was sent`;
    throw createUnreadableError(outcome, toListedRecovery(run), check.unreadable);
  }

  /** Binds the message to one recovery (default: the latest), so that a captured message cannot be replayed. */
  async #update<Message extends Acted>(
    workflowId: string,
    update: UpdateDefinition<string, [Message]>,
    message: Message,
    updateId: string | null,
    meant?: string,
  ): Promise<string> {
    const { name } = update;
    try {
      return await this.#recoveries.asking(`${name} ${workflowId}`, workflowId, async () => {
        const recoveryId = meant ?? (await this.#recoveries.recoveryId(workflowId));
        const args: [Message] = [{ ...message, singleUse: { recoveryId, message: name, id: randomUUID() } }];
        const run = this.#recoveries.handle(workflowId);
        return run.executeUpdate(update, { args, ...(updateId !== null && { updateId }) });
      });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      // Temporal also reports "not found" for a closed workflow.
      if (error.code === 'unknown-recovery') requireRunning(await this.#recoveries.describe(workflowId), name);
      if (error.code !== 'no-worker') throw error;
      throw error.append(
        `The ${name} request may still be delivered when a worker returns, so check the state before you repeat it.`,
      );
    }
  }
}

/**
 * Temporal deduplicates Updates by id. So an id must be equal for a retry, and different for the same action on a
 * later occasion. Ids are not encrypted, so they contain the actor only as a hash.
 */

/** Includes the planning round: if the plan changes and changes back, the earlier approval must not count. */
export function approvalId(
  { planRounds, timeline }: Pick<Progress, 'planRounds' | 'timeline'>,
  { planHash, decision, actor }: Approval,
): string {
  // A worker of release 0.1.0 reports the rounds only in its timeline.
  const countInTimeline = () =>
    readTimeline(timeline).filter((entry) => entry.event === 'planned' && isAboutPlan(entry, planHash)).length;
  const round = planRounds === undefined ? countInTimeline() : (planRounds[planHash] ?? 0);
  return id('approve', planHash, round, decision, actor);
}

/** Identifies one occasion on which a step was blocked. Null if that step is not blocked. */
export function decisionId(
  { operatorRequest }: Pick<Progress, 'operatorRequest'>,
  { stepId, decision, actor }: OperatorDecision,
): string | null {
  if (operatorRequest === null || !namesStep(stepId, operatorRequest.stepId)) return null;
  return id('decide', stepId, operatorRequest.since, decision, actor);
}

export function cancelId(actor: string): string {
  return id('cancel', actor);
}

function id(what: string, ...parts: readonly (string | number)[]): string {
  return `${what}-${createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32)}`;
}
