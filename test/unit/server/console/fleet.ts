/** Test data for the console: clusters with readiness results, runs, drill schedules and restore points. */
import type { ListedRecovery, ScopedFilter } from '../../../../client/recoveries/listed-recovery.ts';
import type { StoredSchedule } from '../../../../client/schedules/stored-schedule.ts';
import type { ClusterReadiness, Reason } from '../../../../workflows/services/readiness/contract.ts';
import type { ClusterBackups, RestorePoint } from '../../../../workflows/shared/restore-points/contract.ts';
import { reportOf } from '../../client/reports/html/report-of.ts';
import type { served } from '../api/served.ts';

export const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
export const ago = (ms: number): string => new Date(Date.now() - ms).toISOString();

const reasons: readonly Reason[] = [
  {
    ...{ readiness: 'not-ready', question: 'recoverable', targets: ['PVC billing/ledger'], count: 1 },
    detail: 'no completed backup contains its namespace',
    next: 'Add it to a backup policy, then start cluster-backup.',
    scenario: 'cluster-backup',
  },
  {
    ...{ readiness: 'partly', question: 'proved', targets: ['namespace shop'], count: 3 },
    detail: 'its last successful restore was 112 d ago',
    next: 'Run recovery-drill.',
    scenario: 'recovery-drill',
  },
  {
    ...{ readiness: 'partly', question: 'recoverable', targets: ['PVC shop/uploads'], count: 1 },
    detail: 'a restore would not complete (StorageClass gp2 does not exist)',
    next: 'Create the missing resources in the cluster.',
  },
];

/** `gaps` is from 0 (ready) to 3 (not ready). */
export function readinessOf(cluster: string, gaps = 0, over: Partial<ClusterReadiness> = {}): ClusterReadiness {
  const readiness = gaps === 0 ? 'ready' : gaps < 3 ? 'partly' : 'not-ready';
  const target = {
    readiness,
    recoverable: 'yes',
    fresh: 'yes',
    proved: 'yes',
    source: 'daily',
    provedAt: null,
  } as const;
  return {
    ...{ version: 1, cluster, madeAt: ago(4 * minute), readiness, score: 100 - 14 * gaps },
    parts: [{ kind: 'namespace', score: 100 - 14 * gaps, possible: 100, ready: 4 - gaps, count: 4 }],
    ...{ excluded: ['etcd: AWS manages it'], reasons: reasons.slice(3 - gaps), reasonsOmitted: 0, targetsOmitted: 0 },
    targets: [
      { ...target, kind: 'namespace', name: 'shop', ageSeconds: gaps === 3 ? 31 * 3_600 : (gaps + 1) * 3 * 3_600 },
      { ...target, kind: 'claim', name: 'shop/data', ageSeconds: 1_800 },
    ],
    ...over,
  };
}

let runCount = 0;

export function runOf(workflowId: string, agoMs: number, over: Partial<ListedRecovery> = {}): ListedRecovery {
  const [scenario = '', cluster = ''] = workflowId.split('/');
  runCount += 1;
  return {
    ...{ workflowId, runId: `00000000-0000-4000-8000-${String(runCount).padStart(12, '0')}`, scenario, cluster },
    ...{ target: '', status: 'completed', phase: 'done', waitingFor: null, result: 'recovered' },
    ...{ startedAt: new Date(ago(agoMs)), closedAt: new Date(ago(agoMs - minute)) },
    ...over,
  };
}

export const awaitingApproval = { status: 'running', waitingFor: 'awaiting-approval', result: null, closedAt: null };

/** Lists runs as Temporal's visibility API does. */
export function listFrom(runs: readonly ListedRecovery[]) {
  return async ({ cluster, scenario, running, within, from, to, waitingFor, limit }: ScopedFilter) =>
    runs
      .filter((run) => (cluster ?? run.cluster) === run.cluster && (scenario ?? run.scenario) === run.scenario)
      .filter((run) => (!running || run.status === 'running') && (waitingFor?.includes(run.waitingFor ?? '') ?? true))
      .filter((run) => within?.some((grant) => (grant.cluster ?? run.cluster) === run.cluster) ?? true)
      .filter(({ startedAt }) => startedAt >= (from ?? startedAt) && (to === undefined || startedAt < to))
      .sort((one, other) => other.startedAt.getTime() - one.startedAt.getTime())
      .slice(0, limit);
}

export function pointOf(agoMs: number, over: Partial<RestorePoint> = {}): RestorePoint {
  const takenAt = ago(agoMs);
  return {
    ...{ kind: 'velero-backup', name: `daily-${takenAt.replaceAll(/\D/g, '').slice(0, 12)}`, maker: null, claim: null },
    ...{
      namespaces: ['shop'],
      takenAt,
      ageSeconds: agoMs / 1000,
      domain: 'region',
      region: 'us-east-1',
      account: null,
    },
    ...{ bucket: null, driver: null, sizeBytes: null, usable: true, because: null, provedAt: null },
    ...over,
  };
}

export function backupsOf(points: readonly RestorePoint[], over: Partial<ClusterBackups> = {}): ClusterBackups {
  return {
    ...{ version: 1, cluster: 'prod', namespace: 'shop', claim: null, madeAt: ago(minute), tools: [] },
    velero: { version: '1.18', detail: '' },
    points: points.toSorted((one, other) => (other.takenAt ?? '').localeCompare(one.takenAt ?? '')),
    ...{ pointsOmitted: 0, claims: 1, exposed: [], exposedOmitted: 0, unread: [] },
    ...over,
  };
}

function samplePoints(): RestorePoint[] {
  const days = [0, 1, 2, 3, 4, 7, 8, 9, 10, 11, 12, 13];
  const snapshot = (claim: string, agoMs: number) =>
    pointOf(agoMs, { kind: 'ebs-snapshot', claim, name: `snap-0${(agoMs * 7_919).toString(16)}c41e` });
  return days.flatMap((index) => {
    const agoMs = index * day + 3 * hour;
    return [
      pointOf(agoMs, index === 2 ? { provedAt: ago(day) } : {}),
      ...(index === 4
        ? [pointOf(agoMs + day, { usable: false, because: 'Velero reports it as PartiallyFailed' })]
        : []),
      ...(index < 5 ? [pointOf(agoMs, { domain: 'elsewhere', region: 'us-west-2' })] : []),
      { ...snapshot('shop/data', agoMs), provedAt: index === 2 ? ago(day) : null },
      snapshot('shop/data', agoMs + 12 * hour),
      snapshot('shop/uploads', agoMs),
    ];
  });
}

const targets = 'targets: {recoveryTimeMinutes: 30, recoveryPointMinutes: 1440}';

export function clusterNames(count: number): string[] {
  const named = ['prod', 'prod-eu', 'staging'];
  return Array.from({ length: count }, (_, index) => named[index] ?? `team-${index}`);
}

/** Options of `served` for `count` clusters in mixed states. `extraRuns` are listed as well. */
export function fleetOf(
  count: number,
  extraRuns: readonly ListedRecovery[] = [],
): NonNullable<Parameters<typeof served>[0]> {
  const names = clusterNames(count);
  const drillSeconds = [1_150, 1_240, 1_420, 2_050, 1_610, 1_730, 1_980, 1_540];
  const drills = drillSeconds.map((_, index) =>
    runOf('recovery-drill/prod/dr', (12 + 30 * index) * day, { target: 'prod in dr' }),
  );
  const runs = [
    runOf('volume-rebind/prod/shop/data', 6 * minute, { ...awaitingApproval, target: 'claim shop/data' }),
    ...names.map((name, index) =>
      runOf(`cluster-backup/${name}/default`, 30 * minute + index * minute, { target: 'policy default' }),
    ),
    ...names.slice(1, 2).map((name) => runOf(`recovery-drill/${name}/dr`, 20 * day)),
    ...drills,
    ...extraRuns,
  ];
  const report = async (_workflowId: string, runId: string) => {
    const seconds = drillSeconds[drills.findIndex((drill) => drill.runId === runId)] ?? 900;
    const { times } = reportOf();
    const measured = { recoveryTimeSeconds: seconds, recoveryPointSeconds: (seconds * 977) % 70_000 };
    const wanted = { recoveryTimeTargetSeconds: 1_800, recoveryPointTargetSeconds: 86_400 };
    return reportOf({ result: { status: 'recovered', summary: '' }, times: { ...times, ...measured, ...wanted } });
  };
  const others = names
    .slice(1)
    .map((name) => `${name}: {kind: eks, context: ${name}, region: us-east-1, buckets: {artefacts: abc}, ${targets}}`);
  return {
    prod: targets,
    ...(count > 1 && { clusters: others.join() }),
    recoveries: { list: listFrom(runs), report, describe: async () => ({ status: 'completed' }) },
    storedReadiness: async (cluster) => ({
      result: readinessOf(cluster, [2, 0, 3, 1][names.indexOf(cluster) % 4]),
      ...{ running: false, failure: null },
    }),
    schedules: async () =>
      names
        .slice(0, 2)
        .map((cluster) => ({ scenario: 'recovery-drill', cluster, next: ago(-18 * day) }) as StoredSchedule),
    backups: async ({ claim }) =>
      backupsOf(samplePoints().filter((point) => claim === null || point.claim === `shop/${claim}`)),
  };
}
