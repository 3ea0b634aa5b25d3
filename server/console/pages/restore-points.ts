import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { ClientError } from '../../../client/recoveries/client-error.ts';
import { type Html, html, type Shown, withCode } from '../../../client/reports/html/html.ts';
import { badge, list, warning } from '../../../client/reports/html/page.ts';
import { label, subdomain } from '../../../contracts/name-schemas.ts';
import { RekindleError } from '../../../errors/rekindle-error.ts';
import { groupBy } from '../../../lib/objects.ts';
import { formatTime, plural } from '../../../lib/text.ts';
import {
  type ClusterBackups,
  pointKinds,
  type RestorePoint,
} from '../../../workflows/shared/restore-points/contract.ts';
import type { Api } from '../../api/operation.ts';
import { listVisibleClusters } from '../../auth/authorize.ts';
import { type Caller, hasRole } from '../../auth/caller.ts';
import type { ClusterMonitor } from '../cluster-monitor.ts';
import { emptyState, formatMinute, formatSpan, pathWith, relativeTime, selectField } from '../components.ts';
import { hiddenFields, type PageContent } from '../frame.ts';
import { parseQuery } from '../query.ts';
import { getRpoTargetSeconds } from './overview.ts';
import { findRpoGaps, isOffsite, type Lane, type Period, timeAxis } from './time-axis.ts';

/** Short, so that a backup that has just finished appears. */
const maxScanAgeMs = 2 * 60_000;
const pageSize = 50;
const maxSuggestions = 60;
const maxGapsListed = 5;
const dayMs = 86_400_000;
const periods = { '': 'All', '30': '30 days', '7': '7 days', '1': '24 hours' } as const;

const querySchema = z.object({
  cluster: label('the name of a cluster').optional(),
  namespace: label('the name of a namespace').optional(),
  pvc: subdomain('the name of a PersistentVolumeClaim').optional(),
  days: z.enum(['1', '7', '30'], '1, 7 or 30').optional(),
  page: z
    .string()
    .regex(/^[1-9]\d?$/, 'a page number from 1 to 99')
    .optional(),
});

type Selection = z.infer<typeof querySchema> & { readonly cluster: string };

interface Viewer {
  readonly api: Api;
  readonly monitor: ClusterMonitor;
  readonly caller: Caller;
  readonly csrf: string;
}

/** Every restore point of a namespace or PVC on a time axis. Choosing one starts a dry run with `asOf`. */
export async function showRestorePoints(viewer: Viewer, given: unknown): Promise<PageContent> {
  const { api, caller } = viewer;
  const query = parseQuery(querySchema, given);
  const [cluster = ''] = listVisibleClusters(caller, api.inventory, query.cluster);
  const selection = { ...query, cluster };
  const { namespace, pvc } = selection;
  if (pvc !== undefined && namespace === undefined)
    throw new RekindleError('invalid-input', 'pvc: a namespace is also required', {
      advice: 'Go back and enter the namespace.',
    });
  const { body, live } =
    namespace === undefined ? await suggestScopes(viewer, cluster) : await scan(viewer, selection, namespace);
  const clusters = listVisibleClusters(caller, api.inventory, undefined).map((name) => [name, name] as const);
  const input = (text: string, name: string, value = '') =>
    html`<label>${text}<input name="${name}" value="${value}" maxlength="253" autocapitalize="off" spellcheck="false" /></label>`;
  const content = html`<h1>Restore points</h1>
<form class="filters" action="/restore-points" aria-label="Scope">${selectField('Cluster', 'cluster', clusters, cluster)}${input('Namespace', 'namespace', namespace)}${input('PVC (optional)', 'pvc', pvc)}<button>Show</button></form>
<div id="live" data-state="restore-points" data-over="${live ? 'no' : 'yes'}">${body}</div>`;
  return { title: 'Restore points', content, live };
}

/** The namespaces and PVCs of the last readiness check. */
async function suggestScopes({ monitor }: Viewer, cluster: string): Promise<{ body: Shown; live: boolean }> {
  const [status] = await monitor.getStatuses([cluster]);
  const targets = (status?.result?.targets ?? []).filter(({ name }) => name !== '*');
  const links = (kind: string, title: string) => {
    const names = targets.flatMap((target) => (target.kind === kind ? [target.name] : [])).sort();
    const items = names.slice(0, maxSuggestions).map((name) => {
      const [namespace, pvc] = name.split('/');
      return html`<a href="${pathWith('/restore-points', { cluster, namespace, pvc })}">${name}</a>`;
    });
    return items.length === 0 ? '' : html`<h2>${title}</h2><nav class="pills" aria-label="${title}">${items}</nav>`;
  };
  const advice = emptyState('Choose a namespace or PVC', 'You can also enter the name of one that was deleted.');
  return {
    body: [advice, links('namespace', 'Namespaces'), links('claim', 'PVCs')],
    live: false,
  };
}

async function scan(viewer: Viewer, selection: Selection, namespace: string): Promise<{ body: Shown; live: boolean }> {
  const { cluster, pvc = null } = selection;
  try {
    const request = { cluster, namespace, claim: pvc, complete: true } as const;
    const found = await viewer.api.backups.ask(request, { maxAgeMs: maxScanAgeMs, deadline: Date.now() });
    if (found !== null) return { body: renderScan(viewer, selection, found), live: false };
    return {
      body: emptyState(
        'Listing restore points',
        'Rekindle is querying every backup tool. This page refreshes automatically.',
      ),
      live: true,
    };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return {
      body: html`<p class="problem" role="alert">The restore points could not be listed: ${withCode(error.message)}</p>`,
      live: false,
    };
  }
}

function renderScan(viewer: Viewer, selection: Selection, found: ClusterBackups): Html {
  const { cluster, namespace, pvc, days } = selection;
  const now = Date.now();
  const scope = pvc === undefined ? `Namespace ${namespace}` : `PVC ${namespace}/${pvc}`;
  const warnings = [
    ...found.unread.map((source) => `Restore points may be missing. ${source}`),
    ...(found.pointsOmitted > 0
      ? [`The listing omits ${plural(found.pointsOmitted, 'older restore point')} of the cluster.`]
      : []),
    ...(found.archives ?? []).flatMap(({ name, problem }) =>
      problem === null ? [] : `WAL archive of ${name}: ${problem}`,
    ),
    ...found.exposed
      .filter(({ domain }) => domain === null)
      .slice(0, 5)
      .map(({ claim, because }) => `PVC ${claim} has no usable restore point: ${because}`),
  ].map(warning);
  if (found.points.length === 0) {
    const advice = html`Check the name, or <a href="${pathWith('/start/cluster-backup', { cluster })}">back up the cluster</a>.`;
    return html`${warnings}${emptyState(`${scope}: no restore points found`, advice)}`;
  }
  const times = found.points.flatMap(({ takenAt }) => (takenAt === null ? [] : [Date.parse(takenAt)]));
  const period = {
    from: days === undefined ? Math.min(now - 3_600_000, ...times) : now - Number(days) * dayMs,
    to: now,
  };
  const points = found.points.filter(({ takenAt }) => takenAt === null || Date.parse(takenAt) >= period.from);
  const target = getRpoTargetSeconds(viewer.api, cluster);
  // A copy of one PVC cannot restore its namespace, so it closes no gap of the namespace.
  const own = found.points.filter(({ claim }) => pvc !== undefined || claim === null);
  const gaps = findRpoGaps(own, target, now).filter((gap) => gap.to > period.from);
  const page = Number(selection.page ?? 1);
  const pathOf = (changes: Partial<Selection>) =>
    pathWith('/restore-points', { ...selection, page: undefined, ...changes });
  const positions = new Map(points.map((point, index) => [point, index]));
  const addressOf = (point: RestorePoint) => {
    const index = positions.get(point) ?? 0;
    const own = Math.floor(index / pageSize) + 1;
    return `${own === page ? '' : pathOf({ page: String(own) })}#point-${index}`;
  };
  const periodLinks = (['', '30', '7', '1'] as const).map(
    (value) =>
      html`<a href="${pathOf({ days: value || undefined })}"${value === (days ?? '') ? html` aria-current="true"` : ''}>${periods[value]}</a>`,
  );
  const rows = points
    .slice((page - 1) * pageSize, page * pageSize)
    .map((point) => pointRow(viewer, selection, point, positions.get(point) ?? 0, now));
  const pageLink = (to: number, text: string) =>
    html`<a class="button small" href="${pathOf({ page: String(to) })}">${text}</a>`;
  return html`${warnings}<section class="card" aria-labelledby="scope"><div class="page-head"><h2 id="scope">${scope}</h2><nav class="pills small" aria-label="Period">${periodLinks}</nav></div>
${summaryFacts(own, points, target, gaps, now)}${timeAxis(listLanes(found.points, selection, target, now), period, addressOf)}
${
  gaps.length === 0
    ? ''
    : html`<div class="small">${list(
        gaps
          .toReversed()
          .slice(0, maxGapsListed)
          .map(
            ({ from, to }) =>
              `No restore point for ${formatSpan((to - from) / 1000)}: ${formatMinute(from)} UTC to ${to === now ? 'now' : `${formatMinute(to)} UTC`}`,
          ),
      )}</div>`
}</section>
<h2>${plural(points.length, 'restore point')}</h2>
<p class="quiet small">Listed ${relativeTime(found.madeAt, now)}. A dry run shows the plan for that point in time and changes nothing.</p>
${rows.length === 0 ? emptyState('No restore point in this period', html`<a href="${pathOf({ days: undefined })}">Show all</a>.`) : html`<div class="card runs"><ul>${rows}</ul></div>`}
<p class="links">${page > 1 ? pageLink(page - 1, 'Newer') : ''}${points.length > page * pageSize ? pageLink(page + 1, 'Older') : ''}</p>`;
}

/** For a PVC, one lane per tool. For a namespace, one lane for its backups and one per PVC. */
function listLanes(points: readonly RestorePoint[], { pvc }: Selection, target: number | null, now: number): Lane[] {
  if (pvc !== undefined) {
    const gaps = findRpoGaps(points, target, now);
    return [...groupBy(points, describeTool)].map(([title, points]) => ({ title, points, gaps }));
  }
  return [...groupBy(points, ({ claim }) => claim ?? '')]
    .sort(([one], [other]) => one.localeCompare(other))
    .map(([claim, points]) => ({
      title: claim === '' ? 'Whole namespace' : `PVC ${claim}`,
      points,
      gaps: findRpoGaps(points, target, now),
    }));
}

function describeTool({ kind, maker }: RestorePoint): string {
  return maker === null ? pointKinds[kind] : `${pointKinds[kind]} (${maker})`;
}

function summaryFacts(
  own: readonly RestorePoint[],
  shown: readonly RestorePoint[],
  target: number | null,
  gaps: readonly Period[],
  now: number,
): Html {
  const newest = own.find(({ usable, takenAt }) => usable && takenAt !== null)?.takenAt ?? null;
  const usable = shown.filter((point) => point.usable);
  const count = (fits: (point: RestorePoint) => boolean) => {
    const { length } = usable.filter(fits);
    return html`<b class="${length === 0 ? 'warn' : 'plain'}">${length} of ${usable.length}</b>`;
  };
  const rpo =
    target === null
      ? html`<b>No RPO target</b>`
      : html`<b class="${gaps.length === 0 && newest !== null ? 'good' : 'bad'}">${newest === null ? 'No coverage' : gaps.length === 0 ? 'None' : gaps.length}</b> RPO target ${formatSpan(target)}`;
  return html`<dl class="facts"><div><dt>Newest usable</dt><dd>${newest === null ? html`<b class="bad">None</b>` : html`<b>${relativeTime(newest, now)}</b>`}</dd></div><div><dt>Gaps</dt><dd>${rpo}</dd></div><div><dt>Off-site</dt><dd>${count(isOffsite)}</dd></div><div><dt>Verified by a restore</dt><dd>${count(({ provedAt }) => provedAt !== null)}</dd></div></dl>`;
}

function pointRow(viewer: Viewer, selection: Selection, point: RestorePoint, index: number, now: number): Html {
  const { name, claim, takenAt, usable, because, provedAt, region } = point;
  const badges = [
    ...(usable ? [] : [badge({ mark: '✗', word: 'Unusable', tone: 'bad' })]),
    ...(provedAt === null
      ? []
      : [badge({ mark: '✓', word: `Verified ${formatMinute(provedAt).slice(0, 10)}`, tone: 'good' })]),
    ...(isOffsite(point)
      ? [badge({ mark: '✓', word: region === null ? 'Off-site' : `Off-site: ${region}`, tone: 'plain' })]
      : []),
  ];
  const time =
    takenAt === null
      ? html`<strong>Time unknown</strong>`
      : html`<strong>${formatTime(takenAt)}</strong> <span class="quiet small">${relativeTime(takenAt, now)}</span>`;
  const of = claim === null || selection.pvc !== undefined ? '' : ` of PVC ${claim}`;
  return html`<li id="point-${index}"><div>${time} ${badges.map((one) => html`${one} `)}<p class="quiet small">${describeTool(point)} <code>${name}</code>${of}${because === null ? '' : html`: ${withCode(because)}`}</p></div>${dryRunForm(viewer, selection, point)}</li>\n`;
}

/** Posts to the start form's route, so the same role check and audit log apply. */
function dryRunForm({ caller, csrf }: Viewer, { cluster, namespace = '' }: Selection, point: RestorePoint): Shown {
  const { kind, name, claim, takenAt, usable } = point;
  const scenario = claim === null ? 'namespace-restore' : 'volume-rebind';
  if (!usable || takenAt === null || !hasRole(caller, 'operator', { scenario, clusters: [cluster] })) return '';
  // Neither scenario reads the copies of a backup policy.
  if (point.offsite !== undefined)
    return html`<a class="button small" href="${pathWith('/start/cross-cluster-restore', { fromCluster: cluster })}">Restore elsewhere</a>`;
  // The name selects the point, because another one may have the same time.
  const source = kind === 'ebs-snapshot' || kind === 'volume-snapshot' ? 'snapshotId' : 'backup';
  const input =
    claim === null
      ? { namespaces: namespace, backup: name, asOf: takenAt }
      : {
          namespace,
          pvc: claim.slice(claim.indexOf('/') + 1),
          [source]: name.slice(name.indexOf('/') + 1),
          force: 'yes',
          approval: 'required',
        };
  const fields = Object.entries({ cluster, ...input }).map(([field, value]) => [`input.${field}`, value]);
  return html`<form method="post" action="/start/${scenario}">${hiddenFields({ csrf, key: randomUUID(), ...Object.fromEntries(fields) })}<button class="small">Dry run<span class="unseen"> of ${scenario} as of ${formatTime(takenAt)}</span></button></form>`;
}
