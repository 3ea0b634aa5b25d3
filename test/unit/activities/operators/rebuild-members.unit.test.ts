import { beforeEach, expect, it } from 'vitest';
import { kind, kinds } from '../../../../activities/kubernetes/api/kinds.ts';
import { removeMembers, waitMembersJoined } from '../../../../activities/operators/rebuild-members.ts';
import { readMemberRemoval } from '../../../../contracts/restore-points/lineage-record.ts';
import { SavedBackup } from '../../../worlds/restores/saved-backup.ts';

const namespace = 'shop';
const operator = {
  ...{ apiVersion: 'example.com/v1', plural: 'databases', nameLabel: 'example.com/cluster', healthyCondition: 'Ready' },
  pause: { field: ['spec', 'paused'], value: true },
};
const databaseKind = kind(operator.apiVersion, 'Database', operator.plural);
const ready = (status) => ({ phase: 'Running', conditions: [{ type: 'Ready', status }] });
let world: SavedBackup;
let input: Parameters<typeof removeMembers>[1];

beforeEach(() => {
  world = new SavedBackup();
  const { cluster } = world;
  const { uid } = cluster.add(databaseKind, { metadata: { namespace, name: 'db' }, status: ready('False') }).metadata;
  const [lost] = ['db-0', 'db-1'].map((name) => {
    cluster.add(kinds.volume, { metadata: { name }, spec: { csi: { volumeHandle: `volume-of-${name}` } } });
    cluster.add(kinds.pod, {
      metadata: { namespace, name, labels: { [operator.nameLabel]: 'db' } },
      ...{ spec: { volumes: [{ name, persistentVolumeClaim: { claimName: name } }] }, status: ready('True') },
    });
    return cluster.add(kinds.claim, { metadata: { namespace, name }, spec: { volumeName: name } }).metadata;
  });
  input = {
    cluster: 'prod',
    database: { kind: 'Database', namespace, name: 'db', uid, operator },
    removed: [lost],
    peers: ['db-1'],
  };
});

it("removes a member under an inventory's operator, and its PV is outdated until it is bound again", async () => {
  await removeMembers(world.cluster, input, world.pace);

  expect([kinds.claim, kinds.pod].map((one) => world.cluster.has(one, input.removed[0]))).toEqual([false, false]);
  const pv = await world.cluster.read(kinds.volume, { name: 'db-0' });
  expect(readMemberRemoval(pv, input.removed[0].uid)).toMatchObject([{ volume: 'volume-of-db-0' }]);
  expect(readMemberRemoval(pv, 'another-pvc')).toEqual([]);
});

it('deletes nothing while no peer is Ready', async () => {
  world.cluster.edit(kinds.pod, { namespace, name: 'db-1' }, { status: ready('False') });

  await expect(removeMembers(world.cluster, input, world.pace)).rejects.toMatchObject({ code: 'not-yet' });

  expect(world.cluster.has(kinds.claim, input.removed[0])).toBe(true);
});

it('does not take Ready pods for a healthy database', async () => {
  const wait = () => waitMembersJoined(world.cluster, { ...input, instances: 2, limitSeconds: 0 }, world.pace);
  await expect(wait()).rejects.toThrow('condition Ready is not True');
  world.cluster.edit(databaseKind, input.database, { status: ready('True') });
  expect((await wait()).pvcs).toEqual(['db-0', 'db-1']);
});
