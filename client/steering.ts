import { randomUUID } from 'node:crypto';
import type { UpdateDefinition } from '@temporalio/common';
import type { Verb } from '../contracts/recovery/actor-proof.ts';
import {
  type Acted,
  type Approval,
  approveUpdate,
  cancelUpdate,
  decideUpdate,
  type OperatorDecision,
  pauseUpdate,
  resumeUpdate,
} from '../contracts/recovery/messages.ts';
import type { Progress } from '../contracts/recovery/progress.ts';
import { ClientError } from './client-error.ts';
import type { Recoveries } from './recoveries.ts';
import type { ActorSigner } from './server/actor-signer.ts';
import { approvalId, cancelId, decisionId } from './update-ids.ts';

/**
 * Steers recoveries by Updates, each answered by the recovery's own sentence. Throws `rejected` with its reason, `over` when it
 * ended before, `no-worker` when none took the update in time: then it may still be taken once one is back.
 */
export class Steering {
  readonly #recoveries: Recoveries;
  readonly #signer: Pick<ActorSigner, 'proofOf'> | null;

  /** `signer` vouches for the actors: only who has authenticated them has one. */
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

  /** Asks the recovery; where no worker answers, asks Temporal, which keeps the request until one does. */
  async cancel(workflowId: string, acted: Acted): Promise<string> {
    try {
      return await this.#send(
        workflowId,
        cancelUpdate,
        this.#signed('cancel', workflowId, acted),
        cancelId(acted.actor),
      );
    } catch (error) {
      if (!(error instanceof ClientError && error.code === 'no-worker')) throw error;
      return this.cancelThroughTemporal(workflowId);
    }
  }

  /** Without an actor in the report. */
  async cancelThroughTemporal(workflowId: string): Promise<string> {
    await this.#demandRunning(workflowId, 'cancel');
    const doing = `cancel ${workflowId}`;
    await this.#recoveries.asking(doing, workflowId, () => this.#recoveries.handle(workflowId).cancel());
    return 'cancel asked of Temporal, which keeps it: it begins when a worker is there. Start one: rekindle worker';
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

  /** Bound to the recovery that is meant, default the last one: what was recorded on the way cannot act again. */
  async #send<Message extends Acted>(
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
      // Temporal says "not found" of a workflow that ended, too.
      if (error.code === 'unknown-recovery') await this.#demandRunning(workflowId, name);
      if (error.code !== 'no-worker') throw error;
      const late = `${error.message} The ${name} may still be taken when a worker is back: look before you repeat it.`;
      throw new ClientError('no-worker', late, { cause: error });
    }
  }

  async #demandRunning(workflowId: string, what: string): Promise<void> {
    const { status, result } = await this.#recoveries.describe(workflowId);
    if (status === 'running') return;
    const message =
      `${what}: ${workflowId} is over (${result ?? status}); nothing was sent. ` +
      `\`rekindle report ${workflowId}\` shows how it went.`;
    throw new ClientError('over', message);
  }
}
