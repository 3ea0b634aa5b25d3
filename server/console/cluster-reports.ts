import { namedClusters } from '../../client/readiness/readiness.ts';
import type { ListedRecovery } from '../../client/recoveries/listed-recovery.ts';
import { subjectOf } from '../../client/recoveries/scenario-input.ts';
import { listForIndex } from '../../client/reports/history-listing.ts';
import type { Html } from '../../client/reports/html/html.ts';
import { html, withCode } from '../../client/reports/html/html.ts';
import { indexTitle, recoveryIndex } from '../../client/reports/html/index-page.ts';
import { badge } from '../../client/reports/html/page.ts';
import type { Api } from '../api/operation.ts';
import { demand } from '../auth/authorize.ts';
import { type Caller, isBound, may, seesOf } from '../auth/caller.ts';
import { addressOf } from './frame.ts';

/** As many as `rekindle report index` shows. */
const shown = 50;
const bucketTimeoutMs = 10_000;

/** The page of a cluster's reports, with what the caller may see of it. Default: the first cluster of which that is anything. */
export async function clusterReports(
  { inventory, history, endedReports }: Api,
  caller: Caller,
  named: string | undefined,
): Promise<{ readonly title: string; readonly content: Html; readonly live: boolean }> {
  const clusters = namedClusters(inventory, undefined).filter((name) => seesOf(caller, name));
  const [cluster = ''] = named === undefined ? clusters : namedClusters(inventory, named);
  if (!clusters.includes(cluster)) demand(caller, 'viewer', { scenario: null, clusters: [cluster] }, 'this page');
  const filter = { cluster, ...(isBound(caller) && { within: caller.grants }) };
  const { runs: listed, more, problems } = await listForIndex(history, { ...filter, limit: shown, bucketTimeoutMs });
  const { runs, pending, trouble } = await endedReports.of(listed.filter((one) => hasReport(caller, one)));
  const head = { cluster, madeAt: new Date().toISOString(), cutAt: more ? shown : null, problems };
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

/** The id says whose it is; what lists show could be written by others. */
function hasReport(caller: Caller, { workflowId }: ListedRecovery): boolean {
  return may(caller, 'viewer', subjectOf(workflowId, 'own'));
}

function reportAddress({ workflowId, runId }: ListedRecovery): string {
  return `${addressOf(workflowId)}/report?run=${encodeURIComponent(runId)}`;
}

export interface ShownReports {
  /** To choose from. */
  readonly clusters: readonly string[];
  readonly cluster: string;
  readonly index: Html;
  /** Further reports are still to be read. */
  readonly pending: boolean;
  /** Why some are missing. */
  readonly trouble: string | null;
}

/** The index of reports, as `rekindle report index` writes it, of one cluster after the other. */
function reportsPage({ clusters, cluster, index, pending, trouble }: ShownReports): Html {
  const links = clusters.map((name) =>
    name === cluster
      ? html`<a href="/reports?cluster=${name}" aria-current="page">${name}</a>\n`
      : html`<a href="/reports?cluster=${name}">${name}</a>\n`,
  );
  return html`${clusters.length > 1 ? html`<nav aria-label="Clusters">\n${links}</nav>\n` : ''}<div id="live" data-state="reports" data-over="${pending ? 'no' : 'yes'}">
${pending ? html`<p>${badge({ mark: '–', word: 'Reading reports', tone: 'plain' })} Times appear as they are read.</p>\n` : ''}${trouble === null ? '' : html`<p class="problem">Reports are missing: ${withCode(trouble)}</p>\n`}${index}</div>`;
}
