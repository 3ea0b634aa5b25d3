/**
 * Accesses recoveries through the HTTP API of `rekindle server`. The CLI uses it in place of Temporal when `--server`
 * is set.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { z } from 'zod';
import type { RecoveryInput } from '../../contracts/recovery/input.ts';
import type { Acted, Approval, OperatorDecision } from '../../contracts/recovery/messages.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import type { Report } from '../../contracts/recovery/report.ts';
import type { RecoveryResult } from '../../contracts/recovery/result.ts';
import type { StartableScenario } from '../../workflows/scenarios/index.ts';
import { ClientError } from '../recoveries/client-error.ts';
import type { ListedRecovery, ListFilter, StartedRecovery } from '../recoveries/listed-recovery.ts';
import type { HistorySource, RecoverySource, Steerer } from '../recoveries/recovery-source.ts';
import type { TerminationRecord } from '../recoveries/termination-record.ts';
import type { HistoryFilter, HistoryPage } from '../reports/history-listing.ts';
import type { Warn } from '../reports/recovery-history.ts';
import type { ServerClient } from './server-client.ts';

/** Interval of polling for a result. */
const pollIntervalMs = 1_000;
const startAttempts = 4;

type RecoveryResponse = Progress & { readonly status: string; readonly error?: string };
type ListedResponse = Omit<ListedRecovery, 'startedAt' | 'closedAt'> & {
  readonly startedAt: string;
  readonly closedAt: string | null;
};

const timestamp = z.iso.datetime({ offset: true });
const pageSchema = z.object({
  recoveries: z.array(z.looseObject({ workflowId: z.string(), startedAt: timestamp, closedAt: timestamp.nullable() })),
  next: z.string().nullish(),
});

/** The token determines the actor. */
export class RemoteRecoveries implements RecoverySource, HistorySource {
  readonly #server: ServerClient;

  constructor(server: ServerClient) {
    this.#server = server;
  }

  /** Retries with one idempotency key, so the recovery starts at most once. */
  async start({ slug }: StartableScenario, { requestedBy: _, ...body }: RecoveryInput): Promise<StartedRecovery> {
    const key = randomUUID();
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#server.json<StartedRecovery>(`/v1/recoveries/${slug}`, { body, key });
      } catch (error) {
        if (!(error instanceof ClientError && error.code === 'unreachable') || attempt === startAttempts) throw error;
        await pause(attempt * 500);
      }
    }
  }

  async list({ limit, running, checkReplay: _, ...filter }: ListFilter): Promise<ListedRecovery[]> {
    const found: ListedRecovery[] = [];
    for (let cursor: string | null = '0'; cursor !== null && found.length < limit; ) {
      const query = new URLSearchParams({
        ...filter,
        running: `${running === true}`,
        cursor,
        limit: `${Math.min(limit, 200)}`,
      });
      const page = pageSchema.safeParse(await this.#server.json(`/v1/recoveries?${query}`));
      if (!page.success) {
        const message =
          'could not list recoveries: the server’s response is not a list of recoveries. Check --server or REKINDLE_SERVER.';
        throw new ClientError('unreachable', message, { cause: page.error });
      }
      const { recoveries, next = null } = page.data;
      found.push(...(recoveries as unknown as ListedResponse[]).map(parseListed));
      // Every page adds a recovery, so `limit` bounds the number of requests.
      cursor = recoveries.length === 0 || next === cursor ? null : next;
    }
    return found.slice(0, limit);
  }

  async page({ limit, cluster, scenario, running }: HistoryFilter): Promise<HistoryPage> {
    const filter = { ...(cluster && { cluster }), ...(scenario && { scenario }), running: `${running === true}` };
    const runs: ListedRecovery[] = [];
    const problems = new Set<string>();
    let more = true;
    for (let offset = 0; more && offset < limit; offset += 200) {
      const size = `${Math.min(limit - offset, 200)}`;
      const query = new URLSearchParams({ ...filter, history: 'true', cursor: `${offset}`, limit: size });
      const page: { recoveries: ListedResponse[]; next?: unknown; problems?: string[] } = await this.#server.json(
        `/v1/recoveries?${query}`,
      );
      runs.push(...page.recoveries.map(parseListed));
      for (const problem of page.problems ?? []) problems.add(problem);
      more = typeof page.next === 'string';
    }
    return { runs, more, problems: [...problems] };
  }

  async describe(workflowId: string, runId?: string): Promise<ListedRecovery> {
    const { slug: scenario, standstill: waitingFor, result, startedAt, ...shown } = await this.#show(workflowId, runId);
    const { cluster, target, phase, status } = shown;
    return {
      ...{ workflowId, runId: shown.runId, scenario, cluster, target, status, phase, waitingFor },
      result: result?.status ?? null,
      startedAt: new Date(startedAt),
      closedAt: null,
    };
  }

  progress(workflowId: string, runId?: string): Promise<Progress> {
    return this.#show(workflowId, runId);
  }

  report(workflowId: string, runId?: string, warn?: Warn): Promise<Report> {
    return this.#server.json(`${pathOf(workflowId)}/report${runOf(runId)}`, { warn });
  }

  reportMarkdown(workflowId: string, runId?: string, warn?: Warn): Promise<string> {
    return this.#server.text(`${pathOf(workflowId)}/report${runOf(runId)}`, 'text/markdown', warn);
  }

  async result(workflowId: string, runId?: string, signal?: AbortSignal): Promise<RecoveryResult> {
    for (;;) {
      const { status, result, error } = await this.#show(workflowId, runId);
      if (status !== 'running') {
        if (result !== null) return result;
        throw new ClientError('failed', error ?? `${workflowId} ended as ${status}, without a result.`);
      }
      await pause(pollIntervalMs, undefined, { signal });
    }
  }

  #show(workflowId: string, runId: string | undefined): Promise<RecoveryResponse> {
    return this.#server.json(`${pathOf(workflowId)}${runOf(runId)}`);
  }
}

export function pathOf(workflowId: string): string {
  return `/v1/recoveries/${encodeURIComponent(workflowId)}`;
}

function runOf(runId: string | undefined): string {
  return runId === undefined ? '' : `?run=${encodeURIComponent(runId)}`;
}

function parseListed({ startedAt, closedAt, ...recovery }: ListedResponse): ListedRecovery {
  return { ...recovery, startedAt: new Date(startedAt), closedAt: closedAt === null ? null : new Date(closedAt) };
}

/** The server determines the actor and signs each action. */
export class RemoteSteering implements Steerer {
  readonly #server: ServerClient;

  constructor(server: ServerClient) {
    this.#server = server;
  }

  approve({ workflowId }: Progress, { decision, planHash, comment }: Approval): Promise<string> {
    return this.#send(workflowId, decision, { planHash, comment });
  }

  decide({ workflowId }: Progress, { decision, stepId, comment }: OperatorDecision): Promise<string> {
    return this.#send(workflowId, 'decide', { decision, stepId, comment });
  }

  pause(workflowId: string, { comment }: Acted): Promise<string> {
    return this.#send(workflowId, 'pause', { comment });
  }

  resume(workflowId: string, { comment }: Acted): Promise<string> {
    return this.#send(workflowId, 'resume', { comment });
  }

  cancel(workflowId: string, { comment }: Acted): Promise<string> {
    return this.#send(workflowId, 'cancel', { comment });
  }

  async cancelThroughTemporal(): Promise<string> {
    const message =
      '--through-temporal cannot be used with a server, which falls back to Temporal automatically. Remove the option.';
    throw new ClientError('rejected', message);
  }

  terminate(workflowId: string, { reason }: TerminationRecord): Promise<string> {
    return this.#send(workflowId, 'terminate', { reason });
  }

  async #send(workflowId: string, verb: string, body: object): Promise<string> {
    return (await this.#server.json<{ answer: string }>(`${pathOf(workflowId)}/${verb}`, { body })).answer;
  }
}
