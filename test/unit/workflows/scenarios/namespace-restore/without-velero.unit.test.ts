/** What comes back while no Velero answers: everything that this recovery can restore by itself, or nothing. */
import { expect, it } from 'vitest';
import type { SnapshotSearchResult } from '../../../../../activities/aws/ec2/contract.ts';
import type { EngineSplit, RestoreSurvey, SnapshotVolume } from '../../../../../activities/restore/core/contract.ts';
import { decide } from '../../../../../workflows/scenarios/namespace-restore/decide.ts';
import { nightlyBackup } from '../../../../worlds/restores/nightly-backup.ts';
import { surveyOf } from '../../../../worlds/restores/restore-survey.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const input = {
  cluster: 'prod',
  backup: 'latest',
  dryRun: false,
  approval: 'automatic',
  namespaces: ['production'],
} as const;
const direct: EngineSplit = { direct: 3, velero: 0, whole: null, kinds: [], owned: 0 };
const volume: SnapshotVolume = {
  ...{ snapshotId: 'snap-1', type: 'gp3', iops: null, fromZone: 'us-east-1a', zone: 'us-east-1a' },
  volume: { metadata: { name: 'pv-1' }, spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-old' } } },
  claim: { metadata: { namespace: 'production', name: 'data' }, spec: { volumeName: 'pv-1' } },
  namespace: { name: 'production', labels: {}, annotations: {} },
};
const snapshot = (state: 'completed' | 'pending') =>
  ({ candidates: [{ snapshotId: 'snap-1', state, sizeGiB: 4, encrypted: true }] }) as unknown as SnapshotSearchResult;

function verdict(more: Partial<RestoreSurvey>, snapshots: readonly SnapshotSearchResult[] = []) {
  const facts = {
    velero: { veleroNamespace: 'velero', criticalNamespaces: [] },
    health: { kind: 'ill', code: 'velero-down', message: 'the Velero of prod did not answer' },
    found: { backup: nightlyBackup, others: [] },
    survey: surveyOf({ create: 3 }, more),
    snapshots,
  } as const;
  return decide({ input, settings: runSettings }, facts, Date.parse('2026-01-02T00:00:00Z'));
}

it('is everything where nothing needs Velero, with the volumes from their snapshots', () => {
  const found = verdict({ engines: direct, volumes: [volume], volumeCount: 1 }, [snapshot('completed')]);
  expect(found).toMatchObject({
    kind: 'proceed',
    work: { waves: [], direct: { later: [], volumes: [{ pvName: 'pv-1', snapshotId: 'snap-1', zone: 'us-east-1a' }] } },
  });
  if (found.kind !== 'proceed') return;
  expect(found.draft.preconditions.every(({ met }) => met)).toBe(true);
});

it('waits for a snapshot that EC2 has not completed', () => {
  const found = verdict({ engines: direct, volumes: [volume], volumeCount: 1 }, [snapshot('pending')]);
  if (found.kind !== 'proceed') throw new Error('it is refused');
  expect(found.draft.preconditions).toContainEqual(
    expect.objectContaining({ blocking: true, met: false, detail: expect.stringContaining('snap-1 of pv-1') }),
  );
});

it('is nothing where one kind needs Velero, and that kind is named', () => {
  const kinds = [{ resource: 'widgets.example.org', why: 'the worker may not create widgets', first: false }];
  expect(verdict({ engines: { ...direct, velero: 1, kinds } })).toMatchObject({
    kind: 'refuse',
    code: 'velero-down',
    message: expect.stringContaining('widgets.example.org: the worker may not create widgets'),
  });
});
