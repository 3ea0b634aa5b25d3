import type { IncomingHttpHeaders } from 'node:http';
import type { ServerOptions } from 'node:https';
import { z } from 'zod';
import type { ReadinessClient } from '../../client/readiness/readiness.ts';
import type { BackupsClient } from '../../client/readiness/restore-points.ts';
import type { Recoveries } from '../../client/recoveries/recoveries.ts';
import type { HistorySource } from '../../client/recoveries/recovery-source.ts';
import type { Steering } from '../../client/recoveries/steering.ts';
import type { Schedules } from '../../client/schedules/schedules.ts';
import type { Inventory } from '../../config/schema.ts';
import type { AlertStarts } from '../alerts/alert-starts.ts';
import type { DeferredStarts } from '../alerts/deferred-starts.ts';
import type { UsableRule } from '../alerts/rules.ts';
import type { Access } from '../auth/access.ts';
import type { AuditEntry } from '../auth/audit-log.ts';
import type { Caller, Role } from '../auth/caller.ts';
import type { ProviderLogin } from '../auth/provider-login.ts';
import type { RateLimiter } from '../auth/rate-limiter.ts';
import type { Sessions } from '../auth/sessions.ts';
import type { EndedReports } from './ended-reports.ts';
import type { Metrics } from './metrics.ts';
import type { Looks } from './progress-cache.ts';
import type { StartOnce } from './start-once.ts';
import type { Standing } from './status-metrics.ts';

/** What the operations work with. */
export interface Api {
  readonly inventory: Inventory;
  /** Hex SHA-256 of the file that the inventory was read from. */
  readonly inventorySha256: string;
  readonly recoveries: Recoveries;
  readonly history: HistorySource;
  readonly steering: Steering;
  readonly schedules: Schedules;
  readonly starts: StartOnce;
  readonly alertRules: readonly UsableRule[];
  readonly alertStarts: AlertStarts;
  readonly deferredStarts: Pick<DeferredStarts, 'list' | 'resolve'>;
  /** For event streams, whose positions count the entries of the running workflow's timeline. */
  readonly looks: Looks;
  /** For pages: a finished run is read from its report. */
  readonly historyLooks: Looks;
  readonly endedReports: EndedReports;
  readonly readiness: Pick<ReadinessClient, 'ask'>;
  readonly backups: Pick<BackupsClient, 'ask'>;
  readonly metrics: Metrics;
  readonly standing: Pick<Standing, 'text'>;
  /** Aborted when the server ends: streams end then. */
  readonly closing: AbortSignal;
}

/** One call, authenticated, allowed and checked. */
export interface Call<Query, Body> {
  readonly caller: Caller;
  /** Of the path; empty where the path has none. */
  readonly workflowId: string;
  readonly query: Query;
  readonly body: Body;
  readonly headers: IncomingHttpHeaders;
  /** Notes a recovery that the call started, for the audit log, where there may be several. It counts also when the call fails later. */
  started(workflowId: string): void;
}

export interface Answer {
  /** A text or a stream is sent as it is, anything else as JSON. */
  readonly body: unknown;
  /** Default: that of the operation. */
  readonly status?: number;
  /** Default: `application/json`. */
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The recovery that was changed, for the audit log, where the path does not name it. */
  readonly workflowId?: string;
}

/** One route: what serves it, and what `/openapi.json` says of it. */
export interface Operation {
  readonly id: string;
  readonly method: 'GET' | 'POST';
  /** As OpenAPI writes it: `/v1/recoveries/{workflowId}`. */
  readonly path: string;
  readonly summary: string;
  /** The weakest role that may call it. */
  readonly role: Role;
  /** It covers every cluster at once: a role that is bound to some of them is not enough. */
  readonly everywhere: boolean;
  /** Calls of it are written to the audit log. */
  readonly changes: boolean;
  readonly query: z.ZodType;
  readonly body: z.ZodType | null;
  /** Called by a program that repeats a call after 5xx alone: what a repeat may fix is never answered with 4xx. */
  readonly webhook: boolean;
  /** Headers that it reads, with what they are for. */
  readonly headers: Readonly<Record<string, { readonly required: boolean; readonly description: string }>>;
  readonly status: number;
  /** Other statuses of a call that went well, with what they mean. */
  readonly otherStatuses: Readonly<Record<number, string>>;
  /** Statuses of refusals that not every operation has. */
  readonly refusals: readonly number[];
  /** By media type. */
  readonly answers: Readonly<Record<string, z.ZodType>>;
  handle(api: Api, call: Call<unknown, unknown>): Promise<Answer>;
}

type Described = Pick<Operation, 'id' | 'method' | 'path' | 'summary' | 'role'> &
  Partial<Pick<Operation, 'headers' | 'status' | 'otherStatuses' | 'refusals' | 'webhook' | 'everywhere'>> & {
    readonly answers: z.ZodType | Operation['answers'];
  };

/** Describes a route; `handle` gets what its schemas made of query and body. */
export function operation<Query = Record<string, never>, Body = Record<string, never>>(
  described: Described & {
    readonly query?: z.ZodType<Query>;
    readonly body?: z.ZodType<Body>;
    handle(api: Api, call: Call<Query, Body>): Promise<Answer>;
  },
): Operation {
  const { answers, query = z.strictObject({}), body = null, handle } = described;
  return {
    headers: {},
    status: 200,
    otherStatuses: {},
    refusals: [],
    webhook: false,
    everywhere: false,
    ...described,
    changes: described.method === 'POST',
    query,
    body,
    answers: 'safeParse' in answers ? { 'application/json': answers as z.ZodType } : (answers as Operation['answers']),
    handle: (api, call) => handle(api, call as Call<Query, Body>),
  };
}

/** What the server is made of; a test gives parts of its own. */
export interface ServerParts {
  readonly api: Api;
  readonly access: Pick<Access, 'callerOf'>;
  readonly pace: RateLimiter;
  readonly sessions: Sessions;
  /** Where people log in beside their tokens; null for nowhere else. */
  readonly provider: Pick<ProviderLogin, 'name' | 'begin' | 'end'> | null;
  /** How often an address may fail to log in. */
  readonly logins: RateLimiter;
  /** Of the recovery in the Temporal UI; null where nobody said where that is. */
  uiAddress(workflowId: string): string | null;
  /** Proxies before the server whose word on the address of a caller counts. */
  readonly proxies: number;
  audit(entry: AuditEntry): void;
  /** Whether Temporal can be reached. */
  ready(): Promise<boolean>;
  /** Told of what nobody foresaw. */
  defect(error: unknown, requestId: string): void;
  readonly tls: ServerOptions | null;
}
