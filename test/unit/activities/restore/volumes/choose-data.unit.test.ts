import { beforeEach, describe, expect, it } from 'vitest';
import {
  chooseSource,
  findSurvivors,
  keepBoundVolume,
  type WantedClaim,
  warnOfLaterData,
  warnOfRetainedVolume,
} from '../../../../../activities/restore/volumes/choose-data.ts';
import { EbsVolumes } from '../../../../../activities/restore/volumes/lineage.ts';
import { toVolumeCandidate } from '../../../../../contracts/restore-points/select.ts';
import { FakeEc2Region } from '../../../../adapters/fake-ec2.ts';

const claim = { metadata: { namespace: 'shop', name: 'data', uid: 'pvc-uid' }, spec: { volumeName: 'pv-data' } };
const bound = { ...claim, status: { phase: 'Bound' } };
const noSurvivors = { search: { volume: null, doubts: [], rejected: [] }, retained: null, inBin: {} };
let ec2: FakeEc2Region;
let wanted: WantedClaim;
let savedId: string;

function createPv(name: string, volumeHandle: string, phase: string) {
  const csi = { driver: 'ebs.csi.aws.com', volumeHandle };
  const spec = { csi, claimRef: { ...claim.metadata, uid: `of-${name}` }, persistentVolumeReclaimPolicy: 'Retain' };
  return { metadata: { name }, spec, status: { phase } };
}

function createStorage(...pvs: ReturnType<typeof createPv>[]) {
  return {
    volumes: new Map(pvs.map((pv) => [pv.metadata.name, pv])),
    volumesByClaim: new Map([['shop/data', pvs]]),
    volumesByHandle: new Map(pvs.map((pv) => [pv.spec.csi.volumeHandle, [pv]])),
    nodes: [],
    ebs: new EbsVolumes(ec2, new AbortController().signal),
    region: 'us-east-1',
    savedAt: '2026-01-01T00:00:00Z',
    bin: undefined,
  };
}

beforeEach(() => {
  ec2 = new FakeEc2Region();
  savedId = ec2.addVolume({}).volumeId;
  const { snapshotId } = ec2.addSnapshot({ volumeId: savedId });
  wanted = {
    claim: 'shop/data',
    saved: { claim, volume: createPv('pv-data', savedId, 'Bound'), method: 'native-snapshot', snapshotId },
    current: null,
    isCopy: false,
    isInPlace: true,
    wantsBackup: false,
    mayReplace: false,
    isPointInTime: false,
    isNamed: false,
  };
});

describe('keepBoundVolume', () => {
  it('keeps the saved volume', async () => {
    const pv = createPv('pv-data', savedId, 'Bound');
    const choice = await keepBoundVolume(wanted, bound, pv, createStorage(pv));
    expect(choice?.data).toEqual({ source: 'existing', handle: savedId });
  });

  it('does not keep an unrelated volume', async () => {
    const pv = createPv('pv-new', ec2.addVolume({}).volumeId, 'Bound');
    const current = { ...bound, spec: { volumeName: 'pv-new' } };
    expect(await keepBoundVolume(wanted, current, pv, createStorage(pv))).toBeNull();
  });
});

describe('findSurvivors', () => {
  it.each([
    ['in place', {}, true, true],
    ["for the backup's data", { wantsBackup: true }, true, false],
    ['for a copy', { isInPlace: false }, false, false],
  ])('treats a retained PV %s', async (_how, change, isFound, isUsed) => {
    const pv = createPv('pv-data', savedId, 'Released');
    const { search, retained } = await findSurvivors({ ...wanted, ...change }, createStorage(pv));
    expect([search.volume === pv, retained === pv]).toEqual([isFound, isUsed]);
  });
});

describe('chooseSource', () => {
  it('prefers a retained PV to the snapshot', async () => {
    const pv = createPv('pv-data', savedId, 'Released');
    const withPv = await chooseSource(wanted, undefined, { retained: pv, inBin: {} }, createStorage(pv));
    expect(withPv?.data).toMatchObject({ source: 'retained', handle: savedId });
    const without = await chooseSource(wanted, undefined, noSurvivors, createStorage());
    expect(without?.data).toMatchObject({ source: 'snapshot', snapshotId: wanted.saved.snapshotId });
  });

  it('replaces no PVC that has other data, and says what would', async () => {
    const pv = createPv('pv-new', ec2.addVolume({}).volumeId, 'Bound');
    const current = { ...bound, spec: { volumeName: 'pv-new' } };
    const choice = await chooseSource({ ...wanted, current }, pv, noSurvivors, createStorage(pv));
    expect(choice).toMatchObject({ data: { source: 'other' }, remedy: 'replace' });
  });
});

const fromSnapshot = { data: { source: 'snapshot', snapshotId: 'snap-1' }, description: '' } as const;

describe('warnOfRetainedVolume', () => {
  it('names the volume that is passed over, and refuses if the backup has no data', () => {
    const search = { ...noSurvivors.search, volume: createPv('pv-data', savedId, 'Released') };
    const warned = warnOfRetainedVolume(fromSnapshot, { method: 'native-snapshot' }, search);
    expect(warned).toMatchObject({ unusedVolumes: [savedId], warnings: [expect.stringContaining('pv-data')] });
    expect(warned.obstacle).toBeUndefined();
    expect(warnOfRetainedVolume(fromSnapshot, { method: 'none' }, search).obstacle).toContain('pv-data');
  });
});

describe('warnOfLaterData', () => {
  const later = { ...toVolumeCandidate('vol-later', '2026-02-01T00:00:00Z'), doubt: 'its origin is unknown' };
  const survivors = { search: { ...noSurvivors.search, unconfirmed: [later] }, inBin: {} };

  it.each([
    [false, 1],
    [true, 0],
  ])('asks about a later volume unless the operator named the backup: %s', (isNamed, doubts) => {
    const warned = warnOfLaterData(fromSnapshot, { ...wanted, isNamed }, survivors, createStorage());
    expect(warned.warnings).toEqual([expect.stringContaining('vol-later')]);
    expect(warned.doubts).toHaveLength(doubts);
  });
});
