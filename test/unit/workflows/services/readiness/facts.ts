import type { SavedVolume, ScheduleFacts } from '../../../../../activities/velero/backup/contract.ts';
import type { Plan } from '../../../../../contracts/recovery/plan.ts';
import type { PlanPreview } from '../../../../../workflows/engine/preview-plan.ts';
import type { ReadResult } from '../../../../../workflows/engine/retries.ts';
import type {
  BackupPreview,
  BackupPreviews,
  EtcdPreview,
  ReadinessFacts,
} from '../../../../../workflows/services/readiness/facts.ts';
import { backup, claim, standing } from '../../scenarios/cluster-backup/facts.ts';

export const now = Date.parse('2026-01-01T05:17:00Z');

export const answer = <Value>(value: Value): ReadResult<Value> => ({ kind: 'answer', answer: value });
export const silence: ReadResult<never> = { kind: 'silence', because: 'unavailable: no answer', next: 'Wait.' };

export function planWith(preconditions: Plan['preconditions'] = []): ReadResult<PlanPreview> {
  const recoveryPoint = { seconds: 60, basis: 'the backup' };
  const plan = { summary: 's', hash: 'h', recoveryTimeSeconds: 60, recoveryPoint, preconditions, warnings: [] };
  return answer({ kind: 'planned', plan });
}

export const refused: ReadResult<PlanPreview> = answer({
  ...{ kind: 'refused', code: 'backup-location-unusable' },
  ...{ message: 'default is Unavailable', next: 'Correct the location.' },
});

export const saved = (name: string, changes: Partial<SavedVolume> = {}): SavedVolume => ({
  ...{ namespace: 'production', claim: name, volume: 'pv', method: 'native-snapshot', handle: `snap-${name}` },
  ...{ succeeded: true, reason: null },
  ...changes,
});

export const nightly: ScheduleFacts = {
  ...{ name: 'nightly', cron: '17 2 * * *', paused: false, phase: 'Enabled', narrowedTo: null },
  ...{ namespaces: { included: [], excluded: [] }, lastCompletedAt: null, overdueSince: null },
};

/** Two critical namespaces of one backup, a claim in one of them, and an etcd: everything well. */
export const etcd: EtcdPreview = {
  plan: planWith(),
  snapshot: { key: 'etcd/prod/a.db', takenAt: '2026-01-01T04:00:00Z', tried: 'now' },
};

export const seenBackup: BackupPreview = {
  ...{ name: 'new', namespaces: ['production', 'staging'], plan: planWith(), empty: [], findings: [], errors: [] },
  volumes: answer([saved('data')]),
};

export const backups: BackupPreviews = {
  standing: { ...standing, claims: [claim('data')], schedules: [nightly], backups: [backup('new')] },
  backups: [seenBackup],
  snapshots: [],
  completedSnapshots: answer(['snap-data']),
};

export const facts: ReadinessFacts = {
  controlPlane: {
    ...{ kind: 'self-managed', region: 'us-east-1', bucket: 'etcd', hosts: ['a'], instances: {} },
    criticalNamespaces: [
      { name: 'staging', priority: 2 },
      { name: 'production', priority: 1 },
    ],
    snapshotIntervalSeconds: 6 * 3_600,
  },
  recoveryPointTargetSeconds: 24 * 3_600,
  etcd,
  backups: answer(backups),
  storage: [{ storage: 'ebs.csi.aws.com', claim: 'production/data', plan: planWith() }],
  proofs: [
    { kind: 'namespace', name: 'production', at: '2025-12-01T00:00:00Z' },
    { kind: 'namespace', name: 'staging', at: '2025-12-01T00:00:00Z' },
  ],
};
