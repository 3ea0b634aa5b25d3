/** Which data each PVC gets, by the identity of its volume. */
import { beforeEach, describe, expect, it } from 'vitest';
import type { SnapshotCandidate } from '../../../../../activities/aws/ec2/contract.ts';
import { volumeRequest } from '../../../../../activities/aws/ec2/creation-request.ts';
import type { BinnedVolume } from '../../../../../activities/aws/recycle-bin/contract.ts';
import type { RecycleBin } from '../../../../../activities/aws/recycle-bin/port.ts';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import type { KubernetesObject } from '../../../../../activities/kubernetes/api/port.ts';
import { openSaved } from '../../../../../activities/restore/archive/open-saved.ts';
import type { PlannedObject, SnapshotVolume, SurveyInput } from '../../../../../activities/restore/core/contract.ts';
import { readList } from '../../../../../activities/restore/core/stored-list.ts';
import { surveyRestore, surveySaved } from '../../../../../activities/restore/survey/survey.ts';
import { waitRestoredReady } from '../../../../../activities/restore/verify/readiness.ts';
import { reserveVolumes } from '../../../../../activities/restore/volumes/reserve-volumes.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { evaluateClaimData } from '../../../../../workflows/scenarios/namespace-restore/claim-data/verify.ts';
import { planVolumeFromSnapshot } from '../../../../../workflows/shared/volumes/snapshot-volume.ts';
import { FakeEc2Region } from '../../../../adapters/fake-ec2.ts';
import { lists, place, SavedBackup } from '../../../../worlds/restores/saved-backup.ts';

const savedName = 'pvc-00000000-0000-4000-8000-000000000001';
const ref = { namespace: 'shop', name: 'data' };
const path = 'shop/data';
const zone = { 'topology.kubernetes.io/zone': 'us-east-1a' };
let world: SavedBackup;
let ec2: FakeEc2Region;
let savedId: string;
let snapshotId: string;

let bin: RecycleBin | undefined;

function deps() {
  const opened = bin;
  return { ...world.deps, ec2: ec2.regions, ...(opened && { recycleBins: { region: () => opened } }) };
}

function volumeOf(name: string, volumeHandle: string, phase: string, spec: object = {}): KubernetesObject {
  const csi = { driver: 'ebs.csi.aws.com', volumeHandle };
  return {
    metadata: { name, labels: zone },
    spec: { csi, claimRef: { ...ref, uid: 'other' }, persistentVolumeReclaimPolicy: 'Retain', ...spec },
    status: { phase },
  };
}

function save(backupMethod: string, policy = 'Delete'): void {
  const claim = { metadata: { ...ref, uid: 'saved' }, spec: { volumeName: savedName }, status: { phase: 'Bound' } };
  world.save(kinds.claim, claim);
  world.save(kinds.volume, volumeOf(savedName, savedId, 'Bound', { persistentVolumeReclaimPolicy: policy }));
  const info = { pvName: savedName, pvcNamespace: 'shop', pvcName: 'data', backupMethod };
  const nativeSnapshotInfo = { snapshotHandle: snapshotId };
  world.volumes = JSON.stringify([{ ...info, nativeSnapshotInfo, pvbInfo: { podName: 'db', volumeName: 'data' } }]);
}

function bind(volumeName: string, volumeId: string, metadata: object = {}): void {
  world.cluster.add(kinds.volume, volumeOf(volumeName, volumeId, 'Bound'));
  world.cluster.add(kinds.claim, {
    metadata: { ...ref, ...metadata },
    spec: { volumeName },
    status: { phase: 'Bound' },
  });
}

const release = (name = savedName, volumeId = savedId, spec: object = {}) =>
  world.cluster.add(kinds.volume, volumeOf(name, volumeId, 'Released', spec));
/** The CSI driver should have deleted this PV long ago. */
function releaseLongAgo(): void {
  release(savedName, savedId, { persistentVolumeReclaimPolicy: 'Delete' });
  world.cluster.edit(
    kinds.volume,
    { name: savedName },
    { status: { lastPhaseTransitionTime: '2020-01-01T00:00:00Z' } },
  );
}
const blank = () => ec2.addVolume({}).volumeId;
const restoredFrom = (sourceSnapshotId: string) => ec2.addVolume({ sourceSnapshotId }).volumeId;

const inputOf = (change: Partial<SurveyInput>): SurveyInput => ({
  ...{ ...place, lists, backup: 'nightly', namespaces: ['shop'], resources: null, selector: null },
  ...{ namespaceMapping: {}, existing: 'keep', modifiers: [], engine: 'auto', ...change },
});

async function plan(change: Partial<SurveyInput> = {}) {
  const survey = await surveyRestore(deps(), inputOf(change));
  const objects = await readList<PlannedObject>(world.deps.regions, lists.region, survey.list, world.pace.signal());
  const find = (kind: string) => objects.find((one) => one.kind === kind);
  return { survey, find, data: find('PersistentVolumeClaim')?.data, ...survey.claimData };
}

beforeEach(() => {
  world = new SavedBackup();
  ec2 = new FakeEc2Region();
  bin = undefined;
  savedId = blank();
  snapshotId = ec2.addSnapshot({ volumeId: savedId }).snapshotId;
  for (const kind of [kinds.claim, kinds.volume, kinds.namespace, kinds.pod])
    world.cluster.add(kind, { metadata: { name: 'other', ...(kind.namespaced && { namespace: 'other' }) }, spec: {} });
  world.cluster.add(kinds.node, {
    metadata: { name: 'node', labels: zone },
    spec: {},
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  });
  save('NativeSnapshot');
});

it('waits for a Released PV with the policy Delete only while its volume exists', async () => {
  releaseLongAgo();
  expect((await plan()).survey.claims).toContainEqual(expect.objectContaining({ leaving: true }));
  await ec2.deleteVolume(savedId);
  ec2.volume = async () => ({ notFound: savedId });
  const { survey, data } = await plan();
  expect(survey.claims).toEqual([]);
  expect(data).toMatchObject({ snapshotId, volumeName: `${savedName}-restored-1` });
});

describe('a PVC that exists', () => {
  const byRestore = { labels: { 'velero.io/backup-name': 'older' } };
  const snapshotOf = (volumeId: string) => ec2.addSnapshot({ volumeId }).snapshotId;

  it.each<[string, string, () => void]>([
    ['existing', 'on its original volume', () => bind(savedName, savedId)],
    ['existing', 'on a PV that was restored under the saved name', () => bind(savedName, blank())],
    ['existing', 'on a volume from the snapshot', () => bind('pv', restoredFrom(snapshotId))],
    ['existing', 'restored twice', () => bind('pv', restoredFrom(snapshotOf(restoredFrom(snapshotOf(savedId)))))],
    ['existing', 'restored from an expired snapshot', () => bind('pv', restoredFrom('snap-expired'), byRestore)],
    [
      'existing',
      'filled by volume-rebind',
      () => bind('pv', blank(), { annotations: { 'rekindle.io/workflow-id': 'volume-rebind/prod/shop/data' } }),
    ],
    ['other', 'on a new volume', () => bind('pv', blank())],
    ['other', 'that an earlier restore left empty', () => bind('pv', blank(), byRestore)],
    ['other', 'on the snapshot of another volume', () => bind('pv', restoredFrom(snapshotOf(blank())))],
  ])('has %s data if it is %s', async (source, _how, arrange) => {
    arrange();
    const { data, find, survey } = await plan({ engine: 'velero' });
    expect(data?.source).toBe(source);
    expect(survey.claimData?.mismatchedCount).toBe(source === 'other' ? 1 : 0);
    const isSavedVolumeBound = find('PersistentVolume')?.action === 'same';
    expect(survey.excludedResources.includes('persistentvolumes')).toBe(!isSavedVolumeBound);
    expect(survey.counts.create).toBe(0);
  });

  it.each([
    ['NativeSnapshot', 'replace'],
    ['CSISnapshot', 'rebind'],
    ['PodVolumeBackup', 'rebind'],
    ['', 'none'],
  ])('with other data and a backup by %j is remedied by %s', async (method, remedy) => {
    save(method);
    bind('pv', blank());
    expect((await plan()).mismatched).toMatchObject([{ claim: path, remedy }]);
    const { obstacles, replacements } = await plan({ replaceVolumes: [path] });
    expect([obstacles?.length, replacements?.length]).toEqual(remedy === 'replace' ? [0, 1] : [1, 0]);
  });

  it('is rolled back only with both options, and only once', async () => {
    bind(savedName, savedId);
    for (const option of [{ replaceVolumes: [path] }, { volumeSource: 'backup' as const }])
      expect(await plan(option)).toMatchObject({ replacements: [], warnings: [expect.stringContaining('no effect')] });
    const both = { replaceVolumes: [path], volumeSource: 'backup' as const };
    expect((await plan(both)).replacements).toMatchObject([{ volumeName: `${savedName}-restored-1` }]);
    bind('pv', restoredFrom(snapshotId));
    expect((await plan(both)).replacements).toEqual([]);
  });

  it('gets the unused PV that an earlier restore created from the snapshot', async () => {
    bind('pv', blank());
    world.cluster.add(kinds.volume, volumeOf(savedName, restoredFrom(snapshotId), 'Available', { claimRef: ref }));
    expect(await plan({ replaceVolumes: [path] })).toMatchObject({
      newVolumes: [],
      replacements: [{ volumeName: savedName }],
    });
  });

  it('must be selected to be replaced', async () => {
    expect((await plan({ replaceVolumes: ['shop/typo'] })).obstacles).toEqual([expect.stringContaining('shop/typo')]);
  });
});

describe('with asOf', () => {
  const asOf = '2026-01-02T00:00:00.000Z';

  it.each<[string, () => void]>([
    ['its original volume', () => bind(savedName, savedId)],
    ['a volume from the same snapshot', () => bind('pv', restoredFrom(snapshotId))],
    ['other data', () => bind('pv', blank())],
  ])('a PVC on %s is replaced from the snapshot', async (_what, arrange) => {
    arrange();
    expect(await plan({ asOf })).toMatchObject({ data: { snapshotId }, replacements: [ref], obstacles: [] });
  });

  it('a retained PV is not used', async () => {
    release();
    expect((await plan({ asOf })).data).toMatchObject({ source: 'snapshot', snapshotId });
  });

  it.each(['', 'PodVolumeBackup'])('a PVC that a backup by %j cannot replace blocks the restore', async (method) => {
    save(method);
    bind(savedName, savedId);
    expect((await plan({ asOf })).obstacles).toHaveLength(1);
  });

  it('a PVC that the backup lacks needs approval', async () => {
    world.cluster.add(kinds.claim, { metadata: { namespace: 'shop', name: 'later' }, spec: { volumeName: 'pv' } });
    expect((await plan({ asOf })).doubts).toEqual([expect.stringContaining('shop/later')]);
  });

  it('the data is as old as the snapshot, not as the start of the backup', async () => {
    const startedAt = '2026-01-01T00:20:00.000Z';
    snapshotId = ec2.addSnapshot({ volumeId: savedId, startedAt }).snapshotId;
    save('NativeSnapshot');
    expect((await plan({ asOf })).survey.dataAt).toBe(startedAt);
  });
});

describe('the lineage in saved definitions', () => {
  it('requires approval if a save of the PVC is damaged', async () => {
    world.s3.place(`${lists.bucket}/definitions/prod/shop/data/r-0/0.yaml`, 'damaged');
    expect((await plan({ isLatest: true })).doubts).toEqual([
      expect.stringContaining('data that a rollback abandoned may be restored'),
    ]);
  });

  it('is named as unchecked if the bucket cannot be listed', async () => {
    world.s3.list = () => Promise.reject(new RekindleError('unavailable', 'S3 is down'));
    const { doubts, warnings } = await plan({ isLatest: true });
    expect([doubts, warnings]).toEqual([[], [expect.stringContaining('could not be checked for earlier rollbacks')]]);
  });
});

describe('a volume in the Recycle Bin', () => {
  const [none, unexpected] = [async () => [], () => Promise.reject(new Error('a plan changes nothing'))];
  const empty: RecycleBin = {
    listVolumes: none,
    listSnapshots: none,
    listRules: none,
    restoreVolume: unexpected,
    restoreSnapshot: unexpected,
  };

  it('is not needed if the volume still exists without a PV, which `latest` passes over only with approval', async () => {
    bin = empty;
    ec2.addVolume({ volumeId: savedId });
    const named = expect.stringContaining(`${savedId} still exists without a PV`);
    expect(await plan({ isLatest: true })).toMatchObject({ data: { source: 'snapshot' }, doubts: [named] });
    expect(await plan()).toMatchObject({ doubts: [], warnings: [named] });
  });

  const retention = { deletedAt: '2026-01-01T12:00:00.000Z', expiresAt: '2999-01-01T00:00:00.000Z' };
  const put = (change: Partial<BinnedVolume> = {}) => {
    const shape = { zone: 'us-east-1a', type: 'gp3', sizeGiB: 8, iops: null, throughputMiBps: null };
    const volume = { ...shape, ...retention, volumeId: savedId, createdAt: null, sourceSnapshotId: null, ...change };
    bin = { ...empty, listVolumes: async () => [volume] };
  };

  beforeEach(() => {
    savedId = 'vol-0123456789abcdef0';
    save('NativeSnapshot');
    put();
  });

  it('is used instead of the snapshot', async () => {
    expect(await plan()).toMatchObject({
      data: { source: 'retained', handle: savedId, volumeName: savedName },
      binnedVolumes: [{ volumeId: savedId, hasPv: false }],
      ...{ newVolumes: [], obstacles: [], doubts: [] },
    });
  });

  it.each<Partial<SurveyInput>>([
    { volumeSource: 'backup' },
    { asOf: '2026-01-02T00:00:00.000Z' },
    { namespaceMapping: { shop: 'copy' } },
  ])('is not used with %j', async (option) => {
    expect((await plan(option)).data?.source).toBe('snapshot');
  });

  it('is not used after its retention period', async () => {
    put({ expiresAt: new Date(world.pace.now() - 1).toISOString() });
    expect((await plan()).data?.source).toBe('snapshot');
  });

  it('is restored once a PV that the driver fails to delete is retained, as the refusal advises', async () => {
    releaseLongAgo();
    const { leaving, obstacles } = await plan();
    expect(leaving).toBeUndefined();
    world.cluster.edit(kinds.volume, { name: savedName }, JSON.parse(/-p '(.+)'/.exec(obstacles[0])[1]));
    expect(await plan()).toMatchObject({ obstacles: [], data: { source: 'retained', handle: savedId } });
  });

  it('is not restored while a PV would delete it again', async () => {
    release(savedName, savedId, { persistentVolumeReclaimPolicy: 'Delete' });
    expect(await plan()).toMatchObject({ leaving: [path], obstacles: [expect.stringContaining(savedId)] });
  });

  it.each([
    ['forbidden', 'warnings'],
    ['unavailable', 'doubts'],
  ] as const)('that is %s is listed in the %s', async (code, list) => {
    bin = { ...empty, listVolumes: () => Promise.reject(new RekindleError(code, 'no')) };
    expect(await plan()).toMatchObject({
      data: { source: 'snapshot' },
      [list]: [expect.stringContaining('could not be checked')],
    });
  });
});

describe('a Released PV', () => {
  it.each(['NativeSnapshot', 'CSISnapshot', 'PodVolumeBackup', ''])('comes before a backup by %j', async (method) => {
    save(method);
    const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'set', controller: true };
    world.save(kinds.pod, { metadata: { namespace: 'shop', name: 'db', ownerReferences: [owner] } });
    release();
    const { data, doubts, find, survey } = await plan();
    expect(data).toEqual({ source: 'retained', volumeName: savedName, handle: savedId });
    expect(find('Pod')?.action).toBe('leave');
    expect([doubts, survey.claims, survey.fileObstacles, survey.claimsWithData]).toEqual([[], [], undefined, 1]);
  });

  it.each<[string, () => unknown, Partial<SurveyInput>]>([
    ['its EBS volume was deleted', () => release() && ec2.volumes.delete(savedId), {}],
    ['another PVC of the same name released it', () => release('pv', blank()), {}],
    ['a PVC of another name released it', () => release(savedName, savedId, { claimRef: { ...ref, name: 'x' } }), {}],
    [
      'another PV uses its volume',
      () => release() && world.cluster.add(kinds.volume, volumeOf('pv', savedId, 'Bound')),
      {},
    ],
    [
      'it was released before the backup',
      () => {
        release(savedName, restoredFrom('snap-older'));
        world.cluster.edit(
          kinds.volume,
          { name: savedName },
          { status: { lastPhaseTransitionTime: '2025-01-01T00:00:00Z' } },
        );
      },
      {},
    ],
    ['the restore is a copy', release, { namespaceMapping: { shop: 'copy' } }],
    ['the operator asks for the backup', release, { volumeSource: 'backup' }],
  ])('is not used if %s', async (_why, arrange, change) => {
    arrange();
    const { data, obstacles, survey } = await plan(change);
    expect([data?.source, obstacles, survey.claims]).toEqual(['snapshot', [], []]);
    expect(data?.volumeName).not.toBe(savedName);
  });

  it('is not used for the backup of another cluster', async () => {
    release();
    const input = inputOf({});
    const { claimData } = await surveySaved(deps(), input, await openSaved(deps(), input));
    expect(claimData).toMatchObject({ retainedCount: 0, newVolumes: [{ snapshotId }] });
  });

  it.each<[string, () => unknown, Partial<SurveyInput>]>([
    ['was deleted', () => ec2.volumes.delete(savedId), {}],
    ['belongs to PVC shop/data', release, { namespaceMapping: { shop: 'copy' } }],
    ['remove `volumeSource`', release, { volumeSource: 'backup' }],
  ])('that cannot be used refuses a backup without data: %s', async (reason, arrange, change) => {
    save('', 'Retain');
    arrange();
    expect((await plan(change)).obstacles).toEqual([expect.stringContaining(reason)]);
  });

  it('needs an approval if EC2 does not answer, or if an older one has the same lineage', async () => {
    release();
    release('pv', restoredFrom(snapshotId));
    world.cluster.edit(kinds.volume, { name: 'pv' }, { status: { lastPhaseTransitionTime: '2026-02-01T00:00:00Z' } });
    expect(await plan()).toMatchObject({ data: { volumeName: 'pv' }, doubts: [expect.stringContaining(savedName)] });
    ec2.volume = () => Promise.reject(new RekindleError('forbidden', 'DescribeVolumes'));
    expect((await plan()).doubts).toEqual([expect.stringContaining('EC2 did not confirm')]);
  });

  it('is reserved for its PVC once, and not after it was given to another', async () => {
    release();
    const { list, content = '' } = (await plan()).survey;
    const input = { ...place, lists, list, content, backup: 'nightly', restoreName: 'direct' };
    const reserve = () => reserveVolumes(deps(), { ...input, namespaceMapping: {}, priorities: [], modifiers: [] });
    await reserve();
    const claim = await world.cluster.read(kinds.claim, ref);
    await reserve();
    expect(await world.cluster.read(kinds.claim, ref)).toEqual(claim);
    expect(claim).toMatchObject({ spec: { volumeName: savedName } });
    expect(await world.cluster.read(kinds.volume, { name: savedName })).not.toHaveProperty('spec.claimRef.uid');
    world.cluster.edit(kinds.volume, { name: savedName }, { spec: { claimRef: { name: 'x', uid: 'x' } } });
    await expect(reserve()).rejects.toMatchObject({ code: 'drifted' });
  });
});

describe('verification', () => {
  it.each<[string, () => unknown, () => string, object]>([
    ['the snapshot', () => {}, () => restoredFrom(snapshotId), { verified: 1 }],
    ['the snapshot', () => {}, blank, { verified: 0, wrong: [expect.stringContaining('was not created from snap-')] }],
    ['the snapshot', () => {}, () => 'vol-0f', { verified: 0, inconclusive: [expect.any(String)] }],
    ['the retained PV', release, () => savedId, { verified: 1 }],
    ['the retained PV', release, blank, { verified: 0, wrong: [expect.stringContaining('not to vol-')] }],
    ['its own volume', () => bind(savedName, savedId), blank, { verified: 0, wrong: [expect.any(String)] }],
    [
      'a CSI snapshot',
      () => save('CSISnapshot'),
      blank,
      { wrong: [expect.stringContaining('not created by the restore')] },
    ],
  ])('compares the volume under the saved PV name with %s (%#)', async (_source, arrange, createVolume, expected) => {
    arrange();
    const { list } = (await plan()).survey;
    bind(savedName, createVolume());
    const { data } = await waitRestoredReady(deps(), { cluster: 'prod', lists, list, limitSeconds: 1 });
    expect(data).toMatchObject(expected);
  });
});

describe('a volume from a snapshot', () => {
  const tuned = { iops: '8000', throughput: '500' };

  function saveTuned(spec: object, recorded: object = {}, driver = 'ebs.csi.aws.com'): void {
    world = new SavedBackup();
    for (const kind of [kinds.claim, kinds.volume, kinds.namespace])
      world.cluster.add(kind, {
        metadata: { name: 'other', ...(kind.namespaced && { namespace: 'other' }) },
        spec: {},
      });
    world.save(kinds.claim, { metadata: ref, spec: { volumeName: savedName, ...spec }, status: { phase: 'Bound' } });
    const csi = { driver, volumeHandle: savedId };
    world.save(kinds.volume, volumeOf(savedName, savedId, 'Bound', { csi, capacity: { storage: '20Gi' } }));
    const nativeSnapshotInfo = { snapshotHandle: snapshotId, ...recorded };
    world.volumes = JSON.stringify([{ pvName: savedName, backupMethod: 'NativeSnapshot', nativeSnapshotInfo }]);
  }
  const classOf = (parameters: object) => ({ metadata: { name: 'fast' }, parameters });
  const toRequest = (wanted: SnapshotVolume | undefined, tags = {}) => {
    const snapshot = { snapshotId, sizeGiB: 20, encrypted: false, kmsKeyId: null, tags } as SnapshotCandidate;
    const volume = planVolumeFromSnapshot('prod', wanted ?? expect.unreachable('no volume is planned'), snapshot);
    return volumeRequest({ ...volume, region: 'us-east-1', recoveryId: 'r', workflowId: 'w', attempt: 1 });
  };

  it.each<[string, object, () => unknown]>([
    [
      'the cluster',
      { volumeAttributesClassName: 'fast' },
      () => world.cluster.add(kinds.attributesClass, classOf(tuned)),
    ],
    ['the backup', { volumeAttributesClassName: 'fast' }, () => world.save(kinds.attributesClass, classOf(tuned))],
    ['its StorageClass', { storageClassName: 'fast' }, () => world.cluster.add(kinds.storageClass, classOf(tuned))],
  ])('gets the performance of a class in %s, which Velero would drop', async (_where, spec, addClass) => {
    saveTuned(spec);
    addClass();
    const expected = { type: 'gp3', iops: 8000, throughputMiBps: 500 };
    const { newVolumes = [], warnings } = await plan();
    expect(toRequest(newVolumes[0])).toMatchObject(expected);
    expect(warnings).toEqual([expect.stringContaining('3000 IOPS instead of 8000, 125 MiB/s instead of 500')]);
    const direct = await plan({ engine: 'direct', ownVolumes: true });
    expect([direct.newVolumes, toRequest(direct.survey.volumes?.[0])]).toMatchObject([[], expected]);
  });

  it('is left to Velero if the backup records all that its class requests', async () => {
    saveTuned({ volumeAttributesClassName: 'fast' }, { volumeType: 'io2', iops: '8000' });
    world.cluster.add(kinds.attributesClass, classOf({ type: 'io2', iops: '8000' }));
    expect(await plan()).toMatchObject({ newVolumes: [], warnings: [] });
  });

  it('is not left to Velero if its type requires IOPS that the backup does not record', async () => {
    saveTuned({}, { volumeType: 'io2a' });
    const { newVolumes = [], warnings = [] } = await plan();
    expect(toRequest(newVolumes[0])).toMatchObject({ type: 'io2a', iops: 100 });
    expect(warnings.join()).toContain('the backup does not record the IOPS of the io2a volume');
  });

  it('is not left to Velero if the snapshot is of another account, which hides its tags', async () => {
    ec2.known.clear();
    saveTuned({});
    const { newVolumes, warnings } = await plan({ isOtherAccount: true });
    expect([newVolumes?.length, warnings]).toEqual([1, [expect.stringContaining('none of the tags')]]);
  });

  it("gets the target's EKS name in every cluster tag, and keeps its other tags", async () => {
    const tags = { 'ebs.csi.aws.com/cluster-name': 'old', 'kubernetes.io/cluster/old': 'owned', team: 'shop' };
    snapshotId = ec2.addSnapshot({ volumeId: savedId, tags }).snapshotId;
    saveTuned({}, {}, 'ebs.csi.eks.amazonaws.com');
    expect((await plan()).newVolumes).toEqual([]);
    const { claimData } = await surveyRestore({ ...deps(), awsClusterName: () => 'Shop_DR' }, inputOf({}));
    const created = toRequest(claimData?.newVolumes[0], tags).tags;
    expect(created).toMatchObject({
      'ebs.csi.aws.com/cluster-name': 'Shop_DR',
      'eks:eks-cluster-name': 'Shop_DR',
      'kubernetes.io/cluster/Shop_DR': 'owned',
      team: 'shop',
    });
    expect(JSON.stringify(created)).not.toContain('old');
  });

  it.each([
    ['fast', 'disproved', '3000 IOPS instead of 8000'],
    ['deleted', 'unknown', 'VolumeAttributesClass deleted does not exist'],
  ])('that Velero creates for class %s is reported, and its check is %s', async (name, outcome, text) => {
    saveTuned({ volumeAttributesClassName: name });
    world.cluster.add(kinds.attributesClass, classOf(tuned));
    const { survey, newVolumes, warnings = [] } = await plan({ engine: 'velero' });
    expect([newVolumes, warnings]).toEqual([[], [expect.stringContaining(text)]]);
    const shape = { type: 'gp3', iops: 3000, throughputMiBps: 125, sizeGiB: 20, encrypted: false, kmsKeyId: null };
    bind(savedName, ec2.addVolume({ sourceSnapshotId: snapshotId, shape }).volumeId);
    const { data } = await waitRestoredReady(deps(), { cluster: 'prod', lists, list: survey.list, limitSeconds: 1 });
    expect(evaluateClaimData({ outcome: 'proved', detail: 'bound' }, data)).toMatchObject({
      outcome,
      detail: expect.stringContaining(text),
      next: expect.stringContaining('aws ec2 modify-volume'),
    });
  });
});

it('options that match nothing are named', async () => {
  const rule = (groupResource: string) => ({ conditions: { groupResource }, mergePatches: [{ patchData: '{}' }] });
  const { survey } = await plan({
    resources: ['persistentvolumeclaims', 'pods'],
    restoreStatus: ['pods'],
    namespaceMapping: { shpo: 'copy' },
    modifiers: [rule('persistentvolumeclaims'), rule('deployment')],
  });
  expect(survey.unusedOptions?.map((line) => line.split(':')[0])).toEqual([
    '`namespaceMapping` has no effect for shpo',
    '`resources` has no effect for pods',
    '`restoreStatus` has no effect for pods',
    '`modifiers` has no effect for rule 2',
  ]);
  expect((await plan()).survey.unusedOptions).toBeUndefined();
});

describe('with `reserveAll`', () => {
  function saveClaims(count: number): void {
    const infos = Array.from({ length: count }, (_, index) => {
      const [name, pvName] = [`data-${index}`, `pv-${index}`];
      world.save(kinds.claim, {
        metadata: { namespace: 'shop', name },
        spec: { volumeName: pvName },
        status: { phase: 'Bound' },
      });
      world.save(kinds.volume, volumeOf(pvName, savedId, 'Bound', { claimRef: { namespace: 'shop', name } }));
      return {
        pvName,
        pvcNamespace: 'shop',
        pvcName: name,
        backupMethod: 'NativeSnapshot',
        nativeSnapshotInfo: { snapshotHandle: snapshotId },
      };
    });
    world.volumes = JSON.stringify(infos);
  }

  it('more than 50 volumes are created in the mapped zone and namespace', async () => {
    saveClaims(120);
    const mappings = { zones: { 'us-east-1a': 'us-west-2b' }, namespaceMapping: { shop: 'copy' } };
    const { newVolumes = [], obstacles = [] } = await plan({ reserveAll: true, ...mappings });
    expect(obstacles).toEqual([]);
    const placed = newVolumes.map(({ zone, claim }) => `${zone} ${claim.metadata.namespace}`);
    expect(placed).toEqual(Array(120).fill('us-west-2b copy'));
  });

  it('more than 1,000 are refused', async () => {
    saveClaims(1_001);
    expect((await plan({ reserveAll: true })).obstacles?.join()).toContain('more than 1000 volumes');
  });
});
