/**
 * The HTTP API. Each operation is declared once, and that declaration drives routing, authorization, validation and
 * the OpenAPI document.
 */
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
import type { ValidatedAlertRule } from '../alerts/rules.ts';
import type { Authenticator } from '../auth/access.ts';
import type { AuditEntry } from '../auth/audit-log.ts';
import type { Caller, Role } from '../auth/caller.ts';
import type { LoginLink } from '../auth/login-link.ts';
import type { ProviderLogin } from '../auth/provider-login.ts';
import type { RateLimit } from '../auth/rate-limiter.ts';
import type { Sessions } from '../auth/sessions.ts';
import type { Metrics } from './metrics.ts';
import type { ProgressCache } from './progress-cache.ts';
import type { ReportCache } from './report-cache.ts';
import type { StartOnce } from './start-once.ts';
import type { StatusMetrics } from './status-metrics.ts';
import type { StoredReadiness } from './stored-readiness.ts';

/** The dependencies of the operation handlers. */
export interface Api {
  readonly inventory: Inventory;
  /** Hex SHA-256 of the inventory file. */
  readonly inventorySha256: string;
  readonly recoveries: Recoveries;
  readonly history: HistorySource;
  readonly steering: Steering;
  readonly schedules: Schedules;
  readonly starts: StartOnce;
  readonly alertRules: readonly ValidatedAlertRule[];
  readonly alertStarts: AlertStarts;
  readonly deferredStarts: Pick<DeferredStarts, 'list' | 'resolve'>;
  /** For event streams, whose positions count the entries of the running workflow's timeline. */
  readonly looks: ProgressCache;
  /** For pages: a finished run is read from its report. */
  readonly historyLooks: ProgressCache;
  readonly endedReports: ReportCache;
  readonly readiness: Pick<ReadinessClient, 'ask'>;
  readonly storedReadiness: Pick<StoredReadiness, 'get'>;
  readonly backups: Pick<BackupsClient, 'ask'>;
  readonly metrics: Metrics;
  readonly standing: Pick<StatusMetrics, 'text'>;
  /** Aborted on shutdown, which ends the event streams. */
  readonly closing: AbortSignal;
}

/** An authenticated, authorized and validated request. */
export interface Call<Query, Body> {
  readonly caller: Caller;
  /** From the path. Empty if the path has none. */
  readonly workflowId: string;
  readonly query: Query;
  readonly body: Body;
  readonly headers: IncomingHttpHeaders;
  /**
   * Records a started recovery for the audit log, even if the request fails later. For requests that can start
   * several.
   */
  started(workflowId: string): void;
}

export interface OperationResponse {
  /** A string or stream is sent unchanged, anything else as JSON. */
  readonly body: unknown;
  /** Default: the operation's status. */
  readonly status?: number;
  /** Default: `application/json`. */
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The affected recovery, for the audit log, if the path does not name it. */
  readonly workflowId?: string;
}

/** A route's handler and its OpenAPI description. */
export interface Operation {
  readonly id: string;
  readonly method: 'GET' | 'POST';
  /** In OpenAPI syntax: `/v1/recoveries/{workflowId}`. */
  readonly path: string;
  readonly summary: string;
  /** The minimum role. */
  readonly role: Role;
  /** Covers all clusters, so it requires an unscoped role. */
  readonly everywhere: boolean;
  /** Requests are written to the audit log. */
  readonly changes: boolean;
  readonly query: z.ZodType;
  readonly body: z.ZodType | null;
  /** The sender retries only after 5xx, so a transient failure must never return 4xx. */
  readonly webhook: boolean;
  /** Request headers that the handler reads. */
  readonly headers: Readonly<Record<string, { readonly required: boolean; readonly description: string }>>;
  readonly status: number;
  /** Other success statuses, with their meaning. */
  readonly otherStatuses: Readonly<Record<number, string>>;
  /** Error statuses in addition to the common ones. */
  readonly refusals: readonly number[];
  /** By media type. */
  readonly answers: Readonly<Record<string, z.ZodType>>;
  handle(api: Api, call: Call<unknown, unknown>): Promise<OperationResponse>;
}

type OperationDefinition = Pick<Operation, 'id' | 'method' | 'path' | 'summary' | 'role'> &
  Partial<Pick<Operation, 'headers' | 'status' | 'otherStatuses' | 'refusals' | 'webhook' | 'everywhere'>> & {
    readonly answers: z.ZodType | Operation['answers'];
  };

/** Declares an operation. `handle` receives the parsed query and body. */
export function operation<Query = Record<string, never>, Body = Record<string, never>>(
  described: OperationDefinition & {
    readonly query?: z.ZodType<Query>;
    readonly body?: z.ZodType<Body>;
    handle(api: Api, call: Call<Query, Body>): Promise<OperationResponse>;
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

/** The server's dependencies. Tests supply their own. */
export interface ServerParts {
  readonly api: Api;
  readonly access: Pick<Authenticator, 'callerOf'>;
  readonly rateLimit: RateLimit;
  readonly sessions: Sessions;
  /** OIDC login for the console. Null if only tokens are accepted. */
  readonly provider: Pick<ProviderLogin, 'name' | 'begin' | 'end'> | null;
  /** Lets a browser on this machine log in without a token. Only the demo sets it. */
  readonly loginLink?: LoginLink;
  /** The recovery's URL in the Temporal UI. Null if no UI is configured. */
  uiAddress(workflowId: string): string | null;
  /** Number of trusted proxies in front of the server. */
  readonly proxies: number;
  audit(entry: AuditEntry): void;
  /** Whether Temporal can be reached. */
  ready(): Promise<boolean>;
  /** Reports an unexpected error. */
  defect(error: unknown, requestId: string): void;
  readonly tls: ServerOptions | null;
}
