import { selectClusters } from '../../client/readiness/readiness.ts';
import type { ListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import { subjectOf } from '../../client/recoveries/scenario-input.ts';
import { listForIndex } from '../../client/reports/history-listing.ts';
import type { Html } from '../../client/reports/html/html.ts';
import { html, withCode } from '../../client/reports/html/html.ts';
import { indexTitle, recoveryIndex } from '../../client/reports/html/index-page.ts';
import { badge } from '../../client/reports/html/page.ts';
import type { Api } from '../api/operation.ts';
import { requireRole } from '../auth/authorize.ts';
import { type Caller, canViewCluster, hasRole, isScoped } from '../auth/caller.ts';
import { recoveryPath } from './frame.ts';

/** The same limit as `rekindle report index`. */
const maxReports = 50;
const bucketTimeoutMs = 10_000;

/** The reports page of a cluster, filtered by the caller's roles. Defaults to the first visible cluster. */
export async function clusterReports(
  { inventory, history, endedReports }: Api,
  caller: Caller,
  named: string | undefined,
): Promise<{ readonly title: string; readonly content: Html; readonly live: boolean }> {
  const clusters = selectClusters(inventory, undefined).filter((name) => canViewCluster(caller, name));
  const [cluster = ''] = named === undefined ? clusters : selectClusters(inventory, named);
  if (!clusters.includes(cluster)) requireRole(caller, 'viewer', { scenario: null, clusters: [cluster] }, 'this page');
  const filter = { cluster, ...(isScoped(caller) && { within: caller.grants }) };
  const {
    runs: listed,
    more,
    problems,
  } = await listForIndex(history, { ...filter, limit: maxReports, bucketTimeoutMs });
  const { runs, pending, trouble } = await endedReports.of(listed.filter((one) => canViewReport(caller, one)));
  const head = { cluster, madeAt: new Date().toISOString(), cutAt: more ? maxReports : null, problems };
  const index = recoveryIndex(
    head,
    runs.map(({ listed, report }) => ({ listed, report, page: reportAddress(listed) })),
  );
  return {
    title: indexTitle(head),
    content: reportsPage({ clusters, cluster, index, pending, trouble }),
    live: pending,
  };
}

/** Authorizes by workflow id, because others could have written the listed attributes. */
export function canViewReport(caller: Caller, { workflowId }: ListedRecovery): boolean {
  return hasRole(caller, 'viewer', subjectOf(workflowId, 'own'));
}

export function reportAddress({ workflowId, runId }: ListedRecovery): string {
  return `${recoveryPath(workflowId)}/report?run=${encodeURIComponent(runId)}`;
}

export interface ReportsView {
  /** The clusters that the caller can select. */
  readonly clusters: readonly string[];
  readonly cluster: string;
  readonly index: Html;
  /** Some reports are still being read. */
  readonly pending: boolean;
  /** Why some reports are missing. */
  readonly trouble: string | null;
}

/** The index of `rekindle report index`, with a cluster selector. */
function reportsPage({ clusters, cluster, index, pending, trouble }: ReportsView): Html {
  const links = clusters.map((name) =>
    name === cluster
      ? html`<a href="/reports?cluster=${name}" aria-current="page">${name}</a>\n`
      : html`<a href="/reports?cluster=${name}">${name}</a>\n`,
  );
  return html`${clusters.length > 1 ? html`<nav class="pills" aria-label="Clusters">\n${links}</nav>\n` : ''}<div id="live" data-state="reports" data-over="${pending ? 'no' : 'yes'}">
${pending ? html`<p>${badge({ mark: '–', word: 'Reading reports', tone: 'plain' })} Durations appear as the reports load.</p>\n` : ''}${trouble === null ? '' : html`<p class="problem">Some reports could not be read: ${withCode(trouble)}</p>\n`}${index}</div>`;
}
