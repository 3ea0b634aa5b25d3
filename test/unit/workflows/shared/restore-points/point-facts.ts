import type { SurveyedSnapshot } from '../../../../../activities/aws/ec2/contract.ts';
import type { CsiSnapshotSummary } from '../../../../../activities/kubernetes/csi-snapshots/contract.ts';
import type { StorageLocationSummary } from '../../../../../activities/velero/api/contract.ts';
import type { BackupsInput, ClusterBackups } from '../../../../../workflows/shared/restore-points/contract.ts';
import type { PointFacts } from '../../../../../workflows/shared/restore-points/found-point.ts';
import { summarizeRestorePoints } from '../../../../../workflows/shared/restore-points/summarize.ts';
import { backup, claim, csi, health, standing } from '../../scenarios/cluster-backup/facts.ts';
import { answer, saved as savedClaim } from '../../services/readiness/facts.ts';

export const now = Date.parse('2026-01-01T05:17:00Z');
const vantage = { accountId: '111122223333', region: 'us-east-1' };
export const onCeph = { name: 'pv', backedBy: { kind: 'csi', driver: 'rbd.csi.ceph.com', handle: 'rbd-1' } } as const;
export const onEbs = { ...csi('ebs.csi.aws.com'), backedBy: { ...csi('ebs.csi.aws.com').backedBy, handle: 'vol-0a' } };
export const region = { ...(health.locations[0] as StorageLocationSummary), region: 'us-east-1' };

export function snapshot(snapshotId: string, change: Partial<SurveyedSnapshot> = {}): SurveyedSnapshot {
  return {
    ...{ snapshotId, state: 'completed', progressPercent: 100, ownerAccountId: vantage.accountId, sizeGiB: 10 },
    ...{ startedAt: '2026-01-01T04:00:00Z', volumeId: 'vol-0a', storageTier: 'standard', maker: 'csi-driver' },
    isCopy: false,
    ...{ claim: null, clusters: [], ...change },
  };
}

export function held(name: string, change: Partial<CsiSnapshotSummary> = {}): CsiSnapshotSummary {
  return {
    ...{ name, claim: null, driver: 'rbd.csi.ceph.com', handle: `h-${name}`, volumeHandle: 'rbd-1', readyToUse: true },
    ...{ createdAt: '2026-01-01T03:00:00Z', restoreSizeBytes: 1, error: null, ...change },
  };
}

export const survey = (snapshots: readonly SurveyedSnapshot[], missing: readonly string[] = []) =>
  answer({ vantage, snapshots, omitted: 0, missing, restored: [{ snapshotId: 'snap-1', recoveryId: 'r-1' }] });
export const savedVolume = (change: Parameters<typeof savedClaim>[1]) => savedClaim('data', change);
export const objects = (...snapshots: CsiSnapshotSummary[]) => answer({ snapshots, omitted: 0, skipped: [] });

export const files = answer({
  copies: [
    {
      ...{ namespace: 'production', claim: 'data', backup: 'nightly', phase: 'Completed', message: null, handle: 'k' },
      ...{ storageLocation: 'default', startedAt: '2026-01-01T02:17:00Z', sizeBytes: 1 },
    },
  ],
  omitted: 0,
});

export const facts: PointFacts = {
  ...{ cluster: 'prod', otherClusters: ['staging'], region: 'us-east-1', locations: answer([region]), saved: {} },
  standing: { ...standing, claims: [claim('data', { volume: onEbs })], backups: [backup('nightly')] },
  ...{ files: answer({ copies: [], omitted: 0 }), held: objects(), ebs: survey([snapshot('snap-1')]) },
  kasten: answer({ points: [], omitted: 0, skipped: [] }),
  ...{ copies: [], tools: answer({ tools: [], unread: [] }) },
};

export function judged(change: Partial<PointFacts> = {}, scope: Partial<BackupsInput> = {}): ClusterBackups {
  const asked = { cluster: 'prod', namespace: null, claim: null, ...scope };
  const proofs = [
    { recoveryId: 'r-1', backup: null, namespaces: [], at: '2026-01-01T04:30:00Z' },
    { recoveryId: 'r-2', backup: 'nightly', namespaces: ['production'], at: '2026-01-01T05:00:00Z' },
    // Of an earlier backup of the same name.
    { recoveryId: 'r-3', backup: 'nightly', namespaces: ['staging'], at: '2025-12-02T00:00:00Z' },
  ];
  return summarizeRestorePoints(asked, { facts: { ...facts, ...change }, health: answer(health), proofs }, now);
}

export const named = ({ points }: ClusterBackups) => points.map(({ name }) => name);
