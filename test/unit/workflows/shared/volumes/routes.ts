/**
 * The routes that create or bind a volume, each through its own scenario's planner and steps.
 *
 * - `lose(world, isBinned)` causes the disaster, and lets the route choose the data.
 * - `replace(world, { pvc, isFirstPod })` gives existing PVCs older data. A route for single PVCs takes `pvc`.
 * - `prepare(world)` creates the route's source from the current data, after a backup.
 * - `lacks` gives the reason for each kind of rule that cannot apply.
 */
import { expect } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';

const namespace = 'shop';
const now = () => new Date().toISOString();
const toNow = ({ isFirstPod }) => ({ asOf: now(), ...(isFirstPod && { selector: 'pod=db-0' }) });
const zoneMapping = { 'us-east-1a': 'us-east-1b' };
const isNamed = { lose: 'the operator names its data' };
const isFilledByOthers = { lose: 'those rules are about EBS snapshots', run: 'no driver or Velero server runs here' };

export async function readPv(cluster, name) {
  const { spec } = await cluster.read(kinds.claim, { namespace, name });
  return cluster.read(kinds.volume, { name: spec.volumeName });
}

const getVolumeId = async (world, pvc) => (await readPv(world.clusters.prod, pvc)).spec.csi.volumeHandle;

const rebind = {
  lose: (world, isBinned) => world.survive('lose-volume', isBinned),
  replace: (world) => world.rollBack('volume-rebind', Date.now()),
};

function failOver(options = {}) {
  return {
    cluster: 'standby',
    lose: (world) => world.failOver(options),
    prepare: (world) => world.failOver(options),
    replace: (world, scope) => world.failOver({ ...options, ...toNow(scope) }),
  };
}

/** Only the survey of a migrated run reserves no PVs, and gives a plan with `moves`. It names the data that it cannot use. */
async function moveVolumes(world) {
  world.overrides.surveyStoredBackup = ({ mayReserve: _, ...input }, own) => own.surveyStoredBackup(input);
  const recovery = await world.failOver({ zoneMapping, engine: 'velero' });
  expect(recovery.verdict.work.moves).not.toEqual([]);
  expect(recovery.approval).toMatch(/is newer, but is not used|abandoned/);
  return recovery;
}

async function useOtherDriver(world, pvc) {
  const driver = 'rbd.csi.ceph.com';
  const { metadata, spec } = await readPv(world.clusters.prod, pvc);
  const { volumeHandle } = spec.csi;
  world.clusters.prod.edit(kinds.volume, metadata, { spec: { csi: { driver } } });
  const { startedAt: createdAt } = world.ec2.known.get(world.listSnapshots(volumeHandle).at(-1));
  const content = {
    name: 'nightly',
    driver,
    snapshotHandle: 'rbd-1',
    volumeHandle,
    createdAt,
    readyToUse: true,
    error: null,
    restoreSizeBytes: null,
  };
  const snapshots = [{ content, object: null, matches: ['volume-handle'] }];
  world.overrides.listClusterSnapshots = async () => ({ supported: true, snapshots });
}

async function addFileBackup(world, pvc) {
  const { prod } = world.clusters;
  prod.edit(kinds.claim, { namespace, name: pvc }, { spec: { storageClassName: 'gp3' } });
  const { startedAt: takenAt } = [...world.ec2.known.values()].at(-1);
  const from = { kind: 'files', namespace, location: 'default', snapshotId: 'k1', sizeBytes: 1 };
  const copies = [{ name: 'files', takenAt, claimUid: null, from }];
  world.overrides.findClaimCopies = async () => ({ copies, unusable: [], unread: [] });
  world.overrides.findMissingStagingRights = async () => [];
}

export const routes = {
  rebind,
  batch: { ...rebind, context: { isPart: true, isConfirmation: true } },
  'named snapshot': {
    lacks: isNamed,
    async replace(world, { pvc }) {
      return world.rebind(pvc, { snapshotId: world.listSnapshots(await getVolumeId(world, pvc)).at(-1), force: true });
    },
  },
  'named volume': {
    lacks: isNamed,
    prepare: rebind.replace,
    replace: (world, { pvc }) =>
      world.rebind(pvc, world.reports[0].result.undo.find(({ input }) => input.pvc === pvc).input),
  },
  undo: { lacks: isNamed, prepare: rebind.replace, replace: (world) => world.undo() },
  'zone change': {
    lacks: { lose: 'it moves an intact volume', older: 'its snapshot follows the stop' },
    replace: (world, { pvc }) => world.rebind(pvc, { zone: 'us-east-1b', force: true }),
  },
  VolumeSnapshot: {
    lacks: isFilledByOthers,
    replace: (world, { pvc }) => useOtherDriver(world, pvc).then(() => world.rebind(pvc, { force: true })),
  },
  'file backup': {
    lacks: isFilledByOthers,
    replace: (world, { pvc }) =>
      addFileBackup(world, pvc).then(() => world.rebind(pvc, { backup: 'files', force: true })),
  },
  restore: {
    lose: (world, isBinned) => world.survive('lose-namespace', isBinned),
    replace: (world, scope) => world.restoreInto('prod', toNow(scope)),
  },
  'retained PV': {
    lacks: { lose: 'it binds a volume that a reinstall has left' },
    async prepare(world) {
      const { prod } = world.clusters;
      const pvcs = (await prod.list(kinds.claim, { namespace })).map(({ metadata: { name } }) => ({ namespace, name }));
      for (const pvc of pvcs) {
        prod.edit(kinds.volume, (await readPv(prod, pvc.name)).metadata, {
          spec: { persistentVolumeReclaimPolicy: 'Retain' },
        });
        await prod.remove(kinds.claim, pvc);
      }
      await world.install();
      await world.write(1);
    },
    async replace(world, { pvc, isFirstPod }) {
      const names = isFirstPod
        ? [pvc]
        : (await world.clusters.prod.list(kinds.claim, { namespace })).map(({ metadata }) => metadata.name);
      const recovery = await world.restoreInto('prod', {
        replaceVolumes: names.map((name) => `${namespace}/${name}`),
        ...(isFirstPod && { selector: 'pod=db-0' }),
      });
      expect(recovery.verdict.work?.claimData.retainedCount, recovery.status).toBe(names.length);
      return recovery;
    },
  },
  'cross-cluster': failOver(),
  'cross-cluster with zoneMapping': failOver({ zoneMapping }),
  'moved volumes': {
    cluster: 'standby',
    lacks: { replace: 'it only creates missing PVCs', many: 'a precondition limits it to 50 volumes' },
    lose: moveVolumes,
  },
  evacuation: {
    lose: (world, isBinned) => world.survive('lose-zone', isBinned),
    replace: (world) => world.survive('lose-zone'),
  },
};
