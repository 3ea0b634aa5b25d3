import type { Plan } from '../../../../../contracts/recovery/plan.ts';
import type { Report } from '../../../../../contracts/recovery/report.ts';

const start = Date.parse('2026-03-04T02:58:00.000Z');
const after = (seconds: number) => start + seconds * 1000;

const plan: Plan = {
  hash: '4f2a90c1d7e6b35508aa',
  summary: 'a new volume from `snap-0a1` in us-east-1a, bound to the claim',
  recoveryPoint: { seconds: 2700, basis: 'snapshot `snap-0a1` of 02:13', losses: ['rows written after 02:13'] },
  preconditions: [{ name: 'snapshot is complete', blocking: true, met: true, detail: '`snap-0a1` is completed' }],
  warnings: ['The first reads are slow: the volume is filled from the snapshot.'],
  recoveryTimeSeconds: 150,
  approvalBecause: 'it loses more than the target allows',
  steps: [
    {
      id: 'quiesce',
      title: 'Stop the workload',
      target: 'StatefulSet production/db',
      effect: 'change',
      undo: 'scale it back to 1',
      expectedSeconds: 20,
      pointOfNoReturn: null,
    },
    {
      id: 'create-volume',
      title: 'Create the volume',
      target: 'volume from snap-0a1',
      effect: 'create',
      undo: 'delete the new volume',
      expectedSeconds: 60,
      pointOfNoReturn: null,
    },
    {
      id: 'bind',
      title: 'Bind the claim',
      target: 'claim production/data-db-0',
      effect: 'change',
      undo: null,
      expectedSeconds: 70,
      pointOfNoReturn: 'the workload writes to the new volume',
    },
  ],
};

const timeline = [
  { at: after(4), what: 'Plan 4f2a90c1d7e6: a new volume', actor: null },
  { at: after(4), what: 'Reason: the volume is gone', actor: null },
  { at: after(64), what: 'Approved plan 4f2a90c1d7e6: go', actor: 'sam' },
  { at: after(80), what: 'Stop the workload: 1 pod ended', actor: null },
  { at: after(150), what: 'Create the volume: `vol-0b2`', actor: null },
  { at: after(200), what: 'Bind the claim: bound', actor: null },
];

/** A recovery of three steps that a person approved, and that ended well but for one claim; with what a test changes. */
export function reportOf(overrides: Partial<Report> = {}): Report {
  const problems = [
    {
      code: 'claim-unproved',
      target: 'database production/db-0',
      message: 'no answer to `SELECT 1`',
      next: 'Look at the log of the pod.',
    },
  ];
  return {
    version: 1,
    slug: 'volume-rebind',
    cluster: 'prod',
    workflowId: 'volume-rebind/prod/production/data-db-0',
    runId: '11111111-2222-4333-8444-555555555555',
    recoveryId: '11111111-2222-4333-8444-555555555555',
    requestedBy: 'jo',
    reason: 'alert KubePersistentVolumeErrors',
    incident: 'INC-42',
    dryRun: false,
    contacts: ['sre@example.com'],
    target: 'claim production/data-db-0',
    startedAt: new Date(start).toISOString(),
    endedAt: new Date(after(232)).toISOString(),
    result: { status: 'partial', problems },
    times: {
      recoveryTimeSeconds: 230,
      recoveryTimePredictedSeconds: 150,
      recoveryTimeTargetSeconds: 900,
      recoveryPointSeconds: 2700,
      recoveryPointBasis: 'snapshot `snap-0a1` of 02:13',
      recoveryPointTargetSeconds: 1800,
    },
    plan,
    steps: [
      step('quiesce', 65, 80, '1 pod ended'),
      step('create-volume', 80, 150, '`vol-0b2` is available'),
      step('bind', 150, 200, 'bound'),
    ],
    evidence: [
      {
        claim: 'restored',
        target: 'volume vol-0b2',
        outcome: 'proved',
        detail: 'available, 20 GiB',
        source: 'EC2 DescribeVolumes',
      },
      { claim: 'ready', target: 'pod production/db-0', outcome: 'disproved', detail: 'not Ready', source: 'GET pods' },
      {
        claim: 'consistent',
        target: 'database production/db-0',
        outcome: 'unknown',
        detail: 'no answer',
        source: 'exec `psql`',
      },
    ],
    decisions: timeline.filter(({ actor }) => actor !== null),
    timeline,
    problems,
    undone: [],
    left: ['the old PersistentVolume, as `data-db-0-before`'],
    ...overrides,
  };
}

function step(id: string, from: number, to: number, detail: string): Report['steps'][number] {
  const { title, target } = plan.steps.find((planned) => planned.id === id) ?? { title: id, target: '' };
  return { id, title, target, state: 'done', startedAt: after(from), endedAt: after(to), detail };
}
