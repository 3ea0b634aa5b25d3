/** The Grafana dashboard, defined as data. `npm run schema` generates `dashboard.json` from it. */

interface Panel {
  readonly title: string;
  readonly type: 'stat' | 'timeseries' | 'table';
  /** Width in Grafana's 24-column grid. */
  readonly width: number;
  readonly unit?: string;
  readonly description: string;
  /** PromQL by legend. */
  readonly queries: Readonly<Record<string, string>>;
}

/** Every replica of the server reports the same recoveries, so a plain sum would count each of them once per replica. */
const countRecoveries = (selector = '') => `max by (cluster, scenario, state) (rekindle_recoveries${selector})`;

const rows: readonly { readonly title: string; readonly panels: readonly Panel[] }[] = [
  {
    title: 'Recoveries',
    panels: [
      {
        title: 'Wait for a person',
        type: 'stat',
        width: 6,
        description: 'Plans that wait for an approval, and steps that wait for a decision.',
        queries: { waiting: `sum(${countRecoveries('{state=~"awaiting-approval|needs-operator"}')}) or vector(0)` },
      },
      {
        title: 'Under way',
        type: 'timeseries',
        width: 18,
        description: 'Recoveries by what they wait for.',
        queries: { '{{state}}': `sum by (state) (${countRecoveries()})` },
      },
      {
        title: 'Recovery time',
        type: 'timeseries',
        width: 12,
        unit: 's',
        description: 'How long the last recovery of each kind took, with the wait for people.',
        queries: { '{{scenario}} {{cluster}}': 'max by (scenario, cluster) (rekindle_recovery_last_duration_seconds)' },
      },
      {
        title: 'Time since the last one ended',
        type: 'table',
        width: 12,
        unit: 's',
        description: 'Backups and recoveries, by how they ended.',
        queries: { age: 'time() - max by (scenario, cluster, result) (rekindle_recovery_last_end_timestamp_seconds)' },
      },
    ],
  },
  {
    title: 'Preparedness',
    panels: [
      {
        title: 'Readiness',
        type: 'timeseries',
        width: 12,
        description: '100: everything could be recovered now.',
        queries: { '{{cluster}}': 'max by (cluster) (rekindle_readiness_score)' },
      },
      {
        title: 'Starts that schedules missed',
        type: 'timeseries',
        width: 12,
        description: 'In the last day.',
        queries: {
          '{{scenario}} {{cluster}}': 'max by (scenario, cluster) (increase(rekindle_schedule_missed_total[1d]))',
        },
      },
    ],
  },
  {
    title: 'Steps and workers',
    panels: [
      {
        title: 'Workers',
        type: 'stat',
        width: 6,
        description: 'That have asked for work lately.',
        queries: { workers: 'max(rekindle_workers)' },
      },
      {
        title: 'Attempts that failed',
        type: 'timeseries',
        width: 9,
        description: 'Each is repeated until its limit; then a person is asked.',
        queries: { '{{activity_type}}': 'sum by (activity_type) (rate(temporal_activity_execution_failed_total[5m]))' },
      },
      {
        title: 'Duration of steps, 90 %',
        type: 'timeseries',
        width: 9,
        unit: 's',
        description: 'Of the calls that steps are made of.',
        queries: {
          '{{activity_type}}':
            'histogram_quantile(0.9, sum by (activity_type, le) (rate(temporal_activity_execution_latency_bucket[15m])))',
        },
      },
      {
        title: 'Wait for a worker, 99 %',
        type: 'timeseries',
        width: 12,
        unit: 's',
        description: 'From the moment that something is to be done until a worker takes it.',
        queries: {
          calls: 'histogram_quantile(0.99, sum by (le) (rate(temporal_activity_schedule_to_start_latency_bucket[5m])))',
          decisions:
            'histogram_quantile(0.99, sum by (le) (rate(temporal_workflow_task_schedule_to_start_latency_bucket[5m])))',
        },
      },
      {
        title: 'Calls of the API',
        type: 'timeseries',
        width: 12,
        description: 'By the status of the answer.',
        queries: { '{{status}}': 'sum by (status) (rate(rekindle_api_calls_total[5m]))' },
      },
    ],
  },
];

/** All queries, for the test that checks them against the exported metrics. */
export const queries: readonly string[] = rows.flatMap(({ panels }) =>
  panels.flatMap((panel) => Object.values(panel.queries)),
);

const rowHeight = 8;

export function dashboard(): object {
  const datasource = { type: 'prometheus', uid: '$datasource' };
  let y = 0;
  let id = 0;
  const panels = rows.flatMap(({ title, panels: inner }) => {
    const head = { id: ++id, type: 'row', title, collapsed: false, gridPos: { x: 0, y: y++, w: 24, h: 1 }, panels: [] };
    let x = 0;
    const placed = inner.map(({ width, unit = 'short', queries: asked, ...panel }) => {
      if (x + width > 24) {
        x = 0;
        y += rowHeight;
      }
      const gridPos = { x, y, w: width, h: rowHeight };
      x += width;
      const targets = Object.entries(asked).map(([legendFormat, expr], index) => ({
        ...{ refId: String.fromCharCode(65 + index), datasource, expr, legendFormat },
        ...(panel.type === 'table' && { format: 'table', instant: true }),
      }));
      return { id: ++id, ...panel, datasource, gridPos, fieldConfig: { defaults: { unit }, overrides: [] }, targets };
    });
    y += rowHeight;
    return [head, ...placed];
  });
  return {
    uid: 'rekindle',
    title: 'Rekindle',
    schemaVersion: 39,
    refresh: '30s',
    time: { from: 'now-24h', to: 'now' },
    templating: { list: [{ name: 'datasource', label: 'Prometheus', type: 'datasource', query: 'prometheus' }] },
    panels,
  };
}
