import { RecoveryHistory } from '../../../../client/reports/recovery-history.ts';
import { ReportArchive } from '../../../../client/reports/report-archive.ts';
import { parseInventory } from '../../../../config/load.ts';
import type { ReportStore } from '../../../../contracts/recovery/stored-report.ts';
import { RekindleError } from '../../../../errors/rekindle-error.ts';
import { AlertStarts } from '../../../../server/alerts/alert-starts.ts';
import { validateAlertRules } from '../../../../server/alerts/rules.ts';
import { Metrics } from '../../../../server/api/metrics.ts';
import type { Api, ServerParts } from '../../../../server/api/operation.ts';
import { ProgressCache } from '../../../../server/api/progress-cache.ts';
import { ReportCache } from '../../../../server/api/report-cache.ts';
import { createServer } from '../../../../server/app.ts';
import type { AuditEntry } from '../../../../server/auth/audit-log.ts';
import { type Caller, parseGrant } from '../../../../server/auth/caller.ts';
import { Sessions } from '../../../../server/auth/sessions.ts';
import { progressOf } from '../../client/progress-of.ts';

const prod = 'prod: {kind: eks, context: c, region: us-east-1, buckets: {artefacts: abc}}';

interface Over {
  readonly recoveries?: object;
  /** The artefact bucket; default: empty. */
  readonly store?: ReportStore;
  readonly readiness?: Api['readiness']['ask'];
  readonly storedReadiness?: Api['storedReadiness']['get'];
  readonly schedules?: Api['schedules']['list'];
  readonly loginLink?: ServerParts['loginLink'];
  readonly backups?: Api['backups']['ask'];
  readonly burst?: number;
  readonly alerts?: string;
  readonly provider?: ServerParts['provider'];
  /** Further fields of `prod`. */
  readonly prod?: string;
  /** Beside `prod`. */
  readonly clusters?: string;
}

/** The API with nothing behind it: what it would have done is in `done`, its audit log in `audited`. A role is its own token, and so are several: `viewer approver@prod`. */
export function served(over: Over = {}) {
  const done: unknown[] = [];
  const audited: AuditEntry[] = [];
  const defects: unknown[] = [];
  const did =
    (name: string, answer: unknown) =>
    async (...args: unknown[]) => {
      done.push([name, ...args]);
      return answer;
    };
  const steered = Object.fromEntries(
    ['approve', 'pause', 'resume', 'cancel', 'terminate', 'decide'].map((verb) => [verb, did(verb, `${verb} taken`)]),
  );
  const recoveries = {
    asking: (_doing: string, _workflowId: string, ask: () => unknown) => ask(),
    check: async () => ({ state: 'ok' }),
    list: did('list', []),
    workers: async () => 1,
    describe: async () => ({ workflowId: 'w', runId: 'run', status: 'running' }),
    progress: async (workflowId: string) => progressOf({ workflowId }),
    report: async () => ({ version: 1 }),
    reportMarkdown: async () => '# Report',
    recordedReport: async () => null,
    handle: (workflowId: string) => ({
      signal: async ({ name }: { readonly name: string }, line: string) => done.push([name, workflowId, line]),
    }),
    ...over.recoveries,
  } as unknown as Api['recoveries'];
  const starts = {
    start: did('start', { workflowId: 'w', runId: 'run', repeated: false }),
  } as unknown as Api['starts'];
  const alerts = over.alerts === undefined ? '' : `, alerts: ${over.alerts}`;
  const clusters = [
    over.prod === undefined ? prod : prod.replace(/}$/, `, ${over.prod}}`),
    ...(over.clusters === undefined ? [] : [over.clusters]),
  ].join();
  const inventory = parseInventory(`{version: 1, clusters: {${clusters}}${alerts}}`, 'rekindle.yaml');
  const emptyBucket = { list: async () => [], read: async () => null } as unknown as ReportStore;
  const archive = new ReportArchive(async () => over.store ?? emptyBucket, Object.keys(inventory.clusters));
  const history = new RecoveryHistory(recoveries, archive);
  const server = createServer({
    api: {
      inventory,
      inventorySha256: 'a'.repeat(64),
      recoveries,
      history,
      schedules: { list: over.schedules ?? (async () => []) } as unknown as Api['schedules'],
      steering: steered as unknown as Api['steering'],
      starts,
      alertRules: validateAlertRules(inventory),
      alertStarts: new AlertStarts(recoveries, starts, { add: async (...args) => void done.push(['defer', ...args]) }),
      deferredStarts: { list: async () => [], resolve: () => ({ start: null, problem: 'none is stored' }) },
      looks: new ProgressCache(recoveries),
      historyLooks: new ProgressCache(history),
      endedReports: new ReportCache(history),
      readiness: { ask: over.readiness ?? (async () => null) },
      storedReadiness: { get: over.storedReadiness ?? (async () => ({ result: null, running: false, failure: null })) },
      backups: { ask: over.backups ?? (async () => null) },
      metrics: new Metrics(),
      standing: { text: async () => '' },
      closing: new AbortController().signal,
    },
    access: { callerOf: async (authorization) => callerOf(authorization) },
    sessions: new Sessions(null, { name: 'rekindle', secure: false, sameSite: 'lax' }),
    provider: over.provider ?? null,
    ...(over.loginLink && { loginLink: over.loginLink }),
    uiAddress: (workflowId) => `https://temporal.example.com/${workflowId}`,
    proxies: 0,
    rateLimit: { max: over.burst ?? 1_000, timeWindow: 3_600_000 },
    audit: (entry) => audited.push(entry),
    ready: async () => true,
    defect: (error) => defects.push(error),
    tls: null,
  });
  const call = (method: 'GET' | 'POST', url: string, token: string | null, body?: unknown, headers = {}) =>
    server.inject({
      method,
      url,
      headers: { ...(token !== null && { authorization: `Bearer ${token}` }), ...headers },
      ...(body !== undefined && { payload: body as object }),
    });
  return { server, call, done, audited, defects };
}

function callerOf(authorization: string | undefined): Caller {
  const token = authorization?.replace('Bearer ', '') ?? '';
  const grants = token.split(' ').flatMap((word) => parseGrant(word) ?? []);
  if (grants.length === 0) throw new RekindleError('caller-unknown', 'the token is unknown');
  return { actor: `jo the ${token}`, grants, issuer: 'tokens' };
}
