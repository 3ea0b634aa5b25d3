import { describe, expect, it } from 'vitest';
import { parseReadinessProofs } from '../../../../../workflows/services/readiness/assess.ts';
import type { Readiness } from '../../../../../workflows/services/readiness/contract.ts';
import { evaluateReadiness } from '../../../../../workflows/services/readiness/evaluate.ts';
import type {
  BackupPreview,
  BackupPreviews,
  ClaimSnapshot,
  ReadinessFacts,
} from '../../../../../workflows/services/readiness/facts.ts';
import { backup, claim } from '../../scenarios/cluster-backup/facts.ts';
import { answer, backups, etcd, facts, nightly, now, planWith, refused, saved, seenBackup, silence } from './facts.ts';

const withBackups = (changes: Partial<BackupPreviews>): Partial<ReadinessFacts> => ({
  backups: answer({ ...backups, ...changes }),
});
const withBackup = (changes: Partial<BackupPreview>) => withBackups({ backups: [{ ...seenBackup, ...changes }] });
const withStanding = (changes: Partial<BackupPreviews['standing']>) =>
  withBackups({ standing: { ...backups.standing, ...changes } });
const unmet = planWith([{ name: 'Secrets can be read', blocking: false, met: false, detail: 'a lacks key 1' }]);

it('a cluster where everything is well is ready, with all points and no reason', () => {
  const found = evaluateReadiness('prod', facts, now);
  expect(found).toMatchObject({ readiness: 'ready', score: 100, reasons: [], excluded: [], targetsOmitted: 0 });
  expect(found.parts.map(({ kind, ready, count }) => [kind, ready, count])).toEqual([
    ['etcd', 1, 1],
    ['namespace', 2, 2],
    ['claim', 1, 1],
  ]);
  expect(
    found.targets.map(({ kind, name, source, ageSeconds, provedAt }) => [kind, name, source, ageSeconds, provedAt]),
  )
    // The first in priority first; a claim has the age and the proof of its namespace.
    .toEqual([
      ['etcd', '', 'etcd/prod/a.db', 4_620, '2026-01-01T05:17:00.000Z'],
      ['namespace', 'production', 'new', 10_800, '2025-12-01T00:00:00Z'],
      ['namespace', 'staging', 'new', 10_800, '2025-12-01T00:00:00Z'],
      ['claim', 'production/data', 'new', 10_800, '2025-12-01T00:00:00Z'],
    ]);
});

it('an error in one namespace of a backup lowers no other namespace', () => {
  const found = evaluateReadiness('prod', { ...facts, ...withBackup({ errors: ['staging: a hook failed'] }) }, now);
  expect(found.targets.filter(({ readiness }) => readiness !== 'ready').map(({ name }) => name)).toEqual(['staging']);
});

describe('each gap lowers the score and is named', () => {
  const day = 24 * 3_600 * 1_000;
  it.each<[string, Partial<ReadinessFacts>, Readiness, string, RegExp]>([
    ['an agent is away', { etcd: { plan: refused, snapshot: null } }, 'not-ready', 'etcd', /would be refused/],
    [
      'etcd could not be asked',
      { etcd: { plan: silence, snapshot: null } },
      'not-ready',
      'etcd',
      /could not be checked/,
    ],
    ['a key is missing', { etcd: { ...etcd, plan: unmet } }, 'partly', 'etcd', /Secrets can be read: a lacks key 1/],
    [
      'a snapshot was never restored on trial',
      { etcd: { ...etcd, snapshot: { key: 'a', takenAt: '2026-01-01T04:00:00Z', tried: 'never' } } },
      ...(['partly', 'etcd', /no successful restore/] as const),
    ],
    [
      'a snapshot is late by its schedule',
      { etcd: { ...etcd, snapshot: { key: 'a', takenAt: '2025-12-31T20:00:00Z', tried: 'now' } } },
      ...(['partly', 'etcd', /9 h 17 min old, but one is scheduled at least every 6 h/] as const),
    ],
    [
      'no schedule makes snapshots',
      { controlPlane: { ...facts.controlPlane, snapshotIntervalSeconds: null } },
      ...(['partly', 'etcd', /no schedule/] as const),
    ],
    ['the backups could not be read', { backups: silence }, 'not-ready', 'namespace production', /could not be read/],
    ['a location is away', withBackup({ plan: refused }), 'not-ready', 'namespace staging', /default is Unavailable/],
    [
      'a backup holds nothing of it',
      withBackup({ empty: ['staging'] }),
      'not-ready',
      'namespace staging',
      /none of its objects/,
    ],
    ['a backup is damaged', withBackup({ errors: ['a.json is damaged'] }), 'partly', 'namespace staging', /a.json/],
    ['there is no backup', withStanding({ backups: [] }), 'not-ready', 'namespace production', /no completed backup/],
    [
      'a backup only says that it is there',
      withStanding({ backups: [backup('new', { phase: 'Failed' })] }),
      ...(['not-ready', 'namespace production', /no completed backup/] as const),
    ],
    [
      'the cluster no longer serves an API version of a backup',
      withBackup({ unserved: ['Widget production/a (example.com/v1alpha1)'] }),
      ...(['partly', 'namespace production', /no longer serves .*v1alpha1/] as const),
    ],
    ['backups were not looked into', withBackups({ backups: [] }), 'not-ready', 'namespace staging', /too many/],
    [
      'a backup is late by its schedule',
      withStanding({ schedules: [{ ...nightly, overdueSince: '2026-01-01T02:17:00.000Z' }] }),
      ...(['partly', 'namespace production', /has been due since 2026-01-01 02:17/] as const),
    ],
    ['no schedule takes it', withStanding({ schedules: [] }), 'partly', 'namespace staging', /no schedule/],
    ['copies are older than the target', { recoveryPointTargetSeconds: 60 }, 'partly', 'etcd', /RPO target is 1 min/],
    ['a drill is overdue', { proofs: [] }, 'partly', 'namespace production', /no successful restore/],
    [
      'the last proof is too old',
      { proofs: (facts.proofs ?? []).map((one) => ({ ...one, at: new Date(now - 101 * day).toISOString() })) },
      ...(['partly', 'namespace staging', /101 days ago/] as const),
    ],
    ['nobody asked for proofs', { proofs: null }, 'not-ready', 'namespace staging', /not looked up/],
    ['a claim has no snapshot', withBackup({ volumes: answer([]) }), 'not-ready', 'PVC production/data', /not contain/],
    [
      'a snapshot failed',
      withBackup({ volumes: answer([saved('data', { succeeded: false, reason: 'quota' })]) }),
      ...(['not-ready', 'PVC production/data', /quota/] as const),
    ],
    [
      'EC2 does not have a snapshot',
      withBackups({ completedSnapshots: answer([]) }),
      ...(['not-ready', 'PVC production/data', /incomplete in EC2/] as const),
    ],
    [
      'EC2 did not answer',
      withBackups({ completedSnapshots: silence }),
      ...(['not-ready', 'PVC production/data', /not be looked up in EC2/] as const),
    ],
    [
      'the account of volumes could not be read',
      withBackup({ volumes: silence }),
      ...(['not-ready', 'PVC production/data', /could not be read/] as const),
    ],
    [
      'a key of a volume is away',
      { storage: [{ storage: 'ebs.csi.aws.com', claim: 'production/data', plan: refused }] },
      ...(['not-ready', 'PVC production/data', /would be refused/] as const),
    ],
    [
      'a storage class is gone',
      withBackup({
        findings: [{ claim: 'x/data', from: 'production/data', code: 'no-storage-class', detail: 'no class gp3' }],
      }),
      ...(['partly', 'PVC production/data', /no class gp3/] as const),
    ],
    [
      'a claim is Lost',
      withStanding({ claims: [claim('lost', { phase: 'Lost', volume: null })] }),
      'not-ready',
      'PVC production/lost',
      /not contain/,
    ],
    [
      'nothing is called critical',
      { controlPlane: { ...facts.controlPlane, criticalNamespaces: [] } },
      ...(['not-ready', 'namespace *', /no critical namespaces/] as const),
    ],
  ])('%s', (_gap, changes, readiness, target, why) => {
    const found = evaluateReadiness('prod', { ...facts, ...changes }, now);
    expect(found.score).toBeLessThan(100);
    expect(found.readiness).toBe(readiness);
    const reason = found.reasons.find(({ targets, detail }) => targets.includes(target) && why.test(detail));
    expect(reason, JSON.stringify(found.reasons)).toMatchObject({ readiness });
    expect(reason?.next).not.toBe('');
  });
});

it('on EKS etcd is not judged, and takes no points away', () => {
  const found = evaluateReadiness('prod', { ...facts, etcd: null }, now);
  expect(found).toMatchObject({ readiness: 'ready', score: 100 });
  expect(found.excluded).toEqual(['etcd: AWS manages the EKS control plane']);
});

describe('a claim that the backup lacks and another tool has', () => {
  const young = { claim: 'production/data', name: 'snap-of-policy', takenAt: '2026-01-01T04:00:00Z', inRegion: true };

  it.each<[string, ClaimSnapshot, string, RegExp]>([
    ['can be recovered, though not with its namespace', young, 'partly', /snap-of-policy from .* has its data$/],
    ['cannot where that is too old', { ...young, takenAt: '2025-12-30T04:00:00Z' }, 'no', /older than the RPO target$/],
    [
      'cannot where nobody says how old that is',
      { ...young, takenAt: null },
      'no',
      /an unknown time .* than the RPO target$/,
    ],
    ['cannot where that lies in another region', { ...young, inRegion: false }, 'no', /snap-of-.* in another region$/],
  ])('%s', (_what, snapshot, recoverable, why) => {
    const lacking = { ...seenBackup, volumes: answer([]) };
    const seen = answer({ ...backups, snapshots: [snapshot], backups: [lacking] });
    const found = evaluateReadiness('prod', { ...facts, backups: seen }, now);
    expect(found.targets).toContainEqual(expect.objectContaining({ name: 'production/data', recoverable }));
    expect(found.reasons.map(({ detail }) => detail)).toContainEqual(expect.stringMatching(why));
  });
});

it('a claim that still waits for its first volume has nothing to lose', () => {
  const found = evaluateReadiness(
    'prod',
    { ...facts, ...withStanding({ claims: [claim('new', { phase: 'Pending', volume: null })] }) },
    now,
  );
  expect(found).toMatchObject({ score: 100, excluded: ['PVCs: the critical namespaces have none'] });
});

it('what anybody may send as a proof is one only when it can be', () => {
  const good = { kind: 'claim', name: 'shop/data', at: '2025-12-01T00:00:00Z' };
  const others = [
    null,
    'x',
    {},
    { ...good, kind: 'etcd' },
    { ...good, at: 'x' },
    { ...good, at: '2099-01-01T00:00:00Z' },
  ];
  expect(parseReadinessProofs([...others, good], now)).toEqual([good]);
  expect(parseReadinessProofs(undefined, now)).toBeNull();
});
