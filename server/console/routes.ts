import { randomUUID } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { subjectOf } from '../../client/recoveries/scenario-input.ts';
import { fromMarkdown } from '../../client/reports/html/from-markdown.ts';
import type { Shown } from '../../client/reports/html/html.ts';
import { labelTarget } from '../../contracts/recovery/earlier-releases.ts';
import type { Progress } from '../../contracts/recovery/progress.ts';
import { RekindleError } from '../../errors/rekindle-error.ts';
import { type StartableScenario, scenarios } from '../../workflows/scenarios/index.ts';
import type { OperationResponse, ServerParts } from '../api/operation.ts';
import { operations } from '../api/routes/operations.ts';
import { buildAuditEntries, runOperation } from '../api/serve-operation.ts';
import type { AuditEntry } from '../auth/audit-log.ts';
import { requireRole } from '../auth/authorize.ts';
import { type Caller, canViewCluster, hasRole } from '../auth/caller.ts';
import type { BrowserSession } from '../auth/sessions.ts';
import type { ClusterMonitor } from './cluster-monitor.ts';
import { clusterReports } from './cluster-reports.ts';
import { listFormFields, parseFormInput } from './fields.ts';
import { type PageContent, recoveryPath } from './frame.ts';
import { showHistory } from './pages/history.ts';
import { showOverview } from './pages/overview.ts';
import { showReadiness } from './pages/readiness.ts';
import { hasCommentField, recoveryPage } from './pages/recovery.ts';
import { showRestorePoints } from './pages/restore-points.ts';
import { confirmStartForm, formPage, nextActionForms, startPage } from './pages/start.ts';

interface ConsoleRequest {
  readonly parts: ServerParts;
  readonly monitor: ClusterMonitor;
  readonly request: FastifyRequest;
  readonly session: BrowserSession;
  readonly csrf: string;
  readonly caller: Caller;
  /** Empty for GET requests. */
  readonly form: URLSearchParams;
}

/** Content for the page layout, a complete document, or a redirect. */
type ConsoleResponse =
  | PageContent
  | { readonly whole: string; readonly headers?: Readonly<Record<string, string>> }
  | { readonly goTo: string };

export interface ConsoleRoute {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  handle(asked: ConsoleRequest): Promise<ConsoleResponse>;
  /** Writes the audit entries of a submitted form. */
  audit(request: FastifyRequest, reply: FastifyReply, write: (entry: AuditEntry) => void): void;
}

const get = (path: string, handle: ConsoleRoute['handle']): ConsoleRoute => ({
  method: 'GET',
  path,
  handle,
  audit: () => {},
});

const verbs = ['approve', 'reject', 'pause', 'resume', 'cancel', 'decide'] as const;

export const routes: readonly ConsoleRoute[] = [
  get('/', ({ parts, monitor, caller }) => showOverview(parts.api, monitor, caller)),
  get('/history', ({ parts, caller, request }) => showHistory(parts.api, caller, request.query)),
  get('/restore-points', ({ parts, monitor, caller, request, csrf }) =>
    showRestorePoints({ api: parts.api, monitor, caller, csrf }, request.query),
  ),
  get('/recoveries/:workflowId', async ({ parts, request, session, csrf, caller }) => {
    const workflowId = getWorkflowId(request);
    requireRole(caller, 'viewer', subjectOf(workflowId, 'own'), 'this page');
    const { progress, status, trouble } = await parts.api.historyLooks.at(workflowId);
    if (progress === null) throw new RekindleError('unavailable', trouble ?? 'no worker is responding');
    const after =
      progress.result?.status === 'planned'
        ? renderStartAfterDryRun(request, session, csrf, parts, progress)
        : renderNextActions({ parts, session, csrf, caller }, progress);
    const shown = {
      progress,
      status,
      trouble,
      caller,
      csrf,
      after,
      uiAddress: parts.uiAddress(workflowId),
    };
    return {
      title: `${progress.slug}: ${labelTarget(progress.target)}`,
      content: recoveryPage(shown),
      live: status === 'running',
      hasTextField: hasCommentField(shown),
    };
  }),
  get('/recoveries/:workflowId/report', async (asked) => {
    const { body, headers = {} } = await callOperation(asked, 'showReport', {
      workflowId: getWorkflowId(asked.request),
      query: asked.request.query,
      accept: 'text/html',
    });
    return { whole: String(body), headers };
  }),
  {
    method: 'POST',
    path: '/recoveries/:workflowId/act',
    async handle(asked) {
      const workflowId = getWorkflowId(asked.request);
      const { form } = asked;
      const fields = ['planHash', 'stepId', 'decision', 'comment'].flatMap((name) => {
        const value = form.get(name)?.replaceAll('\r\n', '\n');
        return value === undefined || value === '' ? [] : [[name, value]];
      });
      await callOperation(asked, `${getVerb(form)}Recovery`, { workflowId, body: Object.fromEntries(fields) });
      return { goTo: recoveryPath(workflowId) };
    },
    audit: (request, reply, write) => {
      const form = request.body instanceof URLSearchParams ? request.body : new URLSearchParams();
      const verb = verbs.find((one) => one === form.get('verb')) ?? 'steer';
      for (const entry of buildAuditEntries(`${verb}Recovery`, request, reply)) write(entry);
    },
  },
  get('/start', async () => ({ title: 'Start a recovery', content: startPage(scenarios) })),
  get('/start/:slug', async ({ parts, request, csrf, caller }) => {
    const { slug, summary, schema } = getScenario(request);
    const clusters = Object.keys(parts.api.inventory.clusters).filter((name) => canViewCluster(caller, name));
    const preset = request.query as Readonly<Record<string, unknown>>;
    const form = formPage(slug, summary, listFormFields(schema, clusters), { csrf, key: randomUUID(), preset });
    return { title: slug, content: form };
  }),
  {
    method: 'POST',
    path: '/start/:slug',
    async handle(asked) {
      const { parts, request, session, form } = asked;
      const { slug, schema } = getScenario(request);
      const sealed = form.get('kept') ?? form.get('advised');
      const kept = parts.sessions.unseal(session, sealed) as DryRunInput | null;
      if (sealed !== null && kept?.slug !== slug)
        throw new RekindleError('form-foreign', 'this page belongs to another session');
      const input = kept?.input ?? {
        ...parseFormInput(listFormFields(schema, Object.keys(parts.api.inventory.clusters)), form),
        // A form can ask for an approval, but cannot waive one.
        ...(form.get('input.approval') === 'required' && { approval: 'required' }),
      };
      const dryRun = !form.has('kept');
      const key = form.get('key') ?? '';
      const { workflowId = '' } = await callOperation(asked, `start-${slug}`, { body: { ...input, dryRun }, key });
      const then = dryRun ? `?then=${parts.sessions.seal(session, { slug, input } satisfies DryRunInput)}` : '';
      return { goTo: `${recoveryPath(workflowId)}${then}` };
    },
    audit: (request, reply, write) => {
      const { slug } = request.params as { readonly slug: string };
      for (const entry of buildAuditEntries(`start-${slug.slice(0, 100)}`, request, reply)) write(entry);
    },
  },
  get('/reports', ({ parts, request, caller }) => {
    const { cluster } = request.query as { readonly cluster?: unknown };
    return clusterReports(parts.api, caller, typeof cluster === 'string' ? cluster : undefined);
  }),
  get('/readiness', ({ parts, monitor, caller, request }) => showReadiness(parts.api, monitor, caller, request.query)),
  get('/runbook', async (asked) => {
    const { body } = await callOperation(asked, 'showRunbook', { accept: 'text/markdown' });
    return { title: 'Runbook', content: fromMarkdown(String(body)) };
  }),
];

/** The input of a dry run, carried over to the real run. */
interface DryRunInput {
  readonly slug: string;
  readonly input: Readonly<Record<string, unknown>>;
}

/** The button that starts the planned recovery. Only the session that requested the dry run gets it. */
function renderStartAfterDryRun(
  request: FastifyRequest,
  session: BrowserSession,
  csrf: string,
  { sessions }: ServerParts,
  { runId, plan }: Progress,
): Shown {
  const { then } = request.query as { readonly then?: unknown };
  const kept = sessions.unseal(session, typeof then === 'string' ? then : null) as DryRunInput | null;
  if (kept === null) return '';
  const input = { ...kept.input, planHash: plan?.hash };
  return confirmStartForm(kept.slug, {
    csrf,
    // Stable across page loads, so that one dry run starts at most one recovery.
    key: `console-${runId}`,
    kept: sessions.seal(session, { slug: kept.slug, input } satisfies DryRunInput),
  });
}

function renderNextActions(
  { parts, session, csrf, caller }: Pick<ConsoleRequest, 'parts' | 'session' | 'csrf' | 'caller'>,
  { workflowId, result }: Progress,
): Shown {
  if (result?.nextActions === undefined || !hasRole(caller, 'operator', subjectOf(workflowId, 'own'))) return '';
  const actions = result.nextActions.map((action) => {
    const advised = parts.sessions.seal(session, { slug: action.scenario, input: action.input } satisfies DryRunInput);
    return { action, key: randomUUID(), advised };
  });
  return nextActionForms(actions, csrf);
}

interface CallOptions {
  readonly workflowId?: string;
  readonly query?: unknown;
  readonly body?: Readonly<Record<string, unknown>>;
  readonly accept?: string;
  readonly key?: string;
}

/** Runs an API operation as the session's user. */
async function callOperation(
  { parts, request }: ConsoleRequest,
  id: string,
  { workflowId, query = {}, body = {}, accept, key }: CallOptions,
): Promise<OperationResponse> {
  const operation = operations.find((one) => one.id === id);
  if (operation === undefined) throw new RekindleError('route-unknown', `unknown operation ${id}`);
  const headers = { ...(accept !== undefined && { accept }), ...(key !== undefined && { 'idempotency-key': key }) };
  return runOperation(parts.api, operation, request.served, { workflowId, query, body, headers });
}

function getWorkflowId({ params }: FastifyRequest): string {
  return (params as { readonly workflowId: string }).workflowId;
}

function getScenario({ params }: FastifyRequest): StartableScenario {
  const { slug } = params as { readonly slug: string };
  const scenario = scenarios.find((one) => one.slug === slug);
  if (scenario === undefined) throw new RekindleError('route-unknown', 'unknown scenario');
  return scenario;
}

function getVerb(form: URLSearchParams): (typeof verbs)[number] {
  const verb = verbs.find((one) => one === form.get('verb'));
  if (verb === undefined)
    throw new RekindleError('request-unreadable', 'the form names no action; nothing was changed');
  return verb;
}
