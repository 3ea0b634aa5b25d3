import { describe, expect, it } from 'vitest';
import { keysToPrune } from '../../../../../activities/etcd/cluster/activities.ts';
import {
  recordKey,
  snapshotObjectKey,
  storedSnapshots,
} from '../../../../../activities/etcd/cluster/snapshot-record.ts';
import { controlPlane, etcdOf, hostOf, record } from '../etcd-restore/members-world.ts';
import { silent } from '../etcd-restore/restore-world.ts';
import { now, backupVerdict as verdict } from './backup-world.ts';

describe('the member to be saved', () => {
  it('is a healthy one that does not lead', () => {
    expect(verdict()).toMatchObject({ kind: 'proceed', work: { host: 'host-two' } });
  });

  it('is not one whose data differs from the majority', () => {
    expect(verdict({ etcd: etcdOf([], { two: 8 }) })).toMatchObject({ kind: 'proceed', work: { host: 'host-three' } });
  });

  it('is the leader where there is no other', () => {
    const [member] = etcdOf().members;
    const [status] = etcdOf().statuses;
    if (member === undefined || status === undefined) throw new Error('there is no member');
    const etcd = { ...etcdOf(), members: [member], statuses: [status], hashes: etcdOf().hashes.slice(0, 1) };
    const alone = verdict({ etcd, hosts: silent().slice(0, 1) });
    expect(alone).toMatchObject({ work: { host: 'host-one' }, reason: expect.stringContaining('is the leader') });
    expect(verdict()).toMatchObject({ reason: expect.stringContaining('follower') });
  });

  it('is told with who could not be asked, and with an alarm that keeps etcd from writing', () => {
    const alarms = [{ memberId: etcdOf().members[0]?.id ?? '', alarm: 'NOSPACE' }];
    const found = verdict({ hosts: silent('three'), etcd: { ...etcdOf(), alarms } });
    const warnings = found.kind === 'proceed' ? found.draft.warnings : [];
    expect(warnings).toEqual([expect.stringMatching(/agent on host-three/), expect.stringContaining('NOSPACE of one')]);
    expect(verdict()).toMatchObject({ draft: { warnings: [] } });
  });

  it('is none when the quorum is lost', () => {
    expect(verdict({ etcd: etcdOf(['one', 'two']) })).toMatchObject({ kind: 'refuse', code: 'no-healthy-member' });
  });
});

describe('a snapshot', () => {
  const stored = (change: Partial<typeof record>) => ({
    snapshots: { records: [{ ...record, ...change }], unusable: [] },
  });

  it('is refused where it would be behind the newest of the same cluster, unless forced', () => {
    expect(verdict(stored({ revision: 101 }))).toMatchObject({ kind: 'refuse', code: 'snapshot-would-be-worse' });
    expect(verdict(stored({ revision: 101 }), { force: true }).kind).toBe('proceed');
    expect(verdict({}, { force: true })).toMatchObject({ reason: expect.stringContaining('`force` has no effect') });
  });

  it.each([
    ['as far as the newest', { revision: 100 }, 80],
    ['further', { revision: 99 }, 80],
    ['of a cluster that was made since, whatever its revision', { revision: 5_000, clusterId: 'other' }, null],
  ])('is taken %s', (_what, change, formerKeys) => {
    expect(verdict(stored(change))).toMatchObject({
      kind: 'proceed',
      work: { formerKeys },
      draft: { recoveryPoint: { seconds: 86_400 } },
    });
  });

  it('is kept with 30 others, for 30 days, locked for 7', () => {
    expect(verdict()).toMatchObject({ work: { lockDays: 7, keepCount: 30, keepDays: 30, formerKeys: null } });
  });
});

describe('no backup', () => {
  const split = etcdOf();
  const statuses = split.statuses.map((status, index) =>
    index === 0 ? { ...status, clusterId: '7', leaderId: status.memberId } : status,
  );
  const bad = { file: 'peer.crt', expiresAt: '2025-12-31T00:00:00.000Z', daysLeft: -1, problem: 'ran out' };
  const hosts = [{ host: 'host-one', facts: hostOf('one', { certificates: [bad] }) }, ...silent().slice(1)];

  it.each([
    ['etcd-out-of-reach', 'of EKS', { controlPlane: { ...controlPlane, kind: 'eks' as const } }],
    ['precondition-unmet', 'without a bucket', { controlPlane: { ...controlPlane, bucket: null } }],
    ['no-healthy-member', 'of two clusters', { etcd: { ...split, statuses } }],
    ['no-healthy-member', 'where no agent answers', { hosts: silent('one', 'two', 'three'), etcd: null }],
    [
      'certificates-invalid',
      'where certificates keep everybody away',
      { hosts, etcd: etcdOf(['one', 'two', 'three']) },
    ],
  ])('as %s %s', (code, _what, change) => {
    expect(verdict(change)).toMatchObject({ kind: 'refuse', code });
  });

  it('says what to do next by whom there is to ask', () => {
    const nobody = verdict({ hosts: silent('one', 'two', 'three'), etcd: null });
    expect(nobody).toMatchObject({ next: expect.stringContaining('Start the agent') });
    expect(verdict({ etcd: { ...split, statuses } })).toMatchObject({
      next: expect.stringContaining('rekindle recover etcd'),
    });
    const bucketless = verdict({ controlPlane: { ...controlPlane, bucket: null } });
    expect(bucketless).toMatchObject({ next: expect.stringContaining('`buckets.etcd`') });
  });

  it('is kept from a healthy member by one bad certificate', () => {
    expect(verdict({ hosts })).toMatchObject({
      draft: { warnings: ['The certificate peer.crt on host-one ran out.'] },
    });
  });
});

describe('retention', () => {
  const key = (days: number) =>
    snapshotObjectKey('prod', new Date(now - days * 86_400_000).toISOString(), `r${days}-aaaaaaa`);
  const stored = (...days: number[]) => storedSnapshots(days.flatMap((day) => [key(day), recordKey(key(day))]));

  it('removes what is both too old and not among the newest', () => {
    expect(keysToPrune(stored(60, 1, 40, 50), 2, 30, now)).toEqual([key(50), key(60)]);
    expect(keysToPrune(stored(1, 2, 3), 1, 30, now)).toEqual([]);
  });

  it('sees every snapshot, however many there are', () => {
    const days = Array.from({ length: 200 }, (_unused, index) => index + 1);
    expect(keysToPrune(stored(...days), 30, 30, now)).toHaveLength(170);
  });

  it('never removes the newest, however old', () => {
    expect(keysToPrune(stored(400), 1, 30, now)).toEqual([]);
  });

  it('removes what was never finished once its record cannot come any more, and nothing that is named otherwise', () => {
    const keys = [key(0), key(2), key(40), 'etcd/prod/snapshots/by-hand.db', key(400), recordKey(key(400))];
    expect(keysToPrune(storedSnapshots(keys), 1, 0, now)).toEqual([key(2), key(40)]);
    expect(keysToPrune(storedSnapshots(keys), 1, 30, now)).toEqual([key(40)]);
  });
});
