import { describe, expect, it } from 'vitest';
import { decideWithOperator } from '../../../../../workflows/scenarios/volume-rebind/operator/decide.ts';
import { alive, claim, cluster, none, now, proceeding, snapshot, usual, verdict } from './rebind-facts.ts';

const operator = {
  apiVersion: 'postgresql.cnpg.io/v1',
  plural: 'clusters',
  pause: { field: ['spec', 'paused'], value: true },
};
const archive = {
  ...{ namespace: 'production', name: 'db', path: 's3://archive/db', brokenSince: null, problem: null },
  ...{ recoverableFrom: '2026-01-01T00:10:00.000Z', lastBaseBackupAt: '2026-01-01T00:10:00.000Z' },
};
const states = {
  up: {},
  down: { problem: 'PostgreSQL does not answer', state: null },
  lost: { problem: 'lost', state: null, loss: 'EBS volume vol-01 does not exist' },
  stranded: { problem: 'it has no pod', state: null, lostZone: 'us-east-1a' },
};

/** `members` are the states of db-1, which is the primary, db-2 and so on. Each has a snapshot of 00:00, unless `snapshots` has its time. */
function decide(members, input = {}, { snapshots = {}, reconcilers = [], ...postgresql } = {}) {
  const listed = members.map((key, index) => {
    const [name, { loss = null, ...rest }] = [`db-${index + 1}`, states[key]];
    const pvcs = [{ name, uid: name, createdAt: '2025-12-01T00:00:00Z', pv: { name: `pv-${name}`, uid: name }, loss }];
    return { name, pvcs, lostZone: null, problem: null, state: { replayedAt: '2026-01-01T00:59:00Z' }, ...rest };
  });
  const database = {
    ref: { kind: 'Cluster', namespace: 'production', name: 'db', uid: 'db', operator },
    ...{ members: listed, instances: members.length, reconcilers },
    postgresql: { primary: 'db-1', isSynchronous: true, archive, freeName: 'db-r1', ...postgresql },
  };
  const restores = listed.map(({ name }) => {
    const { [name]: startedAt = snapshot.startedAt } = snapshots;
    return {
      claim: name,
      facts: { ...usual, ec2Snapshots: { ...none, candidates: startedAt ? [{ ...snapshot, startedAt }] : [] } },
    };
  });
  const targets = { recoveryTimeSeconds: null, recoveryPointSeconds: null };
  const request = {
    input: { cluster: 'prod', namespace: 'production', pvc: 'db-1', approval: 'automatic', ...input },
    settings: { region: 'us-east-1', artefactBucket: 'artefacts', targets, contacts: [] },
  };
  return decideWithOperator(
    request,
    { ...usual, cluster: { ...cluster, operator: { name: 'CloudNativePG' } }, database, restores },
    now,
  );
}

const allLost = ['lost', 'lost', 'lost'];

describe('peers', () => {
  it('rank above a snapshot, and lose nothing with synchronous replication', () => {
    const { work, draft } = decide(['lost', 'up', 'up']);
    expect(work).toMatchObject({ route: 'peers', members: ['db-1'], retained: [] });
    expect([draft.recoveryPoint.seconds, draft.approvalBecause]).toEqual([0, undefined]);
  });

  it('may lack the last commits of an asynchronous primary', () => {
    expect(decide(['lost', 'up', 'up'], {}, { isSynchronous: false }).draft.recoveryPoint.seconds).toBe(60);
  });

  it('need approval if the standby with the last commit may be down', () => {
    expect(decide(['lost', 'up', 'down']).draft.approvalBecause).toContain('may lack commits');
  });

  it('rebuild a member whose zone is lost, and its PV is kept', () => {
    expect(decide(['up', 'stranded', 'up'], { pvc: 'db-2' }).work).toMatchObject({
      members: ['db-2'],
      retained: [{ name: 'pv-db-2' }],
    });
  });

  it('are not given up for a snapshot while they are down', () => {
    expect(decide(['lost', 'down', 'down'])).toMatchObject({ kind: 'refuse', code: 'peers-unavailable' });
  });

  it('are not rolled back by a named snapshot without force', () => {
    expect(decide(['lost', 'up', 'up'], { snapshotId: 'snap-1' })).toMatchObject({ code: 'option-needs-force' });
  });
});

describe('with all volumes lost', () => {
  it('the newest snapshot of any member replays the archive, after an approval', () => {
    const { work, draft } = decide(allLost, {}, { snapshots: { 'db-3': '2026-01-01T00:30:00Z' } });
    expect(work.onlyMember).toMatchObject({
      member: 'db-3',
      archive: 'replay',
      removed: [{ name: 'db-1' }, { name: 'db-2' }],
    });
    expect(draft.approvalBecause).toContain('all members');
  });

  it('and no snapshot, a new Cluster replays the archive', () => {
    const snapshots = { 'db-1': null, 'db-2': null, 'db-3': null };
    expect(decide(allLost, {}, { snapshots }).work).toMatchObject({
      route: 'archive',
      targetTime: null,
      isOriginalLost: true,
    });
  });
});

describe('asOf', () => {
  const [early, late] = ['2026-01-01T00:05:00.000Z', '2026-01-01T00:40:00.000Z'];
  const healthy = ['up', 'up', 'up'];

  it('within the window recovers that second into a new Cluster', () => {
    expect(decide(healthy, { asOf: late }).work).toMatchObject({ route: 'archive', name: 'db-r1', targetTime: late });
  });

  it('after archiving broke needs approval', () => {
    const broken = { ...archive, brokenSince: '2026-01-01T00:20:00.000Z', problem: 'archiving fails' };
    const { work, draft } = decide(healthy, { asOf: late }, { archive: broken });
    expect([work.targetTime, draft.approvalBecause]).toEqual([null, expect.stringContaining('ends before asOf')]);
  });

  it('before the window takes a snapshot and a new archive path, which GitOps must not revert', () => {
    expect(decide(healthy, { asOf: early }).work.onlyMember).toMatchObject({ member: 'db-1', archive: 'replace' });
    const reconcilers = [{ kind: 'Kustomization', namespace: 'flux-system', name: 'apps' }];
    expect(decide(healthy, { asOf: early }, { reconcilers })).toMatchObject({ code: 'precondition-unmet' });
  });
});

describe('under an operator that is not automated', () => {
  const seen = { operator: { name: 'Strimzi', procedure: 'The procedure.' }, selfReplicating: 'managed by Strimzi' };

  it('a quorum member gets a snapshot only after an approval', () => {
    expect(proceeding({ seen }).draft.approvalBecause).toContain('older data than its peers');
  });

  it("a refusal starts its advice with the vendor's procedure", () => {
    expect(verdict({ seen, ec2Snapshots: none }).next).toMatch(/^The procedure\. Otherwise: /);
  });
});

it.each([
  ['intact if a peer is older than its snapshot', '2025-12-01T00:00:00Z', 'volume-not-lost'],
  ['suspect if all members are new', '2026-01-01T00:30:00Z', 'claim-perhaps-emptied'],
])('the rebuilt member of another operator is %s', (_title, peerCreatedAt, code) => {
  const createdAt = '2026-01-01T00:30:00Z';
  const shared = { name: 'backups', createdAt: '2025-01-01T00:00:00Z', loss: null };
  const member = (name, time) => ({ name, lostZone: null, pvcs: [shared, { name, createdAt: time, loss: null }] });
  const facts = {
    ...{ ...usual, ec2Volume: alive, cluster: { ...cluster, claim: { ...claim, createdAt } } },
    ec2Snapshots: { ...none, candidates: [{ ...snapshot, volumeId: 'vol-00' }] },
    database: { members: [member('db-1', createdAt), member('db-2', peerCreatedAt)] },
  };
  const request = { input: { cluster: 'prod', namespace: 'production', pvc: 'db-1' }, settings: { targets: {} } };
  expect(decideWithOperator(request, facts, now)).toMatchObject({ code });
});
