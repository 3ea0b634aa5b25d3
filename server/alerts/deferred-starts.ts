import { type Client, WorkflowExecutionAlreadyStartedError, type WorkflowExecutionInfo } from '@temporalio/client';
import { z } from 'zod';
import { type ActorSigner, isSignedDeferral } from '../../client/recoveries/actor-signer.ts';
import { ClientError } from '../../client/recoveries/client-error.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import { canonical } from '../../client/schedules/stored-schedule.ts';
import type { Inventory } from '../../config/schema.ts';
import { checkFormat, formats, isUnsupportedFormat } from '../../errors/formats.ts';
import { findUndecodable } from '../../temporal/codec/tolerant-client.ts';
import { digest } from '../auth/tokens.ts';
import { type AlertStartRequest, matchAlert } from './match-alert.ts';
import type { ValidatedAlertRule } from './rules.ts';

const workflowType = 'deferredStart';

/** Temporal ends a record that no server could start within this time. */
const expiresAfter = '30 days';

const maxListed = 10_000;

const recordSchema = z.object({
  version: z.int(),
  workflowId: z.string(),
  rule: z.string(),
  requestedBy: z.string(),
  reason: z.string(),
  signal: z.object({
    source: z.enum(['alertmanager', 'aws']),
    fingerprint: z.string(),
    startsAt: z.iso.datetime(),
    labels: z.array(z.tuple([z.string(), z.string()])),
  }),
});

type StoredRecord = z.infer<typeof recordSchema>;

/** An event or alert that waits for its target to become free. */
export type DeferredStart = {
  /** The workflow id and run id of the record, not of the recovery. */
  readonly id: string;
  readonly runId: string;
  readonly deferredAt: Date;
} & (
  | { readonly record: StoredRecord; readonly signature: unknown; readonly problem: null }
  | { readonly record: null; readonly problem: string }
);

/**
 * The result of applying the current rules to a record. `authenticated`: a server signed it with an actor key of the
 * inventory.
 */
export type Resolution =
  | { readonly start: AlertStartRequest; readonly authenticated: boolean; readonly problem: null }
  | { readonly start: null; readonly problem: string };

/** A deferred start as operators see it. The fields of the record are null if it is unreadable. */
export interface DeferredSummary {
  readonly id: string;
  /** ISO 8601. */
  readonly deferredAt: string;
  readonly workflowId: string | null;
  readonly rule: string | null;
  readonly requestedBy: string | null;
  readonly reason: string | null;
  readonly problem: string | null;
}

export function summarizeDeferredStart({ id, deferredAt, record, problem }: DeferredStart): DeferredSummary {
  const { workflowId = null, rule = null, requestedBy = null, reason = null } = record ?? {};
  return { id, deferredAt: deferredAt.toISOString(), workflowId, rule, requestedBy, reason, problem };
}

/** The pending records of this installation, oldest first. Temporal's visibility may lag by a few seconds. */
export async function listDeferredStarts(
  recoveries: Pick<Recoveries, 'listExecutions'>,
  { temporal }: Pick<Inventory, 'temporal'>,
): Promise<DeferredStart[]> {
  const queue = JSON.stringify(taskQueueOf(temporal));
  const query = `WorkflowType = "${workflowType}" AND TaskQueue = ${queue} AND ExecutionStatus = "Running"`;
  const found = (await recoveries.listExecutions(query, maxListed)).map(parseDeferredStart);
  return found.sort((left, right) => left.deferredAt.getTime() - right.deferredAt.getTime());
}

/**
 * Stores deferred starts in Temporal. A record is the memo of a workflow that no worker runs. It has an id of its own, so it does not
 * block a manual start of the target. It holds the event and not the input: the rules in force at the start decide.
 */
export class DeferredStarts {
  readonly #client: Client;
  readonly #recoveries: Recoveries;
  readonly #inventory: Inventory;
  readonly #rules: readonly ValidatedAlertRule[];
  readonly #signer: Pick<ActorSigner, 'signDeferral'> | null;

  constructor(
    client: Client,
    recoveries: Recoveries,
    inventory: Inventory,
    rules: readonly ValidatedAlertRule[],
    signer: Pick<ActorSigner, 'signDeferral'> | null,
  ) {
    this.#client = client;
    this.#recoveries = recoveries;
    this.#inventory = inventory;
    this.#rules = rules;
    this.#signer = signer;
  }

  /**
   * Requests one more run after `lastRunId`. Requests for the same work after the same run share a record. An event that arrives once the
   * deferred run has started sees another last run, so it never joins a record that is about to be closed.
   */
  async add(wanted: AlertStartRequest, lastRunId: string): Promise<void> {
    const id = `deferred-start/${digest(canonical([this.#inventory.temporal.taskQueue, wanted.work, wanted.rule, lastRunId]))}`;
    if (await this.#create(id, wanted)) return;
    const existing = await this.findPending(id);
    if (existing !== null && this.resolve(existing).start?.work === wanted.work) return;
    if (existing !== null) await this.close(existing, 'replaced by a newer event');
    await this.#create(id, wanted);
  }

  list(): Promise<DeferredStart[]> {
    return listDeferredStarts(this.#recoveries, this.#inventory);
  }

  /** Unlike `list`, this read is consistent. */
  async findPending(id: string): Promise<DeferredStart | null> {
    const found = await this.#recoveries.asking(`show ${id}`, id, () => this.#recoveries.describeExecution(id));
    return found.status.name === 'RUNNING' ? parseDeferredStart(found) : null;
  }

  resolve(deferred: DeferredStart): Resolution {
    if (deferred.record === null) return { start: null, problem: deferred.problem };
    const { id, record, signature } = deferred;
    const { clusters, server } = this.#inventory;
    const signal = { ...record.signal, labels: new Map(record.signal.labels), resolved: false };
    const rules = this.#rules.filter(({ name }) => name === record.rule);
    const wish = matchAlert(signal, rules, Object.keys(clusters), record.requestedBy);
    // The caller's role was checked for this workflow id only.
    if (wish.kind !== 'start' || wish.start.workflowId !== record.workflowId) {
      return { start: null, problem: `rule ${record.rule} was removed, or no longer starts ${record.workflowId}` };
    }
    const authenticated = isSignedDeferral(server?.actorKeys ?? [], canonical([id, record]), signature);
    return { start: wish.start, authenticated, problem: null };
  }

  /** Returns false if the record was already closed. */
  async close({ id, runId }: DeferredStart, reason: string): Promise<boolean> {
    try {
      await this.#recoveries.asking(`close ${id}`, id, () => this.#recoveries.handle(id, runId).terminate(reason));
      return true;
    } catch (error) {
      if (error instanceof ClientError && error.code === 'unknown-recovery') return false;
      throw error;
    }
  }

  /** Returns false if a pending record has this id. */
  #create(id: string, { workflowId, rule, about, input, signal }: AlertStartRequest): Promise<boolean> {
    const { source, fingerprint, startsAt, labels } = signal;
    const record: StoredRecord = {
      version: formats['deferred-start'].current,
      workflowId,
      rule,
      requestedBy: input.requestedBy ?? '',
      reason: about,
      signal: { source, fingerprint, startsAt, labels: [...labels] },
    };
    return this.#recoveries.asking(`defer ${workflowId}`, id, async () => {
      try {
        await this.#client.workflow.start(workflowType, {
          workflowId: id,
          taskQueue: taskQueueOf(this.#inventory.temporal),
          startDelay: expiresAfter,
          workflowExecutionTimeout: '1 minute',
          memo: { record, signature: this.#signer?.signDeferral(canonical([id, record])) ?? '' },
          staticSummary: 'Deferred start of a recovery; terminate this workflow to discard it',
        });
        return true;
      } catch (error) {
        if (error instanceof WorkflowExecutionAlreadyStartedError) return false;
        throw error;
      }
    });
  }
}

/** No worker polls it. It separates installations that share a Temporal namespace. */
function taskQueueOf({ taskQueue }: Inventory['temporal']): string {
  return `deferred-starts/${taskQueue}`;
}

export function parseDeferredStart({
  workflowId: id,
  runId,
  startTime: deferredAt,
  memo,
}: Pick<WorkflowExecutionInfo, 'workflowId' | 'runId' | 'startTime' | 'memo'>): DeferredStart {
  const unusable = (problem: string): DeferredStart => ({ id, runId, deferredAt, record: null, problem });
  const unreadable = findUndecodable(Object.values(memo ?? {}));
  if (unreadable !== null) return unusable(`the record is unreadable: ${unreadable.detail}`);
  try {
    checkFormat('deferred-start', id, memo?.record);
  } catch (error) {
    if (isUnsupportedFormat(error)) return unusable(error.message);
    throw error;
  }
  const { data: record } = recordSchema.safeParse(memo?.record);
  if (record === undefined) return unusable('the record is malformed');
  return { id, runId, deferredAt, record, signature: memo?.signature, problem: null };
}
