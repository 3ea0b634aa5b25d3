/** Every rule of replacing a volume, on every route. A route may differ only where `differs` gives the reason. */

import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { kinds } from '../../../../../activities/kubernetes/api/kinds.ts';
import { readLineage } from '../../../../../contracts/restore-points/lineage-record.ts';
import { RekindleError } from '../../../../../errors/rekindle-error.ts';
import { FakeWorld } from '../../../../worlds/histories/fake-world.ts';
import { readPv, routes } from './routes.ts';

beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-01T00:00:00.250Z') }));
afterAll(() => void vi.useRealTimers());

const namespace = 'shop';
const db = { namespace, name: 'db' };

async function editAll(cluster, kind, change) {
  for (const { metadata } of await cluster.list(kind))
    if (metadata.name !== 'other') cluster.edit(kind, metadata, change(metadata));
}

async function listBoundPvs(cluster) {
  return (await cluster.list(kinds.volume)).filter(({ status }) => status?.phase === 'Bound');
}

/** A backup with row 1, and a newer snapshot that also has row 2. */
async function backUp(world) {
  await world.write(1);
  await world.snapshot('velero');
  await world.write(2);
  await world.snapshot('dlm');
}

/** The route's source has row 1, and the PVCs also have row 2. */
async function writeAfterSource(world, { cluster, prepare }) {
  await world.write(1);
  await world.snapshot('velero');
  await prepare?.(world);
  await world.write(2, cluster);
}

/** Runs two Ready pods, backs them up, and plans to replace the data of the first. Returns the plan and its steps. */
async function planMember(
  world,
  { cluster: name, prepare, replace },
  { image = 'db', cpu = '0', change = async () => {} } = {},
) {
  const cluster = world.clusters[name];
  const containers = [
    { name: 'db', image, volumeMounts: [{ name: 'data', mountPath: '/data' }], resources: { requests: { cpu } } },
  ];
  for (const one of Object.values(world.clusters))
    one.edit(kinds.statefulSet, db, { spec: { replicas: 2, template: { spec: { containers } } } });
  await editAll(world.clusters.prod, kinds.claim, (claim) => ({ metadata: { labels: { pod: claim.name.slice(-4) } } }));
  await world.snapshot('velero');
  // No controller starts a pod here, so a recovery would wait for one.
  cluster.edit(kinds.statefulSet, db, { spec: { replicas: 0 } });
  await prepare?.(world);
  cluster.edit(kinds.statefulSet, db, { spec: { replicas: 2 } });
  const { uid } = (await cluster.read(kinds.statefulSet, db)).metadata;
  for (const pod of ['db-0', 'db-1']) {
    cluster.add(kinds.pod, {
      metadata: {
        namespace,
        name: pod,
        labels: { app: 'db' },
        ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid, controller: true }],
      },
      spec: {
        nodeName: 'us-east-1a',
        containers,
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${pod}` } }],
      },
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
    });
  }
  await change(cluster);
  const steps = [];
  world.execute = (planned) => steps.push(...planned);
  const { status, verdict } = await replace(world, { pvc: 'data-db-0', isFirstPod: true });
  if (verdict.kind === 'refuse') return { refusal: verdict.message };
  expect(status).toBe('recovered');
  return { approvalBecause: '', ...verdict.draft, steps };
}

/** As the engine does: each rollback once, the latest first. An operator retries one that fails. */
async function runAndCancel(steps, lastId) {
  const begun = steps.slice(0, steps.findIndex(({ id }) => lastId.test(id)) + 1);
  for (const step of begun) await step.run().catch(() => {});
  const isPastNoReturn = begun.some(({ pointOfNoReturn }) => pointOfNoReturn);
  for (const run of new Set(begun.toReversed().flatMap(({ undo }) => undo?.run ?? [])))
    await run(isPastNoReturn).catch(() => run(isPastNoReturn));
}

/** Cancels after the swap, and fails one deletion of `wal`: the first is the swap's, the second the revert's. */
async function cancelDuringSwap(world, route, failingDeletion = 1) {
  const { cluster: name, replace } = route;
  const cluster = world.clusters[name];
  await writeAfterSource(world, route);
  const remove = cluster.remove.bind(cluster);
  let deletions = 0;
  cluster.remove = async (kind, ref, when) => {
    const object = await cluster.read(kind, ref);
    if ((object?.spec?.claimRef ?? ref).name !== 'wal-db-0') return remove(kind, ref, when);
    deletions += 1;
    if (deletions !== failingDeletion) return remove(kind, ref, when);
    throw new RekindleError('forbidden', 'interrupted');
  };
  world.execute = (steps) => runAndCancel(steps, /^(swap-volume|replace-pvc|move-pvcs|bind-)/);
  await replace(world, { pvc: 'wal-db-0' });
  expect(JSON.stringify(await cluster.read(kinds.statefulSet, db))).not.toContain('rekindle.io/hold');
  return { rows: await world.read(name).catch(() => 'only wal replaced'), isInterrupted: deletions >= failingDeletion };
}

const forAll = (names, difference) => Object.fromEntries(names.map((name) => [name, difference]));
const crossCluster = ['cross-cluster', 'cross-cluster with zoneMapping'];
const onlyBackup = 'it can only use the backup, and asks for that';
const ownWorkflow = 'each PVC has a workflow of its own';

/**
 * `observe` returns what the route did, which must equal `expected`, or else the second entry of its line in `differs`.
 * `needs`: what a route must have for the rule to apply. Default: `lose`.
 */
const rules = {
  "a pod's snapshots are of one round": {
    world: { hasWal: true },
    async observe(world, { lose, cluster }) {
      await backUp(world);
      await world.write(3);
      await world.snapshotWal();
      await lose(world);
      return world.read(cluster);
    },
    expected: [1, 2],
    differs: { 'moved volumes': [onlyBackup, [1]] },
  },
  'abandoned data stays abandoned': {
    async observe(world, { lose, cluster }) {
      await backUp(world);
      const before = Date.now();
      await world.write(666);
      await world.snapshot('velero');
      await world.rollBack('volume-rebind', before);
      await lose(world);
      return world.read(cluster);
    },
    expected: [1, 2],
    differs: { 'moved volumes': [onlyBackup, [1, 2, 666]] },
  },
  ...Object.fromEntries(
    [1, 51].map((members) => [
      `${members} volumes get the newest snapshot, their lineage and the encryption of their class`,
      {
        needs: members > 50 ? ['lose', 'many'] : ['lose'],
        world: { members },
        async observe(world, { lose, cluster }) {
          for (const one of Object.values(world.clusters)) {
            one.add(kinds.storageClass, {
              metadata: { name: 'gp3' },
              provisioner: 'ebs.csi.aws.com',
              parameters: { encrypted: 'true' },
            });
            for (const kind of [kinds.claim, kinds.volume])
              await editAll(one, kind, () => ({ spec: { storageClassName: 'gp3' } }));
          }
          await backUp(world);
          await lose(world);
          const pvs = await listBoundPvs(world.clusters[cluster]);
          return {
            rows: await world.read(cluster),
            withLineage: pvs.filter((pv) => readLineage([pv]).lineage?.restoredFrom).length,
            committed: pvs.filter(({ metadata }) => metadata.annotations['rekindle.io/committed-by']).length,
            encrypted: pvs.filter(({ spec }) => world.ec2.volumes.get(spec.csi.volumeHandle).shape.encrypted).length,
          };
        },
        expected: { rows: [1, 2], withLineage: members, committed: members, encrypted: members },
        differs: {
          'moved volumes': [onlyBackup, { rows: [1], withLineage: 0, committed: members, encrypted: members }],
          evacuation: [
            'its old volume still exists, and the new one is encrypted like it',
            { rows: [1, 2], withLineage: members, committed: members, encrypted: 0 },
          ],
        },
      },
    ]),
  ),
  'a deleted volume comes back from the Recycle Bin': {
    async observe(world, { lose, cluster }) {
      await backUp(world);
      await world.write(3);
      await lose(world, true);
      return world.read(cluster);
    },
    expected: [1, 2, 3],
    differs: {
      ...forAll(crossCluster, ["the volume is the source's, which a restore into another cluster never takes", [1, 2]]),
      'moved volumes': [onlyBackup, [1]],
      evacuation: ['a volume comes back in its own zone, which is the one to leave', [1, 2]],
    },
  },
  'the plan shows that EC2 would refuse the volume': {
    async observe(world, { lose }) {
      await backUp(world);
      world.ec2.rehearseCreateVolume = () => Promise.reject(new RekindleError('forbidden', 'UnauthorizedOperation'));
      world.execute = () => {};
      const { verdict } = await lose(world);
      return verdict.draft.preconditions.some(({ met, detail }) => !met && detail.includes('UnauthorizedOperation'));
    },
    expected: true,
    differs: {
      'moved volumes': ['a migrated run makes no reads that its release did not', false],
      batch: [
        'it only confirms a plan that had the dry run, and a second one would use up the rate of CreateVolume',
        false,
      ],
    },
  },
  'the plan counts the writes that leave service as lost': {
    needs: ['replace', 'older'],
    async observe(world, route) {
      await writeAfterSource(world, route);
      const writtenAt = Date.now();
      world.execute = () => {};
      const { dataAt } = await route.replace(world, { pvc: 'data-db-0' });
      return dataAt !== null && dataAt < writtenAt;
    },
    expected: true,
  },
  "the pod's other PVC goes back too, or is named for approval": {
    needs: ['replace', 'older'],
    world: { hasWal: true },
    async observe(world, route) {
      await writeAfterSource(world, route);
      if (route.lacks?.run) world.execute = () => {};
      const { approval } = await route.replace(world, { pvc: 'data-db-0' });
      return /wal-db-0 of the same pod/.test(approval) ? 'asks' : world.read(route.cluster);
    },
    expected: [1],
    differs: forAll(
      ['named snapshot', 'named volume', 'VolumeSnapshot', 'file backup'],
      ['it restores one PVC', 'asks'],
    ),
  },
  'the old volume is kept, and the committed PV records it as abandoned': {
    needs: ['replace', 'run'],
    async observe(world, route) {
      await writeAfterSource(world, route);
      const cluster = world.clusters[route.cluster];
      const old = (await readPv(cluster, 'data-db-0')).spec.csi.volumeHandle;
      await route.replace(world, { pvc: 'data-db-0' });
      const pv = await readPv(cluster, 'data-db-0');
      return {
        isKept: world.hasVolume(old),
        isReported: world.reports.at(-1).replacedVolumes[0].oldVolumeId === old,
        isAbandoned: readLineage([pv]).lineage.abandoned.some(({ volume }) => volume === old),
        isCommitted: 'rekindle.io/committed-by' in pv.metadata.annotations,
      };
    },
    expected: { isKept: true, isReported: true, isAbandoned: true, isCommitted: true },
  },
  'a member of a quorum gets older data than its peers only if asked': {
    needs: ['replace', 'older'],
    world: { members: 2 },
    async observe(world, route) {
      const { approvalBecause, summary } = await planMember(world, route, { image: 'apache/kafka:4' });
      return approvalBecause.includes('older data than its peers') ? 'asks' : summary.split('; ')[1];
    },
    expected: 'asks',
    differs: {
      evacuation: [
        'one question must not delay the whole zone, so `movePvcs` is the answer',
        'leave 2 PVCs in the zone',
      ],
    },
  },
  'only the affected pod is stopped': {
    needs: ['replace'],
    world: { members: 2 },
    observe: async (world, route) =>
      (await planMember(world, route)).steps.find(({ id }) => /^(hold|stop)-/.test(id)).target,
    expected: 'Pod shop/db-0',
    differs: { evacuation: ['every pod of the zone is affected', 'zone us-east-1a'] },
  },
  'a PodDisruptionBudget that forbids the stop needs approval': {
    needs: ['replace'],
    world: { members: 2 },
    async observe(world, route) {
      const budget = {
        metadata: db,
        spec: { maxUnavailable: 0, selector: { matchLabels: { app: 'db' } } },
        status: { disruptionsAllowed: 0 },
      };
      const { approvalBecause, steps } = await planMember(world, route, {
        change: (cluster) => cluster.add(kinds.disruptionBudget, budget),
      });
      return approvalBecause.includes('PodDisruptionBudget') ? 'asks' : steps[0].title;
    },
    expected: 'asks',
    differs: {
      evacuation: ['the pods of a lost zone cannot be evicted', 'Delete the pods, bypassing PodDisruptionBudgets'],
    },
  },
  'a pod that has no room in the other zones needs approval': {
    needs: ['replace'],
    world: { members: 2 },
    async observe(world, route) {
      const change = (cluster) =>
        editAll(cluster, kinds.node, ({ name }) => ({
          spec: { unschedulable: name === 'us-east-1a' },
          status: { allocatable: { cpu: '1', pods: '10' } },
        }));
      const { approvalBecause, refusal } = await planMember(world, route, { cpu: '8', change });
      if (refusal?.includes('cannot run')) return 'refuses';
      return /Pending|cpu/i.test(approvalBecause);
    },
    expected: true,
    differs: {
      undo: ['an old volume cannot change its zone', 'refuses'],
      'cross-cluster with zoneMapping': [
        'its volume stays in the mapped zone, where the pod frees its own room',
        false,
      ],
      evacuation: ['it plans with new nodes, and a pod that stays Pending gets its old volume back', false],
    },
  },
  'a cancel during the swap gives the pod all its old volumes back': {
    needs: ['replace', 'run'],
    world: { hasWal: true },
    observe: cancelDuringSwap,
    expected: { rows: [1, 2], isInterrupted: true },
    differs: {
      evacuation: [
        'the old pod has been force-deleted and its zone is fenced, so the swap is finished',
        { rows: [1], isInterrupted: true },
      ],
    },
  },
  'a revert that was interrupted between two PVCs can be repeated': {
    needs: ['replace', 'run'],
    world: { hasWal: true },
    observe: (world, route) => cancelDuringSwap(world, route, 2),
    expected: { rows: [1, 2], isInterrupted: true },
    differs: {
      ...forAll(
        ['named snapshot', 'named volume'],
        [
          'the pod of a single PVC starts on the approved volume if the revert is denied',
          { rows: 'only wal replaced', isInterrupted: true },
        ],
      ),
      evacuation: ['its swap is the point of no return', { rows: [1], isInterrupted: false }],
    },
  },
  'a volume that cannot be created holds up no other pod': {
    world: { members: 3 },
    async observe(world, { lose, cluster }) {
      await backUp(world);
      const create = world.ec2.createVolume;
      world.ec2.createVolume = (request) =>
        Object.values(request.tags).includes('data-db-0')
          ? Promise.reject(new RekindleError('key-unusable', 'disabled'))
          : create(request);
      // A step that fails waits for an operator.
      world.execute = async (steps) => {
        for (const step of steps) if ((await step.run().catch(() => null)) === null) return;
      };
      await lose(world);
      const pvs = await world.clusters[cluster].list(kinds.volume);
      return pvs
        .flatMap(({ metadata, spec }) => (metadata.annotations?.['rekindle.io/committed-by'] ? spec.claimRef.name : []))
        .sort();
    },
    expected: ['data-db-1', 'data-db-2'],
    differs: { 'moved volumes': ['Velero would create a volume for each missing PV, so all sets wait', []] },
  },
  'one activity creates the volumes of all pods': {
    world: { members: 3 },
    async observe(world, { lose }) {
      await backUp(world);
      await lose(world);
      return world.calls.filter((name) => name === 'createVolumeSets').length;
    },
    expected: 1,
    differs: { rebind: [ownWorkflow, 3], batch: [ownWorkflow, 3] },
  },
};

describe.each(Object.entries(rules))(
  '%s',
  (_title, { world: options, observe, expected, needs = ['lose'], differs = {} }) => {
    for (const [name, route] of Object.entries(routes)) {
      if (needs.some((need) => route.lacks?.[need])) continue;
      const [reason, wanted = expected] = differs[name] ?? [];
      it(reason === undefined ? name : `${name} differs, because ${reason}`, async () => {
        const world = await FakeWorld.create(options);
        world.context = route.context;
        expect(await observe(world, { cluster: 'prod', ...route })).toEqual(wanted);
      });
    }
  },
);
