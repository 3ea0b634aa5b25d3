/** The chart's monitoring objects against the selectors and series labels of kube-prometheus-stack 88.5.3 with default values. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { dashboard, queries } from '../../../deploy/monitoring/dashboard.ts';
import { ensurePart } from '../../../sandbox/parts/ensure-part.ts';

const helm = (await ensurePart('helm')).path;
const promtool = join((await ensurePart('prometheus')).path, 'bin', 'promtool');
const folder = mkdtempSync(join(tmpdir(), 'rekindle-rules-'));
afterAll(() => rmSync(folder, { recursive: true }));

function render(values: object) {
  const input = JSON.stringify({ inventory: { clusters: { prod: {} } }, ...values });
  const printed = execFileSync(helm, ['template', 'rekindle', 'deploy/chart', '-n', 'dr', '-f', '-'], { input });
  const objects = parseAllDocuments(printed.toString()).map((one) => one.toJS());
  return (kind: string) => objects.filter((one) => one?.kind === kind);
}

const monitoring = { podMonitor: true, rules: true, dashboard: true, server: { tokenSecret: 'viewer' } };
const listObjects = render({ server: { enabled: true }, monitoring });
const [{ spec: rules }] = listObjects('PrometheusRule');
writeFileSync(join(folder, 'rules.yaml'), JSON.stringify(rules));

/** Values by series, in promtool's notation, at one sample a minute. */
type Series = Record<string, string>;

function runPromtool(series: Series, test: object): string {
  const input_series = Object.entries(series).map(([name, values]) => ({ series: name, values }));
  const tests = [{ interval: '1m', input_series, ...test }];
  writeFileSync(join(folder, 'test.yaml'), JSON.stringify({ rule_files: ['rules.yaml'], tests }));
  const { stdout, stderr } = spawnSync(promtool, ['test', 'rules', join(folder, 'test.yaml')], { encoding: 'utf8' });
  return `${stdout}${stderr}`;
}

const [up, down, fails] = ['1x40', '0x40', '1x5 0x35'];
const etcd = (metric: string, ...members: string[]): Series =>
  Object.fromEntries(
    members.map((values, index) => [
      `${metric}{job="kube-etcd",namespace="kube-system",endpoint="http-metrics",instance="10.0.0.${index}:2381",pod="etcd-${index}"}`,
      values,
    ]),
  );
const apiserver = 'up{job="apiserver",namespace="default",service="kubernetes",endpoint="https"}';
const stateMetrics = 'job="kube-state-metrics",endpoint="http",container="kube-state-metrics"';
const node = (name: string) =>
  `kube_node_status_condition{${stateMetrics},namespace="monitoring",node="${name}",condition="Ready",status="true"}`;
const lostPvc = `kube_persistentvolumeclaim_status_phase{${stateMetrics},namespace="shop",persistentvolumeclaim="data",phase="Lost"}`;
const server = 'up{job="rekindle-server",namespace="dr"}';
const scheduledCheck = 'rekindle_check_scheduled{job="rekindle-server",namespace="dr",cluster="prod"}';
const worker = 'up{job="dr/rekindle-worker",namespace="dr"}';
const healthyEks: Series = {
  [apiserver]: up,
  [node('a')]: up,
  [node('b')]: up,
  [lostPvc]: down,
  [server]: up,
  [scheduledCheck]: up,
  [worker]: up,
};

it.each<[string, Series, string[]]>([
  ['a healthy EKS cluster, without etcd metrics', {}, []],
  ['a healthy kubeadm cluster', etcd('up', up, up, up), []],
  ['a kubeadm cluster whose etcd metrics are on localhost', etcd('up', down, down, down), []],
  ["an application's own etcd that is down", { 'up{job="milvus-etcd"}': fails }, []],
  ['one etcd member down', etcd('up', up, up, down), ['EtcdMemberDown']],
  ['all etcd members down', etcd('up', fails, fails, fails), ['EtcdMemberDown', 'EtcdWithoutQuorum']],
  [
    'a control plane that has always been down',
    { ...etcd('up', down, down, down), [apiserver]: down },
    ['ApiServerDown', 'EtcdMemberDown', 'EtcdWithoutQuorum'],
  ],
  [
    'an unhealthy etcd',
    {
      ...etcd('etcd_server_has_leader', fails),
      ...etcd('etcd_server_leader_changes_seen_total', '0+1x40'),
      ...etcd('etcd_mvcc_db_total_size_in_bytes', '99x40'),
      ...etcd('etcd_server_quota_backend_bytes', '100x40'),
      'etcd_disk_wal_fsync_duration_seconds_bucket{job="kube-etcd",le="2.048"}': down,
      'etcd_disk_wal_fsync_duration_seconds_bucket{job="kube-etcd",le="+Inf"}': '0+10x40',
    },
    ['EtcdDatabaseFull', 'EtcdDiskSlow', 'EtcdLeaderChanges', 'EtcdWithoutLeader'],
  ],
  ['a dead node', { [node('a')]: fails }, ['NodeNotReady', 'NodeUnready', 'NodesNotReady']],
  ['a lost PVC', { [lostPvc]: up }, ['PersistentVolumeClaimLost']],
  ['a server without metrics about checks', { [scheduledCheck]: '_x40' }, ['RekindleCheckMetricsAbsent']],
  ['Rekindle down', { [server]: fails, [worker]: fails }, ['RekindleServerDown', 'RekindleWithoutWorker']],
])('%s fires exactly the expected alerts', (_name, series, firing) => {
  const exp_samples = firing.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 }));
  const promql_expr_test = [
    { expr: 'group by (alertname) (ALERTS{alertstate="firing"})', eval_time: '30m', exp_samples },
  ];
  expect(runPromtool({ ...healthyEks, ...series }, { promql_expr_test })).toContain('SUCCESS');
});

it("an alert names the PVC's own namespace, and the cluster of the external label", () => {
  const exp_labels = { namespace: 'shop', persistentvolumeclaim: 'data', rekindle: 'true', severity: 'critical' };
  const exp_annotations = { summary: 'PVC shop/data in prod has lost its volume.' };
  const alert_rule_test = [
    { eval_time: '5m', alertname: 'PersistentVolumeClaimLost', exp_alerts: [{ exp_labels, exp_annotations }] },
  ];
  expect(runPromtool({ [lostPvc]: up }, { external_labels: { cluster: 'prod' }, alert_rule_test })).toContain(
    'SUCCESS',
  );
});

it('the dashboard counts a recovery once with two server replicas', () => {
  const waiting = (pod: string) =>
    `rekindle_recoveries{pod="${pod}",cluster="prod",scenario="s",state="needs-operator"}`;
  const counts = queries.filter((query) => query.includes('rekindle_recoveries'));
  expect(counts).toHaveLength(2);
  const promql_expr_test = counts.map((query) => ({
    expr: `sum(${query})`,
    eval_time: '1m',
    exp_samples: [{ labels: '{}', value: 1 }],
  }));
  expect(runPromtool({ [waiting('a')]: up, [waiting('b')]: up }, { promql_expr_test })).toContain('SUCCESS');
});

it('Prometheus selects the monitors and rules and can reach the pods, and Grafana finds the dashboard', () => {
  const selected = [...listObjects('PodMonitor'), ...listObjects('PrometheusRule')];
  expect(selected.map(({ metadata }) => metadata.labels.release)).toEqual(Array(3).fill('kube-prometheus-stack'));
  expect(listObjects('PodMonitor')[1].spec.podMetricsEndpoints).toMatchObject([
    { authorization: { credentials: { name: 'viewer' } }, relabelings: [{ replacement: 'rekindle-server' }] },
  ]);
  const peer = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } };
  const policy = { spec: { ingress: [{ from: [{ podSelector: {} }, peer] }] } };
  expect(listObjects('NetworkPolicy')).toMatchObject([policy, policy]);
  const found = listObjects('ConfigMap').find(({ metadata }) => metadata.labels.grafana_dashboard === '1');
  expect(JSON.parse(found.data['rekindle.json'])).toEqual(dashboard());
});

it('the example inventory matches every alert of the chart that may start a recovery', () => {
  const { alerts } = parse(readFileSync('config/rekindle.example.yaml', 'utf8'));
  const matched = alerts.rules.flatMap(({ match }: { match: { alertname?: string[] } }) => match.alertname ?? []);
  const starting = (rules.groups as { rules: { alert: string; labels: { rekindle?: string } }[] }[])
    .flatMap((group) => group.rules)
    .flatMap(({ alert, labels }) => (labels.rekindle === 'true' ? [alert] : []));
  expect(starting).toContain('NodeUnready');
  expect(matched).toEqual(expect.arrayContaining(starting));
});

it('leaves out the rules about targets that it does not scrape, and links to the configured console', () => {
  const inventory = { clusters: { prod: {} }, notifications: { consoleUrl: 'https://dr.example.org/' } };
  const text = JSON.stringify(render({ inventory, monitoring: { rules: true } })('PrometheusRule'));
  expect(text).toContain('https://dr.example.org/runbook');
  expect(text).not.toMatch(/RekindleServerDown|RekindleWithoutWorker|rekindle\.example\.com/);
});
