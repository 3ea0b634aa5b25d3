import { type Client, WorkflowExecutionAlreadyStartedError, WorkflowIdReusePolicy } from '@temporalio/client';
import type { ActorSigner } from '../../client/recoveries/actor-signer.ts';
import { ClientError } from '../../client/recoveries/client-error.ts';
import type { StartedRecovery } from '../../client/recoveries/listed-recovery.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import { canonical } from '../../client/schedules/stored-schedule.ts';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { describeWorkflow, findUndecodable } from '../../temporal/codec/tolerant-client.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import { digest } from '../auth/tokens.ts';

/** Temporal closes a record that is still open after this time. */
const recordLifetime = '1 day';

const startedRunPattern = /^started ([0-9a-f-]{36})$/;

/**
 * Starts at most one recovery per caller and idempotency key, across crashes and replicas. The key's record is a
 * Temporal workflow that no worker runs. Its id is a digest of caller and key, so it is unique.
 * 1. The record is created first, with a digest of the request. A different request with the same key is rejected.
 * 2. The start uses the record's id as its request id, so Temporal answers a retry with the existing run.
 * 3. The record is terminated with that run's id, and answers retries until Temporal's retention removes it.
 * If the target is busy and nothing starts, the key stays open for the same request.
 */
export class StartOnce {
  readonly #client: Client;
  readonly #recoveries: Recoveries;
  readonly #signer: Pick<ActorSigner, 'proofOf'> | null;

  constructor(client: Client, recoveries: Recoveries, signer: Pick<ActorSigner, 'proofOf'> | null = null) {
    this.#signer = signer;
    this.#client = client;
    this.#recoveries = recoveries;
  }

  /** `authenticated: false`: no server vouches for the requester, so the start is not signed. */
  async start(
    caller: string,
    key: string,
    scenario: StartableScenario,
    input: RecoveryInput,
    { authenticated = true }: { readonly authenticated?: boolean } = {},
  ): Promise<StartedRecovery & { readonly repeated: boolean }> {
    const { name, recordId, workflowId, asked } = identifyRequest(caller, key, scenario, input);
    const before = await this.#claim(recordId, asked, workflowId);
    if (before !== null) return { workflowId, runId: before, repeated: true };
    const sent = authenticated ? this.#signed(workflowId, input) : input;
    const { runId } = await this.#recoveries.start(scenario, sent, name);
    // Concurrent requests with one key get the same run. The one that closes the record reports the start.
    const closedBefore = (await this.#close(recordId, `started ${runId}`))?.code === 'unknown-recovery';
    const repeated = closedBefore && (await this.#claim(recordId, asked, workflowId).catch(() => null)) === runId;
    return { workflowId, runId, repeated };
  }

  /** Calls `defer` unless the key was used before. Afterwards the key counts as a repeat of `lastRunId`, and starts nothing. */
  async deferOnce(
    caller: string,
    key: string,
    scenario: StartableScenario,
    input: RecoveryInput,
    lastRunId: string,
    defer: () => Promise<void>,
  ): Promise<void> {
    const { recordId, workflowId, asked } = identifyRequest(caller, key, scenario, input);
    if ((await this.#claim(recordId, asked, workflowId)) !== null) return;
    await defer();
    await this.#close(recordId, `started ${lastRunId}`);
  }

  /** The signature is not part of the request digest, so a retry gets a new one. */
  #signed(workflowId: string, input: RecoveryInput): RecoveryInput {
    const { requestedBy: actor, requesterAccount: account } = input;
    if (this.#signer === null || actor === undefined) return input;
    return {
      ...input,
      requestProof: this.#signer.proofOf({ verb: 'start', workflowId, recoveryId: null, actor, account }),
    };
  }

  /** Returns the run that the key started, or null if there is none yet. Throws `request-key-reused`. */
  #claim(recordId: string, asked: string, workflowId: string): Promise<string | null> {
    return this.#recoveries.asking(`start ${workflowId}`, recordId, async () => {
      try {
        await this.#client.workflow.start('apiRequest', {
          workflowId: recordId,
          taskQueue: 'api-requests',
          startDelay: recordLifetime,
          workflowExecutionTimeout: '1 minute',
          workflowIdReusePolicy: WorkflowIdReusePolicy.REJECT_DUPLICATE,
          memo: { asked },
          staticSummary: 'Idempotency key of an API request; terminated once its recovery has started',
        });
        return null;
      } catch (error) {
        if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      }
      const record = this.#client.workflow.getHandle(recordId);
      const { memo, status } = await describeWorkflow(this.#client, recordId);
      // A record from before a key was retired cannot be compared, and still prevents a second start.
      const comparable = findUndecodable([memo?.asked]) === null;
      if (comparable && memo?.asked !== asked) {
        throw new RekindleError(
          'request-key-reused',
          'this Idempotency-Key was already used for a different request; nothing was started',
        );
      }
      if (status.name !== 'TERMINATED') return null;
      const ended = await record.result().then(
        () => null,
        (error: unknown) => (error as Error).cause,
      );
      const runId = startedRunPattern.exec(ended instanceof Error ? ended.message : '')?.[1] ?? null;
      // Throws if the key started a recovery of another target.
      if (!comparable && runId !== null) await this.#recoveries.describe(workflowId, runId);
      return runId;
    });
  }

  /** Returns the error instead of throwing: the recovery has started, and the request id still deduplicates retries. */
  async #close(recordId: string, reason: string): Promise<ClientError | null> {
    const handle = this.#client.workflow.getHandle(recordId);
    try {
      await this.#recoveries.asking('close the idempotency record', recordId, () => handle.terminate(reason));
      return null;
    } catch (error) {
      if (error instanceof ClientError) return error;
      throw error;
    }
  }
}

function identifyRequest(
  caller: string,
  key: string,
  scenario: StartableScenario,
  // The account is not part of the request, so that a key that release 0.1.0 recorded still matches.
  { requesterAccount: _, ...input }: RecoveryInput,
): Record<'name' | 'recordId' | 'workflowId' | 'asked', string> {
  const name = digest(JSON.stringify([caller, key]));
  const asked = digest(canonical([scenario.slug, input]));
  return { name, recordId: `api-request/${name}`, workflowId: scenario.workflowId(input), asked };
}
