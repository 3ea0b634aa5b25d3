import { z } from 'zod';
import { failureOf } from '../../../client/recoveries/failure-of.ts';
import { subjectOf } from '../../../client/recoveries/scenario-input.ts';
import { warningHeader } from '../../../client/remote/server-client.ts';
import { reportPage } from '../../../client/reports/html/report-page.ts';
import { renderRunbook } from '../../../client/runbook/runbook.ts';
import { listScheduleStatuses } from '../../../client/schedules/schedules.ts';
import { slugs } from '../../../contracts/catalogue.ts';
import { label, uuid } from '../../../contracts/name-schemas.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { listVisibleClusters } from '../../auth/authorize.ts';
import { hasRole, isScoped } from '../../auth/caller.ts';
import { type Operation, operation } from '../operation.ts';
import { plan, progress, recoveryListResponse, report, runbook, schedules } from '../response-schemas.ts';

/** Maximum paging depth. Older runs need a narrower filter. */
const maxCursor = 10_000;

const integerParameter = (least: number, most: number) =>
  z
    .string()
    .regex(/^\d{1,5}$/, `an integer from ${least} to ${most}`)
    .refine((text) => Number(text) >= least && Number(text) <= most, `an integer from ${least} to ${most}`)
    .transform(Number);

const filter = z.strictObject({
  cluster: label('the name of a cluster').optional().describe('Filter by cluster.'),
  scenario: z.enum(slugs).optional().describe('Filter by scenario.'),
  running: z.enum(['true', 'false']).optional().describe('List only running recoveries.'),
  history: z
    .enum(['true', 'false'])
    .optional()
    .describe('Also list older runs from their reports in the artefact bucket.'),
  limit: integerParameter(1, 200).optional().describe('Maximum number of results. Default: 50.'),
  cursor: integerParameter(0, maxCursor).optional().describe('The `next` value of the previous page.'),
});

const oneRun = z.strictObject({
  run: uuid.optional().describe('Run id, if the workflow id has several runs. Default: the latest run.'),
});

const oneCluster = z.strictObject({
  cluster: label('the name of a cluster').optional().describe('Default: all clusters.'),
});

/** The report has inline styles and loads nothing else. */
const reportSecurityHeaders = {
  'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
};

function warningHeaders(warnings: readonly string[]): Record<string, string> {
  return warnings.length === 0 ? {} : { [warningHeader]: encodeURIComponent(warnings.join(' ')) };
}

export const readOperations: readonly Operation[] = [
  operation({
    id: 'listRecoveries',
    method: 'GET',
    path: '/v1/recoveries',
    summary: 'List recoveries: running ones first, then the most recently finished',
    role: 'viewer',
    query: filter,
    answers: recoveryListResponse,
    async handle(api, { caller, query: { cluster, scenario, running, history, limit = 50, cursor = 0 } }) {
      const wanted = {
        ...(cluster !== undefined && { cluster }),
        ...(scenario !== undefined && { scenario }),
        running: running === 'true',
        ...(isScoped(caller) && { within: caller.grants }),
      };
      const end = cursor + limit;
      if (history === 'true') {
        const { runs, more, problems } = await api.history.page({ ...wanted, offset: cursor, limit });
        return { body: { recoveries: runs, next: more ? `${end}` : null, problems } };
      }
      const found = await api.recoveries.list({ ...wanted, limit: end + 1 });
      return { body: { recoveries: found.slice(cursor, end), next: found.length > end ? `${end}` : null } };
    },
  }),
  operation({
    id: 'showRecovery',
    method: 'GET',
    path: '/v1/recoveries/{workflowId}',
    summary: 'Get a recovery’s phase, plan, steps, evidence and timeline',
    role: 'viewer',
    query: oneRun,
    answers: progress,
    async handle({ history: recoveries }, { workflowId, query: { run } }) {
      const known = await recoveries.describe(workflowId, run);
      const now = await recoveries.progress(workflowId, run);
      const broken = known.status !== 'running' && now.result === null;
      return {
        body: { ...now, status: known.status, ...(broken && { error: await failureOf(recoveries, known) }) },
      };
    },
  }),
  operation({
    id: 'showPlan',
    method: 'GET',
    path: '/v1/recoveries/{workflowId}/plan',
    summary: 'Get the plan: steps, expected data loss, and the hash required for approval',
    role: 'viewer',
    query: oneRun,
    answers: plan,
    async handle({ history }, { workflowId, query: { run } }) {
      const { plan: made, phase } = await history.progress(workflowId, run);
      if (made === null) throw new RekindleError('plan-missing', `${workflowId} has no plan (phase: ${phase})`);
      return { body: made };
    },
  }),
  operation({
    id: 'showReport',
    method: 'GET',
    path: '/v1/recoveries/{workflowId}/report',
    summary: 'Get the report, which is final once the recovery has ended',
    role: 'viewer',
    query: oneRun,
    refusals: [406],
    answers: { 'application/json': report, 'text/markdown': z.string(), 'text/html': z.string() },
    async handle({ history }, { workflowId, query: { run }, headers }) {
      const type = negotiateMediaType(headers.accept, ['application/json', 'text/markdown', 'text/html']);
      const warnings: string[] = [];
      const warn = (message: string): void => void warnings.push(message);
      if (type === 'text/markdown') {
        const body = await history.reportMarkdown(workflowId, run, warn);
        return { body, type: 'text/markdown; charset=utf-8', headers: warningHeaders(warnings) };
      }
      const body = await history.report(workflowId, run, warn);
      if (type === 'application/json') return { body, headers: warningHeaders(warnings) };
      return { body: reportPage(body, warnings), type: 'text/html; charset=utf-8', headers: reportSecurityHeaders };
    },
  }),
  operation({
    id: 'listSchedules',
    method: 'GET',
    path: '/v1/schedules',
    summary: 'List the schedules in the inventory and in Temporal',
    role: 'viewer',
    answers: schedules,
    async handle({ inventory, schedules: kept }, { caller }) {
      const all = await listScheduleStatuses(inventory, kept);
      return { body: all.filter(({ id }) => hasRole(caller, 'viewer', subjectOf(id, 'own'))) };
    },
  }),
  operation({
    id: 'showRunbook',
    method: 'GET',
    path: '/v1/runbook',
    summary: 'Get the runbook: contacts, recovery order, and automated and manual procedures',
    role: 'viewer',
    query: oneCluster,
    refusals: [406],
    answers: { 'text/markdown': z.string(), 'application/json': runbook },
    async handle({ inventory, inventorySha256 }, { caller, query: { cluster }, headers }) {
      const type = negotiateMediaType(headers.accept, ['text/markdown', 'application/json']);
      const clusters = listVisibleClusters(caller, inventory, cluster);
      const now = Date.now();
      const markdown = clusters
        .map((name) => renderRunbook({ inventory, cluster: name, inventorySha256, now }) ?? '')
        .join('\n');
      if (type === 'text/markdown') return { body: markdown, type: 'text/markdown; charset=utf-8' };
      return { body: { clusters, madeAt: new Date(now).toISOString(), inventorySha256, markdown } };
    },
  }),
];

/** Picks the offered type that `Accept` prefers, or the first on a tie. Throws `format-unavailable`. */
function negotiateMediaType<Type extends string>(
  accept: string | undefined,
  offered: readonly [Type, ...Type[]],
): Type {
  if (accept === undefined || accept.trim() === '') return offered[0];
  const wishes = accept.slice(0, 1_000).split(',').map(parseMediaRange);
  let best: { type: Type; weight: number } | null = null;
  for (const type of offered) {
    const weight = getMediaWeight(type, wishes);
    if (weight > (best?.weight ?? 0)) best = { type, weight };
  }
  if (best !== null) return best.type;
  throw new RekindleError(
    'format-unavailable',
    `\`accept\` allows none of the available formats: ${offered.join(', ')}`,
  );
}

interface MediaRange {
  readonly range: string;
  readonly weight: number;
}

function parseMediaRange(text: string): MediaRange {
  const [range = '', ...parameters] = text.split(';').map((part) => part.trim().toLowerCase());
  const quality = parameters.find((parameter) => parameter.startsWith('q='));
  const weight = quality === undefined ? 1 : Number(quality.slice(2));
  return { range, weight: weight >= 0 && weight <= 1 ? weight : 0 };
}

/** The most specific matching range decides. */
function getMediaWeight(type: string, wishes: readonly MediaRange[]): number {
  const ranges = [type, `${type.split('/')[0]}/*`, '*/*'];
  for (const range of ranges) {
    const found = wishes.find((one) => one.range === range);
    if (found !== undefined) return found.weight;
  }
  return 0;
}
