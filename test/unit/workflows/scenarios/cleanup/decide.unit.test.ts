import { expect, it } from 'vitest';
import { listLeftovers } from '../../../../../activities/leftovers/inspect.ts';
import { overlaps } from '../../../../../contracts/lease/contract.ts';
import { decide } from '../../../../../workflows/scenarios/cleanup/decide.ts';
import { scenario } from '../../../../../workflows/scenarios/cleanup/workflow.ts';
import { runSettings } from '../../../../worlds/run-settings.ts';

const day = (number) => new Date(Date.UTC(2026, 0, number)).toISOString();
const record = {
  namespace: 'shop',
  pvc: 'data',
  volumeId: 'vol-new',
  oldVolumeId: 'vol-old',
  snapshotIds: ['snap-own'],
  endedAt: day(5),
  isVerified: true,
};
const undone = { ...record, volumeId: 'vol-old', oldVolumeId: 'vol-new', snapshotIds: [], endedAt: day(7) };
const createPv = (volumeHandle, phase, labels = {}) => ({
  metadata: {
    name: `pv-${volumeHandle}`,
    labels,
    creationTimestamp: day(1),
    annotations: { 'rekindle.io/former-reclaim-policy': 'Delete' },
  },
  spec: {
    persistentVolumeReclaimPolicy: 'Retain',
    claimRef: { namespace: 'shop', name: 'data', uid: 'u' },
    csi: { driver: 'ebs.csi.aws.com', volumeHandle },
  },
  status: { phase },
});
const [current, released] = [createPv('vol-new', 'Bound'), createPv('vol-old', 'Released')];

function plan({
  records = [record],
  pvs = [current, released],
  attachments = [],
  tags = {},
  point = {},
  mayDelete = true,
  dryRun = false,
} = {}) {
  const volumes = new Map([['vol-old', { volumeId: 'vol-old', shape: { sizeGiB: 20 }, attachments, tags }]]);
  const snapshots = [
    ['snap-backup', 2],
    ['snap-own', 4],
  ].map(([snapshotId, at]) => ({
    snapshotId,
    volumeId: 'vol-old',
    state: 'completed',
    sizeGiB: 20,
    startedAt: day(at),
  }));
  const points = [{ claim: 'shop/data', usable: true, certain: true, ofVolume: true, takenAt: day(19), ...point }];
  const facts = {
    leftovers: listLeftovers(records, { pvs, volumes, snapshots }, ['prod']),
    unread: [],
    mayDelete,
    points,
  };
  return decide({ input: { cluster: 'prod', dryRun }, settings: runSettings }, facts, Date.parse(day(20)));
}

it.each([
  ['everything is old and backed up', {}, ['policy', 'snapshot', 'volume']],
  ['no report records anything', { records: [] }, []],
  ['the backup is older than the recovery', { point: { takenAt: day(4) } }, []],
  ['the backup is of the old volume', { point: { ofVolume: false } }, []],
  ['the backup has failed', { point: { usable: false } }, []],
  ['the PVC was recreated empty', { pvs: [released, createPv('vol-empty', 'Bound')] }, []],
  [
    'a recent recovery left the same volume again',
    { records: [record, { ...record, snapshotIds: [], endedAt: day(18) }] },
    ['snapshot'],
  ],
  [
    'the old volume has the tag of this cluster',
    { tags: { KubernetesCluster: 'prod' } },
    ['policy', 'snapshot', 'volume'],
  ],
  ['another cluster has taken the old volume', { tags: { KubernetesCluster: 'standby' } }, ['policy', 'snapshot']],
  [
    'a recovery gave the old volume to another PVC, which was then deleted',
    { records: [record, { ...undone, pvc: 'copy', oldVolumeId: undefined }], pvs: [current] },
    ['policy', 'snapshot'],
  ],
  [
    'an undo bound the old volume, and no report says when it left service again',
    { records: [record, undone, { ...record, oldVolumeId: undefined, snapshotIds: [], endedAt: day(8) }] },
    ['policy', 'snapshot'],
  ],
  ['the old volume is attached', { attachments: [{ instanceId: 'i-1' }] }, ['policy', 'snapshot']],
  [
    'the old PV is bound again',
    { pvs: [createPv('vol-old', 'Bound', { 'rekindle.io/leftover': 'true' })] },
    ['exclusion'],
  ],
])('chooses what to remove if %s', (_title, given, kinds) => {
  expect((plan(given).work?.leftovers ?? []).map(({ kind }) => kind).sort()).toEqual(kinds);
});

it('after an undo, deletes the recovered volume once the returned one has a new backup', () => {
  const pvs = [createPv('vol-old', 'Bound', { 'rekindle.io/leftover': 'true' }), createPv('vol-new', 'Released')];
  const list = (takenAt) =>
    plan({ records: [record, undone], pvs, point: { takenAt } }).work.leftovers.map(({ kind, id }) => `${kind} ${id}`);
  expect(list(day(6))).toEqual(['exclusion vol-old']);
  expect(list(day(8))).toEqual(['snapshot snap-own', 'volume vol-new', 'policy vol-old', 'exclusion vol-old']);
});

it('leases only the PVCs in its plan', () => {
  const scopes = scenario.scopes(plan().work);
  const isLeased = (pvc) => scopes.some((scope) => overlaps(scope, `namespaces/shop/claims/${pvc}`));
  expect(['data', 'data-2', 'uploads'].filter(isLeased)).toEqual(['data']);
});

it('names the writes that only the deleted volume and snapshot have', () => {
  expect(plan().draft.recoveryPoint.losses).toEqual(
    ['snap-own', 'vol-old'].map((id) => expect.stringContaining(`${id} after 2026-01-02`)),
  );
});

it.each([true, false])('without its permission, only a dry run is accepted (%s)', (dryRun) => {
  expect(plan({ mayDelete: false, dryRun }).draft.preconditions).toMatchObject([{ met: false, blocking: !dryRun }]);
});
