import { describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../activities/aws/ec2/contract.ts';
import { describeMirroredPool } from '../../../../activities/backup-tools/activities.ts';
import type { ClaimCopy } from '../../../../activities/volume-staging/contract.ts';
import { summarizePlan } from '../../../../contracts/recovery/plan-summary.ts';
import { buildPlan } from '../../../../workflows/engine/build-plan.ts';
import { scenario } from '../../../../workflows/scenarios/volume-rebind/workflow.ts';
import {
  alive,
  ceph,
  cephSnapshots,
  claim,
  lost,
  now,
  proceeding,
  snapshot,
  vantage,
  verdict,
} from '../../workflows/scenarios/volume-rebind/rebind-facts.ts';

type Case = Parameters<typeof verdict>;

const later = '2026-01-01T00:30:00Z';
const from = { kind: 'files', namespace: 'production', location: 'default', snapshotId: 'k1', sizeBytes: 1e9 } as const;
const files: ClaimCopy = { name: 'nightly', takenAt: later, claimUid: claim.uid, from };
const huge = { ...files, from: { ...from, sizeBytes: 1e12 } };
const older = { ...files, takenAt: '2025-12-31T00:00:00Z' };
const kasten: ClaimCopy = {
  name: 'daily',
  takenAt: later,
  claimUid: null,
  from: { kind: 'kasten', content: 'c', digest: 'd', profile: null },
};
const archived: SnapshotCandidate = { ...snapshot, snapshotId: 'snap-2', startedAt: later, storageTier: 'archive' };

function having(candidates: readonly SnapshotCandidate[], copies: readonly ClaimCopy[] = [], spec: object = {}) {
  const definition = {
    ...claim.definition,
    spec: { ...(claim.definition.spec as object), storageClassName: 'gp3', ...spec },
  };
  return {
    ec2Snapshots: { vantage, candidates, missing: [] },
    tools: { copies, unusable: [], unread: [] },
    seen: { claim: { ...claim, definition } },
  };
}

const conditionOf = (word: string, ...given: Case) =>
  proceeding(...given).draft.preconditions.find(({ name }) => name.includes(word));

describe('the source', () => {
  it.each<[string, Case, string, RegExp]>([
    ['newer files before a snapshot', [having([snapshot], [files])], 'nightly', /one by one/],
    ['a newer point of K10 before a snapshot', [having([snapshot], [kasten])], 'daily', /only its definition/],
    ['a snapshot before older files', [having([snapshot], [older])], 'snap-1', /^$/],
    [
      'a snapshot before files that take hours',
      [having([snapshot], [huge])],
      'snap-1',
      /nightly .* is newer, but is not used: it takes about 2 h/,
    ],
    [
      'those files where the newest is preferred',
      [having([snapshot], [huge]), { prefer: 'newest' }],
      'nightly',
      /one by one/,
    ],
    [
      'the snapshot where the fastest is preferred',
      [having([snapshot], [files]), { prefer: 'fastest' }],
      'snap-1',
      /^$/,
    ],
    [
      'the newer of two backups, though it is larger',
      [having([], [huge, { ...older, name: 'old' }])],
      'nightly',
      /one by one/,
    ],
    [
      'a snapshot before files of another claim',
      [having([snapshot], [{ ...files, claimUid: 'x' }])],
      'snap-1',
      /nightly .* is newer.*earlier PVC/,
    ],
    [
      'those files where there is nothing else',
      [having([], [{ ...files, claimUid: 'x' }])],
      'nightly',
      /another cluster/,
    ],
    ['the named backup, though it is older', [having([snapshot], [older]), { backup: 'nightly' }], 'nightly', /^$/],
    ['the named snapshot, though it is older', [having([snapshot], [files]), { snapshotId: 'snap-1' }], 'snap-1', /^$/],
    [
      'a snapshot at hand before a newer one in the archive',
      [having([archived, snapshot])],
      'snap-1',
      /snap-2 .* is newer.*72 h/,
    ],
    [
      'a snapshot where newer files are broken',
      [{ tools: { copies: [], unread: [], unusable: [{ ...files, why: 'NotReady' }] } }],
      'snap-1',
      /nightly .* is newer.*NotReady/,
    ],
    ['the fastest if that was asked for', [having([archived, snapshot]), { prefer: 'fastest' }], 'snap-1', /^$/],
    [
      'a snapshot before a newer one that is pending',
      [having([{ ...archived, storageTier: 'standard', state: 'pending' }, snapshot])],
      'snap-1',
      /snap-2 .* is newer.*pending/,
    ],
    [
      'a snapshot before a newer one that failed',
      [having([{ ...archived, state: 'error' }, snapshot])],
      'snap-1',
      /^$/,
    ],
    [
      'a snapshot before newer files that cannot be restored to this PVC',
      [having([snapshot], [files], { storageClassName: '' })],
      'snap-1',
      /nightly .* is newer.*selects its PV/,
    ],
    [
      'a snapshot before newer files if the zone is given',
      [having([snapshot], [files]), { zone: 'us-east-1a' }],
      'snap-1',
      /nightly .* is newer.*`zone` excludes/,
    ],
    ['the archive where there is nothing else', [having([archived])], 'snap-2', /72 hours/],
  ])('is %s', (_what, given, name, asks) => {
    const { summary, approvalBecause = '' } = proceeding(...given).draft;
    expect([summary, approvalBecause]).toEqual([expect.stringContaining(name), expect.stringMatching(asks)]);
  });

  it.each<[string, Case, string]>([
    [
      'the volume is alive',
      [{ ...having([], [files]), ec2Volume: alive }, { backup: 'nightly' }],
      'option-needs-force',
    ],
    [
      'nothing proves the loss',
      [{ ...having([], [files]), ec2Volume: { ...lost, state: 'unknown' } }],
      'volume-state-unknown',
    ],
    ['the named backup has no copy', [having([snapshot]), { backup: 'nightly' }], 'no-backup'],
    ['two are named', [having([snapshot], [files]), { backup: 'nightly', snapshotId: 'snap-1' }], 'invalid-input'],
    [
      'a stranger shares the snapshot',
      [having([{ ...snapshot, ownerAccountId: '9' }]), { snapshotId: 'snap-1' }],
      'snapshot-foreign-account',
    ],
    [
      'the archived one is of another cluster',
      [having([{ ...archived, matches: ['created-for-claim'], clusters: ['north'] }])],
      'snapshot-foreign-cluster',
    ],
    [
      'the claim selects its volume',
      [having([], [files], { selector: { matchLabels: { disk: 'a' } } })],
      'driver-unsupported',
    ],
    ['the claim has no class', [having([], [files], { storageClassName: '' })], 'driver-unsupported'],
  ])('is none where %s', (_what, given, code) => {
    expect(verdict(...given)).toMatchObject({ code });
  });
});

describe('the plan', () => {
  it('says what each source loses and takes', () => {
    expect(conditionOf('newer data', having([archived, snapshot], [huge]))).toMatchObject({
      met: false,
      detail: expect.stringMatching(
        /chosen: snap-1 loses up to 1 h 0 min.* 30 s; snap-2 loses up to 30 min.* 3 days; .*nightly .* 2 h 39 min/,
      ),
    });
  });

  it('stays the same while it waits for its approval', () => {
    const [first, second] = [now, now + 600_000].map((at) => proceeding(having([snapshot], [files]), {}, at));
    expect({ ...second?.work, lineage: first?.work.lineage }).toEqual(first?.work);
    expect(second?.draft.warnings).toEqual(first?.draft.warnings);
  });

  it.each([
    [['us-east-1a'], {}, {}, 'at once, by Fast Snapshot Restore'],
    [['us-east-1b'], {}, {}, 'unknown, or in 35 s with initializationRateMiBps 300 (up to 10 GiB billed)'],
    [['us-east-1a'], { initializationRateMiBps: 200 }, { defaultMiBps: 100 }, 'within 52 s (up to 10 GiB billed)'],
    [[], {}, { defaultMiBps: 100 }, 'within 1 min 43 s'],
  ])('predicts full speed with Fast Snapshot Restore in %s, %o and %o', (fastZones, input, initialization, text) => {
    const { work, draft } = proceeding({ ...having([snapshot]), fastZones }, input);
    const plan = buildPlan('volume-rebind', work, draft, scenario.steps(work, {}, { settings: { initialization } }));
    expect(summarizePlan(plan).find(({ topic }) => topic === 'downtime').text).toContain(`Full disk speed: ${text}`);
  });

  it('is blocked by a missing right', () => {
    expect(conditionOf('scratch', { ...having([], [files]), missingRights: ['create pods'] })).toMatchObject({
      blocking: true,
      met: false,
    });
  });

  it.each([
    ['fast', true, /never promotes.*health WARNING, images: 2 replaying/],
    ['fast', false, /^undefined undefined$/],
    ['other', true, /^undefined undefined$/],
  ])('names the mirror of its own pool only: %s, enabled %s', (name, enabled, said) => {
    const status = { mirroringStatus: { summary: { health: 'WARNING', states: { replaying: 2 } } } };
    const mirrors = describeMirroredPool({
      metadata: { namespace: 'rook', name },
      spec: { mirroring: { enabled } },
      status,
    });
    const spec = { csi: { driver: 'rook.rbd.csi.ceph.com', volumeAttributes: { clusterID: 'rook', pool: 'fast' } } };
    const volume = { ...ceph, definition: { ...ceph.definition, spec } };
    const given: Case = [
      { ...having([]), mirrors, clusterSnapshots: cephSnapshots, seen: { volume } },
      { force: true },
    ];
    expect(`${proceeding(...given).draft.approvalBecause} ${conditionOf('mirroring', ...given)?.detail}`).toMatch(said);
  });
});
